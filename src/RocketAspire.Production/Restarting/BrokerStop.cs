using RocketAspire.Client;
using RocketAspire.Clusters.Doctor.Replication;
using RocketAspire.Clusters.Waits;
using RocketAspire.Operations.Replicas;
using RocketAspire.Production.Failures;
using RocketAspire.Production.Running;
using RocketAspire.Production.Targets;

namespace RocketAspire.Production.Restarting;

/// <summary>Prepares the stop of one broker after the other, so that its group and the clients can do without it.</summary>
internal sealed class BrokerStop(Deployment deployment, RoutePolls polls, LimitedWait wait, Action<string> say)
{
    /// <summary>A new leader registers at once. After this time the stop goes on, and an election follows.</summary>
    private static readonly TimeSpan ForNewLeader = TimeSpan.FromSeconds(20);

    /// <summary>One for each master with slaves that has stopped. They outlast the restart by a route poll.</summary>
    private readonly List<OffsetReturn> _returns = [];

    private readonly LeftFences _fences = new(deployment, say);

    /// <summary>The options of the connection that began a handover; null once a later look has restored its settings.</summary>
    private RocketMQClientOptions? _handingOver;

    /// <summary>That of the master which restarts now.</summary>
    private OffsetReturn? _returning;

    /// <summary>What the broker that restarts now had before its stop.</summary>
    private FormerOffsets? _former;

    /// <summary>A drill has checked the replicas with its own messages, and hands over no role, to measure the election.</summary>
    public bool IsDrill { get; init; }

    /// <summary>What the stops have left wrong, each with its next step.</summary>
    public List<string> Unrepaired { get; } = [];

    /// <summary>Restores what an unfinished handover has changed, and checks the start of the broker that has restarted last.</summary>
    /// <exception cref="ToolException">A broker would refuse sends as the master, or has started without its offsets.</exception>
    public async Task CheckStartAsync(RunningCluster cluster, CancellationToken token)
    {
        var fenced = await _fences.WhyNotRemovedAsync(cluster, token);
        _handingOver = _fences.Kept.Count > 0 ? cluster.Connection.Options : null;
        if (fenced is not null) throw new ToolException(ToolExit.Failed, fenced);
        if (_former is not null) await _former.CheckStartAsync(cluster, token);
    }

    /// <returns>Null when the broker that has restarted last has its offsets; otherwise the reason for another look.</returns>
    public async Task<string?> WhyNotKeptAsync(RunningCluster cluster, CancellationToken token)
    {
        if (_former is null) return null;
        var why = await _former.WhyNotKeptAsync(cluster, wait.Limit, token);
        if (_returning is not null) why ??= await _returning.WhyNotCopiedAsync();
        if (why is not null) return why;
        _returning?.EndAfter(polls.Wait);
        (_former, _returning) = (null, null);
        return null;
    }

    /// <summary>Waits until the consumers that have used a slave know of their master's return.</summary>
    public async Task AwaitConsumersAsync(CancellationToken token)
    {
        foreach (var offsets in _returns.Where(static one => one.AwaitsConsumers))
        {
            say($"waiting up to {polls.Wait.TotalSeconds:0} s, until all consumers have returned from its slaves to {offsets.Master}");
            await offsets.WaitAsync(token);
        }
    }

    /// <summary>Gives each restarted master the last offsets of its slaves, and reports what it has got.</summary>
    /// <param name="limited">How long a master may take to answer.</param>
    public async Task FinishAsync(LimitedWait limited)
    {
        await RemoveOwnFenceAsync();
        foreach (var offsets in _returns)
        {
            await using (offsets)
            {
                if (!offsets.HasEnded) await limited.TryAsync(offsets.WhyNotCopiedAsync, offsets.Master, default);
                if (offsets.AwaitsConsumers) say($"a group that stops before it has returned to {offsets.Master} may repeat messages");
            }

            offsets.Report(say);
        }

        _returns.Clear();
    }

    /// <summary>Notes the broker's offsets, gives a leader's offsets and role to its replicas, and says what producers will see.</summary>
    /// <returns>Null when the broker may stop; otherwise the reason for another look.</returns>
    public async Task<string?> PrepareAsync(RunningCluster cluster, RunningNode next, CancellationToken token)
    {
        var group = cluster.ReplicasOf(next.Node.Group!);
        var leads = group?.Leader.Name == next.Name;
        if (leads)
        {
            var unknownTables = await AwaitTablesAsync(cluster, group!, token);
            if (unknownTables is not null) return unknownTables;
            if (group!.Leader.Node.HasElectedMaster) await new TimerCatchUp(cluster.Connection, wait, token).AwaitAsync(group.Copies);
        }

        var successors = leads ? await Successors.OfAsync(group!, cluster.Connection, token) : new([]);
        if (successors.WhyUnknown is not null) return successors.WhyUnknown;
        if (IsDrill && successors.WhyNotAll is not null) return successors.WhyNotAll;

        var behind = IsDrill ? null : await TestMessage.WhyNotCopiedAsync(cluster, next, token);
        if (behind is not null) return behind;

        var queries = new BrokerQueries(cluster.Connection, token);
        var offsets = await NodeAnswer.OfAsync(queries.OffsetsAsync(next.Address));
        if (offsets.Value is null) return $"{next.Name} doesn't tell its consumer offsets: {offsets.WhyNot}";
        if (group is not null)
        {
            var notCopied = await CopyOffsetsAsync(cluster, group, leads, token);
            if (leads) notCopied ??= await WatchSlavesAsync(cluster, group, offsets.Value, token);
            if (notCopied is not null) return notCopied;
            var isHandedOver = false;
            if (leads && !IsDrill) isHandedOver = await HandOverAsync(cluster, group, successors, token);
            if (GroupPause.IsCausedBy(next.Name, group))
                say("expect on open topics: " + GroupPause.Describe(next.Name, group, isHandedOver, polls.Period));
        }

        _former = new(next.Node, leads, offsets.Value);
        return null;
    }

