using RocketAspire.Client;
using RocketAspire.Operations.Reading;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Config;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Operations.Draining;

internal enum DrainObstacle
{
    /// <summary>No other group is left.</summary>
    LastGroup,

    /// <summary>The remaining groups lack these topics.</summary>
    MissingTopics,

    /// <summary>The remaining groups have these topics, but their routes lead no producer there.</summary>
    ClosedTopics,

    /// <summary>The name servers' lists of ordered queues name the group for these topics.</summary>
    OrderedRoutes,

    /// <summary>A remaining master lacks these consumer groups, and creates none by itself.</summary>
    MissingGroups,
}

/// <summary>The checked changes that take a broker group out of the write routes. Applying them again changes nothing.</summary>
/// <remarks>
/// Retries, delayed messages, commits and rollbacks keep working, pop modes are copied, and diff reports no difference for the group.
/// Apache's brokers rewrite their settings file when the drain turns automatic creation off. Without copies, the drain refuses if a topic
/// would have no writable queue, or if a remaining broker lacks a consumer group and doesn't create groups by itself.
/// </remarks>
internal sealed class DrainPlan(OperationContext call, DrainCluster cluster)
{
    private static readonly string AutoCreate = BrokerConf.AutoCreateTopicEnable.Name;

    private readonly List<TopicWrite> _topics = [];
    private readonly List<GroupWrite> _groups = [];
    private readonly List<(string Address, string Topic, string Group, int QueueId)> _starts = [];
    private readonly List<(DrainObstacle, string)> _obstacles = [];
    private readonly Dictionary<string, BrokerRelease> _releases = [];
    private readonly Dictionary<string, bool> _failsToCopyKinds = [];

    /// <summary>Nothing may be applied unless this is empty.</summary>
    public ILookup<DrainObstacle, string> Obstacles => _obstacles.Distinct().ToLookup(static one => one.Item1, static one => one.Item2);

    /// <summary>The topics that leave the write routes.</summary>
    public IEnumerable<TopicConfig> Closed => cluster.Writable.Where(DrainNode.IsSent);

    public IEnumerable<string> CopiedTopics => _topics.Select(static one => one.After.TopicName).Distinct();

    public IEnumerable<string> CopiedGroups => _groups.Select(static one => one.After.GroupName).Distinct();

    /// <summary>The masters that get copies: those of the same cluster, if one remains.</summary>
    private IReadOnlyList<DrainNode> Heirs =>
        cluster.Remaining.Where(one => one.Broker.Cluster == cluster.Source.Broker.Cluster).ToList() is [_, ..] ofCluster
            ? ofCluster
            : cluster.Remaining;

    /// <param name="copies">The remaining groups get the topics and consumer groups that they lack.</param>
    public static async Task<DrainPlan> MakeAsync(OperationContext call, DrainCluster cluster, bool copies)
    {
        var plan = new DrainPlan(call, cluster);
        if (cluster.Remaining.Count == 0) plan._obstacles.Add((DrainObstacle.LastGroup, cluster.Source.Name));
        await plan.AddTopicsAsync(copies).ConfigureAwait(false);
        foreach (var node in cluster.Remaining) await plan.AddGroupsAsync(node, copies).ConfigureAwait(false);
        if (copies) await plan.AddIdleAsync().ConfigureAwait(false);
        await LiteBrokers.DemandAsync(call, plan._topics).ConfigureAwait(false);
        return plan;
    }

