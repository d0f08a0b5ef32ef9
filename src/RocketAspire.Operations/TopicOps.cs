using RocketAspire.Client;
using RocketAspire.Client.Admin;
using RocketAspire.Protocol.Config;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Operations;

internal static class TopicOps
{
    /// <summary>A broker registers its changes in order, so the routes of its last ones stand for all.</summary>
    private const int AwaitedRoutes = 8;

    private static readonly TableWriter<TopicConfig> Writer =
        new(RequestCode.UpdateAndCreateTopicList, "topicConfigList", ApacheRelease.FirstWithTopicLists, MasterTables.TopicsAsync);

    /// <summary>The preview is what each master gets. An existing topic may be put on named brokers that lack it.</summary>
    public static async Task<PlannedChange<IReadOnlyList<TopicWrite>>> CreateAsync(
        OperationContext call, TopicConfig topic, IReadOnlyCollection<string> brokers)
    {
        var name = topic.TopicName;
        if (TopicNames.WhyInvalidTopic(name) is { } problem) throw new OperationException(Refusals.InvalidName, name, problem);
        await RefuseReservedAsync(call, name).ConfigureAwait(false);
        var masters = await HoldersAsync(call, name, await Lookup.AllMastersAsync(call, brokers).ConfigureAwait(false))
            .ConfigureAwait(false);
        if (masters.Any(static one => one.Topic is not null)) throw new OperationException(Refusals.TopicExists, name);
        if (masters.FirstOrDefault(static one => one.IsDrained).Master is { } drained
            && (brokers.Count > 0 || masters.All(static one => one.IsDrained)))
        {
            throw new OperationException(Refusals.Drained, drained.BrokerName);
        }

        if (topic.WriteQueueNums > topic.ReadQueueNums) throw new OperationException(Refusals.UnreadQueues, name);
        IReadOnlyList<TopicWrite> writes = await Task.WhenAll(masters.Where(static one => !one.IsDrained).Select(async one =>
            TopicWrite.Of(call, await BrokerRelease.OfAsync(call, one.Master).ConfigureAwait(false), null, topic))).ConfigureAwait(false);
        await LiteBrokers.DemandAsync(call, writes).ConfigureAwait(false);
        await NoteSlavesAsync(call, writes).ConfigureAwait(false);
        return new(() => Task.FromResult(writes), () => WriteAsync(call, $"topic {name} was not created on all brokers", writes));
    }

    /// <summary>Changes the settings that each broker has. The preview lists the queues that consumers would no longer read.</summary>
    /// <param name="brokers">A named broker that lacks the topic gets it, starting from the settings of another broker.</param>
    /// <param name="edit">Receives a broker's settings, and the least number of read queues that hides no unread message there.</param>
    /// <param name="isForced">The change may hide unread messages.</param>
    public static async Task<(IReadOnlyList<TopicWrite> Writes, PlannedChange<IEnumerable<OffsetMove>> Change)> UpdateAsync(
        OperationContext call, string name, IReadOnlyCollection<string> brokers, Func<TopicConfig, int, TopicConfig> edit,
        bool isForced = false)
    {
        var route = await Lookup.TopicAsync(call, name, needsAll: brokers.Count == 0).ConfigureAwait(false);
        await RefuseReservedAsync(call, name).ConfigureAwait(false);
        var chosen = await Lookup.AllMastersAsync(call, brokers.Count > 0 ? brokers : route.QueueDatas.Select(static one => one.BrokerName))
            .ConfigureAwait(false);
        var masters = await HoldersAsync(call, name, chosen).ConfigureAwait(false);
        if (masters.FirstOrDefault(static one => one is { IsDrained: true, Topic: null }).Master is { } drained)
            throw new OperationException(Refusals.Drained, drained.BrokerName);
        var model = masters.FirstOrDefault(static one => one.Topic is not null).Topic
            ?? await SettingsAsync(call, name).ConfigureAwait(false);
        var shrinks = masters.Any(one => one.Topic is { } old && edit(old, 0).ReadQueueNums < old.ReadQueueNums);
        var unread = shrinks ? await UnreadAsync(call, name).ConfigureAwait(false) : [];
        var waiting = shrinks ? await WaitingCounts.ReadAsync(call).ConfigureAwait(false) : null;
        var mayWait = waiting is not null && (waiting.Of(name) > 0 || !waiting.IsComplete);
        var writes = await Task.WhenAll(masters.Select(async one => TopicWrite.Of(
            call, await BrokerRelease.OfAsync(call, one.Master).ConfigureAwait(false), one.Topic,
            edit(one.Topic ?? model, LeastQueues(unread, one.Master.BrokerName, one.Topic, mayWait))).ClosedIf(one.IsDrained)))
            .ConfigureAwait(false);
        var lost = unread.Where(queue => writes.Any(one =>
            one.Master.BrokerName == queue.Queue.BrokerName && queue.Queue.QueueId >= one.After.ReadQueueNums)).ToList();
        if (!isForced && lost.Sum(static queue => queue.Skipped) is > 0 and var hidden)
            throw new OperationException(Refusals.HidesMessages, name, $"{hidden}");
        if (!isForced && mayWait && writes.Any(static one => one.After.ReadQueueNums < one.Before?.ReadQueueNums))
            throw new OperationException(Refusals.HidesWaiting, name);
        if (!isForced && writes.Any(static one => Surplus(one.After) > Math.Max(0, Surplus(one.Before))))
            throw new OperationException(Refusals.UnreadQueues, name);
        await LiteBrokers.DemandAsync(call, writes).ConfigureAwait(false);
        await NoteSlavesAsync(call, writes).ConfigureAwait(false);
        return (writes, new(() => Task.FromResult<IEnumerable<OffsetMove>>(lost),
            () => WriteAsync(call, $"topic {name} was not changed on all brokers", writes)));

        static int Surplus(TopicConfig? topic) => topic is null ? 0 : topic.WriteQueueNums - topic.ReadQueueNums;
    }

