using System.Collections.Concurrent;
using System.Globalization;
using Microsoft.Extensions.Logging;
using RocketAspire.Client.Common;
using RocketAspire.Client.Messages;
using RocketAspire.Client.Sending;
using RocketAspire.Client.Telemetry;
using RocketAspire.Protocol;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Client.Consuming;

/// <summary>
/// Returns a failed message to its broker, which delivers it again later or moves it to the dead letter topic. When that broker fails,
/// another broker gets a copy. A dead letter with a reason travels as a copy first, because the request that returns a message only names
/// its offset.
/// </summary>
/// <remarks>
/// <para>
/// The copy for a dead letter goes to the retry topic and allows no retry, so the broker moves it on. After any failure of the copy, the
/// message is returned by its offset. When only the copy's answer was lost, the dead letters have the message twice.
/// </para>
/// <para>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-4.9.8/client/src/main/java/org/apache/rocketmq/client/impl/consumer/DefaultMQPushConsumerImpl.java
/// </para>
/// </remarks>
internal sealed class SendBack(RocketMQClient client, int? maxReconsumeTimes, string group, ILogger logger)
{
    public const int FirstRetryLevel = 3;

    // The ordinal of 4.9.1 in Apache's enumeration of releases.
    private const int FirstWithOptionalLimit = 395;

    // Apache's client waits 5 s, too.
    private static readonly TimeSpan ShortestFallback = TimeSpan.FromSeconds(5);

    // A worker waits for this. The consumer retries the message later when no broker accepts it in time.
    private static readonly TimeSpan CopyLimit = TimeSpan.FromSeconds(3);

    // They describe the delivery that has failed. With those of light queues, a broker would add the copy to these queues again.
    private static readonly string[] NotCopied =
    [
        MessageProperties.TransactionPrepared, MessageProperties.MinOffset, MessageProperties.MaxOffset, MessageProperties.PopCheckPoint,
        MessageProperties.TimerDeliverMs, MessageProperties.TimerDelayMs, MessageProperties.TimerDelaySec,
        MessageProperties.TimerOutMs, "INNER_MULTI_DISPATCH", "INNER_MULTI_QUEUE_OFFSET", "__CRC32#", MessageProperties.Delay,
        SystemProperties.Passes,
    ];

    // Copies name the consumer group as their producer group: for a retry topic, a broker's ACL checks the right to consume in this group.
    private readonly MessageDispatch _dispatch = new(
        client,
        new RocketMQProducerOptions
        {
            Group = group,
            Client = client,
            SendTimeout = CopyLimit,
            // Each repeated return would store a further copy, and a slave that lacks the copy lacks the later offset too.
            ThrowIfUnacknowledged = false,
        },
        group,
        logger
    );

    private readonly RetryDelays _delays = new(client);
    private readonly GroupLocks _locks = new(client, group);

    // These brokers fail without a limit, unless the client is so old that it knows none. They then use the group's setting.
    private readonly ConcurrentDictionary<string, bool> _needOldVersion = new(StringComparer.Ordinal);

    // The brokers that were asked whether they keep the group's retries.
    private readonly ConcurrentDictionary<string, bool> _asked = new(StringComparer.Ordinal);

    public RetryLimit Limit { get; } = new(client, group, maxReconsumeTimes);

    /// <summary>Returns the time after which a message comes again when no broker has accepted it.</summary>
    public static TimeSpan FallbackDelay(ConsumeResult result) =>
        TimeSpan.FromTicks(Math.Max(ShortestFallback.Ticks, result.PauseOr(ShortestFallback).Ticks));

    /// <summary>Carries out the result of a handler that has failed. False: no broker accepted the message.</summary>
    public ValueTask<bool> TryAsync(RocketMQReceivedMessage message, ConsumeResult result, Exception? error) =>
        result.RetryDelay is { } delay ? TryAfterAsync(message, delay)
        : TryAsync(message, result.DelayLevel, result.Action == ConsumeAction.DeadLetter, result.ReasonOr(error));

