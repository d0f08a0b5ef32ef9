using RocketAspire.Client;
using RocketAspire.Client.Admin;
using RocketAspire.Hosting.Messages;
using RocketAspire.Operations;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Hosting.Survival;

/// <summary>Learns from the brokers which topics and groups the orders pass, so that undeclared ones and any client count.</summary>
/// <param name="start">The queues before the first order.</param>
internal sealed class OrderTraffic(TestedBrokers brokers, TopicEnds start)
{
    /// <summary>Enough to show each service that sends to a topic.</summary>
    private const int LatestOfQueue = 16;

    private readonly Dictionary<string, ActiveGroup> _groups = new(StringComparer.Ordinal);
    private readonly Dictionary<string, long> _firstStoredMs = new(StringComparer.Ordinal);

    /// <summary>The topics that have messages of the check, in the order of their first one.</summary>
    public List<string> Topics => [.. _firstStoredMs.Keys.OrderBy(topic => _firstStoredMs[topic])];

    /// <summary>In the order in which they got their first message, which is usually the order in which an order passes them.</summary>
    public List<ActiveGroup> Groups => [.. _groups.Values.OrderBy(group => group.Topics.Min(topic => _firstStoredMs[topic]))];

    /// <summary>The store time of the check's first message, by the brokers' clocks.</summary>
    public DateTimeOffset StartOf(string topic) => DateTimeOffset.FromUnixTimeMilliseconds(_firstStoredMs[topic]);

    public Task<TopicEnds> ReadEndsAsync(IReadOnlyCollection<string>? topics, CancellationToken token) =>
        brokers.ReadAsync("the ends of the queues", masters => TopicEnds.ReadAsync(masters, topics), token);

    /// <summary>Returns what <paramref name="keep"/> makes of each message of a topic behind a mark.</summary>
    /// <param name="since">Null reads all messages of the check.</param>
    public Task<List<T>> ReadMessagesAsync<T>(string topic, TopicEnds? since, Func<StoredMessage, T> keep, CancellationToken token) =>
        brokers.ReadAsync(
            $"the messages of topic {topic}", masters => PullAsync(masters, topic, since ?? start, keep, int.MaxValue), token);

    /// <summary>Counts the messages behind a mark that the group's handlers get.</summary>
    /// <param name="mark">Null counts all messages of the check.</param>
    public async Task<int> CountForAsync(ActiveGroup group, TopicEnds? mark, CancellationToken token)
    {
        var count = 0;
        foreach (var topic in group.Topics)
        {
            var handled = await ReadMessagesAsync(topic, mark, message => group.Handles(topic, message), token).ConfigureAwait(false);
            count += handled.Count(static isHandled => isHandled);
        }

        return count;
    }

    /// <summary>Returns what <paramref name="keep"/> makes of the last messages of each topic.</summary>
    public Task<List<(string Topic, T Kept)>> ReadLatestAsync<T>(Func<StoredMessage, T> keep, CancellationToken token) =>
        brokers.ReadAsync("the last messages", async masters =>
        {
            List<(string, T)> all = [];
            foreach (var topic in Topics)
                all.AddRange(await PullAsync(masters, topic, start, one => (topic, keep(one)), LatestOfQueue).ConfigureAwait(false));
            return all;
        }, token);

    /// <summary>Adds the topics and groups that have got messages by now.</summary>
    public Task DiscoverAsync(CancellationToken token) => brokers.UntilAsync("the brokers to list their groups", async reading =>
    {
        var masters = TestedBrokers.MastersOf(reading);
        var ends = await TopicEnds.ReadAsync(masters).ConfigureAwait(false);
        foreach (var (topic, _) in ends.NewSince(start))
        {
            var isNew = TopicEnds.IsOfApplication(topic) && !_firstStoredMs.ContainsKey(topic);
            if (isNew) _firstStoredMs[topic] = await FirstStoredMsAsync(masters, ends, topic).ConfigureAwait(false);
        }

        foreach (var master in masters) await DiscoverGroupsAsync(master, ends).ConfigureAwait(false);
        return null;
    }, token);

    /// <summary>Waits until each replica has the check's topics and groups, and the messages that its master has now.</summary>
    public async Task UntilReplicatedAsync(CancellationToken token)
    {
        var ends = await ReadEndsAsync(Topics, token).ConfigureAwait(false);
        await brokers.UntilAsync("the replicas to copy topics, groups and messages", async reading =>
        {
            foreach (var replica in reading.Brokers.Where(static broker => !broker.Leads))
            {
                if (await WhyBehindAsync(replica, ends).ConfigureAwait(false) is { } reason) return reason;
            }

            return null;
        }, token).ConfigureAwait(false);
    }

