namespace RocketAspire.Protocol.Bodies;

/// <summary>All groups of a broker with their places in each of their topics: answer to GET_BROKER_CONSUME_STATS (317).</summary>
/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-4.9.8/common/src/main/java/org/apache/rocketmq/common/protocol/body/ConsumeStatsList.java
/// </remarks>
/// <param name="BrokerAddr">The answering broker, as <c>ip:port</c>.</param>
/// <param name="Groups">One entry of stats a topic.</param>
/// <param name="TotalDiff">Messages that all groups together have not consumed.</param>
internal sealed record ConsumeStatsList(
    string BrokerAddr,
    IReadOnlyList<KeyValuePair<string, IReadOnlyList<ConsumeStats>>> Groups,
    long TotalDiff
)
{
    public byte[] Encode(bool quoteKeys)
    {
        var json = FastJsonWriter.StartBody(quoteKeys);
        json.Property("brokerAddr", BrokerAddr);
        json.Objects("consumeStatsList", Groups, group => json.Property(group.Key, group.Value));
        json.Property("totalDiff", TotalDiff);
        return json.EndBody();
    }

    public static ConsumeStatsList Decode(ReadOnlySpan<byte> body)
    {
        var json = FastJson.Parse(body);
        var groups = new List<KeyValuePair<string, IReadOnlyList<ConsumeStats>>>();
        foreach (var item in json["consumeStatsList"].Items)
        {
            foreach (var (key, value) in item.Properties)
            {
                var stats = value.AsList(ConsumeStats.Read);
                groups.Add(new(key.AsString() ?? "", stats));
            }
        }

        return new(json["brokerAddr"].AsString() ?? "", groups, json["totalDiff"].AsInt64());
    }
}
