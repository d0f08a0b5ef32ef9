using RocketAspire.Client;
using RocketAspire.Client.Admin;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Operations;

internal static class OffsetOps
{
    /// <summary>Returns the move from the group's offset to the end of each queue, in one topic or in all.</summary>
    public static async Task<IReadOnlyList<OffsetMove>> BacklogAsync(OperationContext call, string group, string? topic) =>
        [.. (await call.Admin.Groups.GetProgressAsync(group, topic, call.Token).ConfigureAwait(false)).Queues
            // Brokers also report the group's retry topic.
            .Where(queue => topic is null || queue.Key.Topic == topic)
            .Select(static queue => new OffsetMove(queue.Key, queue.Value.ConsumerOffset, queue.Value.BrokerOffset))];

    /// <summary>Makes the group continue at a store time; null skips the backlog. The result is the new offset of each queue.</summary>
    /// <param name="ends">Those of an earlier preview; null for the present ones. Later messages are not skipped.</param>
    public static async Task<PlannedChange<IReadOnlyList<OffsetMove>, IReadOnlyDictionary<MessageQueue, long>>> ResetAsync(
        OperationContext call, string topic, string group, DateTimeOffset? time, PreviewedEnds? ends = null)
    {
        var route = await Lookup.TopicAsync(call, topic, needsAll: true).ConfigureAwait(false);
        var settings = await GroupOnAsync(call, group, route, route.QueueDatas.Select(static one => one.BrokerName)).ConfigureAwait(false);
        ends ??= await PreviewedEnds.ReadAsync(call, topic).ConfigureAwait(false);
        var reset = new GroupReset(call, topic, group, time, route, ends) { IsLite = IsLite(settings, topic) };
        await reset.CheckAsync().ConfigureAwait(false);
        return new(reset.MovesAsync, reset.ApplyAsync);
    }

    /// <param name="movesClients">Connected clients move too. With false, a connected client causes a refusal.</param>
    public static async Task<PlannedChange<IReadOnlyList<OffsetMove>>> SetAsync(
        OperationContext call, string topic, string group, IReadOnlyDictionary<MessageQueue, long> offsets, bool movesClients)
    {
        var route = await Lookup.TopicAsync(call, topic).ConfigureAwait(false);
        (await call.ViewAsync().ConfigureAwait(false)).Only([.. offsets.Keys.Select(static one => one.BrokerName)]).DemandGroups();
        if (IsLite(await GroupOnAsync(call, group, route, offsets.Keys.Select(static one => one.BrokerName)).ConfigureAwait(false), topic))
            throw new OperationException(Refusals.LiteOffsets, group);
        var queues = (await call.Admin.Topics.GetStatusAsync(topic, call.Token).ConfigureAwait(false)).ToDictionary();
        foreach (var (queue, offset) in offsets)
        {
            if (!queues.TryGetValue(queue, out var bounds))
                throw new OperationException(Refusals.NoQueue, topic, $"{queue.QueueId}", queue.BrokerName);
            if (offset > bounds.MaxOffset)
                throw new OperationException(Refusals.BeyondQueue, $"{queue.QueueId}", queue.BrokerName, $"{bounds.MaxOffset}");
        }

        var isOnline = await IsOnlineAsync(call, group).ConfigureAwait(false);
        if (isOnline && !movesClients) throw new OperationException(Refusals.HasClients, group);
        foreach (var queue in isOnline ? offsets.Keys.DistinctBy(static one => one.BrokerName) : [])
        {
            if (!await ResetsSingleQueuesAsync(call, MasterOf(route, queue)).ConfigureAwait(false))
                throw new OperationException(Refusals.ResetsOnlyByTime, queue.BrokerName, group);
        }

        IReadOnlyList<OffsetMove> moves = await FewAtATime.SelectAsync(offsets.Keys, MoveAsync, call.Token).ConfigureAwait(false);
        var byMaster = moves.ToLookup(move => MasterOf(route, move.Queue));
        return new(() => Task.FromResult(moves), async () =>
        {
            await AdminCalls.OnEachAsync($"group {group} was not moved on all brokers", [.. byMaster.Select(static one => one.Key)],
                SetAtAsync)
                .ConfigureAwait(false);
            await ConfirmAsync(call, group, moves, isOnline).ConfigureAwait(false);
        });

        async Task SetAtAsync(string master)
        {
            foreach (var (queue, _, offset) in byMaster[master])
            {
                if (isOnline) await call.Admin.Groups.ResetQueueAsync(master, queue, group, offset, call.Token).ConfigureAwait(false);
                else await call.Admin.Groups.SetOffsetAsync(master, topic, queue.QueueId, group, offset, call.Token).ConfigureAwait(false);
            }
        }

        async Task<OffsetMove> MoveAsync(MessageQueue queue) => new(queue, await call.Admin.Groups
            .GetOffsetAsync(MasterOf(route, queue), topic, queue.QueueId, group, call.Token).ConfigureAwait(false) ?? 0, offsets[queue]);
    }

