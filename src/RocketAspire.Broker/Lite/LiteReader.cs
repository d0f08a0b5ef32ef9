using Microsoft.Extensions.Logging;
using RocketAspire.Broker.Logs;
using RocketAspire.Broker.Popping;
using RocketAspire.Broker.Pulling;
using RocketAspire.Broker.Settings;
using RocketAspire.Broker.Tables;
using RocketAspire.Broker.Writing;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Messages;
using RocketAspire.Store;

namespace RocketAspire.Broker.Lite;

/// <summary>
/// Hands out the messages of lite topics and takes them back. A group gets a lite topic's next messages only after those before them were
/// acknowledged.
/// </summary>
/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/develop/broker/src/main/java/org/apache/rocketmq/broker/processor/PopLiteMessageProcessor.java
/// </remarks>
internal sealed class LiteReader(
    OrderInfoTable orders, ConsumerOffsetTable offsets, LiteSubscriptions subscriptions, MessageStore store,
    LiveOptions liveOptions, TimeProvider time, ILogger logger)
{
    private readonly RecentMessages _recent = new(store, liveOptions);

    private long Now => time.GetUtcNow().ToUnixTimeMilliseconds();

    /// <summary>Takes messages from one lite topic after the other, in the order of the client's turn.</summary>
    public LiteBatch Pop(PopLiteMessageRequestHeader header, LiteParent parent)
    {
        var batch = new LiteBatch(Math.Max(1, header.MaxMsgNum), liveOptions.Current.MaxTransferBytes, Now);
        lock (parent.Gate)
        {
            if (TurnOf(parent, header.ClientId, header.ConsumerGroup) is not var (client, turn)) return batch;
            if (header.AttemptId is { } repeated) foreach (var name in turn.OfAttempt(repeated)) TakeWanted(name);
            while (!batch.IsFull && turn.Peek() is { } name)
            {
                TakeWanted(name);
                turn.Next();
            }

            if (header.AttemptId is { } attempt && batch.Count > 0) turn.NoteAttempt(attempt, [.. batch.Names]);

            void TakeWanted(string name)
            {
                if (!Reads(client, turn, name) || parent.Living(name) is not { } queue || batch.Has(name)) return;
                Take(header, parent, name, queue, batch);
                if (batch.Has(name) && !client.Wants(name)) ReleaseLog.LiteTopicLeft(logger, client.ClientId, name, parent.Topic);
            }
        }

        return batch;
    }

    /// <summary>Whether a pop of this client would find something.</summary>
    public bool HasMessages(PopLiteMessageRequestHeader header, LiteParent parent)
    {
        lock (parent.Gate)
        {
            if (TurnOf(parent, header.ClientId, header.ConsumerGroup) is not var (client, turn)) return false;
            while (turn.Peek() is { } name && !(Reads(client, turn, name) && HasMessages(parent, name, client.Group))) turn.Next();
            return turn.Count > 0;
        }
    }

    /// <summary>The index of the group's first open message, and how many messages consumers have. The parent's gate is held.</summary>
    public (int Next, int InFlight) Progress(LiteParent parent, string liteTopic, LiteQueue queue, string group)
    {
        var name = LiteTopics.Queue(parent.Topic, liteTopic);
        var next = queue.IndexOf(Math.Max(offsets.Query(group, name, 0), store.MinPhysicalOffset));
        return (next, next < queue.Count && orders.InHand(name, group, 0, Now) is var (behind, _) ? queue.IndexOf(behind) - next : 0);
    }

    /// <summary>
    /// Moves the group to that place; acknowledgements of its in-flight messages no longer count. Returns false when this node accepts no
    /// changes. The parent's gate is held.
    /// </summary>
    public bool Move(LiteParent parent, string liteTopic, string group, long place)
    {
        var name = LiteTopics.Queue(parent.Topic, liteTopic);
        if (!offsets.Commit(group, name, 0, place)) return false;
        orders.Release(name, group, 0, place);
        return true;
    }

    /// <summary>Whether the group could take messages of the lite topic now. The parent's gate is held.</summary>
    public bool HasMessages(LiteParent parent, string liteTopic, string group)
    {
        var name = LiteTopics.Queue(parent.Topic, liteTopic);
        return parent.Living(liteTopic) is { } queue
            && queue.IndexOf(offsets.Query(group, name, 0)) < queue.Count
            && !IsBlocked(parent, liteTopic, group);
    }

    /// <summary>Whether a consumer of the group has messages of the lite topic. The parent's gate is held.</summary>
    public bool IsBlocked(LiteParent parent, string liteTopic, string group) =>
        orders.Blocks(null, LiteTopics.Queue(parent.Topic, liteTopic), group, 0, Now);

    /// <summary>Returns null when the acknowledgement is applied, or ignored because it is late.</summary>
    public Refusal? Acknowledge(LiteParent parent, string liteTopic, string group, long place, PopReceipt receipt)
    {
        var name = LiteTopics.Queue(parent.Topic, liteTopic);
        lock (parent.Gate)
        {
            var committed = offsets.Query(group, name, 0);
            if (place < committed) return null;
            // Offsets are log positions, so most values between two messages belong to no message.
            if (parent.Queues.TryGetValue(liteTopic, out var queue) && queue.IndexOf(committed) is var index && index < queue.Count)
            {
                committed = queue.PlaceAt(index);

                // The receipt is that of a message which the log has lost, and a later one may have its place.
                var isOfLostMessage = !orders.Has(name, group, 0) && queue.StoredAt(index) > receipt.PopTime;
                if (isOfLostMessage && liveOptions.Current.Rules.LimitsOffsetsToLog) return null;
            }

            switch (orders.Acknowledge(name, group, 0, place, receipt.PopTime, committed, out var next))
            {
                case OrderAck.Unknown:
                    return new(ResponseCode.MessageIllegal, $"no consumer of {group} has message {place} of the lite topic {liteTopic}");
                case OrderAck.Commit:
                    offsets.Commit(group, name, 0, next);
                    break;
            }
        }

        return null;
    }

    /// <summary>Makes an in-flight message visible again after the given milliseconds, and returns the fields of its new receipt.</summary>
    public ChangeInvisibleTimeResponseHeader Change(LiteParent parent, ChangeInvisibleTimeRequestHeader header, PopReceipt receipt)
    {
        var name = LiteTopics.Queue(parent.Topic, header.LiteTopic!);
        var visibleAt = Now + header.InvisibleTime;
        lock (parent.Gate) orders.SetNextVisible(name, header.ConsumerGroup, 0, header.Offset, receipt.PopTime, visibleAt, header.Suspend);
        return new(receipt.PopTime, visibleAt - receipt.PopTime, PopReceipt.OrderReviveQid);
    }

    /// <summary>Sets where a group starts in a lite topic. Does nothing for a group that resumes.</summary>
    public void Start(LiteParent parent, string liteTopic, string group, LiteStart start)
    {
        var name = LiteTopics.Queue(parent.Topic, liteTopic);
        lock (parent.Gate)
        {
            var queue = parent.Queues.GetValueOrDefault(liteTopic) ?? new LiteQueue();
            long? at = start switch
            {
                { Kind: LiteStartKind.Policy, Value: LiteStart.First } => queue.First,
                { Kind: LiteStartKind.Policy, Value: LiteStart.End } => queue.End,
                { Kind: LiteStartKind.Offset } => Math.Max(0, start.Value),
                { Kind: LiteStartKind.TailN } => queue.PlaceOrEnd(queue.Count - (int)Math.Clamp(start.Value, 0, queue.Count)),
                { Kind: LiteStartKind.Timestamp } => queue.PlaceOrEnd(queue.IndexAt(start.Value)),
                _ => null,
            };
            if (at is not { } place) return;
            orders.Forget(name, group);
            offsets.Commit(group, name, 0, place);
        }
    }

    /// <summary>
    /// Null when the client has no subscriptions in that group. Read under the parent's gate: with older subscriptions a pop would take a
    /// newly subscribed lite topic out of the turn unread.
    /// </summary>
    private (LiteClient Client, LiteTurn Turn)? TurnOf(LiteParent parent, string clientId, string group)
    {
        if (subscriptions.Find(clientId) is not { } client || client.Group != group || client.Topic != parent.Topic) return null;
        if (!parent.Turns.TryGetValue(clientId, out var turn) || turn.Group != group) parent.Turns[clientId] = turn = new(group);
        var rewrites = offsets.Rewrites;
        if (turn.FilledAt == rewrites) return (client, turn);
        turn.FilledAt = rewrites;
        foreach (var name in client.TakesAll ? parent.Queues.Keys : client.LiteTopics.AsEnumerable()) turn.Add(name);
        return (client, turn);
    }

    private void Take(PopLiteMessageRequestHeader header, LiteParent parent, string liteTopic, LiteQueue queue, LiteBatch batch)
    {
        var name = LiteTopics.Queue(parent.Topic, liteTopic);
        if (orders.Blocks(header.AttemptId, name, header.ConsumerGroup, 0, batch.PopTime)) return;
        queue.DropBefore(store.MinPhysicalOffset);
        var index = FirstToTake(queue, name, header.ConsumerGroup);
        var taken = new List<MessageRecord>();
        var bytes = 0;
        while (index < queue.Count && batch.HasRoomAfter(taken.Count, bytes))
        {
            var place = queue.PlaceAt(index);
            var record = store.ReadRecord(place);
            if (record is null && store.Repair.HasSource && place >= store.MinPhysicalOffset)
            {
                // Another node of the group still has it, so the next pop looks here again.
                foreach (var turn in parent.Turns.Values) turn.FilledAt = null;
                break;
            }

            if (record is not null && IsOf(record, parent, liteTopic))
            {
                taken.Add(WithPlace(record, name));
                bytes += MessageRecordCodec.Measure(taken[^1]);
                index++;
            }
            else
            {
                queue.DropAt(index);
            }
        }

        if (taken.Count == 0) return;
        var counts = orders.Take(
            header.AttemptId, name, header.ConsumerGroup, 0, batch.PopTime, header.InvisibleTime,
            [.. taken.Select(static record => record.PhysicalOffset)]);
        offsets.Commit(header.ConsumerGroup, name, 0, taken[0].PhysicalOffset);
        foreach (var record in taken) batch.Add(liteTopic, record, counts.GetValueOrDefault(record.PhysicalOffset));
    }

    private int FirstToTake(LiteQueue queue, string name, string group)
    {
        var committed = offsets.Query(group, name, 0);
        if (committed >= 0 || queue.Count < 2 || liveOptions.Current.Rules.KnowsAllLiteStarts || _recent.Has(queue.First))
            return queue.IndexOf(committed);
        ReleaseLog.LiteMessagesSkipped(logger, group, queue.Count - 1, name);
        return queue.Count - 1;
    }

    private static bool Reads(LiteClient client, LiteTurn turn, string liteTopic) => client.Wants(liteTopic) || turn.Owes(liteTopic);

    private static bool IsOf(MessageRecord record, LiteParent parent, string liteTopic) =>
        record.Topic == parent.Topic && MessageProperties.Get(record.Properties.Span, MessageProperties.LiteTopic) == liteTopic;

    /// <summary>Proxies make a message's receipt from these two properties.</summary>
    private MessageRecord WithPlace(MessageRecord record, string name)
    {
        var properties = MessageProperties.With(record.Properties.Span, MessageProperties.InnerMultiDispatch, name);
        properties = MessageProperties.With(properties, MessageProperties.InnerMultiQueueOffset, record.PhysicalOffset);
        var placed = record.CopyInPlace(record.Topic, record.QueueId, PropertyRoom.Fit(properties, out var leftOut));
        if (leftOut is not null) Log.PropertiesLeftOut(logger, record.PhysicalOffset, leftOut);
        return placed;
    }
}