    /// <summary>Returns the change that gives a drained group its permissions back. The preview lists the topics.</summary>
    public static async Task<PlannedChange<IReadOnlyList<string>>> UndoAsync(OperationContext call, string group)
    {
        var master = (await Lookup.AllMastersAsync(call, [group]).ConfigureAwait(false))[0];
        var table = await MasterTables.TopicsAsync(call, master.Address).ConfigureAwait(false);
        List<TopicWrite> writes = [.. table.Values.Where(static one => DrainMark.Open(one) != one)
            .Select(one => new TopicWrite(master, one, DrainMark.Open(one) with { Attributes = null }))];
        IReadOnlyList<string> names = [.. writes.Select(static one => one.After).Where(DrainNode.IsSent)
            .Select(static one => one.TopicName).Order(StringComparer.Ordinal)];
        return new(() => Task.FromResult(names), async () =>
        {
            await TopicOps.WriteAsync(call, $"not all topics of {master.BrokerName} are writable again", writes).ConfigureAwait(false);
            if (!table.TryGetValue(DrainMark.Topic, out var mark)) return;
            if ((mark.TopicSysFlag & DrainMark.Flag) != 0)
            {
                var nodes = await call.Admin.Brokers.ListAsync(call.Token).ConfigureAwait(false);
                await SetAutoCreateAsync(call, nodes.Where(one => one.BrokerName == master.BrokerName), "true").ConfigureAwait(false);
                // Apache's broker takes this bit from its template when it refuses to create a topic.
                if (table.TryGetValue(TopicNames.SystemDefault, out var template) && (template.Perm & PermName.Inherit) == 0)
                    call.Note($"{master.BrokerName} has refused a new topic while it was drained, and no longer creates topics by itself");
            }

            // The mark goes last, so that an interrupted call can be repeated.
            await RemoveMarkAsync(call, master).ConfigureAwait(false);
        });
    }

    /// <summary>The remaining groups are ready for producers and consumers before the first topic closes.</summary>
    public async Task ApplyAsync()
    {
        if (_obstacles.Count > 0) throw new InvalidOperationException("a plan with obstacles can't be applied");
        var source = cluster.Source;
        await GroupOps.WriteAsync(call, "the consumer groups were not copied to all brokers", _groups).ConfigureAwait(false);
        await TopicOps.WriteAsync(call, "the topics were not copied to all brokers", _topics).ConfigureAwait(false);
        await SetStartsAsync().ConfigureAwait(false);
        await CopyModesAsync().ConfigureAwait(false);

        var before = source.Tables.Topics.GetValueOrDefault(DrainMark.Topic);
        var mark = before ?? new() { TopicName = DrainMark.Topic, ReadQueueNums = 1, WriteQueueNums = 1, Perm = PermName.Read };
        if (source.Has(AutoCreate)) mark = mark with { TopicSysFlag = DrainMark.Flag };
        var failure = $"{source.Name} was not taken out of all write routes";
        if (mark != before) await TopicOps.WriteAsync(call, failure, [new(source.Broker, before, mark)]).ConfigureAwait(false);
        // No request changes the template of new topics, so its route keeps this group. Producers go on to another one when it refuses.
        if ((mark.TopicSysFlag & DrainMark.Flag) != 0)
            await SetAutoCreateAsync(call, cluster.Copies.Append(source.Broker), "false").ConfigureAwait(false);
        await TopicOps.WriteAsync(call, failure,
            [.. cluster.Writable.Select(one => new TopicWrite(source.Broker, one, DrainMark.Close(one) with { Attributes = null }))])
            .ConfigureAwait(false);
    }

    private static Task SetAutoCreateAsync(OperationContext call, IEnumerable<BrokerEndpoint> nodes, string value)
    {
        return ReadBack.OnEachAsync(call, $"{AutoCreate} was not changed on all nodes", nodes.Select(static one => one.Address),
            async address =>
            {
                if (await CheckAsync(address).ConfigureAwait(false) is null) return;
                await call.Admin.Brokers.UpdateConfigAsync(address, new Dictionary<string, string> { [AutoCreate] = value }, call.Token)
                    .ConfigureAwait(false);
            }, CheckAsync);

        async Task<OperationException?> CheckAsync(string address) => ReadBack.FirstDifference(address, (AutoCreate, value,
            (await call.Admin.Brokers.GetConfigAsync(address, call.Token).ConfigureAwait(false)).GetValueOrDefault(AutoCreate)));
    }

