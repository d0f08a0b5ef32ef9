namespace RocketAspire.Protocol.Bodies;

/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-5.3.1/remoting/src/main/java/org/apache/rocketmq/remoting/protocol/body/BrokerMemberGroup.java
/// </remarks>
internal sealed record BrokerMemberGroup(string Cluster, string BrokerName, SortedDictionary<long, string> BrokerAddrs)
{
    /// <summary>In the envelope in which 901 carries it.</summary>
    public byte[] Encode(bool quoteKeys)
    {
        var json = FastJsonWriter.StartBody(quoteKeys);
        json.StartObject("brokerMemberGroup");
        json.Key("brokerAddrs");
        WriteAddresses(json, BrokerAddrs);
        json.Property("brokerName", BrokerName);
        json.Property("cluster", Cluster);
        json.EndObject();
        return json.EndBody();
    }

    internal static void WriteAddresses(FastJsonWriter json, SortedDictionary<long, string> addresses)
    {
        json.StartObject();
        foreach (var (id, address) in addresses)
        {
            json.Key(id);
            json.Value(address);
        }

        json.EndObject();
    }

    internal static SortedDictionary<long, string> ReadAddresses(FastJsonElement json)
    {
        var addresses = new SortedDictionary<long, string>();
        foreach (var (key, value) in json.Properties)
        {
            if (key.AsInt64(-1) is >= 0 and var id && value.AsString() is { } address) addresses[id] = address;
        }

        return addresses;
    }
}
