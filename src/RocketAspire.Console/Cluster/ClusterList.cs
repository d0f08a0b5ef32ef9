using RocketAspire.Console.Settings;

namespace RocketAspire.Console.Cluster;

/// <summary>
/// The clusters of this console: first that of <c>--namesrv</c>, then those of the settings file, which pages and editors change.
/// Thread-safe.
/// </summary>
/// <remarks>A cluster with changed settings is a new <see cref="ConsoleCluster"/>, so no state passes to another cluster.</remarks>
public sealed class ClusterList : IHostedService
{
    private readonly Lock _lock = new();
    private readonly ClusterEntries _entries;
    private readonly SettingsStore _settings;
    private readonly TimeProvider _time;
    private readonly ILoggerFactory _loggers;
    private volatile IReadOnlyList<ConsoleCluster> _all = [];

    /// <summary>The last exchange of clusters; null while the list doesn't run.</summary>
    private Task? _exchange;

    public ClusterList(ConsoleOptions options, SettingsStore settings, TimeProvider time, ILoggerFactory loggers)
    {
        (_entries, _settings, _time, _loggers) = (new(options), settings, time, loggers);
        Update();
    }

    /// <summary>Raised after the settings have changed, on any thread.</summary>
    public event Action? Changed;

    /// <summary>At least one.</summary>
    public IReadOnlyList<ConsoleCluster> All => _all;

    /// <summary>The cluster of addresses that name none.</summary>
    public ConsoleCluster First => _all[0];

    public IReadOnlyList<(string Name, ClusterSnapshot Now)> Snapshots => [.. _all.Select(static one => (one.Name, one.Poller.Current))];

    public ConsoleCluster? Find(string? name) => _all.FirstOrDefault(one => one.Name == name);

    public Task StartAsync(CancellationToken cancellationToken)
    {
        _settings.Changed += Update;
        lock (_lock) return _exchange = ExchangeAsync(Task.CompletedTask, [], _all);
    }

    public Task StopAsync(CancellationToken cancellationToken)
    {
        _settings.Changed -= Update;
        lock (_lock)
        {
            var last = _exchange;
            _exchange = null;
            return last is null ? Task.CompletedTask : ExchangeAsync(last, _all, []);
        }
    }

    /// <summary>Stops before it starts, because a successor may read the history that its predecessor stores.</summary>
    private static async Task ExchangeAsync(Task earlier, IReadOnlyList<ConsoleCluster> former, IReadOnlyList<ConsoleCluster> next)
    {
        await earlier.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await Task.WhenAll(former.Except(next).Select(static removed => removed.StopAsync())).ConfigureAwait(false);
        foreach (var added in next.Except(former)) await added.StartAsync().ConfigureAwait(false);
        if (next.Count == 0) return;
        foreach (var removed in former.Except(next)) removed.Poller.End();
    }

    /// <summary>Starts new clusters and stops removed ones. Others keep running.</summary>
    private void Update()
    {
        lock (_lock)
        {
            var former = _all;
            _all = [.. _entries.Of(_settings.Current).Select(KeepOrCreate)];
            if (_exchange is not null) _exchange = ExchangeAsync(_exchange, former, _all);
        }

        Changed?.Invoke();
    }

    private ConsoleCluster KeepOrCreate(ClusterSettings entry)
    {
        var (options, former) = (_entries.OptionsOf(entry), Find(entry.Name));
        if (former is not null && former.Options.IsSameCluster(options)) return former;
        var cluster = new ConsoleCluster(entry.Name, options, _time, _loggers);
        if (former is not null) cluster.Gateway.KeepGroupsOf(former.Gateway);
        return cluster;
    }
}
