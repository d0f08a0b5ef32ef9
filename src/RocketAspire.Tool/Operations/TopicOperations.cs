using RocketAspire.Client;
using RocketAspire.Client.Admin;
using RocketAspire.Operations;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Config;
using RocketAspire.Tool.Output;

namespace RocketAspire.Tool.Operations;

internal static class TopicOperations
{
    private const string Noun = "topic";

    private static readonly Input<string> Topic = Inputs.Target("topic", "the topic", InputSubject.Topic);
    private static readonly Input<string> NewTopic =
        Inputs.Target("topic", "the name of the new topic", InputSubject.Topic) with { IsNew = true };
    private static readonly Input<bool> All = Inputs.Flag("all", "include retry topics, dead letters and RocketMQ's own topics");
    private static readonly Input<string> Filter = Inputs.Text("filter", "only topics whose name contains this text");
    private static readonly Input<long?> Queues = Inputs.Number("queues", "queues on each broker", 1, 65_536);
    private static readonly Input<long?> ReadQueues = Inputs.Number("read-queues", "queues that consumers read on each broker", 1, 65_536);
    private static readonly Input<long?> WriteQueues = Inputs.Number("write-queues", "queues that producers use on each broker", 1, 65_536);
    private static readonly Input<bool> Force = Inputs.Flag("force", "allow a change that hides unread messages");
    private static readonly Input<string> Kind =
        Inputs.Choice(
            "kind", "the type of messages that RocketMQ 5 accepts in it", "normal", "fifo", "delay", "transaction", "priority", "lite");

    private static readonly Input<string> Permission =
        Inputs.Choice("permission", "what clients may do: rw, r (only read) or w (only write)", "rw", "r", "w");

    private static readonly Input<string> Brokers = Inputs.Many("broker", "only on this broker group; repeat it for several", InputSubject.Broker);
    private static readonly Input<KeyValuePair<string, string>> Attributes =
        Inputs.Pairs("attribute", "an attribute of RocketMQ 5, name=value; repeat it for several");

    public static IReadOnlyList<Operation> Operations { get; } =
    [
        new(Noun, "list", "Lists topics with their kind, queues and brokers.", ListAsync) { Inputs = [All, Filter, Inputs.Namespace] },
        new(Noun, "show", "Shows a topic's settings, queues and consumer groups.", ShowAsync) { Inputs = [Topic] },
        new(Noun, "route", "Shows which brokers and queues clients use for a topic.", RouteAsync) { Inputs = [Topic] },
        new(Noun, "create", "Creates a topic, or puts it on further brokers.", CreateAsync)
        {
            Inputs = [NewTopic, Queues, ReadQueues, WriteQueues, Kind, Permission, Attributes, Brokers],
        },
        new(Noun, "update", "Changes a topic's settings; other settings keep their values.", UpdateAsync)
        {
            Inputs = [Topic, Queues, ReadQueues, WriteQueues, Permission, Attributes, Brokers, Force],
        },
        new(Noun, "delete", "Deletes a topic with its messages.", DeleteAsync) { Inputs = [Topic, Consent.Yes] },
        new(Noun, "clean", "Removes the queue files that deleted topics have left, and lists unused topics.",
            CleanAsync) { Inputs = [Brokers] },
    ];

    private static async Task<IAnswer> ListAsync(OperationCall call)
    {
        var topics = await call.Reader.Topics.ListAsync(call.Token);
        var table = new AnswerTable("there is no topic; create one with rocketmq topic create", "topic", "kind", "queues", "brokers", "permission");
        var own = await OwnTopicsAsync(call.Admin, call.Token);
        foreach (var topic in topics)
        {
            var isInternal = topic.Kind is TopicKind.System or TopicKind.Retry or TopicKind.DeadLetter || own.Contains(topic.Name);
            if ((isInternal && !call.Get(All)) || !call.IsInNamespace(topic.Name)) continue;
            if (call.Get(Filter) is { } text && !topic.Name.Contains(text, StringComparison.OrdinalIgnoreCase)) continue;
            table.Add(topic.Name, KindText(topic.Kind), topic.Configs.Values.Sum(static one => one.ReadQueueNums),
                topic.Configs.Keys.Order(StringComparer.Ordinal), string.Join("/", topic.Configs.Values.Select(PermissionText).Distinct()));
        }

        return table;
    }

    public static async Task<IReadOnlySet<string>> OwnTopicsAsync(RocketMQAdmin admin, CancellationToken cancellationToken) =>
        (await admin.Brokers.ListAsync(cancellationToken))
            .SelectMany(static broker => Lookup.OwnTopics(broker.Cluster, broker.BrokerName)).ToHashSet();

