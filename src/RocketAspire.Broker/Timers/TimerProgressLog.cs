using Microsoft.Extensions.Logging;
using RocketAspire.Broker.Logs;
using RocketAspire.Broker.Settings;
using RocketAspire.Broker.Writing;
using RocketAspire.Protocol.Messages;
using RocketAspire.Store;

namespace RocketAspire.Broker.Timers;

/// <summary>Writes and reads the records that say how far the delivery of timed messages has come.</summary>
/// <param name="handedOver">The progress of an Apache broker that owned the store before.</param>
internal sealed class TimerProgressLog(
    MessageStore store, MessageWriter writer, BrokerAddress address, TimerProgress handedOver, TimeProvider time, ILogger logger)
{
    /// <summary>Appends a record that says how far delivery has come.</summary>
    public void Write(TimerProgress progress)
    {
        var now = time.GetUtcNow().ToUnixTimeMilliseconds();
        var result = writer.AppendNow(new MessageRecord
        {
            Topic = TopicNames.TimerProgress,
            BornTimestamp = now,
            BornHost = address.Host,
            StoreHost = address.Host,
            Body = progress.Encode(),
        });
        if (!result.IsOk) Log.TimedMessageNotDelivered(logger, progress.Offset, $"its delivery can't be noted: {result.Status}");
    }

    /// <summary>The progress in the log, or that of the store's previous owner if it is further.</summary>
    public TimerProgress Read()
    {
        var (min, max) = store.QueueBounds(TopicNames.TimerProgress, 0);
        for (var at = max - 1; at >= min; at--)
        {
            var read = store.ReadQueue(TopicNames.TimerProgress, 0, at, 1, maxBytes: 1, null);
            foreach (var record in MessageRecordCodec.DecodeAll(read.Body))
            {
                if (TimerProgress.Decode(record.Body.Span) is { } progress)
                    return progress.Due < handedOver.Due && progress.Seen <= handedOver.Seen ? handedOver : progress;
            }
        }

        return handedOver;
    }
}
