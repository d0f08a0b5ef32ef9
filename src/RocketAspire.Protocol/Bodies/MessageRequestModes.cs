namespace RocketAspire.Protocol.Bodies;

/// <summary>How a group takes messages of a topic; also the body of SET_MESSAGE_REQUEST_MODE (401).</summary>
/// <param name="Mode">PULL or POP.</param>
/// <param name="PopShareQueueNum">With POP: a consumer also takes from the queues of so many consumers after it; 0 or less: from
/// all.</param>
/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-5.3.1/remoting/src/main/java/org/apache/rocketmq/remoting/protocol/body/SetMessageRequestModeRequestBody.java
/// </remarks>
internal sealed record MessageRequestMode(string Topic, string ConsumerGroup, string Mode, int PopShareQueueNum) : IFastJsonObject
{
    public const string Pull = "PULL";
    public const string Pop = "POP";

    public byte[] Encode() => FastJsonWriter.Encode(this);

    public static MessageRequestMode Decode(ReadOnlySpan<byte> body) => Read(FastJson.Parse(body));

    void IFastJsonObject.WriteProperties(FastJsonWriter json)
    {
        json.Property("consumerGroup", ConsumerGroup);
        json.Property("mode", Mode);
        json.Property("popShareQueueNum", PopShareQueueNum);
        json.Property("topic", Topic);
    }

    public static MessageRequestMode Read(FastJsonElement json) =>
        new(
            json["topic"].AsString() ?? "",
            json["consumerGroup"].AsString() ?? "",
            json["mode"].AsString() == Pop ? Pop : Pull,
            json["popShareQueueNum"].AsInt32()
        );
}

/// <summary>All of a broker's modes: answer to GET_ALL_MESSAGE_REQUEST_MODE (402) and content of config/messageRequestMode.json.</summary>
/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-5.3.1/remoting/src/main/java/org/apache/rocketmq/remoting/protocol/body/MessageRequestModeSerializeWrapper.java
/// </remarks>
internal static class MessageRequestModes
{
    public static byte[] Encode(IEnumerable<MessageRequestMode> modes)
    {
        var json = FastJsonWriter.StartBody();
        json.StartObject("messageRequestModeMap");
        foreach (var topic in modes.GroupBy(static mode => mode.Topic).OrderBy(static topic => topic.Key, StringComparer.Ordinal))
        {
            json.StartObject(topic.Key);
            foreach (var mode in topic.OrderBy(static mode => mode.ConsumerGroup, StringComparer.Ordinal))
                json.Property(mode.ConsumerGroup, mode);
            json.EndObject();
        }

        json.EndObject();
        return json.EndBody();
    }

    public static List<MessageRequestMode> Decode(ReadOnlySpan<byte> body)
    {
        var modes = new List<MessageRequestMode>();
        foreach (var (_, groups) in FastJson.Parse(body)["messageRequestModeMap"].Properties)
        {
            foreach (var (_, mode) in groups.Properties) modes.Add(MessageRequestMode.Read(mode));
        }

        return modes;
    }
}
