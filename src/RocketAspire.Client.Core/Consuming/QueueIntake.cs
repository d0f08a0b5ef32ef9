using RocketAspire.Protocol.Bodies;

namespace RocketAspire.Client.Consuming;

/// <summary>Filters the messages of a pull by their tags and buffers them in their queue.</summary>
internal sealed class QueueIntake(
    ConsumerQueue queue, FetchSettings settings, SubscriptionData subscription, IOffsetStore offsets, ConsumerCounters counters,
    Action<ConsumerQueue> arrived)
{
    /// <summary>False: the queue was dropped or moved meanwhile.</summary>
    public bool Take(long asked, PullResult result, TimeSpan took)
    {
        var messages = new List<RocketMQReceivedMessage>(result.Messages.Count);
        foreach (var record in result.Messages)
        {
            var message = new RocketMQReceivedMessage(record, queue.Queue.BrokerName, settings.Namespace, queue.Queue, settings.Group);
            if (settings.Selects(subscription, message)) messages.Add(message);
        }

        if (!queue.Put(asked, messages, result.NextBeginOffset)) return false;
        // The duration of an empty pull shows how long the broker held it, not how long a pull takes.
        if (result.Messages.Count > 0) counters.Pulled(queue.Queue.Topic, messages.Count, took);
        if (messages.Count > 0) arrived(queue);
        else if (settings.NotesProgress) queue.Finish([], offsets);
        return true;
    }
}
