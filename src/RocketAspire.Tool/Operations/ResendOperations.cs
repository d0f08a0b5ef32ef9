using System.Text.Json;
using RocketAspire.Operations;
using RocketAspire.Protocol.Messages;
using RocketAspire.Tool.Connections;
using RocketAspire.Tool.Output;

namespace RocketAspire.Tool.Operations;

internal static class ResendOperations
{
    private const string Noun = "message";

    private static readonly Input<string> Id = Inputs.Target("id", "the message's id");
    private static readonly Input<string> AnyId = Id with { Description = "the message's id; not with --all", IsRequired = false };
    private static readonly Input<bool> All = Inputs.Flag("all", "all dead letters of --group that were not resent yet");
    private static readonly Input<bool> ToTopic = Inputs.Flag(
        "to-topic", "send dead letters to their original topics, which reaches every subscribed group");
    private static readonly Input<string> Topic = Inputs.Text(
        "topic", "the message's topic; required for an id from the producer", InputSubject.Topic);
    private static readonly Input<string> OnlyGroup = Inputs.Text("group", "only this consumer group gets it again", InputSubject.Group);
    private static readonly Input<string> Group = Inputs.Text("group", "the consumer group", InputSubject.Group) with { IsRequired = true };
    private static readonly Input<string> Client = Inputs.Text("client", "the client's id; without it any client of the group");

    public static IReadOnlyList<Operation> Operations { get; } =
    [
        new(Noun, "resend", "Returns a dead letter to its group, or sends a copy of a message to its topic or to one group.", ResendAsync)
        {
            Inputs = [AnyId, Topic, OnlyGroup, All, ToTopic, Pace.Rate],
        },
        new(Noun, "deliver", "Makes one connected client consume a message now and shows its result.", DeliverAsync)
        {
            Inputs = [Id, Topic, Group, Client],
        },
    ];

    private static async Task<Proposal> ResendAsync(OperationCall call)
    {
        if (call.Get(All)) return await ResendAllAsync(call);
        if (!call.Has(AnyId)) throw ToolException.WrongArgument("id is missing; for all dead letters of a group give --all and --group");
        if (call.Has(Pace.Rate)) throw ToolException.WrongArgument("--rate needs --all");
        var toTopic = call.Get(ToTopic);
        if (toTopic && call.Has(OnlyGroup)) throw ToolException.WrongArgument("for one message, give either --group or --to-topic");
        var message = await FindDecidedAsync(call);
        var (owner, topic) = (message.DeadLetterGroup, message.OriginalTopic);
        var only = toTopic ? null : call.Get(OnlyGroup) ?? owner;
        var others = toTopic && owner is not null ? await DeadLetterOps.OtherGroupsAsync(call, owner, [topic]) : null;
        var target = only is null ? $"one queue of topic {topic}" : $"the retry queue of group {only}";
        return (await MessageOps.ResendAsync(call, message, only)).Present(
            groups => new AnswerFacts(
                    $"would send a copy of message {message.Id} to {target}; these groups would get it, again if they have consumed it")
                .With("groups", new AnswerTable("no group has consumed the topic", "group", "stateOfTheMessage")
                    .With(groups, static one => [one.Group, one.State is { } state ? MessageOperations.StateText(state) : "unknown"])),
            sent => Naming(others, SendOperation.Sent($"sent a copy to {(only is null ? $"topic {topic}" : $"group {only}")}", sent)));
    }

    /// <summary>A copy of a transaction's message would reach consumers even if the producer rolls back.</summary>
    private static async Task<MessageText> FindDecidedAsync(OperationCall call)
    {
        var message = await MessageText.FindAsync(call, call.Need(Id), call.Get(Topic));
        // A search in the application's topic finds a given-up message too. Only its internal topic or the broker's id selects it.
        var isGivenUpUnnoticed = message.Record.Topic == TopicNames.TransCheckMaxTime && call.Get(Topic) == message.WaitsFor;
        if (message.Record.Topic != TopicNames.TransHalf && !isGivenUpUnnoticed) return message;
        throw ToolException.WrongArgument(new OperationException(Refusals.NotCommitted, message.Id).Message);
    }

    /// <param name="others">The further groups that receive dead letters through their topics; null: the letters don't go there.</param>
    private static AnswerFacts Naming(List<string>? others, AnswerFacts facts) =>
        others is null ? facts : facts.With("otherGroups", others.AsEnumerable());

    private static async Task<Proposal> ResendAllAsync(OperationCall call)
    {
        if (call.Has(AnyId) || call.Has(Topic)) throw ToolException.WrongArgument("--all takes neither an id nor --topic");
        var group = call.Get(OnlyGroup) ?? throw ToolException.WrongArgument("--all needs --group");
        await Lookup.GroupAsync(call, group);
        // A stopped broker group may have further letters.
        call.Session.Needs = AnswerNeeds.EachGroup;
        var toTopic = call.Get(ToTopic);
        var (total, target) =
            (await DeadLetterOps.PreviewAsync(call, group, toTopic), toTopic ? "their topics" : "the group");
        var preview =
            new AnswerFacts($"would resend {total} dead letters of group {group} to {target}") { Stake = total }.With("deadLetters", total);
        var others = toTopic ? await DeadLetterOps.OtherGroupsAsync(call, group) : null;
        return new(() => Task.FromResult<IAnswer>(Naming(others, preview)), async () =>
        {
            var pace = new Pace(call, "resent") { Total = total };
            try
            {
                // Ctrl+C ends the work between two letters, so that each copy is marked.
                var (resent, leftOut) = await DeadLetterOps
                    .ResendAsync(call with { Token = CancellationToken.None }, group, toTopic, () => pace.AdvanceAsync(1));
                if (leftOut > 0) call.Session.ExitCode = ToolExit.Failed;
                var facts = new AnswerFacts($"resent {resent} dead letters of group {group} to {target}").With("resent", resent)
                    .With("leftOut", leftOut).With("brokers", await BrokersAsync());
                return Naming(others, facts);
            }
            catch (Exception e) when (Pace.Explains(e))
            {
                throw Pace.Stopped(e, "the same command continues with the dead letters that were not resent");
            }
        });

        // A group whose nodes have all stopped may have further letters, and only its absence here shows that.
        async Task<IEnumerable<string>> BrokersAsync() =>
            (await call.Admin.Brokers.ListAsync(call.Token)).Select(static one => one.BrokerName).Distinct();
    }

    private static async Task<Proposal> DeliverAsync(OperationCall call)
    {
        var message = await FindDecidedAsync(call);
        var (group, client) = (call.Need(Group), call.Get(Client));
        return (await MessageOps.DeliverAsync(call, message.Record, group, client)).Present(
            _ => new AnswerFacts($"would make {client ?? "a client"} of group {group} consume message {message.Id} now, "
                + "again if it has consumed it; the group's offsets stay"),
            answer => Delivered(JsonElement.Parse(answer)));

        AnswerFacts Delivered(JsonElement answer)
        {
            var succeeded = answer.TryGetProperty("consumeResult", out var result) && result.ToString() is "CR_SUCCESS" or "CR_COMMIT";
            if (!succeeded) call.Session.ExitCode = ToolExit.Failed;
            return answer.EnumerateObject().Aggregate(
                new AnswerFacts($"a client of group {group} {(succeeded ? "consumed" : "failed to consume")} message {message.Id}"),
                static (facts, part) => facts.With(part.Name, part.Value.ToString()));
        }
    }
}
