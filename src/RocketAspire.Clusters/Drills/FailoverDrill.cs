using RocketAspire.Client;
using RocketAspire.Client.Common;
using RocketAspire.Operations;

namespace RocketAspire.Clusters.Drills;

/// <summary>Stops the master or leader of a broker group while messages flow, starts it again, and counts what that has cost.</summary>
/// <remarks>
/// It reads its queue from the start, during the outage and again after it, because a consumer that runs throughout would hide a message
/// that it received before the group lost it. No broker reports whether two followers reach each other, so without an injected fault to
/// tell that, the drill starts the leader again after a minute without an election. On Kubernetes the outage lasts only until the pod is
/// back. A drill that is killed leaves its topic and group, and its node may stay stopped until <c>rocketmq restart</c>.
/// </remarks>
internal sealed class FailoverDrill
{
    /// <summary>How many messages the group acknowledges before the consumer stops, before the outage, and after it.</summary>
    private const int Batch = 20;

    private static readonly TimeSpan ForRequests = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan ForElection = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan BetweenChecks = TimeSpan.FromSeconds(1);

    private readonly RocketMQConnection _connection;
    private readonly IDrillNodes _nodes;
    private readonly TimeSpan _startLimit;
    private readonly Action<string> _say;
    private readonly TimeProvider _time;
    private readonly DrillQueue _queue;
    private readonly DrillGroup _group;
    private readonly DrillWriter _writer;
    private readonly DrillConsumer _consumer;

    /// <param name="startLimit">How long the stopped node may take to come back.</param>
    public FailoverDrill(RocketMQConnection connection, IDrillNodes nodes, TimeSpan startLimit, Action<string> say)
    {
        (_connection, _nodes, _startLimit, _say, _time) = (connection, nodes, startLimit, say, connection.Options.Time);
        _queue = new(connection, nodes);
        _group = new(connection, nodes, _queue);
        _writer = new(_queue, _time);
        _consumer = new(_queue, nodes, _time, say);
    }

    /// <summary>Starts the stopped node and removes the drill's topic and group also after a failure or a cancellation.</summary>
    /// <exception cref="DrillException">The drill couldn't measure.</exception>
    public async Task<DrillVerdict> RunAsync(CancellationToken token)
    {
        var info = await Measured(new RocketMQAdmin(_connection).GetClusterInfoAsync(token)).ConfigureAwait(false);
        if (info.BrokerAddrTable.GetValueOrDefault(_nodes.Group)?.MasterAddress is null)
            throw new DrillException($"{_nodes.Group} has no master or leader; rocketmq doctor says how to bring it back");
        await Measured(_group.DemandSurvivorsAsync(token)).ConfigureAwait(false);
        try
        {
            return await Measured(MeasureAsync(token)).ConfigureAwait(false);
        }
        finally
        {
            await _nodes.CleanUpAsync(token.IsCancellationRequested).ConfigureAwait(false);
            await RemoveAsync().ConfigureAwait(false);
        }

        static async Task<T> Measured<T>(Task<T> step)
        {
            try
            {
                return await step.ConfigureAwait(false);
            }
            catch (Exception e) when (Failures.IsCluster(e))
            {
                throw new DrillException(e.Message, e);
            }
        }
    }