    /// <summary>The preview lists the topic's groups and the messages that each queue loses.</summary>
    public static async Task<PlannedChange<(IReadOnlyCollection<string> Groups, IReadOnlyList<OffsetMove> Queues)>> DeleteAsync(
        OperationContext call, string name)
    {
        await Lookup.TopicAsync(call, name).ConfigureAwait(false);
        await RefuseReservedAsync(call, name).ConfigureAwait(false);
        // A node that misses the deletion brings the topic back, so all must answer before the first one deletes.
        var masters = await Lookup.AllMastersAsync(call, []).ConfigureAwait(false);
        await HoldersAsync(call, name, masters).ConfigureAwait(false);
        return new(
            async () => (await call.Admin.Topics.GetConsumerGroupsAsync(name, call.Token).ConfigureAwait(false),
                await QueuesAsync(call, name).ConfigureAwait(false)),
            () => DeleteAsync(call, masters, [name]));
    }

    public static async Task DeleteAsync(OperationContext call, IEnumerable<BrokerEndpoint> masters, IReadOnlyList<string> names)
    {
        await call.ChangeEachAsync(names, name => call.Admin.Topics.DeleteAsync(name, call.Token)).ConfigureAwait(false);
        await Writer.ConfirmDeletionAsync(call, "topic", masters, names).ConfigureAwait(false);
    }

    /// <summary>Returns the settings that the first broker with the topic has.</summary>
    public static async Task<TopicConfig> SettingsAsync(OperationContext call, string name)
    {
        var topics = await call.Reader.Topics.ListAsync(call.Token).ConfigureAwait(false);
        return topics.FirstOrDefault(one => one.Name == name)?.Configs.Values.Select(DrainMark.Open).First()
            ?? throw Lookup.Missing(Refusals.NoTopic, name, topics.Select(static one => one.Name));
    }

    /// <summary>Returns for each queue the messages that the slowest group has yet to read; all, when the topic has no group.</summary>
    public static async Task<IReadOnlyList<OffsetMove>> UnreadAsync(OperationContext call, string name)
    {
        var groups = await call.Admin.Topics.GetConsumerGroupsAsync(name, call.Token).ConfigureAwait(false);
        var backlogs = await FewAtATime.SelectAsync(groups, group => OffsetOps.BacklogAsync(call, group, name), call.Token)
            .ConfigureAwait(false);
        return [.. (await QueuesAsync(call, name).ConfigureAwait(false)).Select(queue => queue with
        {
            From = Math.Max(queue.From, backlogs
                .Select(moves => moves.FirstOrDefault(one => one.Queue == queue.Queue)?.From ?? 0).DefaultIfEmpty().Min()),
        })];
    }

