using RocketAspire.Clusters.Doctor.Replication;

namespace RocketAspire.Tool.Deployments;

/// <summary>Prepares the stop of one broker after the other, so that its group and the clients can do without it.</summary>
/// <param name="say">Receives the progress.</param>
internal sealed class BrokerStop(Deployment deployment, RoutePolls polls, LimitedWait wait, Action<string> say)
{
    /// <summary>A new leader registers at once. After this time the stop goes on, and an election follows.</summary>
    private static readonly TimeSpan ForNewLeader = TimeSpan.FromSeconds(20);

    /// <summary>What the broker that restarts now had before its stop.</summary>
    private FormerOffsets? _former;

    /// <inheritdoc cref="FormerOffsets.CheckStartAsync"/>
    public Task CheckStartAsync(RunningCluster cluster, CancellationToken token) =>
        _former?.CheckStartAsync(cluster, token) ?? Task.CompletedTask;

    /// <returns>Null when the broker that has restarted last has its offsets; otherwise the reason for another look.</returns>
    public async Task<string?> WhyNotKeptAsync(RunningCluster cluster, CancellationToken token)
    {
        if (_former is null) return null;
        var why = await _former.WhyNotKeptAsync(cluster, wait.Limit, token).ConfigureAwait(false);
        if (why is null) _former = null;
        return why;
    }

    /// <summary>Notes the broker's offsets, gives a leader's offsets and role to its replicas, and says what producers will see.</summary>
    /// <returns>Null when the broker may stop; otherwise the reason for another look.</returns>
    public async Task<string?> PrepareAsync(RunningCluster cluster, RunningNode next, CancellationToken token)
    {
        var group = cluster.ReplicasOf(next.Node.Group!);
        var leads = group?.Leader.Name == next.Name;
        if (leads)
        {
            var unknownTables = await AwaitTablesAsync(cluster, group!, token).ConfigureAwait(false);
            if (unknownTables is not null) return unknownTables;
        }

        var queries = new BrokerQueries(cluster.Session.Connection, token);
        var offsets = await NodeAnswer.OfAsync(queries.OffsetsAsync(next.Address)).ConfigureAwait(false);
        if (offsets.Value is null) return $"{next.Name} doesn't tell its consumer offsets: {offsets.WhyNot}";
        if (group is not null)
        {
            var notCopied = await CopyOffsetsAsync(cluster, group, leads, token).ConfigureAwait(false);
            if (notCopied is not null) return notCopied;
            var isHandedOver = false;
            if (leads) isHandedOver = await HandOverAsync(cluster, group, token).ConfigureAwait(false);
            if (GroupPause.IsCausedBy(next.Name, group))
                say("expect on open topics: " + GroupPause.Describe(next.Name, group, isHandedOver, polls.Period));
        }

        _former = new(next.Node, leads, offsets.Value);
        return null;
    }

    /// <summary>Followers must have each topic of their leader. Other differences only cause a warning.</summary>
    /// <returns>Null when the leader may stop; otherwise the reason for another look.</returns>
    private async Task<string?> AwaitTablesAsync(RunningCluster cluster, ReplicaGroup group, CancellationToken token)
    {
        var lacking = await TableCopies.AwaitAsync(cluster, group, wait, token).ConfigureAwait(false);
        if (lacking is null) return null;
        var unknown = await TableCopies.DemandTopicsAsync(cluster, group, token).ConfigureAwait(false);
        if (unknown is not null) return unknown;
        say($"{lacking}, so the next leader may have other settings; apply your declarations again after this restart");
        return null;
    }

    /// <returns>Null when the broker may stop; otherwise the reason for another look.</returns>
    private async Task<string?> CopyOffsetsAsync(RunningCluster cluster, ReplicaGroup group, bool leads, CancellationToken token)
    {
        var handover = new OffsetHandover(cluster, group, say, token);
        if (leads) return await handover.RunAsync(wait.Limit).ConfigureAwait(false);

        // A follower's restart can cause an election too. It may also be the cure for a follower that takes no offsets.
        if (group.Leader.Node.HasElectedMaster) await handover.TryAsync().ConfigureAwait(false);
        return null;
    }

    /// <returns>Whether the group needs no election after the stop.</returns>
    private async Task<bool> HandOverAsync(RunningCluster cluster, ReplicaGroup group, CancellationToken token)
    {
        if (!LeadHandover.IsNeeded(group)) return group.Leader.Node.HasElectedMaster;
        var name = group.Leader.Name;
        var why = await new LeadHandover(deployment, cluster, group, token).WhyNotAsync().ConfigureAwait(false);
        why ??= await AwaitNewLeaderAsync(cluster, group, token).ConfigureAwait(false);
        if (why is not null) say($"{name} stops without handing over the lead: {why}");
        return why is null;
    }

    /// <returns>Null when the name servers list another leader; otherwise the reason.</returns>
    private async Task<string?> AwaitNewLeaderAsync(RunningCluster cluster, ReplicaGroup group, CancellationToken token)
    {
        const string NoOtherLeader = "the name servers list no other leader";
        var former = group.Leader.Name;
        var rounds = wait.AtMost(ForNewLeader).Begin(group.Name);
        while (true)
        {
            var leader = await cluster.AskForLeaderAsync(group.Name, token).ConfigureAwait(false);
            if (leader is not null && leader != former)
            {
                say($"{former} has handed the lead of {group.Name} to {leader}");
                return null;
            }

            if (rounds.HasExpired) return NoOtherLeader;
            await rounds.PauseAsync(NoOtherLeader, token).ConfigureAwait(false);
        }
    }
}
