using RocketAspire.Client;
using RocketAspire.Client.Admin;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;
using QueueOffsets = System.Collections.Generic.IReadOnlyDictionary<RocketAspire.Client.MessageQueue, long>;

namespace RocketAspire.Operations;

/// <summary>Moves a group in one topic to a store time, or to the ends that the queues had at its preview.</summary>
/// <param name="time">Null skips the backlog.</param>
internal sealed class GroupReset(
    OperationContext call, string topic, string group, DateTimeOffset? time, TopicRouteData route, PreviewedEnds ends)
{
    private bool _isOnline;

    /// <summary>Whether the group reads the topic's lite topics, which only a time can move.</summary>
    public required bool IsLite { get; init; }

    private IEnumerable<string> Brokers => route.QueueDatas.Select(static one => one.BrokerName);

    /// <exception cref="OperationException">A broker would move only a part of the offsets.</exception>
    public async Task CheckAsync()
    {
        // A slave would accept the request and change nothing. Each master must answer before the first one changes.
        foreach (var master in Brokers.Select(MasterOf).ToList())
        {
            var request = RemotingCommand.CreateRequest(
                RequestCode.GetConsumeStats, new GetConsumeStatsRequestHeader(group, topic).ToExtFields());
            var stats = await call.Connection.AskAsync(master, request, call.Token).ConfigureAwait(false);
            // Only a broker that names the parent moves the offsets of its lite topics.
            if (IsLite && stats.ExtFields["liteParent"] != topic) throw new OperationException(Refusals.LiteOffsets, group);
        }

        await CheckClientsAsync().ConfigureAwait(false);
        if (!_isOnline || IsLite) return;
        foreach (var broker in Brokers.Where(ReachesEnd))
        {
            if (await OffsetOps.ResetsSingleQueuesAsync(call, MasterOf(broker)).ConfigureAwait(false)) continue;
            call.NoteThat(Notes.SkipsByTime, broker, group);
            return;
        }
    }

    public async Task<IReadOnlyList<OffsetMove>> MovesAsync()
    {
        var backlog = await OffsetOps.BacklogAsync(call, group, topic).ConfigureAwait(false);
        var moves = await FewAtATime.SelectAsync(backlog, SearchAsync, call.Token).ConfigureAwait(false);
        return [.. moves.Select(ends.Limit)];
    }

    /// <returns>The new offset of each queue.</returns>
    public async Task<QueueOffsets> ApplyAsync()
    {
        // A client may have connected while the user read the preview, and it would overwrite stored offsets.
        await CheckClientsAsync().ConfigureAwait(false);
        var moves = await MovesAsync().ConfigureAwait(false);
        var offsets = new Dictionary<MessageQueue, long>();
        var brokers = Brokers.ToDictionary(MasterOf);
        await AdminCalls.OnEachAsync($"group {group} was not moved on all brokers", [.. brokers.Keys], async master =>
        {
            var own = moves.Where(move => move.Queue.BrokerName == brokers[master]).ToList();
            var moved = await MoveOnAsync(brokers[master], own).ConfigureAwait(false);
            lock (offsets)
                foreach (var (queue, offset) in moved) offsets[queue] = offset;
        }).ConfigureAwait(false);

        var made = moves.Select(move => move with { To = offsets.GetValueOrDefault(move.Queue, move.To) }).ToList();
        await OffsetOps.ConfirmAsync(call, group, made, _isOnline).ConfigureAwait(false);
        var left = moves.Zip(made, static (planned, result) => Math.Max(0, planned.To - result.To)).Sum();
        if (time is null && left > 0) call.NoteThat(Notes.NotAllSkipped, group, $"{left}");
        return offsets.Count > 0 ? offsets : throw new OperationException(Refusals.NoOffsets, group);
    }

    private string MasterOf(string broker) => Lookup.MasterOf(route, broker);

    /// <summary>A time before a broker's last message means the same offsets, whatever has arrived since.</summary>
    private bool ReachesEnd(string broker) => time is null || time >= ends.After(broker);

    private async Task CheckClientsAsync()
    {
        _isOnline = await OffsetOps.IsOnlineAsync(call, group).ConfigureAwait(false);
        if (!_isOnline || IsLite) return;
        // A reset through the clients reaches only the write queues.
        foreach (var queues in route.QueueDatas.Where(static one => one.ReadQueueNums > one.WriteQueueNums))
        {
            if (!await OffsetOps.ResetsInBrokerAsync(call, MasterOf(queues.BrokerName)).ConfigureAwait(false))
                throw new OperationException(Refusals.ResetsOnlyWriteQueues, queues.BrokerName, group);
        }
    }

    private async Task<OffsetMove> SearchAsync(OffsetMove move)
    {
        if (time is not { } at) return move;
        var master = MasterOf(move.Queue.BrokerName);
        var found = await call.Admin.Topics.SearchOffsetAsync(master, topic, move.Queue.QueueId, at, call.Token).ConfigureAwait(false);
        return move with { To = found };
    }

    private async Task<QueueOffsets> MoveOnAsync(string broker, List<OffsetMove> moves)
    {
        var master = MasterOf(broker);
        if (!ReachesEnd(broker)) return await MoveByTimeAsync(master, time, moves).ConfigureAwait(false);
        var now = await PreviewedEnds.ReadAsync(call, topic).ConfigureAwait(false);
        var hasGrown = now.Total(broker) > ends.Total(broker);
        // Without the choice of a queue, only a time spares newer messages. Brokers of 4.9 then take the nearest, which may be an old one.
        var safeTime = hasGrown ? ends.After(broker) : time;
        if (IsLite) return await MoveByTimeAsync(master, safeTime, moves).ConfigureAwait(false);

        var setsQueues = await OffsetOps.ResetsSingleQueuesAsync(call, master).ConfigureAwait(false);
        var tellsClients = _isOnline && !await OffsetOps.ResetsInBrokerAsync(call, master).ConfigureAwait(false);
        // A Java client pauses for 10 seconds with each request that reaches it, so it gets one for all queues where that is exact.
        var needsOneRequest = tellsClients && (!hasGrown || !setsQueues);
        return await (needsOneRequest ? MoveByTimeAsync(master, safeTime, moves) : MoveEachAsync(master, moves, setsQueues))
            .ConfigureAwait(false);
    }

    private async Task<QueueOffsets> MoveEachAsync(string master, List<OffsetMove> moves, bool asksBroker)
    {
        var reset = new OffsetReset(call.Admin.Calls, topic, group, time, maySkip: true);
        foreach (var (queue, from, to) in moves)
        {
            // A client may have gone on already, and the same offset would send it back.
            if (_isOnline && from == to) reset.Offsets[queue] = to;
            else await reset.SetAsync(master, queue, to, asksBroker, call.Token).ConfigureAwait(false);
        }

        return reset.Offsets;
    }

    private async Task<QueueOffsets> MoveByTimeAsync(string master, DateTimeOffset? at, List<OffsetMove> moves)
    {
        try
        {
            var reset = new OffsetReset(call.Admin.Calls, topic, group, at, maySkip: true);
            await reset.RunAsync(master, call.Token).ConfigureAwait(false);
            return reset.Offsets;
        }
        catch (Client.RocketMQResponseException e) when (!_isOnline && e.Remark?.EndsWith("> not exist", StringComparison.Ordinal) == true)
        {
            // Brokers of 4.9 refuse a group that has no offsets yet.
            return await MoveEachAsync(master, moves, asksBroker: false).ConfigureAwait(false);
        }
    }
}
