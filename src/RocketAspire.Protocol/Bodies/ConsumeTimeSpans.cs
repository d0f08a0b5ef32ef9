namespace RocketAspire.Protocol.Bodies;

/// <summary>
/// Store times of a queue's ends and of a group's place in it, in Unix milliseconds, and how many milliseconds that group is late.
/// </summary>
internal sealed record QueueTimeSpan(MessageQueue Queue, long MinTimeStamp, long MaxTimeStamp, long ConsumeTimeStamp, long DelayTimeMs);

/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-4.9.8/common/src/main/java/org/apache/rocketmq/common/protocol/body/QueryConsumeTimeSpanBody.java
/// </remarks>
internal sealed record ConsumeTimeSpans(IReadOnlyList<QueueTimeSpan> Spans)
{
    public byte[] Encode()
    {
        var json = FastJsonWriter.StartBody();
        json.Objects("consumeTimeSpanSet", Spans, span =>
        {
            json.Property("consumeTimeStamp", span.ConsumeTimeStamp);
            json.Property("delayTime", span.DelayTimeMs);
            json.Property("maxTimeStamp", span.MaxTimeStamp);
            json.Property("messageQueue", span.Queue);
            json.Property("minTimeStamp", span.MinTimeStamp);
        });
        return json.EndBody();
    }

    public static ConsumeTimeSpans Decode(ReadOnlySpan<byte> body) => new(FastJson.Parse(body)["consumeTimeSpanSet"].AsList(ReadSpan));

    private static QueueTimeSpan ReadSpan(FastJsonElement item) => new(
        MessageQueue.Read(item["messageQueue"]),
        item["minTimeStamp"].AsInt64(),
        item["maxTimeStamp"].AsInt64(),
        item["consumeTimeStamp"].AsInt64(),
        item["delayTime"].AsInt64());
}
