using RocketAspire.Client;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Operations.Drills;

/// <summary>Stops the master or leader of a broker group while messages flow, starts it again, and counts what that has cost.</summary>
internal sealed class FailoverDrill
{
    /// <summary>How many messages the group acknowledges before the consumer stops, before the outage, and after it.</summary>
    private const int Batch = 20;

    private static readonly TimeSpan ForRequests = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan ForElection = TimeSpan.FromMinutes(1);

    private readonly RocketMQConnection _connection;
    private readonly IDrillNodes _nodes;
    private readonly TimeSpan _startLimit;
    private readonly Action<string> _say;
    private readonly TimeProvider _time;
    private readonly DrillQueue _queue;
    private readonly DrillWriter _writer;
    private readonly DrillConsumer _consumer;
    private readonly DrillWait _wait;

    /// <param name="startLimit">How long the stopped node may take to come back.</param>
    /// <param name="say">Receives the progress.</param>
    public FailoverDrill(RocketMQConnection connection, IDrillNodes nodes, TimeSpan startLimit, Action<string> say)
    {
        (_connection, _nodes, _startLimit, _say, _time) = (connection, nodes, startLimit, say, connection.Options.Time);
        _queue = new(connection, nodes);
        _writer = new(_queue, _time);
        _consumer = new(_queue, nodes, _time, say);
        _wait = new(_time);
    }

    /// <summary>Starts the stopped node and removes the drill's topic and group also after a failure or a cancellation.</summary>
    /// <exception cref="DrillException">The drill couldn't measure.</exception>
    public async Task<DrillVerdict> RunAsync(CancellationToken token)
    {
        var info = await Measured(new RocketMQAdmin(_connection).GetClusterInfoAsync(token)).ConfigureAwait(false);
        if (info.BrokerAddrTable.GetValueOrDefault(_nodes.Group)?.MasterAddress is null)
            throw new DrillException($"{_nodes.Group} has no master or leader; start its nodes first");
        try
        {
            return await Measured(MeasureAsync(token)).ConfigureAwait(false);
        }
        finally
        {
            await RemoveAsync().ConfigureAwait(false);
        }

        static async Task<T> Measured<T>(Task<T> step)
        {
            try
            {
                return await step.ConfigureAwait(false);
            }
            catch (Exception e) when (DrillQueue.IsClusterFault(e))
            {
                throw new DrillException(e.Message, e);
            }
        }
    }

    private async Task<DrillVerdict> MeasureAsync(CancellationToken token)
    {
        _say($"sending numbered messages to {_nodes.Group} on the topic {_queue.Name}; a consumer group reads the first ones and stops");
        await _queue.CreateAsync(token).ConfigureAwait(false);
        await WhileWritingAsync(() => AwaitBatchAsync(ForRequests, token)).ConfigureAwait(false);
        var (leader, setup) = await LeaderAsync(token).ConfigureAwait(false);
        var promise = GroupPromise.Of(setup, _nodes.Addresses.Count);
        await DemandSurvivorsAsync(leader, promise, token).ConfigureAwait(false);
        await _consumer.ConsumeAndStopAsync(leader, setup, promise, token).ConfigureAwait(false);

        DrillVerdict? verdict = null;
        await WhileWritingAsync(async () => verdict = await FailOverAsync(promise, token).ConfigureAwait(false)).ConfigureAwait(false);

        var acknowledged = _writer.Receipts.Select(static receipt => receipt.Number).ToList();
        (leader, _) = await LeaderAsync(token).ConfigureAwait(false);
        var delivered = await _consumer.ReadAllAsync(leader, acknowledged, token).ConfigureAwait(false);
        return verdict! with
        {
            Acknowledged = acknowledged.Count,
            Lost = acknowledged.Except(delivered).Count(),
            Repeated = delivered.Count - delivered.Distinct().Count(),
            LostOffset = _consumer.LostOffset,
            HasAskedReplica = _consumer.HasAskedReplica,
        };
    }

    /// <summary>Returns when the stopped node is back, and the group acknowledges messages.</summary>
    private async Task<DrillVerdict> FailOverAsync(GroupPromise promise, CancellationToken token)
    {
        await AwaitBatchAsync(ForRequests, token).ConfigureAwait(false);
        // The group may have lost a node, or elected another leader, during the wait for the replicas.
        var (leader, setup) = await LeaderAsync(token).ConfigureAwait(false);
        await DemandSurvivorsAsync(leader, promise, token).ConfigureAwait(false);
        token.ThrowIfCancellationRequested();

        _say($"stopping the {promise.Role} {leader}");
        var verdict = new DrillVerdict
        {
            Group = _nodes.Group,
            Promise = promise,
            Stopped = leader,
            StopVerb = _nodes.StopVerb,
            IsRepaired = OffsetsRepairState.IsAppliedIn(setup.Settings),
            Release = setup.Release,
        };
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
            _say($"starting {leader} again");
            await _nodes.StartAsync(leader, CancellationToken.None).ConfigureAwait(false);
            await _wait.DemandAsync(() => WhyNotBackAsync(leader), _startLimit, $"{leader} isn't back", default).ConfigureAwait(false);
        }

