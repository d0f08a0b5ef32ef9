using RocketAspire.Protocol.Bodies;

namespace RocketAspire.Client;

/// <summary>Answer to GET_BROKER_CLUSTER_INFO (106).</summary>
/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-4.9.8/common/src/main/java/org/apache/rocketmq/common/protocol/body/ClusterInfo.java
/// </remarks>
public sealed record ClusterInfo
{
    public SortedDictionary<string, BrokerData> BrokerAddrTable { get; init; } = new(StringComparer.Ordinal);

    public SortedDictionary<string, SortedSet<string>> ClusterAddrTable { get; init; } = new(StringComparer.Ordinal);

    internal byte[] Encode(bool quoteKeys)
    {
        var json = FastJsonWriter.StartBody(quoteKeys);
        json.Map("brokerAddrTable", BrokerAddrTable);
        json.StartObject("clusterAddrTable");
        foreach (var (cluster, brokers) in ClusterAddrTable) json.Property(cluster, brokers);
        json.EndObject();
        return json.EndBody();
    }

    internal static ClusterInfo Decode(ReadOnlySpan<byte> body)
    {
        var json = FastJson.Parse(body);
        var info = new ClusterInfo();
        foreach (var (key, value) in json["brokerAddrTable"].Properties)
            info.BrokerAddrTable[key.AsString() ?? ""] = BrokerData.Read(value);
        foreach (var (key, value) in json["clusterAddrTable"].Properties)
            info.ClusterAddrTable[key.AsString() ?? ""] = new(value.AsStrings(), StringComparer.Ordinal);
        return info;
    }
}
