using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Operations.Pops;

/// <summary>One message that a group has popped at one time.</summary>
internal readonly record struct PopDelivery(string Group, string Topic, int QueueId, long PoppedAtMs, long Offset);

/// <summary>Finds the messages that groups have popped from Apache's broker and that are neither acknowledged nor retried yet.</summary>
/// <remarks>
/// The fields are those of <c>PopCheckPoint</c>, <c>AckMsg</c> and <c>BatchAckMsg</c> in
/// https://github.com/apache/rocketmq/tree/rocketmq-all-5.3.3/store/src/main/java/org/apache/rocketmq/store/pop
/// </remarks>
/// <param name="isWanted">Selects by group and topic.</param>
internal sealed class OpenPops(Func<string, string, bool> isWanted)
{
    private readonly HashSet<PopDelivery> _popped = [];
    private readonly HashSet<PopDelivery> _finished = [];

    public IEnumerable<PopDelivery> Deliveries => _popped.Where(one => !_finished.Contains(one));

    public int Count => Deliveries.Count();

    public static bool IsCheckPoint(MessageRecord record) => TagOf(record) == PopCheckPointBody.Tag;

    /// <param name="record">A check point or an acknowledgement. Their order doesn't matter, and one may come twice.</param>
    /// <param name="isSettled">Whether the broker has copied the check point's open messages to the retry topic.</param>
    /// <returns>Whether the record is a wanted one.</returns>
    public bool Add(MessageRecord record, bool isSettled)
    {
        var json = FastJson.Parse(record.Body.Span);
        if (json["c"].AsString() is not { } group || json["t"].AsString() is not { } topic || !isWanted(group, topic)) return false;
        var first = new PopDelivery(group, topic, json["q"].AsInt32(), json["pt"].AsInt64(), json["so"].AsInt64());
        switch (TagOf(record))
        {
            case "ck":
                var distances = Numbers(json["d"]);
                for (var index = 0; index < json["n"].AsInt32(); index++)
                {
                    var isAcknowledged = (json["bm"].AsInt32() >> index & 1) != 0;
                    var offset = first.Offset + (index < distances.Count ? distances[index] : index);
                    (isSettled || isAcknowledged ? _finished : _popped).Add(first with { Offset = offset });
                }

                break;
            case "ack":
                _finished.Add(first with { Offset = json["ao"].AsInt64() });
                break;
            case "bAck":
                _finished.UnionWith(Numbers(json["aol"]).Select(offset => first with { Offset = offset }));
                break;
        }

        return true;
    }

    private static List<long> Numbers(FastJsonElement list)
    {
        List<long> numbers = [];
        foreach (var item in list.Items) numbers.Add(item.AsInt64());
        return numbers;
    }

    private static string? TagOf(MessageRecord record) => MessageProperties.Get(record.Properties.Span, MessageProperties.Tags);
}