    private static async Task<IAnswer> ShowAsync(OperationCall call)
    {
        var name = call.Need(Topic);
        await Lookup.TopicAsync(call, name);
        var summary = (await call.Reader.Topics.ListAsync(call.Token)).FirstOrDefault(one => one.Name == name);
        var facts = new AnswerFacts().With("topic", name);
        if (summary is not null)
        {
            facts.With("kind", KindText(summary.Kind))
                .With("permission", string.Join("/", summary.Configs.Values.Select(PermissionText).Distinct()));
            foreach (var (key, value) in summary.Configs.Values.First().Attributes ?? [])
                if (key != TopicAttributes.MessageType) facts.With(key, value);
        }

        facts.With("groups", await call.Reader.Topics.GetConsumerGroupsAsync(name, call.Token));
        var queues = new AnswerTable("no broker has queues of it", "broker", "queue", "firstOffset", "nextOffset", "messages", "lastMessage");
        foreach (var (queue, place) in await call.Reader.Topics.GetStatusAsync(name, call.Token))
        {
            queues.Add(queue.BrokerName, queue.QueueId, place.MinOffset, place.MaxOffset, place.MaxOffset - place.MinOffset,
                TimeOf(place.LastUpdateTimestamp));
        }
        return facts.With("queues", queues);
    }

    private static async Task<IAnswer> RouteAsync(OperationCall call)
    {
        var route = await Lookup.TopicAsync(call, call.Need(Topic));
        var table = new AnswerTable("no broker holds it", "broker", "cluster", "addresses", "readQueues", "writeQueues", "permission");
        foreach (var queue in route.QueueDatas.OrderBy(static one => one.BrokerName, StringComparer.Ordinal))
        {
            var broker = route.BrokerDatas.FirstOrDefault(one => one.BrokerName == queue.BrokerName);
            table.Add(queue.BrokerName, broker?.Cluster, broker?.BrokerAddrs.Values.ToList(), queue.ReadQueueNums, queue.WriteQueueNums,
                PermissionText(queue.Perm));
        }

        return table;
    }

    private static async Task<Proposal> CreateAsync(OperationCall call)
    {
        var name = call.Need(NewTopic);
        var exists = call.Has(Brokers) && await call.Admin.GetRouteAsync(name, call.Token) is not null;
        var blank = exists
            ? await TopicOps.SettingsAsync(call, name)
            : new()
            {
                TopicName = name,
                ReadQueueNums = QueueCounts.MqadminDefault,
                WriteQueueNums = QueueCounts.MqadminDefault,
                Order = call.Get(Kind) == "fifo",
            };
        if (call.Get(Kind) is { } asked && exists && KindText(TopicSummary.KindOf(blank)) is var has && has != asked)
            throw ToolException.WrongArgument($"--kind: topic {name} has the kind {has} on the other brokers");
        var config = Edit(call, blank, 0);
        if (call.Get(Kind) is { } kind and not "normal") config.Attributes![TopicAttributes.MessageType] = kind.ToUpperInvariant();
        return (await TopicOps.CreateAsync(call, config, call.All(Brokers))).PresentBoth(
            writes => new AnswerFacts($"would create topic {name} with {config.ReadQueueNums} queues on each broker")
                .With("settings", SettingsTable(writes)),
            writes => new AnswerFacts($"created topic {name}").With("topic", name).With("queuesPerBroker", config.ReadQueueNums)
                .With("settings", SettingsTable(writes)));
    }

    private static async Task<Proposal> UpdateAsync(OperationCall call)
    {
        var name = call.Need(Topic);
        var changes = ((Input[])[Queues, ReadQueues, WriteQueues, Permission, Attributes]).Any(call.Has);
        var nothing =
            ToolException.WrongArgument("nothing to change: give --queues, --permission, --attribute, or a --broker that lacks it");
        if (!changes && !call.Has(Brokers)) throw nothing;
        var (writes, change) = await TopicOps
            .UpdateAsync(call, name, call.All(Brokers), (old, least) => Edit(call, old, least), call.Get(Force));
        if (!changes && writes.All(static one => one.Before is not null)) throw nothing;
        if (!call.Has(ReadQueues) && writes.Any(one => one.After.ReadQueueNums > call.Get(Queues)))
            call.Note($"consumers keep reading the queues of topic {name} that may hold unread messages; lower --read-queues later");
        var brokers = writes.Select(static one => one.Master.BrokerName).ToList();
        return change.Present(
            lost => new AnswerFacts(
                $"would change topic {name} on {string.Join(", ", brokers)}")
            { Stake = lost.Sum(static one => one.Skipped) }
                .With("settings", SettingsTable(writes)).With("lostQueues", LossTable("no message is lost", "unreadableMessages", lost)),
            new AnswerFacts($"changed topic {name}").With("brokers", brokers).With("settings", SettingsTable(writes)));
    }