    private async Task<DrillVerdict> MeasureAsync(CancellationToken token)
    {
        _say($"sending numbered messages to {_nodes.Group} on the topic {_queue.Name}; a consumer group reads the first ones and stops");
        await _queue.CreateAsync(token).ConfigureAwait(false);
        var look = await WhileWritingAsync(() => DemandSurvivorsAsync(token)).ConfigureAwait(false);
        foreach (var fault in look.Faults) _say($"{fault.Finding.Message}; {_nodes.Group} has enough other replicas");
        await _consumer.ConsumeAndStopAsync(look, token).ConfigureAwait(false);
        await _nodes.PrepareAsync(await _group.LeaderAsync(token).ConfigureAwait(false), token).ConfigureAwait(false);

        var verdict = await WhileWritingAsync(() => FailOverAsync(token)).ConfigureAwait(false);

        var acknowledged = _writer.Receipts.Select(static receipt => receipt.Number).ToList();
        var leader = await _group.LeaderAsync(token).ConfigureAwait(false);
        var delivered = await _consumer.ReadAllAsync(leader, acknowledged, token).ConfigureAwait(false);
        return verdict with
        {
            Damage = await WhyWeakerAsync(verdict.Before, token).ConfigureAwait(false)
                ?? await _nodes.WhyNotRestoredAsync(token).ConfigureAwait(false),
            Acknowledged = acknowledged.Count,
            Lost = acknowledged.Except(delivered).Count(),
            Repeated = delivered.Count - delivered.Distinct().Count(),
            LostOffset = _consumer.LostOffset,
            HasAskedReplica = _consumer.HasAskedReplica,
        };
    }

    private async Task<DrillVerdict> FailOverAsync(CancellationToken token)
    {
        // The group may have lost a node, or elected another leader, during the wait for the replicas.
        var look = await DemandSurvivorsAsync(token).ConfigureAwait(false);
        var leader = look.Leader.Name;
        token.ThrowIfCancellationRequested();

        _say($"stopping the {look.Promise.Role} {leader}");
        var verdict = new DrillVerdict(look, _nodes.StopVerb);
        var stopBegan = _time.GetTimestamp();
        long stopEnded;
        try
        {
            await _nodes.StopAsync(leader, token).ConfigureAwait(false);
            stopEnded = _time.GetTimestamp();
            if (await AnswersAsync(leader, token).ConfigureAwait(false)) throw new DrillException($"{leader} still answers after its stop");
            verdict = await WatchOutageAsync(verdict, stopEnded, token).ConfigureAwait(false);
        }
        finally
        {
            await StartAgainAsync(leader).ConfigureAwait(false);
        }

        if (await WhyNoBatchAsync(_startLimit, token).ConfigureAwait(false) is { } why) throw new DrillException(why);
        return verdict with { Pause = _writer.PauseAround(stopBegan, stopEnded) };
    }

    private async Task StartAgainAsync(string node)
    {
        _say($"starting {node} again");
        await _nodes.StartAsync(node, CancellationToken.None).ConfigureAwait(false);
        var why = await _queue.WaitAsync(() => WhyNotBackAsync(node), _startLimit, default).ConfigureAwait(false);
        if (why is not null) throw new DrillException($"{node} isn't back: {why}");
    }

    /// <summary>Waits for a new leader where the group elects one, and reads from the nodes that consumers would use.</summary>
    private async Task<DrillVerdict> WatchOutageAsync(DrillVerdict verdict, long stopEnded, CancellationToken token)
    {
        var before = _writer.Receipts.Where(receipt => receipt.At < stopEnded).Select(static receipt => receipt.Number).ToList();
        string? successor = null;
        if (verdict.Promise.Elects && await _queue.WaitAsync(WhyNoSuccessorAsync, ForElection, token).ConfigureAwait(false) is { } why)
            _say($"no other node has taken over after {ForElection.TotalSeconds:0} s: {why}");

        var listed = await _queue.RouteAsync(token).ConfigureAwait(false);
        var replicas = verdict.Before.Replicas.Copies.Where(copy => listed.Values.Contains(copy.Registered));
        List<string> servers = successor is null ? [.. replicas.Select(static copy => copy.Name)] : [successor];
        var unreadable = await _consumer.CountUnreadableAsync(servers, before, verdict.Promise, token).ConfigureAwait(false);
        return verdict with { Successor = successor, Unreadable = unreadable, HasDelivered = unreadable < before.Count };

        async Task<string?> WhyNoSuccessorAsync()
        {
            var last = _writer.Receipts[^1];
            if (last.SentAt < stopEnded) return _writer.LastFailure;
            var node = await _queue.NodeAtAsync(last.Address, token).ConfigureAwait(false);
            if (node != verdict.Stopped) successor = node;
            return null;
        }
    }

