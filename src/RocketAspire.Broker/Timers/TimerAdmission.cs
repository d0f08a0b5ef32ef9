using System.Globalization;
using RocketAspire.Broker.Settings;
using RocketAspire.Broker.Tables;
using RocketAspire.Broker.Writing;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Broker.Timers;

/// <summary>Lets timed messages in: checks the time that they ask for, and sends them to the internal topic to wait.</summary>
/// <remarks>
/// Source: https://github.com/apache/rocketmq/blob/rocketmq-all-5.3.1/broker/src/main/java/org/apache/rocketmq/broker/util/HookUtils.java
/// </remarks>
internal sealed class TimerAdmission(LiveOptions liveOptions, TimeProvider time)
{
    /// <summary>The property of a waiting message that is never delivered: see <see cref="ReleaseRules.LosesTimedBatches"/>.</summary>
    public const string LostMark = "__TIMER_LOST";

    /// <summary>Null when the message may be stored: as it is, or as one that waits.</summary>
    public Refusal? Check(MessageRecord message, out MessageRecord stored)
    {
        stored = message;
        if (message.Topic == TopicNames.Timer || !TimerProperties.IsTimed(message.Properties.Span)) return null;
        if (MessageSysFlag.TransactionOf(message.SysFlag) == MessageSysFlag.TransactionRollback) return null;
        var options = liveOptions.Current;
        if (!options.Rules.HasTimers) return null;
        if (!options.TimerWheelEnable)
            return new(ResponseCode.SystemError, "accurate timer message is not enabled, timerWheelEnable is false");
        var now = time.GetUtcNow().ToUnixTimeMilliseconds();
        var takesBack = MessageProperties.Get(message.Properties.Span, MessageProperties.TimerDeleteUniqKey) is not null;
        if (TimerProperties.DeliverAt(message.Properties.Span, now) is not { } deliverAt
            || deliverAt - now > options.TimerMaxDelay.TotalMilliseconds
            || (takesBack && deliverAt <= now))
        {
            var most = (long)options.TimerMaxDelay.TotalMilliseconds;
            return new(
                ResponseCode.MessageIllegal,
                $"timer message illegal, the delay time should not be bigger than the max delay {most}ms; or if set del msg, the delay "
                    + $"time should be bigger than the current time"
            );
        }

        if (deliverAt > now) stored = ToWaiting(message, deliverAt);
        return null;
    }

    /// <summary>
    /// The handle for recalling a timed message. Null for other messages, for retries, and for messages without a producer's id.
    /// </summary>
    public static string? RecallHandleOf(MessageRecord stored, string brokerName)
    {
        if (stored.Topic != TopicNames.Timer) return null;
        var properties = stored.Properties.Span;
        if (
            MessageProperties.Get(properties, MessageProperties.RealTopic) is not { } topic
            || topic.StartsWith(TopicNames.RetryPrefix, StringComparison.Ordinal)
        )
        {
            return null;
        }
        return
            MessageProperties.Get(properties, MessageProperties.UniqKey) is { } uniqKey
            && long.TryParse(
                MessageProperties.Get(properties, MessageProperties.TimerOutMs),
                NumberStyles.None,
                CultureInfo.InvariantCulture,
                out var outMs
            )
            ? new RecallHandle(topic, brokerName, outMs + 1, uniqKey).ToString()
            : null;
    }

    private static MessageRecord ToWaiting(MessageRecord message, long deliverAt)
    {
        var properties = MessageProperties.With(message.Properties.Span, MessageProperties.TimerOutMs, TimerProperties.OutMs(deliverAt));
        return message.Copy(TopicNames.Timer, 0, message.WithRealPlace(properties));
    }
}
