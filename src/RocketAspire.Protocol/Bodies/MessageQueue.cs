using RocketAspire.Protocol.Bodies;

namespace RocketAspire.Client;

/// <summary>Identifies one queue (partition) of a topic on one broker group.</summary>
/// <param name="Topic">The topic's name.</param>
/// <param name="BrokerName">The name of the broker group that stores the queue.</param>
/// <param name="QueueId">The queue's number within the topic on that broker group, starting at 0.</param>
public sealed record MessageQueue(string Topic, string BrokerName, int QueueId) : IComparable<MessageQueue>, IFastJsonObject
{
    /// <summary>Orders queues by topic, broker name and queue id. Clients in all languages use this order to assign queues.</summary>
    public int CompareTo(MessageQueue? other)
    {
        if (other is null) return 1;
        var byTopic = string.CompareOrdinal(Topic, other.Topic);
        if (byTopic != 0) return byTopic;
        var byBroker = string.CompareOrdinal(BrokerName, other.BrokerName);
        return byBroker != 0 ? byBroker : QueueId.CompareTo(other.QueueId);
    }

    public override string ToString() => $"{Topic}@{BrokerName}:{QueueId}";

    void IFastJsonObject.WriteProperties(FastJsonWriter json)
    {
        json.Property("brokerName", BrokerName);
        json.Property("queueId", QueueId);
        json.Property("topic", Topic);
    }

    /// <summary>Writes a map by queue. Java's fastjson writes the whole object as the key.</summary>
    internal static void WriteMap<T>(FastJsonWriter json, string name, IEnumerable<KeyValuePair<MessageQueue, T>> map, Action<T> writeValue)
    {
        json.StartObject(name);
        foreach (var (queue, value) in map)
        {
            json.ObjectKey(FastJsonWriter.Encode(queue));
            writeValue(value);
        }

        json.EndObject();
    }

    internal static List<KeyValuePair<MessageQueue, T>> ReadMap<T>(FastJsonElement json, Func<FastJsonElement, T> readValue)
    {
        var map = new List<KeyValuePair<MessageQueue, T>>();
        foreach (var (key, value) in json.Properties) map.Add(new(ReadKey(key), readValue(value)));
        return map;
    }

    internal static MessageQueue Read(FastJsonElement json) =>
        new(json["topic"].AsString() ?? "", json["brokerName"].AsString() ?? "", json["queueId"].AsInt32());

    /// <summary>Reads a map's key, which is the object itself or a string that holds it.</summary>
    /// <exception cref="FastJsonException">A string that is no JSON.</exception>
    private static MessageQueue ReadKey(FastJsonElement key)
    {
        if (key.Kind != FastJsonKind.String) return Read(key);
        return Read(FastJson.Parse(System.Text.Encoding.UTF8.GetBytes(key.AsString() ?? "")));
    }
}
