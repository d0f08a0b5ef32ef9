using RocketAspire.Hosting.Readiness;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Hosting.Faults;

/// <summary>Takes one broker group's leader away, and brings it back. Nodes that the test has stopped or paused itself stay so.</summary>
/// <param name="stopping">Only the application's end cancels a command, because a cancelled kill or pause may still take effect.</param>
internal sealed class GroupOutage(RocketMQClusterHandle cluster, string group, RocketMQNodeHandle leader, CancellationToken stopping)
{
    private readonly ClusterReadiness _readiness = ClusterReadiness.Of(cluster.Resource);
    private List<RocketMQNodeHandle> _paused = [];

    public RocketMQNodeHandle Leader => leader;

    private List<RocketMQNodeHandle> Members =>
        field ??= [.. cluster.Nodes.Where(node => _readiness.BrokerOf(node.Resource)?.BrokerName == group)];

    private int Majority => Members.Count / 2 + 1;

    private List<RocketMQNodeHandle> ActiveFollowers => _readiness.BrokerOf(leader.Resource)!.HasElectedMaster
        ? Members.FindAll(node => node != leader && IsActive(node))
        : [];

    public async Task StartAsync(OutageKind kind)
    {
        // A minority of a DLedger group can't elect, so it stays and serves reads. Apache's controllers would appoint any one replica.
        var staying = _readiness.BrokerOf(leader.Resource)!.IsControlled ? 0 : Majority - 1;
        _paused = [.. ActiveFollowers.Skip(staying)];
        foreach (var node in _paused) cluster.Resource.Notices.SayInTimeline($"the outage pauses {node} to hold the election back");
        await Task.WhenAll(_paused.Select(node => node.PauseAsync(stopping))).ConfigureAwait(false);
        await (kind == OutageKind.Kill ? leader.KillAsync(stopping) : leader.PauseAsync(stopping)).ConfigureAwait(false);
        await WaitAsync($"{group} to have no leader", () => _readiness.Masters.All(master => master.Group != group)).ConfigureAwait(false);
    }

    public async Task EndAsync()
    {
        try
        {
            await Task.WhenAll(_paused.Where(static node => node.IsPaused).Select(node => node.ResumeAsync(stopping)))
                .ConfigureAwait(false);
            // The former leader could win if it returned first, and the test would see no failover.
            if (!IsActive(leader) && ActiveFollowers.Count(static node => !node.IsIsolated) >= Majority)
                await WaitAsync($"a leader of {group} other than {leader}", HasSuccessor).ConfigureAwait(false);
        }
        finally
        {
            await (leader.IsPaused ? leader.ResumeAsync(stopping) : leader.StartAsync(stopping)).ConfigureAwait(false);
        }

        ThrowIfTooFewRun();
        await WaitAsync($"{leader} to return", () => _readiness.StatusOf(leader.Resource).Own is null).ConfigureAwait(false);
        var waits = await cluster.OpenAsync(stopping).ConfigureAwait(false);
        await using (waits.ConfigureAwait(false)) await waits.UntilWritableAsync(group, stopping).ConfigureAwait(false);
        await WaitAsync($"the declared topics and groups of {group}", () => cluster.AreDeclarationsInPlace).ConfigureAwait(false);
    }

    private static bool IsActive(RocketMQNodeHandle node) => node.IsRunning && !node.IsPaused;

    /// <summary>It needn't accept messages yet: Apache's replicas can hang in a handshake with a frozen master until that wakes.</summary>
    private bool HasSuccessor() => ActiveFollowers.Exists(node => _readiness.StatusOf(node.Resource).Leads);

    private void ThrowIfTooFewRun()
    {
        var broker = _readiness.BrokerOf(leader.Resource)!;
        var needed = broker.HasElectedMaster ? (Members.Count + 1) / 2
            : broker.IsSynchronousMaster && !broker.Settings.Get(BrokerConf.EnableAutoInSyncReplicas) ? 2
            : 1;
        var away = Members.FindAll(node => node != leader && !_paused.Contains(node) && !IsActive(node));
        if (away.Count == 0 || Members.Count - away.Count >= needed) return;
        throw new InvalidOperationException(
            $"the group {group} acknowledges no message without {string.Join(" or ", away)}; start or resume that node");
    }

    private Task WaitAsync(string what, Func<bool> isMet) =>
        cluster.WaitAsync(what, Members.Select(static node => node.Resource), isMet, stopping);
}
