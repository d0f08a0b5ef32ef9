namespace RocketAspire.Protocol.Bodies;

/// <summary>Answer to GET_CONSUMER_LIST_BY_GROUP (38): the clients of a group, by which it shares out the queues.</summary>
internal sealed record ConsumerIdList(IReadOnlyCollection<string> ClientIds)
{
    public byte[] Encode()
    {
        var json = FastJsonWriter.StartBody();
        json.Property("consumerIdList", ClientIds);
        return json.EndBody();
    }

    public static ConsumerIdList Decode(ReadOnlySpan<byte> body) => new(FastJson.Parse(body)["consumerIdList"].AsStrings());
}