    /// <summary>Gives a group without clients the offsets of another one, in one topic or in all but the retry topics.</summary>
    /// <remarks>It sets each queue, because Apache's request for this copies nothing without a topic and says success.</remarks>
    public static async Task<PlannedChange<IReadOnlyList<OffsetMove>>> CloneAsync(
        OperationContext call, string from, string to, string? topic)
    {
        var source = await Lookup.GroupAsync(call, from).ConfigureAwait(false);
        await Lookup.GroupAsync(call, to).ConfigureAwait(false);
        await Lookup.AllMastersAsync(call, []).ConfigureAwait(false);
        if (topic is not null)
        {
            await Lookup.TopicAsync(call, topic).ConfigureAwait(false);
            // Brokers report offset 0 for a topic that the group has never consumed.
            if (!(await call.Admin.Topics.GetConsumerGroupsAsync(topic, call.Token).ConfigureAwait(false)).Contains(from))
                throw new OperationException(Refusals.NoOffsets, from);
        }

        var changes = new List<PlannedChange<IReadOnlyList<OffsetMove>>>();
        foreach (var queues in (await BacklogAsync(call, from, topic).ConfigureAwait(false))
            .Where(static one => !PopTopics.IsRetry(one.Queue.Topic)).GroupBy(static one => one.Queue.Topic))
        {
            if (IsLite(source, queues.Key)) throw new OperationException(Refusals.LiteOffsets, from);
            var offsets = queues.ToDictionary(static one => one.Queue, static one => Math.Min(one.From, one.To));
            changes.Add(await SetAsync(call, queues.Key, to, offsets, movesClients: false).ConfigureAwait(false));
        }

        if (changes.Count == 0) throw new OperationException(Refusals.NoOffsets, from);
        return new(
            async () => [.. (await Task.WhenAll(changes.Select(static one => one.PreviewAsync())).ConfigureAwait(false))
                .SelectMany(static moves => moves)],
            async () =>
            {
                foreach (var change in changes) await change.ApplyAsync().ConfigureAwait(false);
            });
    }

    /// <summary>An offset counts as moved when it is no longer the old one, because a consumer may already have gone on.</summary>
    public static async Task ConfirmAsync(OperationContext call, string group, IReadOnlyList<OffsetMove> moves, bool isOnline)
    {
        var open = moves.Where(static one => one.From != one.To).ToList();
        if (open.Count == 0 || await ReadBack.UntilAsync(call, FirstUnmovedAsync).ConfigureAwait(false) is not { } stays) return;
        if (!isOnline)
            throw new OperationException(Refusals.NotInForce, stays.Queue.BrokerName, $"offset[{stays.Queue.QueueId}]", $"{stays.From}");
        call.NoteThat(Notes.OffsetsAreLate, group);

        async Task<OffsetMove?> FirstUnmovedAsync()
        {
            var now = await BacklogAsync(call, group, open[0].Queue.Topic).ConfigureAwait(false);
            open.RemoveAll(move => now.Any(one => one.Queue == move.Queue && one.From != move.From));
            return open.FirstOrDefault();
        }
    }

    /// <summary>A broker that resets by itself refuses the offsets of a group whose settings it lacks.</summary>
    private static async Task<Client.GroupSummary> GroupOnAsync(
        OperationContext call, string name, TopicRouteData route, IEnumerable<string> brokers)
    {
        var group = await Lookup.GroupAsync(call, name).ConfigureAwait(false);
        foreach (var broker in brokers.Except(group.Configs.Keys).Intersect(route.BrokerDatas.Select(static one => one.BrokerName)))
        {
            if (await ResetsInBrokerAsync(call, Lookup.MasterOf(route, broker)).ConfigureAwait(false))
                throw new OperationException(Refusals.GroupNotOnBroker, name, broker);
        }

        return group;
    }

    public static async Task<bool> ResetsInBrokerAsync(OperationContext call, string broker) =>
        (await call.Admin.Brokers.GetConfigAsync(broker, call.Token).ConfigureAwait(false))
            .GetValueOrDefault("useServerSideResetOffset") == "true";

    private static bool IsLite(Client.GroupSummary group, string topic) =>
        group.Configs.Values.Any(config => GroupAttributes.LiteTopicOf(config) == topic);

    public static async Task<bool> IsOnlineAsync(OperationContext call, string group) =>
        await call.Admin.Groups.GetConnectionsAsync(group, call.Token).ConfigureAwait(false) is { Connections.Count: > 0 };

    /// <summary>Other brokers ignore the queue and the offset of such a request, and would move all queues by its time.</summary>
    public static async Task<bool> ResetsSingleQueuesAsync(OperationContext call, string broker)
    {
        if (await ResetsInBrokerAsync(call, broker).ConfigureAwait(false)) return true;
        var setup = await BrokerSetup.ReadAsync(call.Connection, broker, call.Token).ConfigureAwait(false);
        return setup.IsEngine
            && (await BrokerRuntime.ReadAsync(call.Connection, broker, call.Token).ConfigureAwait(false)).ResetsSingleQueues;
    }

    private static string MasterOf(TopicRouteData route, MessageQueue queue) => Lookup.MasterOf(route, queue.BrokerName);
}
