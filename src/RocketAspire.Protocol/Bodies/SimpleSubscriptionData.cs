using RocketAspire.Protocol.Bodies;

namespace RocketAspire.Client;

/// <summary>A subscription in a group's settings, from 5.x on. Brokers don't enforce it.</summary>
/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-5.3.3/remoting/src/main/java/org/apache/rocketmq/remoting/protocol/subscription/SimpleSubscriptionData.java
/// </remarks>
public sealed record SimpleSubscriptionData(string? Topic, string? ExpressionType, string? Expression, long Version) : IFastJsonObject
{
    void IFastJsonObject.WriteProperties(FastJsonWriter json)
    {
        json.Property("expression", Expression);
        json.Property("expressionType", ExpressionType);
        json.Property("topic", Topic);
        json.Property("version", Version);
    }

    internal static SimpleSubscriptionData Read(FastJsonElement json) =>
        new(json["topic"].AsString(), json["expressionType"].AsString(), json["expression"].AsString(), json["version"].AsInt64());
}
