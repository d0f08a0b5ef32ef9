using RocketAspire.Broker.Tables;
using RocketAspire.Protocol.Headers;
using RocketAspire.Store;

namespace RocketAspire.Broker.Popping;

/// <summary>Finds out whether a pop would get a message, without handing one out.</summary>
internal sealed class PopProbe(
    PopPositions positions, PopRetryTopics retryTopics, OrderInfoTable orders, MessageStore store, TopicConfigTable topics,
    TimeProvider time)
{
    // The same limit as for a pop whose filter rejects nearly all messages.
    private const int MaxReads = 64;

    public bool HasMessage(NotificationRequestHeader header, TopicConfig topic, IQueueFilter? filter)
    {
        if (header.QueueId >= 0 ? HasMessage(header, topic.TopicName, header.QueueId, filter) : HasMessageInAny(header, topic, filter))
            return true;
        foreach (var name in retryTopics.ToRead(header.Topic, header.ConsumerGroup))
        {
            if (topics.Find(name) is { } retry && HasMessageInAny(header, retry, retryTopics.FilterOf(name))) return true;
        }

        return false;
    }

    private bool HasMessageInAny(NotificationRequestHeader header, TopicConfig topic, IQueueFilter? filter)
    {
        for (var queueId = 0; queueId < topic.ReadQueueNums; queueId++)
        {
            if (HasMessage(header, topic.TopicName, queueId, filter)) return true;
        }

        return false;
    }

    private bool HasMessage(NotificationRequestHeader header, string topic, int queueId, IQueueFilter? filter)
    {
        var now = time.GetUtcNow().ToUnixTimeMilliseconds();
        if (header.Order && orders.Blocks(header.AttemptId, header.Topic, header.ConsumerGroup, queueId, now)) return false;
        var at = positions.Peek(header.ConsumerGroup, topic, queueId);
        for (var reads = 0; store.QueueBounds(topic, queueId).Max > at; reads++)
        {
            // A false notification costs one empty pop, while a missing one makes the consumer wait.
            if (filter is null || reads == MaxReads) return true;
            var read = store.ReadQueue(topic, queueId, at, 1, 1, filter);
            if (read.Count > 0) return true;
            if (read.NextBeginOffset <= at) return false;
            at = read.NextBeginOffset;
        }

        return false;
    }
}
