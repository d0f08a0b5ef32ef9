namespace RocketAspire.Protocol.Bodies;

internal sealed record LockBatchBody(string ConsumerGroup, string ClientId, IReadOnlyList<MessageQueue> Queues)
{
    public byte[] Encode()
    {
        var json = FastJsonWriter.StartBody();
        json.Property("clientId", ClientId);
        json.Property("consumerGroup", ConsumerGroup);
        json.Property("mqSet", Queues);
        return json.EndBody();
    }

    public static LockBatchBody Decode(ReadOnlySpan<byte> body)
    {
        var json = FastJson.Parse(body);
        return new(
            json["consumerGroup"].AsString() ?? "",
            json["clientId"].AsString() ?? "",
            json["mqSet"].AsList(MessageQueue.Read));
    }
}

/// <summary>Answer to LOCK_BATCH_MQ: the queues that the client holds now.</summary>
internal sealed record LockedQueuesBody(IReadOnlyList<MessageQueue> Queues)
{
    public byte[] Encode()
    {
        var json = FastJsonWriter.StartBody();
        json.Property("lockOKMQSet", Queues);
        return json.EndBody();
    }

    public static LockedQueuesBody Decode(ReadOnlySpan<byte> body) => new(FastJson.Parse(body)["lockOKMQSet"].AsList(MessageQueue.Read));
}
