using System.Net;
using System.Text;
using RocketAspire.Client;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Proxy.Access;

namespace RocketAspire.Proxy.Remoting;

/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-5.3.3/auth/src/main/java/org/apache/rocketmq/auth/authorization/builder/DefaultAuthorizationContextBuilder.java
/// </remarks>
internal static class RequestRequirements
{
    /// <exception cref="FastJsonException">A body that names topics or groups is invalid.</exception>
    public static AccessRequest Describe(IPAddress remote, RemotingCommand request) =>
        new(
            remote,
            request.ExtFields[AclCredentials.AccessKeyField],
            request.ExtFields[AclCredentials.SignatureField],
            Signed(request),
            [.. Of(request).Distinct()]
        );

    /// <summary>The bytes that <see cref="AclCredentials.Signature"/> signs.</summary>
    private static byte[] Signed(RemotingCommand request)
    {
        var values = request.ExtFields
            .Where(static field => field.Key != AclCredentials.SignatureField)
            .OrderBy(static field => field.Key, StringComparer.Ordinal)
            .Select(static field => field.Value);
        return [.. Encoding.UTF8.GetBytes(string.Concat(values)), .. request.Body.Span];
    }

    private static IEnumerable<AccessNeed> Of(RemotingCommand request)
    {
        var fields = request.ExtFields;
        var (topic, group) = (fields["topic"], fields["consumerGroup"]);
        return request.Code switch
        {
            RequestCode.GetRouteinfoByTopic or RequestCode.GetMaxOffset or RequestCode.GetMinOffset
                or RequestCode.SearchOffsetByTimestamp => [Topic(topic, publish: true, subscribe: true)],
            RequestCode.SendMessage or RequestCode.RecallMessage => [Publish(topic)],
            RequestCode.SendMessageV2 or RequestCode.SendBatchMessage => [Publish(fields["b"])],
            RequestCode.EndTransaction when !string.IsNullOrWhiteSpace(topic) => [Publish(topic)],
            RequestCode.ConsumerSendMsgBack => [Group(fields["group"])],
            RequestCode.PullMessage or RequestCode.LitePullMessage or RequestCode.QueryConsumerOffset or RequestCode.UpdateConsumerOffset =>
                [Group(group), Subscribe(topic)],
            RequestCode.GetConsumerListByGroup or RequestCode.GetConsumerConnectionList => [Group(group)],
            RequestCode.UnregisterClient when !string.IsNullOrWhiteSpace(group) => [Group(group)],
            RequestCode.HeartBeat => HeartbeatData.Decode(request.Body.Span).Consumers.SelectMany(Of),
            RequestCode.LockBatchMq or RequestCode.UnlockBatchMq => Of(LockBatchBody.Decode(request.Body.Span)),
            _ => [],
        };
    }

    private static IEnumerable<AccessNeed> Of(ConsumerData consumer) =>
        consumer.Subscriptions.Select(static subscription => Subscribe(subscription.Topic)).Prepend(Group(consumer.GroupName));

    private static IEnumerable<AccessNeed> Of(LockBatchBody locks) =>
        locks.Queues.Select(static queue => Subscribe(queue.Topic)).Prepend(Group(locks.ConsumerGroup));

    private static AccessNeed Publish(string? topic) => Topic(topic, publish: true, subscribe: false);

    private static AccessNeed Subscribe(string? topic) => Topic(topic, publish: false, subscribe: true);

    /// <summary>A retry topic belongs to its group.</summary>
    private static AccessNeed Topic(string? topic, bool publish, bool subscribe) =>
        topic is not null && PopTopics.IsRetry(topic)
            ? Group(topic[TopicNames.RetryPrefix.Length..])
            : new(topic ?? "", IsGroup: false, publish, subscribe);

    private static AccessNeed Group(string? group) => new(group ?? "", IsGroup: true, Publish: false, Subscribe: true);
}
