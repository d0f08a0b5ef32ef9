using RocketAspire.Client.Common;
using RocketAspire.Client.Routing;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Client.Consuming;

/// <summary>
/// Knows whether a member of the group holds a queue lock at a broker. RocketMQ 5 then makes each copy for the group's retry topic a dead
/// letter, and answers with success. No request lists the locks, but such a broker also removes the copy's delay level. So it refuses an
/// oversized copy with a level and an invalid timer for its timer, and any other broker refuses that copy for its size.
/// </summary>
/// <remarks>
/// <para>
/// While there is a lock, retries go back by their offset with a delay level, and unfinished messages by their receipt, which Apache 5.3
/// counts as an attempt. The answer is kept for 5 s, so a copy can still become a dead letter right after the group's first lock.
/// </para>
/// <para>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-5.3.3/broker/src/main/java/org/apache/rocketmq/broker/processor/SendMessageProcessor.java
/// </para>
/// </remarks>
internal sealed class GroupLocks(RocketMQClient client, string group)
{
    // Each question writes a warning into the store log of Apache's broker.
    private static readonly TimeSpan MaxAge = TimeSpan.FromSeconds(5);

    private static readonly string Question = $"{MessageProperties.Delay}\u00011\u0002{MessageProperties.TimerDelayMs}\u0001none\u0002";

    private readonly BrokerAnswers<bool?> _answers = new(client.Time, queue => AskAsync(client, group, queue.BrokerName));

    /// <summary>Null: the broker doesn't answer, or stores no messages now.</summary>
    public ValueTask<bool?> AreHeldAsync(MessageQueue queue) => _answers.OfAsync(queue);

    private static async Task<(bool?, TimeSpan)> AskAsync(RocketMQClient client, string group, string brokerName)
    {
        if (client.Routes.MasterOf(brokerName) is not { } address) return default;
        var header = new SendMessageRequestHeader
        {
            ProducerGroup = group,
            Topic = TopicNames.Retry(group),
            DefaultTopicQueueNums = 1,
            Properties = Question,
            MaxReconsumeTimes = int.MaxValue,
            BrokerName = brokerName,
        };
        try
        {
            var answer = await UnstorableMessage.SendOversizedAsync(client.Connection, address, header).ConfigureAwait(false);
            if (answer.Remark?.Contains("timer message", StringComparison.Ordinal) == true) return (true, MaxAge);
            return RefusedCodes.AreTransient(answer.Code, answer.Remark) ? default : (false, MaxAge);
        }
        catch (Exception e) when (Failures.IsCluster(e))
        {
            return default;
        }
    }
}
