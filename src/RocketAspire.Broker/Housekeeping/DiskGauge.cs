using System.Globalization;
using Microsoft.Extensions.Logging;
using RocketAspire.Broker.Logs;
using RocketAspire.Broker.Settings;

namespace RocketAspire.Broker.Housekeeping;

/// <summary>Watches how full the disks are. While they are fuller than diskSpaceWarningLevelRatio says, nothing is stored.</summary>
/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-4.9.8/store/src/main/java/org/apache/rocketmq/store/DefaultMessageStore.java
/// (isSpaceFull)
/// </remarks>
internal sealed class DiskGauge : IAsyncDisposable
{
    private static readonly TimeSpan FirstLook = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);

    private readonly LiveOptions _liveOptions;
    private readonly ILogger _logger;
    private readonly ITimer _timer;
    private volatile string? _full;

    public DiskGauge(LiveOptions liveOptions, TimeProvider time, ILogger logger)
    {
        _liveOptions = liveOptions;
        _logger = logger;
        _timer = time.CreateTimer(static gauge => ((DiskGauge)gauge!).Look(), this, FirstLook, Interval);
    }

    /// <summary>Why nothing may be stored; null while there is room.</summary>
    public string? Full => _full;

    public string CommitLogFolder =>
        _liveOptions.Current.Store is var store && store.CommitLogDirectory is { } own
            ? own
            : Path.Combine(store.RootDirectory, "commitlog");

    private string ConsumeQueueFolder => Path.Combine(_liveOptions.Current.Store.RootDirectory, "consumequeue");

    public DiskUsage Measure()
    {
        var options = _liveOptions.Current;
        var used = options.DiskUsed ?? DiskUsage.Of;
        return new(used(CommitLogFolder), used(ConsumeQueueFolder), used(Path.Combine(options.Store.RootDirectory, "index")));
    }

    /// <summary>Measures the disks now, and blocks or allows writes accordingly.</summary>
    public DiskUsage Look()
    {
        var usage = Measure();
        var limit = _liveOptions.Current.Retention.DiskSpaceWarningLevelRatio;
        var isFull = usage.Highest > limit / 100.0;
        if (isFull && _full is null) Log.DiskFull(_logger, Describe(usage));
        if (!isFull && _full is not null) Log.DiskOk(_logger, usage.ToString());
        _full = isFull
            ? string.Create(
                CultureInfo.InvariantCulture,
                $"the broker's disk is full: {Describe(usage)}, and from {limit} % on nothing is stored [{usage}]"
            )
            : null;
        return usage;
    }

    /// <summary>Why a write found no room: the disk may have filled up since the last look, or a quota may be below its size.</summary>
    public string ExplainNoRoom() => $"the broker's disk is full: {Describe(Measure())}";

    /// <summary>The folder on the fuller disk and how full that is.</summary>
    private string Describe(DiskUsage usage)
    {
        var folder = usage.ConsumeQueue > usage.CommitLog ? ConsumeQueueFolder : CommitLogFolder;
        return usage.Highest < 0
            ? folder
            : string.Create(CultureInfo.InvariantCulture, $"that of {folder} is {usage.Highest * 100:0} % used");
    }

    public ValueTask DisposeAsync() => _timer.DisposeAsync();
}
