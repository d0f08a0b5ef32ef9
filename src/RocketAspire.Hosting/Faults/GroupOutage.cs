using RocketAspire.Hosting.Nodes;
using RocketAspire.Hosting.Readiness;

namespace RocketAspire.Hosting.Faults;

/// <summary>Takes one broker group's leader away, and brings it back. Nodes that the test has stopped or paused itself stay so.</summary>
/// <remarks>
/// It pauses followers before it kills or pauses the leader, which works on every engine. It never touches a name server: Apache's
/// controllers run inside them, so a pause would also take the routes from the other groups.
/// </remarks>
/// <param name="stopping">Only the application's end cancels a command, because a cancelled kill or pause may still take effect.</param>
internal sealed class GroupOutage(RocketMQClusterHandle cluster, string group, RocketMQNodeHandle leader, CancellationToken stopping)
{
    private readonly ClusterReadiness _readiness = ClusterReadiness.Of(cluster.Resource);
    private readonly GroupNodes _nodes = new(cluster.Resource, group);
    private List<RocketMQNodeHandle> _paused = [];

    public RocketMQNodeHandle Leader => leader;

    private List<RocketMQNodeHandle> Replicas =>
        field ??= [.. cluster.Nodes.Where(node => node != leader && _nodes.All.Contains(node.Resource))];

    private List<RocketMQNodeHandle> ActiveFollowers => _nodes.Elects ? Replicas.FindAll(static node => node.State.IsActive) : [];

    public async Task StartAsync(OutageKind kind)
    {
        // Followers that are too few to elect a leader stay, and serve reads.
        var staying = _nodes.NeededToLead - 1;
        _paused = [.. ActiveFollowers.Skip(staying)];
        foreach (var node in _paused) cluster.Resource.Notices.SayInTimeline($"the outage pauses {node} to hold the election back");
        await Task.WhenAll(_paused.Select(node => node.PauseAsync(stopping))).ConfigureAwait(false);

        if (kind == OutageKind.Kill) await leader.KillAsync(stopping).ConfigureAwait(false);
        else await leader.PauseAsync(stopping).ConfigureAwait(false);
        await WaitAsync($"{group} to have no leader", () => _readiness.Masters.All(master => master.Group != group)).ConfigureAwait(false);
    }

    public async Task EndAsync()
    {
        try
        {
            await ResumeFollowersAsync().ConfigureAwait(false);
        }
        finally
        {
            if (leader.State.IsPaused) await leader.ResumeAsync(stopping).ConfigureAwait(false);
            else await leader.StartAsync(stopping).ConfigureAwait(false);
        }

        ThrowIfTooFewRun();
        await WaitAsync($"{leader} to return", () => leader.State.IsWell).ConfigureAwait(false);
        await cluster.UseAsync(waits => waits.UntilWritableAsync(group, stopping), stopping).ConfigureAwait(false);
        await WaitAsync($"the declared topics and groups of {group}", () => cluster.AreDeclarationsInPlace).ConfigureAwait(false);
    }

    /// <summary>Lets them elect before the former leader returns. That could win otherwise, and the test would see no failover.</summary>
    private async Task ResumeFollowersAsync()
    {
        var stillPaused = _paused.FindAll(static node => node.State.IsPaused);
        await Task.WhenAll(stillPaused.Select(node => node.ResumeAsync(stopping))).ConfigureAwait(false);

        var voters = ActiveFollowers.Count(static node => !node.State.IsIsolated);
        var canReplaceLeader = !leader.State.IsActive && voters >= _nodes.Majority;
        if (canReplaceLeader) await WaitAsync($"a leader of {group} other than {leader}", HasSuccessor).ConfigureAwait(false);
    }

    /// <summary>It needn't accept messages yet: Apache's replicas can hang in a handshake with a frozen master until that wakes.</summary>
    private bool HasSuccessor() => ActiveFollowers.Exists(static node => node.State.Probe.Leads);

    private void ThrowIfTooFewRun()
    {
        var away = Replicas.FindAll(node => !_paused.Contains(node) && !node.State.IsActive);
        var running = _nodes.All.Count - away.Count;
        if (away.Count == 0 || running >= _nodes.NeededToAcknowledge) return;
        throw new InvalidOperationException(
            $"the group {group} acknowledges no message without {string.Join(" or ", away)}; start or resume that node");
    }

    private Task WaitAsync(string what, Func<bool> isMet) => cluster.WaitAsync(what, _nodes.All, isMet, stopping);
}
