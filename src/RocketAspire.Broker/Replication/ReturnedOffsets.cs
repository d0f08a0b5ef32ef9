using RocketAspire.Broker.Tables;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Store;

namespace RocketAspire.Broker.Replication;

/// <summary>Takes over the <see cref="SlaveCommits"/> of a slave, so that a returning master doesn't rewind its consumers.</summary>
/// <remarks>
/// <para>
/// In doubt the master keeps its own offset, because that repeats messages and skips none.
/// </para>
/// <para>
/// It takes an offset that moves its group forward within the queue, unless it has deleted the topic since, or has set an offset of the
/// group on request in this run. The slave keeps these offsets only in memory, and a client that reaches the returning master before the
/// slave does gets the older offset.
/// </para>
/// </remarks>
internal sealed class ReturnedOffsets(
    ConsumerOffsetTable offsets, SubscriptionGroupTable groups, MessageStore store, Func<string, long, bool> wasDeletedAfter)
{
    /// <exception cref="FormatException">The request's body is no table of offsets.</exception>
    public void TakeFrom(RemotingCommand request)
    {
        if (request.Body.IsEmpty) return;
        var logEnd = HandshakeRequest.ParseLong(request.ExtFields, SlaveCommits.LogEndField);
        store.CatchUp();
        foreach (var ((topic, group), queues) in ConsumerOffsets.Decode(request.Body.Span))
        {
            if (groups.Peek(group) is null || wasDeletedAfter(topic, logEnd - 1)) continue;
            foreach (var (queueId, offset) in queues.Where(queue => queue.Value <= EndInTermOf(logEnd, topic, queue.Key)))
                offsets.Advance(group, topic, queueId, offset);
        }
    }

    /// <summary>
    /// The queue's end in the last term that the slave had seen. An offset beyond it counts messages that the log has lost, and those of
    /// later terms have their places.
    /// </summary>
    private long EndInTermOf(long logEnd, string topic, int queueId)
    {
        foreach (var term in store.Terms.Entries)
        {
            if (term.StartOffset >= logEnd) return store.Retention.FirstKept(topic, queueId, term.StartOffset);
        }

        return store.QueueBounds(topic, queueId).Max;
    }
}
