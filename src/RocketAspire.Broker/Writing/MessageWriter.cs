using System.Globalization;
using Microsoft.Extensions.Logging;
using RocketAspire.Broker.Housekeeping;
using RocketAspire.Broker.Logs;
using RocketAspire.Broker.Replication;
using RocketAspire.Broker.Settings;
using RocketAspire.Broker.Stats;
using RocketAspire.Protocol.Messages;
using RocketAspire.Store;

namespace RocketAspire.Broker.Writing;

/// <summary>
/// Appends messages to the log and waits until they are as safe as the settings promise. Every message enters here: sends, send-backs,
/// delayed deliveries.
/// </summary>
internal sealed class MessageWriter(
    MessageStore store, IReplicatedWrites replication, LiveOptions liveOptions, Measurements measurements, DiskGauge disk,
    TimeProvider time, ILogger logger)
{
    private static readonly string[] DeliveryTimes =
        [MessageProperties.TimerDeliverMs, MessageProperties.TimerDelaySec, MessageProperties.TimerDelayMs];

    private readonly BrokerCounters _counters = measurements.Counters;
    private readonly EventMetrics _events = measurements.Events;
    private readonly int _maxLevel = liveOptions.Current.Store.DelayLevelsMs.Count;
    private readonly StoredAnswer _answer =
        new(new FlushWaiters(store, liveOptions, time), replication, liveOptions, measurements.Counters, time, logger);

    internal DeletedTopics Deleted { get; } = new(store, time);

    /// <inheritdoc cref="IReplicatedWrites.NeverAcceptsWrites"/>
    internal bool NeverAcceptsWrites => replication.NeverAcceptsWrites;

    /// <summary>Whether a message may enter at all, else why not.</summary>
    public bool AcceptsWrites(out string reason)
    {
        if (!replication.AcceptsWrites(out reason)) return false;
        if (disk.Full is not { } full) return true;
        reason = full;
        return false;
    }

    /// <summary>Why this broker's disk keeps it from storing messages, with the folder; null while it stores them.</summary>
    public string? StoreProblem =>
        store.Invariants.Broken is { IsCompleted: true } broken ? $"an internal check has failed: {broken.Result}"
        : store.IsPoisoned ? $"the log in {disk.CommitLogFolder} could not be synced to its disk, and nothing is stored until a restart"
        : disk.Full is { } full ? full
        : store.LastWrite == AppendStatus.DiskFull || replication.BlockingFailure is StorageFullException ? disk.ExplainNoRoom()
        : replication.BlockingFailure is { } failure ? $"its replication state can't be written: {failure.Message}"
        : store.LastWrite == AppendStatus.WriteFailed ? $"the last message could not be written to the log in {disk.CommitLogFolder}"
        : null;

    /// <summary>Appends one message; one with a delay level goes to that level's queue and keeps its own topic in its properties.</summary>
    public AppendResult Append(MessageRecord record) => AppendNow(ToPlace(record));

    /// <summary>The message as it is stored: one with a delay level belongs to that level's queue.</summary>
    internal MessageRecord ToPlace(MessageRecord record)
    {
        var delay = MessageSysFlag.TransactionOf(record.SysFlag) is MessageSysFlag.TransactionNot or MessageSysFlag.TransactionCommit
            ? DelayLevelOf(record.Properties.Span)
            : 0;
        return delay > 0 ? ToDelayed(record, Math.Min(delay, _maxLevel)) : record;
    }

    /// <summary>Appends one message as it is, without a look at its delay: half messages and other records of the broker's own.</summary>
    /// <remarks>
    /// A producer's message has passed the send checks. Its copies are stored also when <c>maxMessageSize</c> was lowered since,
    /// or when an earlier release left no room for the broker's properties.
    /// </remarks>
    public AppendResult AppendNow(MessageRecord record)
    {
        string? leftOut = null;
        if (!PropertyRoom.Fits(record.Properties.Span))
            record = record.Copy(record.Topic, record.QueueId, PropertyRoom.Fit(record.Properties.ToArray(), out leftOut));
        var result = Count(store.AppendAccepted(record), record, 1);
        if (leftOut is not null && result.IsOk) Log.PropertiesLeftOut(logger, result.PhysicalOffset, leftOut);
        return result;
    }

    /// <summary>Appends a batch, all or nothing.</summary>
    public AppendResult AppendBatch(IReadOnlyList<MessageRecord> batch) => Count(store.AppendBatch(batch), batch[0], batch.Count);

    /// <summary>Appends all with as few writes as possible; each one has its own result.</summary>
    internal void AppendCombined(IReadOnlyList<PendingAppend> appends)
    {
        store.AppendCombined(appends);
        foreach (var append in appends) Count(append.Result, append.First, append.Count);
    }

    /// <summary>Waits until the last one of so many messages that were appended together is as safe as their senders asked.</summary>
    /// <remarks>The caller may continue on a thread of replication, where it only answers the senders.</remarks>
    internal ValueTask<int> WaitAsync(
        AppendResult result, string topic, SendSafety safety, int messages, CancellationToken cancellationToken) =>
        safety == SendSafety.Appended || (safety == SendSafety.Committed && !replication.CoversDisk)
            ? ValueTask.FromResult(ResponseCode.Success)
            : _answer.WaitAsync(result, topic, messages, onlyAnswers: true, cancellationToken);

    /// <inheritdoc cref="StoredAnswer.WaitAsync"/>
    public ValueTask<int> WaitStoredAsync(AppendResult result, string topic, CancellationToken cancellationToken) =>
        _answer.WaitAsync(result, topic, 1, onlyAnswers: false, cancellationToken);

    /// <summary>
    /// For what is answered as stored without <see cref="WaitStoredAsync"/>: in a Raft group only a majority makes it stored.
    /// </summary>
    public ValueTask<int> WaitCommittedAsync(AppendResult result, string topic, CancellationToken cancellationToken) =>
        replication.CoversDisk ? WaitStoredAsync(result, topic, cancellationToken) : ValueTask.FromResult(ResponseCode.Success);

    /// <summary>
    /// True once the message can be read here: synced to the disk with SYNC_FLUSH, taken by a majority in a Raft group. False when that
    /// failed or took too long.
    /// </summary>
    public async ValueTask<bool> WaitReadableAsync(AppendResult result, CancellationToken cancellationToken)
    {
        if (replication.CoversDisk)
            return await replication.WaitReplicatedAsync(result, cancellationToken).ConfigureAwait(false) == ReplicationAck.Ok;
        var options = liveOptions.Current;
        try
        {
            return options.Store.Flush == FlushMode.Async
                || await store.WaitFlushedAsync(result.EndOffset, options.SyncFlushTimeout, cancellationToken).ConfigureAwait(false);
        }
        catch (StorePoisonedException)
        {
            return false;
        }
    }

    /// <summary>The level in the DELAY property; 0 without one, -1 when it is no number.</summary>
    public static int DelayLevelOf(ReadOnlySpan<byte> properties)
    {
        var text = MessageProperties.Find(properties, "DELAY"u8);
        if (text.IsEmpty) return 0;
        return int.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var level) ? Math.Max(0, level) : -1;
    }

    private MessageRecord ToDelayed(MessageRecord record, int level)
    {
        var properties = record.WithRealPlace(record.Properties.Span);
        properties = MessageProperties.With(properties, MessageProperties.Delay, level);
        if (liveOptions.Current.Rules.LevelRemovesDeliveryTime)
            properties = DeliveryTimes.Aggregate(properties, static (rest, name) => MessageProperties.Without(rest, name));
        return record.Copy(TopicNames.Schedule, level - 1, properties);
    }

    private AppendResult Count(AppendResult result, MessageRecord first, int messages)
    {
        if (result.IsOk)
        {
            var bytes = result.EndOffset - result.PhysicalOffset;
            _counters.Put(first.Topic, messages, bytes);
            _events.Stored(first, messages, bytes);
        }
        else
        {
            _counters.PutFailed();
            replication.OnAppendFailed(result.Status);
        }

        return result;
    }
}
