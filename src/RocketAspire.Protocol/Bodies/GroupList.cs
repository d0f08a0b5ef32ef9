namespace RocketAspire.Protocol.Bodies;

/// <summary>Names of consumer groups: answer to QUERY_TOPIC_CONSUME_BY_WHO (300).</summary>
/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-4.9.8/common/src/main/java/org/apache/rocketmq/common/protocol/body/GroupList.java
/// </remarks>
internal sealed record GroupList(IReadOnlyCollection<string> Groups)
{
    public byte[] Encode()
    {
        var json = FastJsonWriter.StartBody();
        json.Property("groupList", Groups);
        return json.EndBody();
    }

    public static GroupList Decode(ReadOnlySpan<byte> body) => new(FastJson.Parse(body)["groupList"].AsStrings());
}
