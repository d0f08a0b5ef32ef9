using Microsoft.Extensions.Logging;
using RocketAspire.Broker.Settings;
using RocketAspire.Store;
using RocketAspire.Store.Devices;

namespace RocketAspire.Broker.Tables;

/// <summary>
/// The files of the four tables: topics and groups are written when they change, offsets every few seconds and at the end.
/// </summary>
internal sealed class TableFiles : IAsyncDisposable
{
    private readonly ITimer _offsetTimer;
    private readonly ITimer _delayTimer;
    private readonly ReplicatedTables _tables;
    private readonly TimeProvider _time;
    private readonly GroupChangesFile _groupChanges;
    private TablePacer[] _pacers = [];

    /// <param name="store">Its log reaches the disk before the offsets do.</param>
    public TableFiles(
        ReplicatedTables tables, BrokerOptions options, IStorageDevice device, TimeProvider time, ILogger logger,
        MessageStore? store = null)
    {
        _tables = tables;
        _time = time;
        var directory = options.ConfigDirectory;
        device.CreateDirectory(directory);
        Topics = new TableFile(tables.Topics, directory, device, logger);
        Groups = new TableFile(tables.Groups, directory, device, logger);
        _groupChanges = new(tables.Groups, Groups, directory, device, logger);
        var offsets = new OffsetStorage(directory, options.EnableLmq, options.Rules.UsesOneOffsetFile, device, logger);
        ConsumerOffsets = new TableFile(tables.ConsumerOffsets, offsets, logger, isProgress: true) { Store = store };
        DelayOffsets = new TableFile(tables.DelayOffsets, directory, device, logger, isProgress: true) { Store = store };
        _offsetTimer = SaveEvery(options.FlushConsumerOffsetInterval, ConsumerOffsets);
        _delayTimer = SaveEvery(options.FlushDelayOffsetInterval, DelayOffsets);
    }

    public TableFile Topics { get; }

    public TableFile Groups { get; }

    public TableFile ConsumerOffsets { get; }

    public TableFile DelayOffsets { get; }

    public TableCommits Commits => new(Topics, _groupChanges, ConsumerOffsets, DelayOffsets);

    public async Task LoadAsync(CancellationToken cancellationToken)
    {
        await Task.WhenAll(
            Topics.LoadAsync(cancellationToken),
            Groups.LoadAsync(cancellationToken),
            ConsumerOffsets.LoadAsync(cancellationToken),
            DelayOffsets.LoadAsync(cancellationToken)).ConfigureAwait(false);
        await _groupChanges.LoadAsync(cancellationToken).ConfigureAwait(false);

        // From here on each change is written soon, by a client, an administrator or the master.
        _pacers = [new(_tables.Topics, SaveTopics, _time), new(_tables.Groups, SaveGroups, _time)];
    }

    /// <summary>Stops the timers and writes what is still unwritten.</summary>
    public async ValueTask DisposeAsync()
    {
        foreach (var pacer in _pacers) pacer.Dispose();
        await _offsetTimer.DisposeAsync().ConfigureAwait(false);
        await _delayTimer.DisposeAsync().ConfigureAwait(false);
        // After a failed start the changes may be unread, and must stay.
        if (_pacers.Length > 0) await _groupChanges.FinishAsync().ConfigureAwait(false);
        foreach (var file in new[] { Topics, ConsumerOffsets, DelayOffsets }) await file.TrySaveAsync().ConfigureAwait(false);
    }

    private ITimer SaveEvery(TimeSpan interval, TableFile file) =>
        _time.CreateTimer(static state => _ = ((TableFile)state!).TrySaveAsync(), file, interval, interval);

    private void SaveTopics() => _ = Task.Run(Topics.TrySaveAsync);

    private void SaveGroups() => _ = Task.Run(_groupChanges.TrySaveWholeAsync);
}
