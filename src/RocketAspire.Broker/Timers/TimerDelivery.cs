using Microsoft.Extensions.Logging;
using RocketAspire.Broker.Logs;
using RocketAspire.Broker.Settings;
using RocketAspire.Broker.Stats;
using RocketAspire.Broker.Writing;
using RocketAspire.Protocol.Messages;
using RocketAspire.Store;

namespace RocketAspire.Broker.Timers;

/// <summary>Moves timed messages from where they wait to their own topics.</summary>
internal sealed class TimerDelivery(
    MessageStore store, MessageWriter writer, BrokerCounters counters, EventMetrics events, ReleaseRules rules, TimeProvider time,
    ILogger logger)
{
    private const int ReadBytes = 1;

    private readonly ReversedDelivery? _reversed = rules.ReordersTimedMessages ? new(logger) : null;

    // The message whose failed delivery was logged last.
    private long _logged = -1;

    public ITimedReceiver? Receiver { get; set; }

    /// <summary>The keys (topic+UNIQ_KEY) that the recalls among these messages name.</summary>
    public HashSet<string> ReadTakenBack(List<TimedMessage> messages)
    {
        var keys = new HashSet<string>(StringComparer.Ordinal);
        foreach (var message in messages)
        {
            if (
                message.TakesBack
                && Read(message.Offset) is { } record
                && MessageProperties.Get(record.Properties.Span, MessageProperties.TimerDeleteUniqKey) is { } key
            )
            {
                keys.Add(key);
            }
        }

        return keys;
    }

    /// <summary>Delivers a range of the messages. Returns how many were done before the log refused one.</summary>
    public int Deliver(List<TimedMessage> messages, int from, int count, HashSet<string> takenBack)
    {
        if (_reversed is not null)
            return _reversed.TryDeliver(messages.GetRange(from, count), offset => TryDeliver(offset, takenBack)) ? count : 0;
        for (var i = 0; i < count; i++)
        {
            var message = messages[from + i];
            if (!message.TakesBack && !TryDeliver(message.Offset, takenBack)) return i;
        }

        return count;
    }

    /// <inheritdoc cref="ReversedDelivery.Forget"/>
    public void BeginTerm() => _reversed?.Forget();

    /// <summary>Null when the message is gone, or damaged.</summary>
    /// <exception cref="IOException">It is damaged here, and another node of the group may still have it.</exception>
    public MessageRecord? Read(long offset)
    {
        try
        {
            var read = store.ReadQueue(TopicNames.Timer, 0, offset, 1, ReadBytes, null);
            if (read.Status == QueueReadStatus.Damaged) throw new IOException($"timed message {offset} is damaged and not mended yet");
            return
                read.Status == QueueReadStatus.Found
                && MessageRecordCodec.DecodeAll(read.Body) is [{ } record, ..]
                && record.QueueOffset == offset
                ? record
                : null;
        }
        catch (FormatException)
        {
            return null;
        }
    }

    /// <summary>
    /// False when it is to be tried again. A message that can never be delivered is logged and counts as done, as at Apache's: it must not
    /// hold up the others.
    /// </summary>
    private bool TryDeliver(long offset, HashSet<string> takenBack)
    {
        try
        {
            if (Read(offset) is not { } record)
            {
                Log.TimedMessageNotDelivered(logger, offset, "it can't be read from the log any more");
                return true;
            }

            if (ToDelivered(record, takenBack) is not { } delivered) return true;
            if (delivered.Topic == Receiver?.Topic) return Receiver.TryTake(record);
            if (writer.Deleted.Move(record, delivered, writer.AppendNow)?.Status is not { } status) return true;
            if (status == AppendStatus.Ok)
            {
                counters.TimersDelivered(1);
                events.TimerDelivered(delivered.Topic);
                _reversed?.Arrived(delivered.Topic, delivered.QueueId);
                return true;
            }

            LogOnce(offset, status.ToString());
            return status is AppendStatus.TopicTooLong;
        }
        catch (Exception e) when (e is IOException or ObjectDisposedException)
        {
            LogOnce(offset, e.Message);
            return false;
        }
    }

    /// <summary>Logs once for each message, however often it is retried.</summary>
    private void LogOnce(long offset, string reason)
    {
        if (_logged == offset) return;
        _logged = offset;
        Log.TimedMessageNotDelivered(logger, offset, reason);
    }

    private MessageRecord? ToDelivered(MessageRecord record, HashSet<string> takenBack)
    {
        // A recall whose queue entry has lost its mark.
        if (MessageProperties.Get(record.Properties.Span, MessageProperties.TimerDeleteUniqKey) is not null) return null;
        if (record.RealPlace() is not var (topic, queueId))
        {
            // No consumer could ever receive it.
            Log.TimedMessageNotDelivered(logger, record.QueueOffset, "it names no topic to go to and is skipped");
            return null;
        }

        if (MessageProperties.Get(record.Properties.Span, TimerAdmission.LostMark) is not null)
        {
            ReleaseLog.TimedBatchLost(logger, topic);
            return null;
        }

        if (takenBack.Count > 0
            && MessageProperties.Get(record.Properties.Span, MessageProperties.UniqKey) is { } uniqKey
            && takenBack.Contains(TimerProperties.DeleteKey(topic, uniqKey)))
        {
            return null;
        }

        var kept = rules.TimedMessagesKeepRealTopic ? record.Properties.Span : WithoutRealPlace(record);
        var properties = MessageProperties.With(kept, MessageProperties.TimerEnqueueMs, record.StoreTimestamp);
        properties = MessageProperties.With(properties, MessageProperties.TimerDequeueMs, time.GetUtcNow().ToUnixTimeMilliseconds());
        // Consumers don't need the times.
        return record.Copy(topic, queueId, PropertyRoom.Fits(properties) ? properties : WithoutRealPlace(record));
    }

    public static byte[] WithoutRealPlace(MessageRecord record) =>
        MessageProperties.Without(
            MessageProperties.Without(record.Properties.Span, MessageProperties.RealTopic),
            MessageProperties.RealQueueId
        );
}
