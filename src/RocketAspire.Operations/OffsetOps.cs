using RocketAspire.Client.Admin;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Operations;

/// <summary>Plans changes of a consumer group's offsets.</summary>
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
        var (isLite, isOnline) = await CheckResetAsync(call, topic, group, route).ConfigureAwait(false);
        ends ??= await PreviewedEnds.ReadAsync(call, topic).ConfigureAwait(false);
        if (isOnline && !isLite) await NoteInexactAsync(call, route, group, time, ends).ConfigureAwait(false);
        return new(MovesAsync, ApplyAsync);

        async Task<IReadOnlyList<OffsetMove>> MovesAsync()
        {
            var backlog = await BacklogAsync(call, group, topic).ConfigureAwait(false);
            var moves = await FewAtATime.SelectAsync(backlog, SearchAsync, call.Token).ConfigureAwait(false);
            return [.. moves.Select(ends.Limit)];
        }

        async Task<OffsetMove> SearchAsync(OffsetMove move) => time is not { } at ? move : move with
        {
            To = await call.Admin.Topics.SearchOffsetAsync(MasterOf(route, move.Queue), topic, move.Queue.QueueId, at, call.Token)
                .ConfigureAwait(false),
        };

        async Task<IReadOnlyDictionary<MessageQueue, long>> ApplyAsync()
        {
            var moves = await MovesAsync().ConfigureAwait(false);
            var offsets = new Dictionary<MessageQueue, long>();
            var brokers = route.QueueDatas.Select(static one => one.BrokerName).ToDictionary(name => Lookup.MasterOf(route, name));
            await AdminCalls.OnEachAsync($"group {group} was not moved on all brokers", [.. brokers.Keys], async master =>
            {
                var own = moves.Where(move => move.Queue.BrokerName == brokers[master]).ToList();
                var moved = await MoveAtAsync(master, brokers[master], own).ConfigureAwait(false);
                lock (offsets)
                    foreach (var (queue, offset) in moved) offsets[queue] = offset;
            }).ConfigureAwait(false);
            var made = moves.Select(move => move with { To = offsets.GetValueOrDefault(move.Queue, move.To) }).ToList();
            await ConfirmAsync(call, group, made, isOnline).ConfigureAwait(false);
            if (time is null && moves.Zip(made).Sum(static one => Math.Max(0, one.First.To - one.Second.To)) is > 0 and var left)
                call.NoteThat(Notes.NotAllSkipped, group, $"{left}");
            return offsets.Count > 0 ? offsets : throw new OperationException(Refusals.NoOffsets, group);
        }

        async Task<IReadOnlyDictionary<MessageQueue, long>> MoveAtAsync(string master, string broker, List<OffsetMove> moves)
        {
            var reset = new OffsetReset(call.Admin.Calls, topic, group, time, maySkip: true);
            // A time before the last message means the same offsets, whatever has arrived since.
            if (time < ends.After(broker)) return await ResetAtAsync(call, master, group, reset, moves, isOnline).ConfigureAwait(false);
            var now = await PreviewedEnds.ReadAsync(call, topic).ConfigureAwait(false);
            var hasGrown = now.Total(broker) > ends.Total(broker);
            var setsQueues = await ResetsSingleQueuesAsync(call, master).ConfigureAwait(false);
            // A Java client pauses for 10 seconds with each request that reaches it, so it gets one for all queues where that is exact.
            var tellsClients = isOnline && !await ResetsInBrokerAsync(call, master).ConfigureAwait(false);
            if (!isLite && (!tellsClients || (setsQueues && hasGrown)))
                return await SetEachAsync(call, master, reset, moves, setsQueues, isOnline).ConfigureAwait(false);

            // Only a time is left to spare newer messages. Brokers of 4.9 then take the nearest message, which may be the last old one.
            if (hasGrown) reset = new(call.Admin.Calls, topic, group, ends.After(broker), maySkip: true);
            return await ResetAtAsync(call, master, group, reset, moves, isOnline).ConfigureAwait(false);
        }
    }

    /// <summary>Sets the offsets of single queues.</summary>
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

    /// <returns>Whether the group reads the topic's lite topics, and whether it has clients.</returns>
    private static async Task<(bool IsLite, bool IsOnline)> CheckResetAsync(
        OperationContext call, string topic, string group, TopicRouteData route)
    {
        var isLite = IsLite(await GroupOnAsync(call, group, route, route.QueueDatas.Select(static one => one.BrokerName))
            .ConfigureAwait(false), topic);
        // A slave would accept the request and change nothing. Each master must answer before the first one changes.
        foreach (var master in route.QueueDatas.Select(queues => Lookup.MasterOf(route, queues.BrokerName)).ToList())
        {
            var request = RemotingCommand.CreateRequest(
                RequestCode.GetConsumeStats, new GetConsumeStatsRequestHeader(group, topic).ToExtFields());
            var stats = await call.Connection.AskAsync(master, request, call.Token).ConfigureAwait(false);
            // Only a broker that names the parent moves the offsets of its lite topics.
            if (isLite && stats.ExtFields["liteParent"] != topic) throw new OperationException(Refusals.LiteOffsets, group);
        }

        var isOnline = await IsOnlineAsync(call, group).ConfigureAwait(false);
        // A reset through the clients reaches only the write queues.
        foreach (var queues in route.QueueDatas.Where(one => isOnline && !isLite && one.ReadQueueNums > one.WriteQueueNums))
        {
            if (!await ResetsInBrokerAsync(call, Lookup.MasterOf(route, queues.BrokerName)).ConfigureAwait(false))
                throw new OperationException(Refusals.ResetsOnlyWriteQueues, queues.BrokerName, group);
        }

        return (isLite, isOnline);
    }

    private static async Task NoteInexactAsync(
        OperationContext call, TopicRouteData route, string group, DateTimeOffset? time, PreviewedEnds ends)
    {
        var brokers = route.QueueDatas.Select(static one => one.BrokerName);
        foreach (var broker in brokers.Where(name => time is null || time >= ends.After(name)))
        {
            if (await ResetsSingleQueuesAsync(call, Lookup.MasterOf(route, broker)).ConfigureAwait(false)) continue;
            call.NoteThat(Notes.SkipsByTime, broker, group);
            return;
        }
    }

    private static async Task<IReadOnlyDictionary<MessageQueue, long>> SetEachAsync(
        OperationContext call, string master, OffsetReset reset, List<OffsetMove> moves, bool asksBroker, bool isOnline)
    {
        foreach (var (queue, from, to) in moves)
        {
            // A client may have gone on already, and the same offset would send it back.
            if (isOnline && from == to) reset.Offsets[queue] = to;
            else await reset.SetAsync(master, queue, to, asksBroker, call.Token).ConfigureAwait(false);
        }

        return reset.Offsets;
    }

    private static async Task<IReadOnlyDictionary<MessageQueue, long>> ResetAtAsync(
        OperationContext call, string master, string group, OffsetReset reset, List<OffsetMove> moves, bool isOnline)
    {
        try
        {
            await reset.RunAsync(master, call.Token).ConfigureAwait(false);
            return reset.Offsets;
        }
        catch (Client.RocketMQResponseException e) when (!isOnline && e.Remark?.EndsWith("> not exist", StringComparison.Ordinal) == true)
        {
            // Brokers of 4.9 refuse a group that has no offsets yet.
            foreach (var (queue, _, offset) in moves)
                await call.Admin.Groups.SetOffsetAsync(master, queue.Topic, queue.QueueId, group, offset, call.Token).ConfigureAwait(false);
            return moves.ToDictionary(static one => one.Queue, static one => one.To);
        }
    }

    /// <summary>An offset counts as moved when it is no longer the old one, because a consumer may already have gone on.</summary>
    private static async Task ConfirmAsync(OperationContext call, string group, IReadOnlyList<OffsetMove> moves, bool isOnline)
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

    private static async Task<bool> ResetsInBrokerAsync(OperationContext call, string broker) =>
        (await call.Admin.Brokers.GetConfigAsync(broker, call.Token).ConfigureAwait(false))
            .GetValueOrDefault("useServerSideResetOffset") == "true";

    private static bool IsLite(Client.GroupSummary group, string topic) =>
        group.Configs.Values.Any(config => GroupAttributes.LiteTopicOf(config) == topic);

    private static async Task<bool> IsOnlineAsync(OperationContext call, string group) =>
        await call.Admin.Groups.GetConnectionsAsync(group, call.Token).ConfigureAwait(false) is { Connections.Count: > 0 };

    /// <summary>Other brokers ignore the queue and the offset of such a request, and would move all queues by its time.</summary>
    private static async Task<bool> ResetsSingleQueuesAsync(OperationContext call, string broker)
    {
        if (await ResetsInBrokerAsync(call, broker).ConfigureAwait(false)) return true;
        var setup = await BrokerSetup.ReadAsync(call.Connection, broker, call.Token).ConfigureAwait(false);
        return setup.IsEngine
            && (await BrokerRuntime.ReadAsync(call.Connection, broker, call.Token).ConfigureAwait(false)).ResetsSingleQueues;
    }

    private static string MasterOf(TopicRouteData route, MessageQueue queue) => Lookup.MasterOf(route, queue.BrokerName);
}
