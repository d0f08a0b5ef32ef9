using Microsoft.Extensions.Logging;
using RocketAspire.Broker.Logs;
using RocketAspire.Broker.Settings;
using RocketAspire.Broker.Tables;
using RocketAspire.Broker.Writing;
using RocketAspire.Protocol.Messages;
using RocketAspire.Store;

namespace RocketAspire.Broker.Transactions;

/// <summary>
/// Scans the half queue once. It skips ended transactions, checks with producers those that are open too long, and gives up those that were
/// checked too often.
/// </summary>
/// <remarks>
/// <para>
/// Numbers and order of the decisions are those of
/// https://github.com/apache/rocketmq/blob/rocketmq-all-4.9.8/broker/src/main/java/org/apache/rocketmq/broker/transaction/queue/TransactionalMessageServiceImpl.java.
/// Four differences: a copy names its origin, so that an end which crosses with the copying counts; waiting out an immunity isn't
/// counted as a check; an old half message still gets its checks; and what can't be moved to the topic of given up messages stays. With
/// <c>behaveLike</c>, only the last one remains.
/// </para>
/// <para>
/// The offsets of the group <c>CID_RMQ_SYS_TRANS</c> say how far the half queue and the op queue have been examined. Their loss only makes
/// the broker examine both again.
/// </para>
/// </remarks>
internal sealed class TransactionCheckRound(
    MessageStore store, MessageWriter writer, ReplicatedTables tables, ProducerCheck producers, LiveOptions liveOptions,
    TimeProvider time, ILogger logger)
{
    private const int ReadCount = 32;
    private const int ReadBytes = 4 * 1024 * 1024;
    private const int DiscardQueueNums = 1;
    private static readonly TimeSpan LongestRound = TimeSpan.FromSeconds(60);

    // The offset table may be saved between the two commits. The op offset is committed one round late, so that a saved pair never skips
    // the mark of a half message that it will read again, which would look open.
    private long _settledOp = -1;

    // Half messages whose producers are to be asked once the copies are committed: (copy, where it was stored).
    private readonly List<(MessageRecord Copy, AppendResult Stored)> _toAsk = [];

    private enum Outcome
    {
        Done,
        Later,
    }

    public TransactionTable Table { get; } = new();

    /// <summary>How often a producer was asked, in all rounds.</summary>
    public long Checks { get; private set; }

    /// <summary>
    /// Call it before the first half message is stored. After a power loss the saved offsets may lie beyond the log's end, and new messages
    /// there would be skipped.
    /// </summary>
    public void Prepare()
    {
        foreach (var topic in (ReadOnlySpan<string>)[TopicNames.TransHalf, TopicNames.TransOpHalf])
        {
            var end = store.QueueBounds(topic, HalfMessages.QueueId).Max;
            if (tables.ConsumerOffsets.Query(HalfMessages.Group, topic, HalfMessages.QueueId) > end) Commit(topic, end);
        }
    }

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        if (store.QueueBounds(TopicNames.TransHalf, HalfMessages.QueueId).Max == 0) return;
        var startedAt = Now();
        var started = time.GetTimestamp();
        var from = Position(TopicNames.TransHalf);
        var isNew = !Table.IsLoaded(store.Terms.Last);
        if (isNew) Load(from);
        ReadMarks();
        if (isNew) Table.CloseEnded();
        var half = from;
        while (!cancellationToken.IsCancellationRequested && time.GetElapsedTime(started) < LongestRound)
        {
            var read = Read(TopicNames.TransHalf, half);
            if (read.Status != QueueReadStatus.Found)
            {
                if (read.NextBeginOffset <= half) break;
                half = read.NextBeginOffset;
                continue;
            }

            var before = half;
            foreach (var record in MessageRecordCodec.DecodeAll(read.Body))
            {
                if (Consider(record, startedAt) == Outcome.Later) break;
                half = record.QueueOffset + 1;
            }

            await AskAsync(cancellationToken).ConfigureAwait(false);
            if (half == before) break;
        }

        if (half != from) Commit(TopicNames.TransHalf, half);
        if (_settledOp >= 0 && !isNew) Commit(TopicNames.TransOpHalf, _settledOp);
        _settledOp = Table.Settle(half);
    }

    private Outcome Consider(MessageRecord half, long startedAt)
    {
        var options = liveOptions.Current;
        var origin = HalfMessages.OriginOf(half);
        var isEnded = Table.IsEnded(half.QueueOffset, origin);
        if (isEnded && (options.Rules.EndsTransactionsOnce || Table.IsEnded(half.QueueOffset, half.QueueOffset))) return Pass(half, origin);
        if (writer.Deleted.IsVoid(half))
        {
            Table.Open.Remove(origin);
            return Pass(half, origin);
        }

        var asked = (int)Math.Clamp(HalfMessages.Number(half, MessageProperties.TransactionCheckTimes) ?? 0, 0, int.MaxValue);
        var ageMs = Now() - half.BornTimestamp;
        var isOld = ageMs > options.FileReservedTime.TotalMilliseconds;
        if (asked >= options.TransactionCheckMax || (isOld && options.Rules.GivesUpOldTransactions)) return GiveUp(half, origin, asked);

        // Stored since the round began: among them are the copies that it makes itself.
        if (half.StoreTimestamp >= startedAt) return Outcome.Later;
        var timeoutMs = (long)options.TransactionTimeOut.TotalMilliseconds;
        if (MessageProperties.Get(half.Properties.Span, MessageProperties.CheckImmunityTimeInSeconds) is not null)
        {
            var seconds = HalfMessages.Number(half, MessageProperties.CheckImmunityTimeInSeconds) ?? -1;
            var immuneMs = seconds is < 0 or > int.MaxValue ? timeoutMs : seconds * 1000;
            if (ageMs < immuneMs && !isOld)
            {
                int? counted = options.Rules.CountsImmuneRounds ? asked + 1 : null;
                if (counted >= options.TransactionCheckMax && !isEnded)
                    ReleaseLog.NeverChecked(logger, HalfMessages.IdOf(half), immuneMs / 1000, options.TransactionCheckMax);
                return PutBack(half, origin, counted) is null ? Outcome.Later : Pass(half, origin);
            }
        }
        else if (ageMs >= 0 && ageMs < timeoutMs)
        {
            return Outcome.Later;
        }

        if (PutBack(half, origin, asked + 1) is not { } asking) return Outcome.Later;
        if (isEnded) ReleaseLog.CheckedAfterEnd(logger, HalfMessages.IdOf(half));
        _toAsk.Add(asking);
        return Pass(half, origin);
    }

    /// <summary>Asks the producers once the copies are readable, because a producer answers at once with its copy's offset.</summary>
    private async Task AskAsync(CancellationToken cancellationToken)
    {
        if (_toAsk.Count == 0) return;
        try
        {
            // Otherwise the next round asks, here or at the new leader.
            if (!await writer.WaitReadableAsync(_toAsk[^1].Stored, cancellationToken).ConfigureAwait(false)) return;
            foreach (var (copy, _) in _toAsk) producers.Ask(copy);
            Checks += _toAsk.Count;
        }
        finally
        {
            _toAsk.Clear();
        }
    }

    private Outcome Pass(MessageRecord half, long origin)
    {
        Table.Passed(half.QueueOffset, origin);
        return Outcome.Done;
    }

    /// <summary>Null when the log took no copy: then the half message stays where it is.</summary>
    private (MessageRecord Copy, AppendResult Stored)? PutBack(MessageRecord half, long origin, int? asked)
    {
        var copy = HalfMessages.ToCopy(half, origin, asked, out var leftOut);
        if (leftOut is not null) Log.PropertiesLeftOut(logger, half.PhysicalOffset, leftOut);
        if (Move(half, copy) is not { } result) return null;
        Table.AddCopy(origin, copy.QueueOffset);
        return (copy, result);
    }

    private Outcome GiveUp(MessageRecord half, long origin, int asked)
    {
        tables.Topics.GetOrCreate(TopicNames.TransCheckMaxTime, DiscardQueueNums, PermName.ReadWrite, 0);
        if (Move(half, HalfMessages.ToDiscarded(half)) is null) return Outcome.Later;
        Log.TransactionGivenUp(logger, HalfMessages.IdOf(half), asked);
        Table.Open.Remove(origin);
        return Pass(half, origin);
    }

    /// <summary>Null when the message's topic was deleted, or the log refused the copy.</summary>
    private AppendResult? Move(MessageRecord half, MessageRecord copy)
    {
        var result = writer.Deleted.Move(half, copy, writer.AppendNow);
        if (result is not { IsOk: false } refused) return result;
        Log.HalfMessageNotMoved(logger, half.QueueOffset, copy.Topic, refused.Status.ToString());
        return null;
    }

    /// <summary>Finds the half messages in the queue: the open ones, and copies, whose origins' marks are needed.</summary>
    private void Load(long from)
    {
        _settledOp = -1;
        var end = store.QueueBounds(TopicNames.TransHalf, HalfMessages.QueueId).Max;
        for (var at = from; at < end;)
        {
            var read = Read(TopicNames.TransHalf, at);
            foreach (var record in MessageRecordCodec.DecodeAll(read.Body))
            {
                var origin = HalfMessages.OriginOf(record);
                if (origin != record.QueueOffset) Table.AddCopy(origin, record.QueueOffset);
                if (HalfMessages.TopicOf(record) is { } topic) Table.Open.Add(origin, topic);
            }

            if (read.NextBeginOffset <= at) break;
            at = read.NextBeginOffset;
        }

        Table.SetLoaded(Position(TopicNames.TransOpHalf));
    }

    private void ReadMarks()
    {
        while (true)
        {
            var at = Table.NextOp;
            var read = Read(TopicNames.TransOpHalf, at);
            foreach (var record in MessageRecordCodec.DecodeAll(read.Body)) Table.AddMark(record.QueueOffset, HalfMessages.EndedBy(record));
            if (read.NextBeginOffset <= at || (read.Status != QueueReadStatus.Found && read.MaxOffset == 0)) return;
            Table.SkipTo(read.NextBeginOffset);
        }
    }

    private QueueReadResult Read(string topic, long offset) =>
        store.ReadQueue(topic, HalfMessages.QueueId, offset, ReadCount, ReadBytes, null);

    /// <summary>The group's offset, limited to what the queue still holds.</summary>
    private long Position(string topic)
    {
        var (min, max) = store.QueueBounds(topic, HalfMessages.QueueId);
        return Math.Clamp(tables.ConsumerOffsets.Query(HalfMessages.Group, topic, HalfMessages.QueueId), min, max);
    }

    private void Commit(string topic, long offset)
    {
        // Each commit is written to disk sooner or later: an idle broker makes none.
        if (tables.ConsumerOffsets.Query(HalfMessages.Group, topic, HalfMessages.QueueId) == offset) return;
        tables.ConsumerOffsets.Commit(HalfMessages.Group, topic, HalfMessages.QueueId, offset);
    }

    private long Now() => time.GetUtcNow().ToUnixTimeMilliseconds();
}