    /// <summary>False: no broker accepted the message.</summary>
    /// <param name="delayLevel">The delay of the retry; 0: it grows with the retries.</param>
    /// <param name="deadLetter">True: no retry follows.</param>
    /// <param name="reason">Stored with a dead letter: with <paramref name="deadLetter"/>, or when the known retries are used up.</param>
    public async ValueTask<bool> TryAsync(RocketMQReceivedMessage message, int delayLevel, bool deadLetter, string? reason = null)
    {
        try
        {
            // The broker applies the group's limit itself, but its dead letter would lack the reason.
            var limit = reason is null || deadLetter ? maxReconsumeTimes : await Limit.KnownAsync(message.Queue).ConfigureAwait(false);
            var isLast = deadLetter || message.Record.ReconsumeTimes >= limit;
            reason = reason is not null && isLast ? DeadLetters.Fit(reason) : null;
            if (reason is not null && await StoreWithReasonAsync(message, reason).ConfigureAwait(false)) return true;
            // A broker would name the dead letter's original topic in its retry, which then looks like a new message.
            var needsCopy = !isLast && DeadLetters.IsTopic(message.Record.Topic);
            if (!needsCopy && await AskAsync(message, deadLetter ? -1 : delayLevel).ConfigureAwait(false))
            {
                if (_asked.TryAdd(message.Queue.BrokerName, true)) _ = WarnOfDiscardAsync(message.Queue);
                return true;
            }

            if (!isLast && await IsLockedAnywhereAsync().ConfigureAwait(false)) return false;
            await _dispatch
                .SendAsync(Copy(message, delayLevel, isLast, null), QueueChoice.InTurn, SendKind.Normal, CancellationToken.None)
                .ConfigureAwait(false);
            return true;
        }
        catch (Exception e) when (Failures.IsCluster(e) || e is ArgumentException or ObjectDisposedException)
        {
            Log.NotSentBack(logger, message.MessageId, message.Queue, e.Message);
            return false;
        }
    }

    /// <summary>Puts a copy into the retry topic. False: its broker didn't, or would make it a dead letter because of a lock.</summary>
    /// <param name="count">The copy's number of failed deliveries.</param>
    /// <param name="limit">Above this count the broker makes the copy a dead letter, after the delay. Null: the group's setting.</param>
    public async ValueTask<bool> TryCopyAsync(
        RocketMQReceivedMessage message, int count, TimeSpan delay = default, int? limit = int.MaxValue, int passes = 0)
    {
        if (await _locks.AreHeldAsync(message.Queue).ConfigureAwait(false) != false) return false;
        var properties = PropertiesOf(message, message.WireTopic);
        if (passes > 0) properties[SystemProperties.Passes] = passes.ToString(CultureInfo.InvariantCulture);
        // Brokers round a timer down to their precision, which is a second by default.
        var delayMs = (long)delay.TotalMilliseconds + 1000;
        if (delay > TimeSpan.Zero) properties[MessageProperties.TimerDelayMs] = delayMs.ToString(CultureInfo.InvariantCulture);
        return await WhyNotStoredAsync(message, Copy(message, properties, count, limit)).ConfigureAwait(false) is null;
    }

    /// <summary>
    /// Returns the message by its offset, which queue locks don't affect, with the next longer delay level. False: there is none, or no
    /// broker accepted the message.
    /// </summary>
    public async ValueTask<bool> TryByLevelAsync(RocketMQReceivedMessage message, TimeSpan delay) =>
        await _delays.LevelAsync(message.Queue, delay).ConfigureAwait(false) is > 0 and var level
        && await AskAsync(message, level).ConfigureAwait(false);

