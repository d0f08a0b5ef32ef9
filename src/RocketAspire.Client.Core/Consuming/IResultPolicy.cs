namespace RocketAspire.Client.Consuming;

internal interface IResultPolicy<TQueue>
    where TQueue : class, IDeliveryQueue
{
    /// <summary>Orderly only: whether the consumer holds the queue's lock.</summary>
    bool MayDeliver(TQueue queue);

    /// <summary>Notes finished messages. Returns the others to the queue and schedules the queue when their retry is due.</summary>
    ValueTask ApplyAsync(TQueue queue, List<RocketMQReceivedMessage> messages, ConsumeResult result, Exception? error, TimeSpan took,
        DeliveryPool<TQueue> pool);
}
