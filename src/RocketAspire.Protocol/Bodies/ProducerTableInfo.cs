using RocketAspire.Protocol.Bodies;

namespace RocketAspire.Client;

/// <summary>One connected producer.</summary>
/// <param name="Language">Name of its language, as in Java's enumeration.</param>
/// <param name="Version">Ordinal of its release.</param>
/// <param name="LastUpdateTimestamp">Its last heartbeat, Unix milliseconds.</param>
public sealed record ProducerInfo(string ClientId, string RemoteIp, string Language, int Version, long LastUpdateTimestamp);

/// <summary>The connected producers by group: answer to GET_ALL_PRODUCER_INFO (328).</summary>
/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-4.9.8/common/src/main/java/org/apache/rocketmq/common/protocol/body/ProducerTableInfo.java
/// </remarks>
public sealed record ProducerTableInfo(SortedDictionary<string, IReadOnlyList<ProducerInfo>> Groups)
{
    internal byte[] Encode()
    {
        var json = FastJsonWriter.StartBody();
        json.StartObject("data");
        foreach (var (group, producers) in Groups)
        {
            json.Objects(group, producers, producer =>
            {
                json.Property("clientId", producer.ClientId);
                json.Property("language", producer.Language);
                json.Property("lastUpdateTimestamp", producer.LastUpdateTimestamp);
                json.Property("remoteIP", producer.RemoteIp);
                json.Property("version", producer.Version);
            });
        }

        json.EndObject();
        return json.EndBody();
    }

    internal static ProducerTableInfo Decode(ReadOnlySpan<byte> body)
    {
        var groups = new SortedDictionary<string, IReadOnlyList<ProducerInfo>>(StringComparer.Ordinal);
        foreach (var (key, value) in FastJson.Parse(body)["data"].Properties) groups[key.AsString() ?? ""] = value.AsList(ReadProducer);
        return new(groups);
    }

    private static ProducerInfo ReadProducer(FastJsonElement item) => new(
        item["clientId"].AsString() ?? "",
        item["remoteIP"].AsString() ?? "",
        item["language"].AsString() ?? "",
        item["version"].AsInt32(),
        item["lastUpdateTimestamp"].AsInt64());
}
