using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Hosting.Messages;

/// <summary>Finds the messages that a group has popped from Apache's broker and that are neither acknowledged nor retried yet.</summary>
/// <remarks>
/// The fields are those of <c>PopCheckPoint</c>, <c>AckMsg</c> and <c>BatchAckMsg</c> in
/// https://github.com/apache/rocketmq/tree/rocketmq-all-5.3.3/store/src/main/java/org/apache/rocketmq/store/pop
/// </remarks>
internal sealed class OpenPops(string group, string[] topics)
{
    private readonly HashSet<Delivery> _popped = [];
    private readonly HashSet<Delivery> _finished = [];

    public int Count => _popped.Count(one => !_finished.Contains(one));

    /// <param name="record">A check point or an acknowledgement. Their order doesn't matter, and one may come twice.</param>
    /// <param name="isSettled">Whether the broker has copied the check point's open messages to the retry topic.</param>
    /// <returns>Whether the record concerns the group and its topics.</returns>
    public bool Add(MessageRecord record, bool isSettled)
    {
        var json = FastJson.Parse(record.Body.Span);
        if (json["c"].AsString() != group || json["t"].AsString() is not { } topic || !topics.Contains(topic)) return false;
        var first = new Delivery(topic, json["q"].AsInt32(), json["pt"].AsInt64(), json["so"].AsInt64());
        switch (MessageProperties.Get(record.Properties.Span, MessageProperties.Tags))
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

    private readonly record struct Delivery(string Topic, int QueueId, long PoppedAtMs, long Offset);
}
