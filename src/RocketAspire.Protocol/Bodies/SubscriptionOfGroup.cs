namespace RocketAspire.Protocol.Bodies;

/// <summary>A group's subscription to a topic: the answer to QUERY_SUBSCRIPTION_BY_CONSUMER (345).</summary>
/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-5.3.1/remoting/src/main/java/org/apache/rocketmq/remoting/protocol/body/QuerySubscriptionResponseBody.java
/// </remarks>
internal sealed record SubscriptionOfGroup(string Group, string Topic, SubscriptionData? Subscription)
{
    public byte[] Encode()
    {
        var json = FastJsonWriter.StartBody();
        json.Property("group", Group);
        json.Property("subscriptionData", Subscription);
        json.Property("topic", Topic);
        return json.EndBody();
    }
}