    /// <param name="last">So many of each queue at most.</param>
    private static async Task<List<T>> PullAsync<T>(
        List<BrokerReading> masters, string topic, TopicEnds since, Func<StoredMessage, T> keep, int last)
    {
        var ends = await TopicEnds.ReadAsync(masters, [topic]).ConfigureAwait(false);
        List<T> kept = [];
        foreach (var master in masters)
        {
            foreach (var part in ends.Since(since, master.Group!, topic))
                kept.AddRange(await master.PullAllAsync(part.From(part.End - last), record => keep(new(record))).ConfigureAwait(false));
        }

        return kept;
    }

    private static async Task<ConsumerKind> KindOfAsync(ActiveGroup group, BrokerReading master, ConsumerConnections? members)
    {
        if (members is null) return ConsumerKind.Hidden;
        if (members.MessageModel == GroupPosition.Broadcasting) return ConsumerKind.Broadcast;
        if (members.ConsumeType == "CONSUME_POP") return ConsumerKind.Pop;
        if (await PopsByModeAsync(group, master).ConfigureAwait(false)) return ConsumerKind.Pop;
        var states = await group.AskMembersAsync(master, members).ConfigureAwait(false);
        if (states.Count == 0) return ConsumerKind.Hidden;
        var isOrdered = states.Exists(static state => state.Properties.GetValueOrDefault("PROP_CONSUMEORDERLY") == "true");
        return isOrdered ? ConsumerKind.Ordered : ConsumerKind.Plain;
    }

    /// <summary>Apache's Java client pops when the broker tells it to, and doesn't say so in its heartbeat.</summary>
    private static async Task<bool> PopsByModeAsync(ActiveGroup group, BrokerReading master)
    {
        // RocketMQ 4 has no pop, and refuses.
        var modes = await MasterTables.ModesAsync(master.Call, master.Address).UnlessRefusedAsync().ConfigureAwait(false) ?? [];
        return modes.Exists(mode => mode.ConsumerGroup == group.Name && mode.Mode == "POP");
    }

    private async Task<long> FirstStoredMsAsync(List<BrokerReading> masters, TopicEnds ends, string topic)
    {
        List<long> times = [];
        foreach (var master in masters)
        {
            foreach (var part in ends.Since(start, master.Group!, topic))
                times.AddRange(await master.PullAllAsync(part.Take(1), static record => record.StoreTimestamp).ConfigureAwait(false));
        }

        return times.Min();
    }

    private async Task DiscoverGroupsAsync(BrokerReading master, TopicEnds ends)
    {
        var (call, table) = (master.Call, await master.Groups.ConfigureAwait(false));
        var offsets = await master.Offsets.ConfigureAwait(false);
        var configs = table.Values.Where(static config => config.ConsumeEnable && !GroupNames.IsSystem(config.GroupName)).ToList();
        var connected = await FewAtATime.SelectAsync(
                configs, config => call.Admin.Groups.GetConnectionsAtAsync(master.Address, config.GroupName, call.Token), call.Token)
            .ConfigureAwait(false);
        foreach (var (config, members) in configs.Zip(connected))
        {
            var name = config.GroupName;
            var topics = _firstStoredMs.Keys.Where(topic => Subscribes(topic) || HasConsumed(topic)).ToList();
            if (topics.Count == 0) continue;
            var group = _groups[name] = _groups.GetValueOrDefault(name) ?? new(name);
            group.Topics.UnionWith(topics);
            if (members is not null) group.NoteMembers(members);
            if (GroupAttributes.LiteTopicOf(config) is not null) group.Kind = ConsumerKind.Lite;
            if (group.Kind == ConsumerKind.Hidden) group.Kind = await KindOfAsync(group, master, members).ConfigureAwait(false);

            bool Subscribes(string topic) => members?.Subscriptions.Any(one => one.Topic == topic) == true;

            // A broker doesn't list the members behind a proxy.
            bool HasConsumed(string topic) =>
                ends.Since(start, master.Group!, topic).Exists(part => offsets.Of(topic, name, part.Id) > part.First);
        }
    }

    private async Task<string?> WhyBehindAsync(BrokerReading replica, TopicEnds ends)
    {
        var copied = await TopicEnds.ReadAsync([replica], Topics).ConfigureAwait(false);
        if (Topics.FirstOrDefault(topic => ends.Since(copied, replica.Group!, topic).Count > 0) is { } lacking)
            return $"{replica.Name} lacks messages of topic {lacking}";
        var groups = await replica.Groups.ConfigureAwait(false);
        var missing = _groups.Values.FirstOrDefault(group => !groups.ContainsKey(group.Name) && HasMessagesHere(group));
        return missing is null ? null : $"{replica.Name} lacks group {missing.Name}";

        bool HasMessagesHere(ActiveGroup group) => group.Topics.Any(topic => ends.Since(start, replica.Group!, topic).Count > 0);
    }
}
