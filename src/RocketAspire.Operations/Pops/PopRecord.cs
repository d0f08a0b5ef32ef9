using RocketAspire.Client;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Operations.Pops;

/// <summary>One message that a group has popped at one time.</summary>
internal readonly record struct PopDelivery(string Group, string Topic, int QueueId, long PoppedAtMs, long Offset);

/// <summary>A check point or an acknowledgement, as Apache's broker writes it to its revive log.</summary>
/// <remarks>
/// The fields are those of <c>PopCheckPoint</c>, <c>AckMsg</c> and <c>BatchAckMsg</c> in
/// https://github.com/apache/rocketmq/tree/rocketmq-all-5.3.3/store/src/main/java/org/apache/rocketmq/store/pop
/// </remarks>
/// <param name="Popped">The deliveries of a check point that it doesn't mark as acknowledged.</param>
internal sealed record PopRecord(string Group, string Topic, List<PopDelivery> Popped, List<PopDelivery> Acknowledged)
{
    public static bool IsCheckPoint(MessageRecord message) => TagOf(message) == PopCheckPointBody.Tag;

    /// <summary>Null when the message names no group or no topic.</summary>
    public static PopRecord? Of(MessageRecord message)
    {
        var json = FastJson.Parse(message.Body.Span);
        var group = json["c"].AsString();
        var topic = json["t"].AsString();
        if (group is null || topic is null) return null;

        var record = new PopRecord(group, topic, [], []);
        var first = new PopDelivery(group, topic, json["q"].AsInt32(), json["pt"].AsInt64(), json["so"].AsInt64());
        switch (TagOf(message))
        {
            case PopCheckPointBody.Tag:
                record.AddCheckPoint(json, first);
                break;
            case "ack":
                record.Acknowledged.Add(first with { Offset = json["ao"].AsInt64() });
                break;
            case "bAck":
                foreach (var offset in Numbers(json["aol"])) record.Acknowledged.Add(first with { Offset = offset });
                break;
        }

        return record;
    }

    private static List<long> Numbers(FastJsonElement list)
    {
        List<long> numbers = [];
        foreach (var item in list.Items) numbers.Add(item.AsInt64());
        return numbers;
    }

    private static string? TagOf(MessageRecord message) => MessageProperties.Get(message.Properties.Span, MessageProperties.Tags);

    private void AddCheckPoint(FastJsonElement json, PopDelivery first)
    {
        var distances = Numbers(json["d"]);
        var acknowledgedBits = json["bm"].AsInt32();
        for (var index = 0; index < json["n"].AsInt32(); index++)
        {
            var distance = index < distances.Count ? distances[index] : index;
            var delivery = first with { Offset = first.Offset + distance };
            var isAcknowledged = (acknowledgedBits >> index & 1) != 0;
            if (isAcknowledged) Acknowledged.Add(delivery);
            else Popped.Add(delivery);
        }
    }
}