    private async Task<T> WhileWritingAsync<T>(Func<Task<T>> steps)
    {
        using var end = new CancellationTokenSource();
        var writing = _writer.RunAsync(end.Token);
        try
        {
            return await steps().ConfigureAwait(false);
        }
        finally
        {
            await end.CancelAsync().ConfigureAwait(false);
            await writing.ConfigureAwait(false);
        }
    }

    /// <returns>Null when the group has acknowledged another batch.</returns>
    private Task<string?> WhyNoBatchAsync(TimeSpan limit, CancellationToken token)
    {
        var wanted = _writer.Receipts.Count + Batch;
        return _queue.WaitAsync(() => Task.FromResult(WhyNot()), limit, token);

        string? WhyNot() => _writer.Receipts.Count >= wanted ? null : $"{_nodes.Group} doesn't acknowledge messages: {_writer.LastFailure}";
    }

    /// <summary>Only new messages show whether a replica keeps up. One that doesn't may be why they aren't acknowledged.</summary>
    private async Task<GroupLook> DemandSurvivorsAsync(CancellationToken token)
    {
        var why = await WhyNoBatchAsync(ForRequests, token).ConfigureAwait(false);
        var look = await _group.DemandSurvivorsAsync(token).ConfigureAwait(false);
        return why is null ? look : throw new DrillException(why);
    }

    /// <summary>Waits until the group is as strong as the drill found it, so that the next drill or restart can begin.</summary>
    /// <returns>Null when each node that kept up does so again; otherwise the fault.</returns>
    private Task<string?> WhyWeakerAsync(GroupLook before, CancellationToken token)
    {
        var broken = before.Faults.SelectMany(static fault => fault.Suspects).ToList();
        long? saidAt = null;
        return _queue.WaitAsync(WhyNotAsync, _startLimit, token);

        async Task<string?> WhyNotAsync()
        {
            var (_, faults) = await _group.CheckAsync(token).ConfigureAwait(false);
            var why = faults.Find(fault => fault.Suspects.Count == 0 || fault.Suspects.Except(broken).Any())?.Finding.Message;
            if (why is null) return null;
            if (saidAt is null || _time.GetElapsedTime(saidAt.Value) > ForRequests)
            {
                _say("waiting for the replicas: " + why);
                saidAt = _time.GetTimestamp();
            }

            await Task.Delay(BetweenChecks, _time, token).ConfigureAwait(false);
            return why;
        }
    }

    private async Task<bool> AnswersAsync(string node, CancellationToken token) =>
        await DrillQueue.ReasonAsync(() => AskAsync(node, token)).ConfigureAwait(false) is null;

    private async Task<string?> AskAsync(string node, CancellationToken token)
    {
        await BrokerSetup.ReadAsync(_connection, _nodes.Addresses[node], token).ConfigureAwait(false);
        return null;
    }

    private async Task<string?> WhyNotBackAsync(string node)
    {
        await _nodes.ReconnectAsync().ConfigureAwait(false);
        await AskAsync(node, default).ConfigureAwait(false);
        var listed = await _queue.RouteAsync(default).ConfigureAwait(false);
        if (listed.Values.Contains(_nodes.Addresses[node])) return null;
        var leader = await _group.LeaderAsync(default).ConfigureAwait(false);
        return leader == node ? null : "the name servers don't list it";
    }

    private async Task RemoveAsync()
    {
        if (await _queue.WaitAsync(WhyNotRemovedAsync, ForRequests, default).ConfigureAwait(false) is { } why)
            _say($"the topic and the consumer group {_queue.Name} may remain, so delete them later: {why}");

        async Task<string?> WhyNotRemovedAsync()
        {
            await _nodes.ReconnectAsync().ConfigureAwait(false);
            await _queue.RemoveAsync(default).ConfigureAwait(false);
            return null;
        }
    }
}
