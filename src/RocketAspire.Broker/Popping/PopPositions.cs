using RocketAspire.Broker.Pulling;
using RocketAspire.Broker.Settings;
using RocketAspire.Broker.Tables;
using RocketAspire.Protocol.Messages;
using RocketAspire.Store;

namespace RocketAspire.Broker.Popping;

internal sealed class PopPositions(PopLedger ledger, ConsumerOffsetTable offsets, MessageStore store, LiveOptions liveOptions)
{
    private readonly RecentMessages _recent = new(store, liveOptions);

    /// <summary>The position for a pop. For a new group it also stores the start. The queue's gate is held.</summary>
    /// <param name="initMode">0 at the first message, 1 at the last.</param>
    public long OfPop(PopQueue queue, int initMode)
    {
        ForgetResetForPulls(queue.Group, queue.Topic, queue.QueueId);
        if (ledger.Position(queue) is { } known) return known;
        var begin = Initial(queue.Topic, queue.QueueId, initMode);
        ledger.Begin(queue, begin);
        return begin;
    }

    /// <summary>The position for an ordered pop, which uses only the group's offset.</summary>
    public long OfOrder(string group, string topic, int queueId, int initMode)
    {
        ForgetResetForPulls(group, topic, queueId);
        var committed = liveOptions.Current.Rules.OffsetsIgnoreInvisibleMessages
            ? ledger.PoppedUpTo(group, topic, queueId)
            : offsets.Query(group, topic, queueId);
        if (committed >= 0) return committed;
        var begin = Initial(topic, queueId, initMode);
        Commit(group, topic, queueId, begin);
        return begin;
    }

    /// <summary>The position for a request that takes no messages. Nothing is stored.</summary>
    public long Peek(string group, string topic, int queueId)
    {
        var queue = ledger.Queue(topic, group, queueId);
        lock (queue.Gate) return ledger.Position(queue) ?? store.QueueBounds(topic, queueId).Min;
    }

    public void Commit(string group, string topic, int queueId, long offset) => offsets.Commit(group, topic, queueId, offset);

    /// <summary>A group that pops sends no pull that would fetch the reset, and finds it in its offset.</summary>
    private void ForgetResetForPulls(string group, string topic, int queueId) => offsets.Resets.Take(group, topic, queueId);

    private long Initial(string topic, int queueId, int initMode)
    {
        var (min, max) = store.QueueBounds(topic, queueId);
        if (initMode == 0 || PopTopics.IsRetry(topic)) return min;
        if (liveOptions.Current.Pop.InitPopOffsetByCheckMsgInMem && min <= 0 && _recent.HasFirst(topic, queueId)) return 0;
        // A new group also gets the last message, so that its offset is that of a real message.
        return Math.Max(0, max - 1);
    }
}
