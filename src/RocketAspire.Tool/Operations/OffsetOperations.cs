using RocketAspire.Client;
using RocketAspire.Operations;
using RocketAspire.Tool.Output;

namespace RocketAspire.Tool.Operations;

internal static class OffsetOperations
{
    private const string Noun = "offset";
    private const string Begin = "begin";
    private const string End = "end";

    private static readonly Input<string> Group = Inputs.Target("group", "the consumer group", InputSubject.Group);
    private static readonly Input<string> Topic = Inputs.Target("topic", "the topic", InputSubject.Topic);
    private static readonly Input<string> OfTopic = Inputs.Text("topic", "only this topic", InputSubject.Topic);
    private static readonly Input<string> Target =
        Inputs.Target("new-group", "the group that gets the offsets; it must exist and have no connected clients", InputSubject.Group);
    private static readonly Input<string> Broker = Inputs.Text("broker", "the broker group", InputSubject.Broker) with { IsRequired = true };
    private static readonly Input<long?> Queue = Inputs.Number("queue", "the queue's number") with { IsRequired = true };
    private static readonly Input<long?> Offset =
        Inputs.Number("offset", "the first message to consume, as a position in the queue", 0, long.MaxValue) with { IsRequired = true };

    private static readonly Input<string> To = new("to",
        "where consumption continues: begin, end (skips the backlog), a time such as 2026-01-31T12:00, or how long ago, such as 30m, 2h or 7d",
        CheckTarget)
    {
        IsRequired = true,
    };

    public static IReadOnlyList<Operation> Operations { get; } =
    [
        new(Noun, "list", "Lists a group's offset and backlog in each queue.", ListAsync) { Inputs = [Group, OfTopic] },
        new(Noun, "reset", "Moves a group to a point in time, also while it consumes.", ResetAsync)
        {
            Inputs = [Group, Topic, To, Consent.Yes],
        },
        new(Noun, "set", "Sets a group's offset in one queue, for groups without connected clients.", SetAsync)
        {
            Inputs = [Group, Topic, Broker, Queue, Offset, Consent.Yes],
        },
        new(Noun, "clone", "Copies the offsets of one group to another.", CloneAsync) { Inputs = [Group, Target, OfTopic, Consent.Yes] },
    ];

    private static async Task<IAnswer> ListAsync(OperationCall call)
    {
        var group = call.Need(Group);
        if (call.Get(OfTopic) is { } topic) await Lookup.TopicAsync(call, topic);
        var progress = await call.Reader.Groups.GetProgressAsync(group, call.Get(OfTopic), call.Token);
        // A deleted group may have kept its offsets. For a named topic brokers report zeros, whatever the group.
        if (progress.Queues.All(static one => one.Value.ConsumerOffset == 0)) await Lookup.GroupAsync(call, group);
        var table = new AnswerTable($"group {group} has consumed nothing there", "topic", "broker", "queue", "offset", "nextOffset", "backlog", "lastConsumed");
        foreach (var (queue, place) in progress.Queues)
        {
            table.Add(queue.Topic, queue.BrokerName, queue.QueueId, place.ConsumerOffset, place.BrokerOffset,
                Math.Max(0, place.BrokerOffset - place.ConsumerOffset),
                place.LastTimestamp > 0 ? DateTimeOffset.FromUnixTimeMilliseconds(place.LastTimestamp) : null);
        }
        return table;
    }

    private static async Task<Proposal> ResetAsync(OperationCall call)
    {
        var (group, topic) = (call.Need(Group), call.Need(Topic));
        return (await OffsetOps.ResetAsync(call, topic, group, TimeOf(call.Need(To)))).Present(
            moves => Moves($"would move group {group} in topic {topic}", moves),
            offsets => new AnswerFacts($"group {group} continues in topic {topic} at these offsets").With(
                "queues", new AnswerTable("it has no offsets there yet", "broker", "queue", "offset").With(
                    offsets.OrderBy(static one => one.Key.BrokerName, StringComparer.Ordinal).ThenBy(static one => one.Key.QueueId),
                    static one => [one.Key.BrokerName, one.Key.QueueId, one.Value]))).AskingFirst(call);
    }

    private static async Task<Proposal> SetAsync(OperationCall call)
    {
        var (group, topic, queue, offset) = (call.Need(Group), call.Need(Topic), (int)call.Need(Queue)!.Value, call.Need(Offset)!.Value);
        var broker = (await Lookup.BrokerAsync(call, call.Need(Broker))).BrokerName;
        var offsets = new Dictionary<MessageQueue, long> { [new(topic, broker, queue)] = offset };
        return (await OffsetOps.SetAsync(call, topic, group, offsets, movesClients: false)).Present(
            moves => Moves($"would move group {group} in topic {topic}", moves),
            new AnswerFacts($"group {group} continues at offset {offset} of queue {queue} of {broker}")).AskingFirst(call);
    }

    private static async Task<Proposal> CloneAsync(OperationCall call)
    {
        var (from, to, topic) = (call.Need(Group), call.Need(Target), call.Get(OfTopic));
        if (from == to) throw ToolException.WrongArgument("both groups are the same");
        return (await OffsetOps.CloneAsync(call, from, to, topic)).PresentBoth(
            moves => Moves($"would give group {to} the offsets of group {from}", moves),
            moves => Moves($"group {to} has the offsets of group {from}", moves)).AskingFirst(call);
    }

    /// <summary>Lists for each queue how many messages the group receives again and how many it never receives.</summary>
    private static AnswerFacts Moves(string headline, IReadOnlyList<OffsetMove> moves)
    {
        var table = new AnswerTable("the group has no offsets there, so nothing changes",
            "topic", "broker", "queue", "offset", "newOffset", "repeated", "skipped");
        foreach (var one in moves)
            table.Add(one.Queue.Topic, one.Queue.BrokerName, one.Queue.QueueId, one.From, one.To, one.Repeated, one.Skipped);
        var (repeated, skipped) = (moves.Sum(static one => one.Repeated), moves.Sum(static one => one.Skipped));
        return new AnswerFacts($"{headline}: {repeated} messages repeated, {skipped} skipped")
        {
            Stake = repeated + skipped,
            Loss = new(skipped),
        }.With("queues", table);
    }

    private static string CheckTarget(string text)
    {
        if (text is not Begin and not End) TimeText.Parse(text);
        return text;
    }

    /// <summary>Null means the end. Time zero is before the first message.</summary>
    private static DateTimeOffset? TimeOf(string text) => text switch
    {
        Begin => DateTimeOffset.UnixEpoch,
        End => null,
        _ => TimeText.Parse(text),
    };
}