        await AwaitBatchAsync(_startLimit, token).ConfigureAwait(false);
        return verdict with { Pause = _writer.PauseAround(stopBegan, stopEnded) };
    }

    /// <summary>Waits for a new leader where the group elects one, and reads from the nodes that consumers would use.</summary>
    private async Task<DrillVerdict> WatchOutageAsync(DrillVerdict verdict, long stopEnded, CancellationToken token)
    {
        var before = _writer.Receipts.Where(receipt => receipt.At < stopEnded).Select(static receipt => receipt.Number).ToList();
        string? successor = null;
        if (verdict.Promise.Elects && await _wait.TryAsync(WhyNoSuccessorAsync, ForElection, token).ConfigureAwait(false) is { } why)
            _say($"no other node has taken over after {ForElection.TotalSeconds:0} s: {why}");

        var listed = await _queue.RouteAsync(token).ConfigureAwait(false);
        var replicas = _nodes.Addresses.Where(node => node.Key != verdict.Stopped && listed.Values.Contains(node.Value));
        List<string> servers = successor is null ? [.. replicas.Select(static node => node.Key)] : [successor];
        var unreadable = await _consumer.CountUnreadableAsync(servers, before, token).ConfigureAwait(false);
        return verdict with { Successor = successor, Unreadable = unreadable };

        async Task<string?> WhyNoSuccessorAsync()
        {
            var last = _writer.Receipts[^1];
            if (last.SentAt < stopEnded) return _writer.LastFailure;
            var node = await _queue.NodeAtAsync(last.Address, token).ConfigureAwait(false);
            if (node != verdict.Stopped) successor = node;
            return null;
        }
    }

    private async Task WhileWritingAsync(Func<Task> steps)
    {
        using var end = new CancellationTokenSource();
        var writing = _writer.RunAsync(end.Token);
        try
        {
            await steps().ConfigureAwait(false);
        }
        finally
        {
            await end.CancelAsync().ConfigureAwait(false);
            await writing.ConfigureAwait(false);
        }
    }

    private Task AwaitBatchAsync(TimeSpan limit, CancellationToken token)
    {
        var wanted = _writer.Receipts.Count + Batch;
        return _wait.DemandAsync(WhyNotAsync, limit, $"{_nodes.Group} doesn't acknowledge messages", token);

        Task<string?> WhyNotAsync() => Task.FromResult(_writer.Receipts.Count >= wanted ? null : _writer.LastFailure);
    }

    private async Task<(string Node, BrokerSetup Setup)> LeaderAsync(CancellationToken token)
    {
        var address = await _queue.MasterAsync(token).ConfigureAwait(false);
        var node = await _queue.NodeAtAsync(address, token).ConfigureAwait(false);
        return (node, await BrokerSetup.ReadAsync(_connection, address, token).ConfigureAwait(false));
    }

    /// <summary>The drill doesn't take away a group's majority.</summary>
    private async Task DemandSurvivorsAsync(string leader, GroupPromise promise, CancellationToken token)
    {
        if (!promise.Elects) return;
        var others = _nodes.Addresses.Keys.Where(node => node != leader).ToList();
        var answers = await Task.WhenAll(others.Select(node => AnswersAsync(node, token))).ConfigureAwait(false);
        var silent = others.Where((_, index) => !answers[index]).ToList();
        if (others.Count - silent.Count >= promise.Survivors) return;
        var cause = silent.Count > 0 ? $"without {string.Join(" and ", silent)}" : $"with only {_nodes.Addresses.Count} nodes";
        throw new DrillException($"{leader} keeps running, because {_nodes.Group} would have no working leader {cause}");
    }

    private async Task<bool> AnswersAsync(string node, CancellationToken token) =>
        await DrillWait.AskAsync(() => AskAsync(node, token)).ConfigureAwait(false) is null;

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
        var (leader, _) = await LeaderAsync(default).ConfigureAwait(false);
        return leader == node ? null : "the name servers don't list it";
    }

    private async Task RemoveAsync()
    {
        if (await _wait.TryAsync(WhyNotRemovedAsync, ForRequests, default).ConfigureAwait(false) is { } why)
            _say($"the topic and the consumer group {_queue.Name} may remain, so delete them later: {why}");

        async Task<string?> WhyNotRemovedAsync()
        {
            await _nodes.ReconnectAsync().ConfigureAwait(false);
            await _queue.RemoveAsync(default).ConfigureAwait(false);
            return null;
        }
    }
}