    /// <summary>Such a broker answers with success. Operators may intend that, so the consumer goes on.</summary>
    private async Task WarnOfDiscardAsync(MessageQueue queue)
    {
        var asking = Limit.DiscardsAsync(queue).AsTask();
        await ((Task)asking).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!asking.IsCompletedSuccessfully || await asking.ConfigureAwait(false) is not { } discards)
            _asked.TryRemove(queue.BrokerName, out _);
        else if (discards) Log.RetriesDiscarded(logger, group, queue.BrokerName);
    }

    /// <summary>A copy that the message's own broker didn't take can go to any broker of the retry topic.</summary>
    private async ValueTask<bool> IsLockedAnywhereAsync()
    {
        var route = await client.Routes.GetAsync(TopicNames.Retry(group), CancellationToken.None).ConfigureAwait(false);
        var brokers = (route?.Writable ?? []).DistinctBy(static queue => queue.BrokerName);
        return (await Task.WhenAll(brokers.Select(queue => _locks.AreHeldAsync(queue).AsTask())).ConfigureAwait(false)).Contains(true);
    }

    private async ValueTask<bool> TryAfterAsync(RocketMQReceivedMessage message, TimeSpan delay)
    {
        var (queue, count) = (message.Queue, message.ReconsumeTimes);
        try
        {
            if (await _delays.HasTimersAsync(message).ConfigureAwait(false))
            {
                // A dead letter that the broker makes of the copy would wait for its timer.
                var isLast = count >= await Limit.OfAsync(queue).ConfigureAwait(false)
                    && !await Limit.IsHiddenAsync(queue).ConfigureAwait(false);
                if (isLast) return await TryAsync(message, 0, deadLetter: true).ConfigureAwait(false);
                if (await TryCopyAsync(message, count + 1, delay, maxReconsumeTimes).ConfigureAwait(false)) return true;
            }

            var level = await _delays.LevelAsync(queue, delay).ConfigureAwait(false);
            if (level > 0 || count >= (maxReconsumeTimes ?? RetryLimit.Default))
                return await TryAsync(message, level, deadLetter: level == 0).ConfigureAwait(false);
            Log.NotSentBack(logger, message.MessageId, queue, $"no delay level of the broker lasts {delay}, so the consumer waits itself");
        }
        catch (Exception e) when (Failures.IsCluster(e) || e is ObjectDisposedException)
        {
            Log.NotSentBack(logger, message.MessageId, queue, e.Message);
        }

        return false;
    }

    private async ValueTask<bool> StoreWithReasonAsync(RocketMQReceivedMessage message, string reason)
    {
        var problem = await WhyNotStoredAsync(message, Copy(message, 0, deadLetter: true, reason)).ConfigureAwait(false);
        if (problem is not null) Log.ReasonNotStored(logger, message.MessageId, reason, problem);
        return problem is null;
    }

    /// <summary>
    /// Makes one attempt at the message's broker. It needs no route: the broker creates the retry topic, which a group that pops lacks.
    /// </summary>
    /// <returns>Null: the broker has stored the copy.</returns>
    private async ValueTask<string?> WhyNotStoredAsync(RocketMQReceivedMessage message, OutgoingMessage copy)
    {
        if (client.Routes.MasterOf(message.Queue.BrokerName) is not { } address) return $"{message.Queue.BrokerName} has no master";
        try
        {
            var queue = new MessageQueue(copy.Topic, message.Queue.BrokerName, 0);
            var request = copy.ToRequest(group, queue, newTopicQueues: 1, client.Connection.Options);
            var answer = await client.Connection.AskAsync(address, request, CancellationToken.None).ConfigureAwait(false);
            return SendAnswer.Of(answer, queue).IsStored ? null : $"code {answer.Code}, {answer.Remark}";
        }
        catch (Exception e) when (Failures.IsCluster(e) || e is ArgumentException)
        {
            return e.Message;
        }
    }

    private async ValueTask<bool> AskAsync(RocketMQReceivedMessage message, int delayLevel)
    {
        if (message.IsGoneAtBroker || client.Routes.MasterOf(message.Queue.BrokerName) is not { } address) return false;
        var header = new ConsumerSendMsgBackRequestHeader
        {
            Offset = message.Record.PhysicalOffset,
            Group = group,
            DelayLevel = delayLevel,
            OriginMsgId = message.OffsetMessageId,
            OriginTopic = message.Record.Topic,
            // Apache's client always sends 16. Without a value, the broker uses the group's setting.
            MaxReconsumeTimes = maxReconsumeTimes,
        };
        try
        {
            var isOld = _needOldVersion.ContainsKey(address);
            var request = new RemotingCommand
            {
                Code = RequestCode.ConsumerSendMsgBack,
                Version = isOld ? RocketMQVersion.V3_1_8 : RocketMQVersion.Current,
                ExtFields = header.ToExtFields().For(message.Queue.BrokerName),
                SerializeType = client.Connection.Options.SerializeType,
            };
            var answer = await client.Connection.AskAsync(address, request, CancellationToken.None).ConfigureAwait(false);
            if (answer.Code == ResponseCode.Success) return true;
            if (!isOld && maxReconsumeTimes is null && answer is { Code: ResponseCode.SystemError, Version: < FirstWithOptionalLimit })
            {
                _needOldVersion[address] = true;
                return await AskAsync(message, delayLevel).ConfigureAwait(false);
            }

            Log.NotSentBack(logger, message.MessageId, message.Queue, $"code {answer.Code}, {answer.Remark}");
        }
        catch (Exception e) when (Failures.IsTransport(e))
        {
            Log.NotSentBack(logger, message.MessageId, message.Queue, e.Message);
        }

        return false;
    }

    private OutgoingMessage Copy(RocketMQReceivedMessage message, int delayLevel, bool deadLetter, string? reason)
    {
        var properties = PropertiesOf(message, deadLetter ? DeadLetters.OriginOf(message) : message.WireTopic);
        var level = delayLevel > 0 ? delayLevel : FirstRetryLevel + message.ReconsumeTimes;
        // RocketMQ 4 would delay a dead letter too.
        if (!deadLetter) properties[MessageProperties.Delay] = level.ToString(CultureInfo.InvariantCulture);
        if (reason is not null) properties[DeadLetters.ReasonProperty] = reason;
        // RocketMQ 4 applies a limit to a copy one retry early, so the group's limit applies only beyond the usual one.
        int? limit = deadLetter ? 0 : maxReconsumeTimes is null && message.ReconsumeTimes >= RetryLimit.Default ? null : int.MaxValue;
        return Copy(message, properties, message.ReconsumeTimes + 1, limit);
    }

    /// <param name="limit">The broker moves the copy to the dead letter topic when <paramref name="count"/> exceeds this value.</param>
    private OutgoingMessage Copy(RocketMQReceivedMessage message, Dictionary<string, string> properties, int count, int? limit) => new()
    {
        Topic = TopicNames.Retry(group),
        Id = message.MessageId,
        Body = message.Record.Body,
        SysFlag = message.Record.SysFlag & (MessageSysFlag.Compressed | MessageSysFlag.CompressionZlib),
        Flag = message.Flag,
        Properties = [.. properties],
        ReconsumeTimes = count,
        MaxReconsumeTimes = limit,
    };

    private static Dictionary<string, string> PropertiesOf(RocketMQReceivedMessage message, string originalTopic)
    {
        var properties = new Dictionary<string, string>(MessageProperties.Parse(message.Record.Properties.Span), StringComparer.Ordinal)
        {
            [MessageProperties.RetryTopic] = originalTopic,
        };
        properties.TryAdd(MessageProperties.OriginMessageId, message.OffsetMessageId);
        if (message.IsDeadLetter) properties[DeadLetters.RetriedOriginProperty] = DeadLetters.OriginOf(message);
        foreach (var name in NotCopied) properties.Remove(name);
        return properties;
    }
}
