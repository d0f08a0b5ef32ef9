using RocketAspire.Broker.Tables;
using RocketAspire.Broker.Writing;
using RocketAspire.Protocol.Messages;
using RocketAspire.Store;

namespace RocketAspire.Broker.Popping;

/// <remarks>
/// An ordered acknowledgement of a pop that this node doesn't know may be for the previous leader. It counts only for the group's next
/// message, and only when the log holds no deletion of the topic. Without <c>behaveLike</c>, it also doesn't count for a message that was
/// stored after the pop.
/// </remarks>
internal sealed class PopAcks(
    PopLedger ledger,
    OrderInfoTable orders,
    PopHoldTable holds,
    ConsumerOffsetTable offsets,
    MessageStore store,
    DeletedTopics deleted,
    TimeProvider time
)
{
    // A receipt that is further ahead comes from a clock that was set back since.
    private const long MostAheadMs = 1000;

    /// <summary>Whether the receipt of an ordered message that the log has lost doesn't count for the next message in its place.</summary>
    public bool IgnoresLostMessages { get; init; }

    /// <summary>
    /// Returns null when the acknowledgement is applied, or silently ignored because it is late. Otherwise returns the refusal.
    /// </summary>
    /// <param name="reviveQid">Of the receipt.</param>
    /// <param name="written">Becomes the record in the log; stays as it is when there was nothing to write down.</param>
    public Refusal? Acknowledge(CheckPointKey key, int reviveQid, IReadOnlyList<long> messages, ref AppendResult? written)
    {
        if (reviveQid != PopReceipt.OrderReviveQid)
        {
            if (!ledger.TryFinish(key, messages, out var record))
                return new(ResponseCode.SystemError, "the acknowledgement could not be written down");
            written = record ?? written;
            return null;
        }

        Refusal? refusal = null;
        foreach (var message in messages) refusal ??= AcknowledgeOrdered(key, message);
        return refusal;
    }

    /// <summary>Null when the message stays invisible for the new time, else the refusal.</summary>
    /// <param name="invisibleTime">Milliseconds from now.</param>
    /// <param name="isPutOff">The change doesn't count as an attempt.</param>
    /// <param name="popTime">Of the new receipt.</param>
    /// <param name="newInvisibleTime">Of the new receipt, from that pop time on.</param>
    /// <param name="written">The record in the log; null when there is none.</param>
    public Refusal? Change(
        PopReceipt receipt,
        CheckPointKey key,
        long message,
        long invisibleTime,
        bool isPutOff,
        out long popTime,
        out long newInvisibleTime,
        out AppendResult? written
    )
    {
        written = null;
        var now = time.GetUtcNow().ToUnixTimeMilliseconds();
        // Within the pop's own millisecond, old and new receipt would be the same.
        if (!receipt.IsOrder && receipt.PopTime - now is >= 0 and < MostAheadMs) now = receipt.PopTime + 1;
        (popTime, newInvisibleTime) = (now, invisibleTime);
        if (!receipt.IsOrder)
        {
            return ledger.TryChange(key, message, ref popTime, invisibleTime, isPutOff, out written)
                ? null
                : new(ResponseCode.SystemError, "the new check point could not be written down");
        }
        var queue = ledger.Queue(key.Topic, key.Group, key.QueueId);
        lock (queue.Gate)
        {
            if (message >= offsets.Query(key.Group, key.Topic, key.QueueId))
                orders.SetNextVisible(key.Topic, key.Group, key.QueueId, message, receipt.PopTime, now + invisibleTime, isPutOff);
        }

        (popTime, newInvisibleTime) = (receipt.PopTime, now + invisibleTime - receipt.PopTime);
        return null;
    }

    /// <summary>
    /// Frees an ordered queue after a reset. The messages in hand no longer block it, and their acknowledgements don't undo the reset.
    /// </summary>
    public void OnReset(string group, string topic, int queueId, long offset)
    {
        if (!orders.Has(topic, group, queueId)) return;
        lock (ledger.Queue(topic, group, queueId).Gate)
        {
            orders.Release(topic, group, queueId, offset);
            // A pop or an acknowledgement that held the gate may have overwritten it.
            offsets.Commit(group, topic, queueId, offset);
        }

        holds.Notify(topic, group, queueId);
    }

    public bool IsThere(string topic, int queueId, long message)
    {
        var (min, max) = store.QueueBounds(topic, queueId);
        return message >= min && message <= max;
    }

    /// <summary>
    /// A receipt that this node doesn't know may belong to a deleted topic or to a lost end of the log, and would skip the new message in
    /// its place.
    /// </summary>
    private bool MayBeOfOtherMessage(CheckPointKey key, long message)
    {
        if (deleted.WasDeletedAfter(key.Topic, -1)) return true;
        if (!IgnoresLostMessages) return false;
        var storedAt = store.StoreTimeAt(key.Topic, key.QueueId, message);
        return storedAt < 0 || storedAt > key.PopTime;
    }

    private Refusal? AcknowledgeOrdered(CheckPointKey key, long message)
    {
        var queue = ledger.Queue(key.Topic, key.Group, key.QueueId);
        lock (queue.Gate)
        {
            var committed = offsets.Query(key.Group, key.Topic, key.QueueId);
            if (message < committed) return null;
            if (!orders.Has(key.Topic, key.Group, key.QueueId) && MayBeOfOtherMessage(key, message)) return null;
            switch (orders.Acknowledge(key.Topic, key.Group, key.QueueId, message, key.PopTime, committed, out var next))
            {
                case OrderAck.Unknown:
                    return new(
                        ResponseCode.MessageIllegal,
                        $"offset is illegal, key:{key.Topic}@{key.Group}@{key.QueueId}, old:{committed}, commit:{message}, next:-1"
                    );
                case OrderAck.Commit:
                    offsets.Commit(key.Group, key.Topic, key.QueueId, next);
                    break;
            }
        }

        if (!orders.Blocks(null, key.Topic, key.Group, key.QueueId, time.GetUtcNow().ToUnixTimeMilliseconds()))
            holds.Notify(key.Topic, key.Group, key.QueueId);
        return null;
    }
}