    private static async Task RemoveMarkAsync(OperationContext call, BrokerEndpoint master)
    {
        await ReadBack.OnEachAsync(call, $"{master.BrokerName} still counts as drained", [master.Address],
            address => DeleteAsync(address, RequestCode.DeleteTopicInBroker),
            async address => DrainMark.IsOn(await MasterTables.TopicsAsync(call, address).ConfigureAwait(false))
                ? new(Refusals.StillThere, address, DrainMark.Topic)
                : null).ConfigureAwait(false);
        // Nothing reads the route of the mark, so other drained groups can lose theirs too.
        foreach (var nameServer in call.Connection.NameServers)
            await DeleteAsync(nameServer, RequestCode.DeleteTopicInNamesrv).ConfigureAwait(false);

        Task DeleteAsync(string address, int code) =>
            call.Admin.Calls.DemandAsync(address, code, new TopicRequestHeader(DrainMark.Topic).ToExtFields(), call.Token);
    }

    private async Task AddTopicsAsync(bool copies)
    {
        var (source, stranded) = (cluster.Source, cluster.Stranded.ToList());
        foreach (var topic in stranded)
        {
            var lacking = Heirs.Where(one => !one.Tables.Topics.ContainsKey(topic.TopicName)).ToList();
            if (lacking.Count == 0 || !copies)
                _obstacles.Add((lacking.Count == 0 ? DrainObstacle.ClosedTopics : DrainObstacle.MissingTopics, topic.TopicName));
            foreach (var node in copies ? lacking : []) _topics.Add(await CopyAsync(topic, node).ConfigureAwait(false));
        }

        foreach (var (topic, _, route) in await DrainCluster.RoutesAsync(call, Closed).ConfigureAwait(false))
        {
            var writers = DrainCluster.WritersOf(route).ToList();
            if (!string.IsNullOrEmpty(route.OrderTopicConf) && writers.Contains(source.Name))
                _obstacles.Add((DrainObstacle.OrderedRoutes, topic));
            else if (!stranded.Exists(one => one.TopicName == topic) && !cluster.Remaining.Any(one => writers.Contains(one.Name)))
                _obstacles.Add((DrainObstacle.ClosedTopics, topic));
        }
    }

    private async Task<TopicWrite> CopyAsync(TopicConfig topic, DrainNode node)
    {
        if (topic.Attributes is not null && await FailsToCopyKindsAsync(node).ConfigureAwait(false))
        {
            call.Note($"the slaves of {node.Name} can't copy kinds and attributes, so topic {topic.TopicName} lacks them there");
            topic = topic with { Attributes = null };
        }

        return TopicWrite.Of(call, await ReleaseAsync(node.Broker).ConfigureAwait(false), null, topic);
    }

    private async Task<BrokerRelease> ReleaseAsync(BrokerEndpoint master)
    {
        if (_releases.TryGetValue(master.Address, out var known)) return known;
        return _releases[master.Address] = await BrokerRelease.OfAsync(call, master).ConfigureAwait(false);
    }

    private async Task<bool> FailsToCopyKindsAsync(DrainNode node)
    {
        if (_failsToCopyKinds.TryGetValue(node.Name, out var known)) return known;
        var setup = await BrokerSetup.ReadAsync(call.Connection, node.Broker.Address, call.Token).ConfigureAwait(false);
        var brokers = await call.Admin.Brokers.ListAsync(call.Token).ConfigureAwait(false);
        var hasCopies = node.Has(BrokerConf.EnableDLegerCommitLog.Name) || brokers.Count(one => one.BrokerName == node.Name) > 1;
        return _failsToCopyKinds[node.Name] = hasCopies && !setup.IsEngine && setup.Release?.FailsToCopyKinds == true;
    }

    private async Task AddGroupAsync(DrainNode node, SubscriptionGroupConfig group, bool copies)
    {
        if (node.Tables.Groups.ContainsKey(group.GroupName)) return;
        var isPlanned = _groups.Exists(one => one.Master == node.Broker && one.After.GroupName == group.GroupName);
        if (isPlanned) return;
        var mayCreate = copies || node.Has(BrokerConf.AutoCreateSubscriptionGroup.Name);
        if (mayCreate) _groups.Add(GroupWrite.Of(await ReleaseAsync(node.Broker).ConfigureAwait(false), null, group));
        else _obstacles.Add((DrainObstacle.MissingGroups, group.GroupName));
    }