    /// <summary>Returns the least number of read queues on a broker that hides none of these messages.</summary>
    /// <remarks>A delayed or half message keeps its queue while it waits, and no offset shows it. So such topics keep all queues.</remarks>
    /// <param name="mayWait">The topic has such messages now, or they couldn't be counted. Topics without a kind take them too.</param>
    public static int LeastQueues(IEnumerable<OffsetMove> unread, string brokerName, TopicConfig? topic, bool mayWait) =>
        topic is not null && (mayWait || TopicSummary.KindOf(topic) is TopicKind.Delay or TopicKind.Transaction)
            ? topic.ReadQueueNums
            : unread.Where(one => one.Queue.BrokerName == brokerName && one.Skipped > 0).Select(static one => one.Queue.QueueId + 1)
                .DefaultIfEmpty().Max();

    public static async Task WriteAsync(OperationContext call, string failure, IReadOnlyList<TopicWrite> writes)
    {
        await Writer.WriteAsync(call, failure, writes).ConfigureAwait(false);
        var late = writes.GroupBy(static one => one.Master.Address).SelectMany(static same => same.TakeLast(AwaitedRoutes)).ToList();
        if (await ReadBack.UntilAsync(call, FirstLateAsync).ConfigureAwait(false) is { } first)
            call.NoteThat(Notes.RouteIsLate, first.After.TopicName);

        async Task<TopicWrite?> FirstLateAsync()
        {
            for (; late is [.., var write]; late.RemoveAt(late.Count - 1))
            {
                var route = await call.Admin.GetRouteAsync(write.After.TopicName, call.Token).ConfigureAwait(false);
                var queues = route?.QueueDatas.FirstOrDefault(one => one.BrokerName == write.Master.BrokerName);
                if ((queues?.ReadQueueNums, queues?.WriteQueueNums) != (write.After.ReadQueueNums, write.After.WriteQueueNums))
                    return write;
            }

            return null;
        }
    }

    /// <summary>Warns of a defect of two releases: their slaves stop copying topics when one has an attribute.</summary>
    private static async Task NoteSlavesAsync(OperationContext call, IEnumerable<TopicWrite> writes)
    {
        foreach (var master in writes.Where(static one => one.After.Attributes is not null).Select(static one => one.Master).Distinct())
        {
            var nodes = await call.Admin.Brokers.ListAsync(call.Token).ConfigureAwait(false);
            if (!nodes.Any(node => node.BrokerName == master.BrokerName && !node.IsMaster)) continue;
            var release = await BrokerRelease.ExactAsync(call.Connection, master.Address, call.Token).ConfigureAwait(false);
            if (release?.FailsToCopyKinds == true) call.NoteThat(Notes.SlavesLoseTopics, master.BrokerName);
        }
    }

    /// <summary>Brokers refuse to change their internal topics.</summary>
    private static async Task RefuseReservedAsync(OperationContext call, string name)
    {
        if (name == DrainMark.Topic) throw new OperationException(Refusals.InvalidName, name, "it marks drained broker groups");
        if (!TopicNames.IsSystem(name)) return;
        var master = (await Lookup.MastersAsync(call, []).ConfigureAwait(false))[0];
        var settings = await call.Admin.Brokers.GetConfigAsync(master.Address, call.Token).ConfigureAwait(false);
        if (settings.GetValueOrDefault("validateSystemTopicWhenUpdateTopic") != "false")
            throw new OperationException(Refusals.InvalidName, name, "it belongs to RocketMQ itself");
    }

    /// <summary>A drained master's topic appears as it was before the drain.</summary>
    private static async Task<(BrokerEndpoint Master, TopicConfig? Topic, bool IsDrained)[]> HoldersAsync(
        OperationContext call, string name, IEnumerable<BrokerEndpoint> masters) => await Task.WhenAll(masters.Select(async master =>
        {
            var table = await MasterTables.TopicsAsync(call, master.Address).ConfigureAwait(false);
            return (master, table.TryGetValue(name, out var topic) ? DrainMark.Open(topic) : null, DrainMark.IsOn(table));
        })).ConfigureAwait(false);

    public static async Task<IReadOnlyList<OffsetMove>> QueuesAsync(OperationContext call, string name) =>
        [.. (await call.Admin.Topics.GetStatusAsync(name, call.Token).ConfigureAwait(false))
            .Select(static queue => new OffsetMove(queue.Key, queue.Value.MinOffset, queue.Value.MaxOffset))];
}
