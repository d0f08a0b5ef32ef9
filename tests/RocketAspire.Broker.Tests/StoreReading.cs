using RocketAspire.Client;
using RocketAspire.Protocol.Messages;
using RocketAspire.Store;
using RocketAspire.TestSupport;

namespace RocketAspire.Broker.Tests;

internal static class StoreReading
{
    /// <summary>Waits until the queues and the index have all confirmed messages.</summary>
    /// <remarks>It blocks, so that requests leave in the order of their calls. Dispatch needs no thread of the pool.</remarks>
    public static void WaitForDispatch(this MessageStore store)
    {
        var end = store.ConfirmOffset;
        if (!SpinWait.SpinUntil(IsDispatched, Eventually.Limit))
            throw new TimeoutException($"The queues stay at {store.DispatchedOffset}, and the log is confirmed up to {end}.");

        bool IsDispatched()
        {
            store.CatchUp();
            // Replication may cut the log meanwhile.
            return store.DispatchedOffset >= Math.Min(end, store.ConfirmOffset);
        }
    }

    /// <summary>The first queue's messages.</summary>
    public static List<MessageRecord> ReadAll(this MessageStore store, string topic) =>
        MessageRecordCodec.DecodeAll(store.ReadQueue(topic, 0, 0, 32, 1 << 20, null).Body);

    public static string? Property(this MessageRecord record, string name) => MessageProperties.Get(record.Properties.Span, name);

    public static List<string> Bodies(this MessageStore store, string topic, int queueId)
    {
        var bodies = new List<string>();
        var at = store.QueueBounds(topic, queueId).Min;
        while (store.ReadQueue(topic, queueId, at, 1000, 1 << 20, null) is { Status: QueueReadStatus.Found } read)
        {
            bodies.AddRange(MessageRecordCodec.DecodeAll(read.Body).Select(TestBroker.Text));
            at = read.NextBeginOffset;
        }

        return bodies;
    }
}
