using RocketAspire.Client;
using RocketAspire.Operations;
using RocketAspire.Operations.Lag;
using RocketAspire.Platform;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Messages;
using RocketAspire.Tool.Output;

namespace RocketAspire.Tool.Operations;

internal static class GroupOperations
{
    private const string Noun = "group";

    private static readonly Input<string> Group = Inputs.Target("group", "the consumer group", InputSubject.Group);
    private static readonly Input<string> NewGroup =
        Inputs.Target("group", "the name of the new group", InputSubject.Group) with { IsNew = true };
    private static readonly Input<string> Client = Inputs.Target("client", "the client's id, as rocketmq group clients shows it");
    private static readonly Input<bool> Stacks = Inputs.Flag(
        "stacks", "include the stacks of the client's threads, which only Java clients have");
    private static readonly Input<bool> All = Inputs.Flag("all", "include RocketMQ's own groups");
    private static readonly Input<string> Filter = Inputs.Text("filter", "only groups whose name contains this text");
    private static readonly Input<string> Brokers = Inputs.Many("broker", "only on this broker group; repeat it for several", InputSubject.Broker);
    private static readonly Input<long?> Retries = Inputs.Number("max-retries", "how often a message is retried before it becomes a dead letter");
    private static readonly Input<string> Enabled = Inputs.Choice("consume", "whether the group may consume", "on", "off");
    private static readonly Input<string> Order = Inputs.Choice("order", "whether RocketMQ 5's pop consumers get messages in order", "on", "off");
    private static readonly Input<KeyValuePair<string, string>> Attributes =
        Inputs.Pairs("attribute", "an attribute such as lite.bind.topic=Chat, which needs RocketMQ 5.5; repeat it for several");

    private static readonly Input<bool> KeepOffsets =
        Inputs.Flag("keep-offsets", "keep offsets, retries and dead letters for a group of the same name");

    private static readonly Input<string> Topic = Inputs.Target("topic", "the topic", InputSubject.Topic);
    private static readonly Input<string> Mode = Inputs.Choice("mode", "pull or pop", "pull", "pop").AsArgument();

    public static IReadOnlyList<Operation> Operations { get; } =
    [
        new(Noun, "list", "Lists consumer groups with their clients and backlog.", ListAsync) { Inputs = [All, Filter, Inputs.Namespace] },
        new(Noun, "show", "Shows a group's settings and its backlog in each topic.", ShowAsync) { Inputs = [Group] },
        new(Noun, "clients", "Shows a group's connected clients and their subscriptions.", ClientsAsync) { Inputs = [Group] },
        new(Noun, "client", "Shows a connected client's own report: queues, rates, settings.", ClientAsync)
        {
            Inputs = [Group, Client, Stacks],
        },
        new(Noun, "create", "Creates a consumer group.", CreateAsync) { Inputs = [NewGroup, Retries, Enabled, Order, Attributes, Brokers] },
        new(Noun, "update", "Changes a group's settings; other settings keep their values.", UpdateAsync)
        {
            Inputs = [Group, Retries, Enabled, Order, Attributes, Brokers],
        },
        new(Noun, "mode", "Sets whether the group's clients pull a topic's messages or brokers hand them out (pop); needs RocketMQ 5.", ModeAsync)
        {
            Inputs = [Group, Topic, Mode, Brokers],
        },
        new(Noun, "delete", "Deletes a group with its offsets, retries and dead letters.", DeleteAsync)
        {
            Inputs = [Group, KeepOffsets, Consent.Yes],
        },
    ];

    private static async Task<IAnswer> ListAsync(OperationCall call)
    {
        var figures = new FigureReader(call, await call.Admin.Brokers.ListAsync(call.Token));
        // Both wait for a silent broker at the same time.
        var listing = call.Reader.Groups.ListAsync(call.Token);
        await Task.WhenAll(listing, figures.LoadTopicsAsync());
        var names = (await listing).Select(static group => group.Name)
            .Where(name => (call.Get(All) || !GroupNames.IsSystem(name)) && call.IsInNamespace(name))
            .Where(name => call.Get(Filter) is not { } text || name.Contains(text, StringComparison.OrdinalIgnoreCase))
            .ToList();
        if (names.Count > ProgressTable.FewGroups && figures.Uneven is { } uneven)
            await figures.LoadProgressAsync(uneven);
        var rows = new RowReader(call);
        var states = await Pace.Reporting(call, "read", "groups", names.Count)
            .AskEachAsync(names, name => rows.TryAsync($"group {name}", () => StateAsync(figures, rows, name)));
        rows.Report();
        var table = new AnswerTable("there is no consumer group", "group", "clients", "type", "backlog", "consumedPerSecond");
        foreach (var (name, state) in names.Zip(states))
        {
            if (state is not var (clients, progress))
            {
                table.Add(name, AtLeast.Unknown, null, AtLeast.Unknown, AtLeast.Unknown);
                continue;
            }

            table.Add(name, CountOf(call, clients), TypeOf(clients), BacklogOf(call, clients, progress.Backlog), RateOf(call, progress));
        }

        return table;
    }