    /// <param name="least">The least number of read queues that hides no unread message.</param>
    private static TopicConfig Edit(OperationCall call, TopicConfig before, int least)
    {
        var attributes = new SortedDictionary<string, string>(before.Attributes ?? [], StringComparer.Ordinal);
        foreach (var (name, value) in call.Table(Attributes)) attributes[name.TrimStart('+')] = value;
        var queues = (int?)call.Get(Queues);
        return before with
        {
            ReadQueueNums = (int?)call.Get(ReadQueues)
                ?? (queues is null ? before.ReadQueueNums : Math.Max(queues.Value, call.Get(Force) ? 0 : least)),
            WriteQueueNums = (int?)call.Get(WriteQueues) ?? queues ?? before.WriteQueueNums,
            Perm = call.Get(Permission) switch
            {
                "rw" => PermName.ReadWrite,
                "r" => PermName.Read,
                "w" => PermName.Write,
                _ => before.Perm,
            },
            Attributes = attributes,
        };
    }

    private static AnswerTable SettingsTable(IEnumerable<TopicWrite> writes) =>
        new AnswerTable("none", "broker", "readQueues", "writeQueues", "permission").With(writes, static one =>
            [one.Master.BrokerName, one.After.ReadQueueNums, one.After.WriteQueueNums, PermissionText(one.After)]);

    private static async Task<Proposal> DeleteAsync(OperationCall call)
    {
        var name = call.Need(Topic);
        var change = await TopicOps.DeleteAsync(call, name);
        var masters = await Lookup.AllMastersAsync(call, []);
        return new Proposal(PreviewAsync, async () =>
        {
            await change.ApplyAsync();
            return new AnswerFacts($"deleted topic {name}").With("topic", name)
                .With("brokers", masters.Select(static one => one.BrokerName));
        }).AskingFirst(call);

        async Task<IAnswer> PreviewAsync()
        {
            var (groups, queues) = await change.PreviewAsync();
            var stored = queues.Sum(static one => one.Skipped);
            var losses = new Losses(call);
            var (waiting, unread) = (await losses.WaitingAsync(name), await losses.OfTopicAsync(name, groups));
            var more = waiting.Count == 0 ? "" : $", and {waiting.Count} that wait for their delay or transaction";
            var headline = $"would delete topic {name} with {stored} messages{more}";
            return new AnswerFacts(headline) { Stake = stored + waiting.Count, Loss = unread }
                .With("groups", groups).With("unreadMessages", AtLeast.Of(unread)).With("waitingMessages", AtLeast.Of(waiting))
                .With("queues", LossTable("it has no queues", "lostMessages", queues));
        }
    }

    private static AnswerTable LossTable(string whenEmpty, string column, IEnumerable<OffsetMove> queues) =>
        new AnswerTable(whenEmpty, "broker", "queue", column)
            .With(queues, static one => [one.Queue.BrokerName, one.Queue.QueueId, one.Skipped]);

    /// <summary>RocketMQ's request removes no topic, whatever its name says.</summary>
    private static async Task<Proposal> CleanAsync(OperationCall call)
    {
        var masters = await Lookup.AllMastersAsync(call, call.All(Brokers));
        var own = await OwnTopicsAsync(call.Admin, call.Token);
        var topics = await call.Admin.Topics.ListAsync(call.Token);
        var names = topics.Where(static one => one.Kind is not (TopicKind.System or TopicKind.Retry or TopicKind.DeadLetter))
            .Select(static one => one.Name).Except(own).ToList();
        var areUsed = await FewAtATime.SelectAsync(names, IsUsedAsync, call.Token);
        var unused = names.Where((_, i) => !areUsed[i]).ToList();
        const string Rest = "queue files of deleted topics; topics without messages and groups stay until rocketmq topic delete";
        return new(() => Task.FromResult(Facts("would remove the " + Rest)), async () =>
        {
            await AdminCalls.OnEachAsync("not all brokers have cleaned", [.. masters.Select(static one => one.Address)],
                address => call.Admin.Topics.CleanUnusedAsync(address, call.Token));
            return Facts("removed the " + Rest);
        });

        async Task<bool> IsUsedAsync(string topic) =>
            (await TopicOps.QueuesAsync(call, topic)).Any(static queue => queue.Skipped > 0)
            || (await call.Admin.Topics.GetConsumerGroupsAsync(topic, call.Token)).Count > 0;

        IAnswer Facts(string headline) =>
            new AnswerFacts(headline).With("brokers", masters.Select(static one => one.BrokerName)).With("unusedTopics", unused);
    }

    private static string KindText(TopicKind kind) => kind == TopicKind.DeadLetter ? "dead letter" : kind.ToString().ToLowerInvariant();

    private static string PermissionText(TopicConfig topic) => PermissionText(topic.Perm);

    private static string PermissionText(int permission)
    {
        var text = ((permission & PermName.Read) != 0 ? "r" : "") + ((permission & PermName.Write) != 0 ? "w" : "");
        return text.Length == 0 ? "none" : text;
    }

    private static DateTimeOffset? TimeOf(long milliseconds) =>
        milliseconds > 0 ? DateTimeOffset.FromUnixTimeMilliseconds(milliseconds) : null;
}