    private async Task AddGroupsAsync(DrainNode node, bool copies)
    {
        var source = cluster.Source;
        foreach (var name in source.SentTopics.Select(static one => one.TopicName))
        {
            var topic = node.Tables.Topics.GetValueOrDefault(name)
                ?? _topics.Find(one => one.Master == node.Broker && one.After.TopicName == name)?.After;
            if (topic is null) continue;
            // The offsets of a deleted group stay behind.
            foreach (var group in source.Readers[name].Select(source.Tables.Groups.GetValueOrDefault).OfType<SubscriptionGroupConfig>())
            {
                await AddGroupAsync(node, group, copies).ConfigureAwait(false);
                if (GroupAttributes.LiteTopicOf(group) == name) continue;
                for (var id = 0; id < topic.ReadQueueNums; id++)
                {
                    if (node.Offsets.Of(name, group.GroupName, id) is null) _starts.Add((node.Broker.Address, name, group.GroupName, id));
                }
            }
        }
    }

    /// <summary>A read-only topic and a consumer group without offsets hinder no drain, but their settings would be lost.</summary>
    private async Task AddIdleAsync()
    {
        var (source, remaining) = (cluster.Source, cluster.Remaining);
        var topics = source.SentTopics.Where(topic => !DrainMark.IsWritable(DrainMark.Open(topic))
            && !remaining.Any(one => one.Tables.Topics.ContainsKey(topic.TopicName))).ToList();
        var groups = source.Tables.Groups.Values.Where(group => DrainNode.IsOfApplications(group.GroupName)
            && !remaining.Any(one => one.Tables.Groups.ContainsKey(group.GroupName))).ExceptBy([.. CopiedGroups], NameOf).ToList();
        foreach (var node in Heirs)
        {
            foreach (var topic in topics) _topics.Add(await CopyAsync(topic, node).ConfigureAwait(false));
            foreach (var group in groups)
                _groups.Add(GroupWrite.Of(await ReleaseAsync(node.Broker).ConfigureAwait(false), null, group));
        }

        static string NameOf(SubscriptionGroupConfig group) => group.GroupName;
    }

    /// <summary>A consumer without an offset may begin at the end of a queue, and skip what producers have sent there meanwhile.</summary>
    private Task SetStartsAsync() => call.ChangeEachAsync(_starts.GroupBy(static one => (one.Address, one.Topic)), async same =>
    {
        var (address, topic) = same.Key;
        var count = same.Max(static one => one.QueueId) + 1;
        var queues = await new BrokerReader(call, address).QueuesAsync(topic, count).ConfigureAwait(false);
        foreach (var (_, _, group, id) in same)
            await call.Admin.Groups.SetOffsetAsync(address, topic, id, group, queues[id].First, call.Token).ConfigureAwait(false);
    });

    /// <summary>A consumer asks any broker of its topic whether it pops.</summary>
    private async Task CopyModesAsync()
    {
        var source = cluster.Source.Broker;
        if (!Closed.Any() || !(await ReleaseAsync(source).ConfigureAwait(false)).Is50) return;
        var modes = await MasterTables.ModesAsync(call, source.Address).ConfigureAwait(false);
        foreach (var node in modes.Count == 0 ? [] : cluster.Remaining)
        {
            if (!(await ReleaseAsync(node.Broker).ConfigureAwait(false)).Is50) continue;
            var own = await MasterTables.ModesAsync(call, node.Broker.Address).ConfigureAwait(false);
            var tables = await MasterTables.ReadAsync(call, node.Broker.Address).ConfigureAwait(false);
            var lacking = modes.ExceptBy(own.Select(Key), Key)
                .Where(one => tables.Topics.ContainsKey(one.Topic) && tables.Groups.ContainsKey(one.ConsumerGroup));
            await call.ChangeEachAsync(lacking, mode => call.Admin.Groups.SetRequestModeAsync(node.Broker.Address, mode, call.Token))
                .ConfigureAwait(false);
        }

        static (string, string) Key(MessageRequestMode mode) => (mode.Topic, mode.ConsumerGroup);
    }
}