    private static async Task<GroupState> StateAsync(FigureReader figures, RowReader rows, string group) => new(
        FigureReader.Merge(await rows.TakeAsync(figures.ClientsAsync(group))),
        await rows.TakeAsync(figures.ProgressAsync(group)));

    private static async Task<IAnswer> ShowAsync(OperationCall call)
    {
        var name = call.Need(Group);
        var (group, figures, _) = await LagOperations.FindAsync(call, name);
        var (clients, progress) = await StateAsync(figures, new(call), name);
        var facts = new AnswerFacts()
            .With("group", name)
            .With("clients", CountOf(call, clients))
            .With("type", TypeOf(clients))
            .With("backlog", BacklogOf(call, clients, progress.Backlog))
            .With("consumedPerSecond", RateOf(call, progress));
        if (group.Configs.Count > 0)
        {
            var config = group.Configs.Values.First();
            facts.With("mayConsume", config.ConsumeEnable)
                .With("inOrder", config.ConsumeMessageOrderly)
                .With("maxRetries", config.RetryMaxTimes)
                .With("brokers", group.Configs.Keys.Order(StringComparer.Ordinal));
            foreach (var (key, value) in config.Attributes ?? []) facts.With(key, value);
            if (group.Configs.Values.Distinct().Count() > 1)
                call.Note($"the brokers have different settings for group {name}; these are those of {group.Configs.Keys.First()}");
        }

        var topics = new AnswerTable("it has consumed nothing yet", "topic", "backlog", "lastConsumed");
        foreach (var topic in progress.Queues.GroupBy(static queue => queue.Key.Topic, static queue => queue.Value))
        {
            topics.Add(
                topic.Key, BacklogOf(call, clients, topic.Sum(static place => Math.Max(0, place.BrokerOffset - place.ConsumerOffset))),
                topic.Max(static place => place.LastTimestamp) is > 0 and var last ? DateTimeOffset.FromUnixTimeMilliseconds(last) : null);
        }
        return facts.With("topics", topics);
    }

    private static async Task<IAnswer> ClientsAsync(OperationCall call)
    {
        var name = call.Need(Group);
        var clients = await call.Reader.Groups.GetConnectionsAsync(name, call.Token);
        if (clients is null) await Lookup.GroupAsync(call, name);
        var table = new AnswerTable($"no client of group {name} is connected", "client", "address", "language", "version");
        foreach (var client in clients?.Connections ?? []) table.Add(client.ClientId, client.ClientAddr, client.Language, client.Version);
        var subscriptions = new AnswerTable("none", "topic", "filter", "filterType");
        foreach (var one in clients?.Subscriptions ?? []) subscriptions.Add(one.Topic, one.SubString, one.ExpressionType ?? "TAG");
        return new AnswerFacts().With("group", name).With("type", TypeOf(clients)).With("clients", table).With("subscriptions", subscriptions);
    }

    private static async Task<IAnswer> ClientAsync(OperationCall call)
    {
        var (group, client) = (call.Need(Group), call.Need(Client));
        var clients = await call.Reader.Groups.GetConnectionsAsync(group, call.Token);
        if (clients is null) await Lookup.GroupAsync(call, group);
        if (clients?.Connections.Any(one => one.ClientId == client) is not true)
            throw ToolException.NotFound($"group {group} has no connected client {client}; see rocketmq group clients {Shell.Word(group)}");
        var report = await call.Admin.Groups.GetRunningInfoAsync(group, client, call.Get(Stacks), call.Token);
        return ClientReport.Read(report);
    }

    private static async Task<Proposal> CreateAsync(OperationCall call)
    {
        var name = call.Need(NewGroup);
        var existing = !call.Has(Brokers) ? null
            : (await call.Reader.Groups.ListAsync(call.Token)).FirstOrDefault(one => one.Name == name);
        var group = Edit(call, existing?.Configs.Values.First() ?? new() { GroupName = name });
        return (await GroupOps.CreateAsync(call, group, call.All(Brokers))).PresentBoth(
            writes => new AnswerFacts($"would create group {name}").With("settings", SettingsTable(writes)),
            writes => new AnswerFacts($"created group {name}").With("group", name).With("settings", SettingsTable(writes)));
    }