    /// <summary>Ctrl+C also ends the tunnels through which a handover restores its setting, and a new look opens others.</summary>
    private async Task RemoveOwnFenceAsync()
    {
        if (_handingOver is not { } options) return;
        _handingOver = null;
        try
        {
            await using var cluster = await RunningCluster.LookAsync(deployment, options, default);
            var fenced = await _fences.WhyNotRemovedAsync(cluster, default);
            if (fenced is not null) Leave(fenced);
            foreach (var pause in _fences.Kept) Leave(pause.Warning);
        }
        catch (Exception e) when (FailureText.Of(e) is { } failure)
        {
            Leave($"the handover may be unfinished, and the next restart finishes it: {failure.Message}");
        }
    }

    /// <summary>It is said at once too, because another failure may end the command.</summary>
    private void Leave(string problem)
    {
        say(problem);
        Unrepaired.Add(problem);
    }

    /// <summary>Followers must have each topic of their leader. The user can repair other differences afterwards.</summary>
    /// <returns>Null when the leader may stop; otherwise the reason for another look.</returns>
    private async Task<string?> AwaitTablesAsync(RunningCluster cluster, ReplicaGroup group, CancellationToken token)
    {
        var lacking = await TableCopies.AwaitAsync(cluster, group, wait, token);
        if (lacking is null) return null;
        var unknown = await TableCopies.DemandTopicsAsync(cluster, group, token);
        if (unknown is not null) return unknown;
        Leave($"{lacking}, so the next leader may have other settings; apply your declarations again after this restart");
        return null;
    }

    /// <returns>Null when the broker may stop; otherwise the reason for another look.</returns>
    private async Task<string?> CopyOffsetsAsync(RunningCluster cluster, ReplicaGroup group, bool leads, CancellationToken token)
    {
        var handover = new OffsetHandover(cluster, group, say, token);
        if (leads) return await handover.RunAsync(wait.Limit);

        // A follower's restart can cause an election too. It may also be the cure for a follower that takes no offsets.
        if (group.Leader.Node.HasElectedMaster) await handover.TryAsync();
        return null;
    }

    /// <returns>Null when the master may stop; otherwise the reason for another look.</returns>
    private async Task<string?> WatchSlavesAsync(
        RunningCluster cluster, ReplicaGroup group, IReadOnlyDictionary<OffsetKey, long> ofMaster, CancellationToken token)
    {
        if (group.Leader.Node.HasElectedMaster || group.Copies.Count == 0) return null;
        var connection = cluster.Connection;
        var queries = new BrokerQueries(connection, token);
        var slaves = await NodeAnswer.OfAsync(Task.WhenAll(group.Copies.Select(copy => queries.OffsetsAsync(copy.Address))));
        if (slaves.Value is null) return $"a slave of {group.Name} doesn't tell its consumer offsets: {slaves.WhyNot}";
        var groups = ofMaster.Keys.Where(static key => key.IsOfApplication).Select(static key => key.Group).Distinct();
        var connected = await NodeAnswer.OfAsync(queries.ConnectedAsync(group.Leader.Address, [.. groups]));
        if (connected.Value is null) return $"{group.Leader.Name} doesn't tell its consumers: {connected.WhyNot}";
        _returning = new(deployment, connection.Options, group, new(ofMaster, slaves.Value, connected.Value));
        _returns.Add(_returning);
        return null;
    }

    /// <returns>Whether the group needs no election after the stop.</returns>
    /// <exception cref="KeptLeaderException">The stop could give the lead to a node that lacks messages or accounts.</exception>
    private async Task<bool> HandOverAsync(RunningCluster cluster, ReplicaGroup group, Successors successors, CancellationToken token)
    {
        var name = group.Leader.Name;
        if (!LeadHandover.IsNeeded(group))
        {
            successors.DemandAll(name);
            return group.Leader.Node.HasElectedMaster;
        }

        _handingOver = cluster.Connection.Options;
        var handover = new LeadHandover(deployment, cluster, group with { Copies = successors.Eligible }, token);
        // A DLedger leader refuses writes during its transfer. An election by controllers has its own pauses.
        string[] refusing = group.Leader.Node.IsDLedger ? [group.Leader.Address] : [];
        string? why = null;
        await new RetryPauses(cluster.Context(token) with { Note = say }).DuringAsync(refusing, async () =>
        {
            why = await handover.WhyNotAsync(say);
            why ??= await AwaitNewLeaderAsync(cluster, group, token);
        });
        if (why is not null) successors.DemandAll(name);
        if (why is not null) say($"{name} stops without handing over the lead: {why}");
        return why is null;
    }

    /// <returns>Null when the name servers list another leader; otherwise the reason.</returns>
    private Task<string?> AwaitNewLeaderAsync(RunningCluster cluster, ReplicaGroup group, CancellationToken token) =>
        wait.AtMost(ForNewLeader).TryAsync(async () =>
        {
            var leader = await cluster.AskForLeaderAsync(group.Name, token);
            if (leader is null || leader == group.Leader.Name) return "the name servers list no other leader";
            say($"{group.Leader.Name} has handed the lead of {group.Name} to {leader}");
            return null;
        }, group.Name, token);
}
