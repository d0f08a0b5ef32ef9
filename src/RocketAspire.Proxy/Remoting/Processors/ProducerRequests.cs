using System.Text;
using Microsoft.Extensions.Logging;
using RocketAspire.Client;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Proxy.Remoting.Processors;

/// <summary>The requests with which producers send messages and end their transactions.</summary>
/// <remarks>
/// Sources:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-5.3.3/proxy/src/main/java/org/apache/rocketmq/proxy/remoting/activity/SendMessageActivity.java
/// https://github.com/apache/rocketmq/blob/rocketmq-all-5.3.3/proxy/src/main/java/org/apache/rocketmq/proxy/remoting/activity/TransactionActivity.java
/// </remarks>
internal sealed class ProducerRequests(
    Forwarder forwarder, CachedCluster cluster, TransactionGroups groups, CheckedTransactions transactions, ProxyOptions options,
    ILogger logger)
{
    private const string Transaction = "TRANSACTION";

    private static readonly string[] Delays =
        [MessageProperties.Delay, MessageProperties.TimerDeliverMs, MessageProperties.TimerDelaySec, MessageProperties.TimerDelayMs];

    /// <summary>
    /// SEND_MESSAGE (10), SEND_MESSAGE_V2 (310) and SEND_BATCH_MESSAGE (320). The type of a batch is that of its header's properties, not
    /// of its messages.
    /// </summary>
    public async ValueTask<RemotingCommand?> SendAsync(
        RemotingConnection connection, RemotingCommand request, CancellationToken cancellationToken)
    {
        if (!SendMessageRequestHeader.TryRead(request, out var header, out var problem)) return ProxyAnswers.Error(problem);
        if (!PopTopics.IsRetry(header.Topic) && !header.Topic.StartsWith(TopicNames.DlqPrefix, StringComparison.Ordinal))
        {
            var properties = MessageProperties.Parse(Encoding.UTF8.GetBytes(header.Properties ?? ""));
            var type = TypeOf(properties);
            if (
                options.ChecksMessageType
                && !properties.ContainsKey(MessageProperties.TransferFlag)
                && await cluster.RefuseTypeAsync(header.Topic, type, cancellationToken).ConfigureAwait(false) is { } refusal
                && !await FitsLaterTypeAsync(header.Topic, properties, cancellationToken).ConfigureAwait(false)
            )
            {
                return refusal;
            }
            if (type == Transaction) groups.Add(header.ProducerGroup);
        }

        return await forwarder.ForwardAsync(request, Forwarder.DefaultTimeout, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>
    /// END_TRANSACTION (37). Apache's proxy learns the place of a half message only from a broker's check. It drops a commit or rollback
    /// that comes before the check and still answers SUCCESS, so the producer's answer to the check decides.
    /// </summary>
    public async ValueTask<RemotingCommand?> EndTransactionAsync(
        RemotingConnection connection, RemotingCommand request, CancellationToken cancellationToken)
    {
        if (!RequestHeader.TryRead<EndTransactionRequestHeader>(request.ExtFields, out var header, out var problem))
            return ProxyAnswers.Error(problem);
        if (transactions.Take(header.ProducerGroup, header.TransactionId) is not { } place)
        {
            Log.EndDropped(logger, header.MsgId, header.ProducerGroup);
            return ProxyAnswers.Of(ResponseCode.Success);
        }

        var fields = (header with { TranStateTableOffset = place.QueueOffset, CommitLogOffset = place.CommitLogOffset }).ToExtFields();
        fields.Add("topic", request.ExtFields["topic"]);
        var end = RemotingCommand.CreateRequest(RequestCode.EndTransaction, fields);
        end.MarkOneway();
        await forwarder.ForwardAsync(place.BrokerName, end, Forwarder.DefaultTimeout, cancellationToken).ConfigureAwait(false);
        return ProxyAnswers.Of(ResponseCode.Success);
    }

    /// <summary>5.3.3 knows neither priorities nor Lite topics. By its rules, no message would fit a topic of these types.</summary>
    private async ValueTask<bool> FitsLaterTypeAsync(
        string topic, Dictionary<string, string> properties, CancellationToken cancellationToken)
    {
        var type = TypeOf(properties) != "NORMAL" ? null
            : properties.ContainsKey(MessageProperties.Priority) ? TopicAttributes.PriorityType
            : properties.ContainsKey(MessageProperties.LiteTopic) ? TopicAttributes.LiteType
            : null;
        return type is not null && await cluster.RefuseTypeAsync(topic, type, cancellationToken).ConfigureAwait(false) is null;
    }

    private static string TypeOf(Dictionary<string, string> properties)
    {
        if (properties.GetValueOrDefault(MessageProperties.TransactionPrepared) == "true") return Transaction;
        if (Delays.Any(properties.ContainsKey)) return "DELAY";
        return properties.ContainsKey(MessageProperties.ShardingKey) ? "FIFO" : "NORMAL";
    }
}