    private static async Task<Proposal> UpdateAsync(OperationCall call)
    {
        var name = call.Need(Group);
        if (!((Input[])[Retries, Enabled, Order, Attributes, Brokers]).Any(call.Has))
            throw ToolException.WrongArgument("nothing to change: give --max-retries, --consume, --order or --attribute");
        var (writes, change) = await GroupOps.UpdateAsync(call, name, call.All(Brokers), old => Edit(call, old));
        var brokers = writes.Select(static one => one.Master.BrokerName).ToList();
        return change.Present(
            new AnswerFacts($"would change group {name} on {string.Join(", ", brokers)}").With("settings", SettingsTable(writes)),
            new AnswerFacts($"changed group {name}").With("brokers", brokers).With("settings", SettingsTable(writes)));
    }

    private static async Task<Proposal> ModeAsync(OperationCall call)
    {
        var (group, topic, mode) = (call.Need(Group), call.Need(Topic), call.Need(Mode));
        var request = new MessageRequestMode(topic, group, mode.ToUpperInvariant(), PopShareQueueNum: 0);
        return (await GroupOps.SetModeAsync(call, request, call.All(Brokers))).PresentBoth(
            _ => new AnswerFacts(
                $"would set the mode of group {group} for topic {topic} to {mode}; its messages may be delivered twice meanwhile"),
            masters => new AnswerFacts($"group {group} uses {mode} for topic {topic}, with clients that let brokers assign their queues")
                .With("brokers", masters.Select(static one => one.BrokerName)));
    }

    private static SubscriptionGroupConfig Edit(OperationCall call, SubscriptionGroupConfig before)
    {
        var attributes = new SortedDictionary<string, string>(before.Attributes ?? [], StringComparer.Ordinal);
        foreach (var (name, value) in call.Table(Attributes)) attributes[name.TrimStart('+')] = value;
        return before with
        {
            RetryMaxTimes = (int)(call.Get(Retries) ?? before.RetryMaxTimes),
            ConsumeEnable = call.Get(Enabled) is { } enabled ? enabled == "on" : before.ConsumeEnable,
            ConsumeMessageOrderly = call.Get(Order) is { } order ? order == "on" : before.ConsumeMessageOrderly,
            Attributes = attributes,
        };
    }

    private static AnswerTable SettingsTable(IEnumerable<GroupWrite> writes) =>
        new AnswerTable("none", "broker", "mayConsume", "inOrder", "maxRetries").With(writes, static one =>
            [one.Master.BrokerName, one.After.ConsumeEnable, one.After.ConsumeMessageOrderly, one.After.RetryMaxTimes]);

    private static async Task<Proposal> DeleteAsync(OperationCall call)
    {
        var (name, keeps) = (call.Need(Group), call.Get(KeepOffsets));
        var effect = keeps
            ? $"would delete the settings of group {name}; offsets, retries and dead letters stay"
            : $"would delete group {name}; a new group of this name starts without these offsets, so that it repeats or skips messages, "
                + "and its retries and dead letters are lost";
        var table = new AnswerTable("it has consumed nothing yet", "topic", "broker", "queue", "offset", "notConsumed");
        var change = await GroupOps.DeleteAsync(call, name, withOffsets: !keeps);
        return new Proposal(PreviewAsync, async () =>
        {
            await change.ApplyAsync();
            return new AnswerFacts($"deleted group {name}").With("group", name);
        }).AskingFirst(call);

        async Task<IAnswer> PreviewAsync()
        {
            var (backlog, losses) = (await change.PreviewAsync(), new Losses(call));
            var retries = await losses.RetriesAsync(name);
            var letters = await losses.DeadLettersAsync(name);
            var unread = Unread.SkippedBy(backlog) + (keeps ? default : retries + letters);
            return new AnswerFacts(effect) { Stake = unread.Count, Loss = keeps ? default : unread }
                .With("waitingRetries", AtLeast.Of(retries)).With("deadLetters", letters.Count).With("queues",
                    table.With(backlog, static one => [one.Queue.Topic, one.Queue.BrokerName, one.Queue.QueueId, one.From, one.Skipped]));
        }
    }

    /// <summary>Clients connect to all brokers, so only a zero can be the result of a gap.</summary>
    private static int? CountOf(OperationCall call, ConsumerConnections? clients) => clients?.Connections.Count
        ?? (call.IsComplete ? 0 : null);

    /// <summary>Brokers don't know the progress of clients that each receive all messages.</summary>
    private static object? BacklogOf(OperationCall call, ConsumerConnections? clients, long backlog) =>
        clients?.MessageModel == "BROADCASTING" ? null : AtLeast.Of(backlog, call.IsComplete);

    private static double? RateOf(OperationCall call, GroupProgress progress) => call.IsComplete ? progress.ConsumeTps : null;

    private static string? TypeOf(ConsumerConnections? clients) => clients is null ? null
        : (clients.MessageModel == "BROADCASTING" ? "broadcast, " : "")
            + clients.ConsumeType switch { "CONSUME_ACTIVELY" => "pull", "CONSUME_POP" => "pop", _ => "push" };

    private sealed record GroupState(ConsumerConnections? Clients, GroupProgress Progress);
}
