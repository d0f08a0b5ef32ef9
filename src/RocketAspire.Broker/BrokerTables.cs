using Microsoft.Extensions.Logging;
using RocketAspire.Broker.Raft.Metadata;
using RocketAspire.Broker.Settings;
using RocketAspire.Broker.Tables;
using RocketAspire.Protocol.Config;
using RocketAspire.Store;
using RocketAspire.Store.Devices;

namespace RocketAspire.Broker;

/// <summary>
/// A broker's topics, groups and offsets, and what makes their changes durable: the broker's own files, or its group's log.
/// </summary>
/// <param name="Live">What the broker works with.</param>
/// <param name="Committed">Differs from the live state only while a group still has changes to commit.</param>
/// <param name="Commits">Make changes of the tables durable.</param>
/// <param name="Group">Null outside of DLedger mode.</param>
internal sealed record BrokerTables(ReplicatedTables Live, ReplicatedTables Committed, TableCommits Commits, GroupMetadata? Group)
{
    /// <summary>Null in DLedger mode, where the progress is part of the log.</summary>
    public DelayProgress? DelayProgress { get; private init; }

    /// <inheritdoc cref="DelayProgress"/>
    public OffsetLowering? OffsetLowering { get; private init; }

    /// <param name="liveOptions">Decides between files and the group's log.</param>
    /// <param name="started">Takes what has to be stopped with the broker, before the store.</param>
    public static async Task<BrokerTables> OpenAsync(
        LiveOptions liveOptions, MessageStore store, IStorageDevice device, TimeProvider time, ILoggerFactory loggerFactory,
        Stack<IAsyncDisposable> started, CancellationToken cancellationToken)
    {
        var options = liveOptions.Current;
        var live = Create(liveOptions, time);
        var isRepaired = OffsetsRepairState.IsApplied(options.File.Get(OffsetsRepairState.Key));
        live.ConsumerOffsets.Copies.StopAfterPull = options.Rules.PullsStopOffsetCopies && !isRepaired;
        if (options.Raft is not null)
        {
            var group = await GroupMetadata
                .OpenAsync(
                    MetadataOptions.From(options),
                    store,
                    live,
                    Create(liveOptions, time),
                    device,
                    time,
                    loggerFactory,
                    cancellationToken
                )
                .ConfigureAwait(false);
            started.Push(group);
            return new(live, group.Committed, group.Commits, group);
        }

        var logger = loggerFactory.CreateLogger<TableFiles>();
        var files = new TableFiles(live, options, device, time, logger, store);
        started.Push(files);
        await files.LoadAsync(cancellationToken).ConfigureAwait(false);
        return new(live, live, files.Commits, null)
        {
            DelayProgress = new(live.DelayOffsets, files.DelayOffsets, store, options.Store.DelayLevelsMs.Count),
            OffsetLowering = new(live.ConsumerOffsets, files.ConsumerOffsets, store, logger),
        };
    }

    /// <summary>Changes the tables of a follower without the log. Returns false on each other node.</summary>
    public bool StoreAtFollower(TableDelta delta) => Group?.StoreAtFollower(delta) == true;

    private static ReplicatedTables Create(LiveOptions liveOptions, TimeProvider time) =>
        new(
            new TopicConfigTable(liveOptions, time),
            new SubscriptionGroupTable(liveOptions, time),
            new ConsumerOffsetTable(),
            new DelayOffsetTable()
        );
}
