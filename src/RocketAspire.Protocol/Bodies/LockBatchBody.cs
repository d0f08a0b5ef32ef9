namespace RocketAspire.Protocol.Bodies;

internal sealed record LockBatchBody(string ConsumerGroup, string ClientId, IReadOnlyList<MessageQueue> Queues)
{
    public byte[] Encode()
    {
        var json = FastJsonWriter.StartBody();
        json.Property("clientId", ClientId);
        json.Property("consumerGroup", ConsumerGroup);
        json.Key("mqSet");
        LockedQueuesBody.WriteQueues(json, Queues);
        return json.EndBody();
    }

    public static LockBatchBody Decode(ReadOnlySpan<byte> body)
    {
        var json = FastJson.Parse(body);
        return new(
            json["consumerGroup"].AsString() ?? "",
            json["clientId"].AsString() ?? "",
            LockedQueuesBody.ReadQueues(json["mqSet"]));
    }
}

/// <summary>Answer to LOCK_BATCH_MQ: the queues that the client holds now.</summary>
internal sealed record LockedQueuesBody(IReadOnlyList<MessageQueue> Queues)
{
    public byte[] Encode()
    {
        var json = FastJsonWriter.StartBody();
        json.Key("lockOKMQSet");
        WriteQueues(json, Queues);
        return json.EndBody();
    }

    public static LockedQueuesBody Decode(ReadOnlySpan<byte> body) => new(ReadQueues(FastJson.Parse(body)["lockOKMQSet"]));

    internal static void WriteQueues(FastJsonWriter json, IReadOnlyList<MessageQueue> queues)
    {
        json.StartArray();
        foreach (var queue in queues) queue.Write(json);
        json.EndArray();
    }

    internal static List<MessageQueue> ReadQueues(FastJsonElement json) => json.AsList(MessageQueue.Read);
}
