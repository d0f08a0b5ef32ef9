using RocketAspire.Clusters.Doctor.Replication;
using RocketAspire.Clusters.Waits;
using RocketAspire.Operations;
using RocketAspire.Operations.Replicas;
using RocketAspire.Production.Failures;
using RocketAspire.Production.Running;
using RocketAspire.Production.Targets;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Production.Restarting;

/// <summary>
/// Moves an elected leader's role to a follower before the leader stops. A leader of Apache that just stops refuses clients long before
/// its followers miss it.
/// </summary>
/// <param name="group">Its copies are the followers that may get the role.</param>
internal sealed class LeadHandover(Deployment deployment, RunningCluster cluster, ReplicaGroup group, CancellationToken token)
{
    private readonly ReplicaNode _leader = group.Leader;

    /// <summary>The follower with the oldest messages comes first, because consumers skip what their leader lacks.</summary>
    private IEnumerable<ReplicaNode> Candidates => group.Copies
        .OrderByDescending(HasLog)
        .ThenBy(static copy => copy.LogStart)
        .ThenByDescending(static copy => copy.LogEnd);

    /// <summary>The engine hands its role over by itself when it stops.</summary>
    public static bool IsNeeded(ReplicaGroup group) => group.Leader.Node.HasElectedMaster && !group.Leader.Runtime.DeclaresCapabilities;

    /// <returns>Null when a follower has got the role; otherwise the reason.</returns>
    public async Task<string?> WhyNotAsync(Action<string> say)
    {
        if (group.Copies.Count == 0) return "it has no follower";
        Task<string?> HandOverAsync() => _leader.Node.IsDLedger ? TransferAsync() : ElectAsync(say);
        return await Reasons.AskAsync(HandOverAsync, static e => NodeAnswer.IsMissing(e) || e is ToolException);
    }

    private static bool HasLog(ReplicaNode node) => node.LogStart >= 0;

    private async Task<string?> TransferAsync()
    {
        if (_leader.Release < DLedgerTransfer.FirstRelease) return $"RocketMQ {_leader.Release} has no request for it";
        var peers = PeerList.Read(_leader.Node.Settings.Get(BrokerConf.DLegerPeers) ?? "");
        var port = peers.FirstOrDefault(peer => peer.Id == _leader.Node.PeerName).Port;
        var address = await deployment.ReachPeerPortAsync(deployment.Record.Find(_leader.Name)!, port, token);
        var follower = Candidates.First();
        return await new DLedgerTransfer(cluster.Connection, address, _leader.Node, token).WhyNotToAsync(follower.Node);
    }

    private async Task<string?> ElectAsync(Action<string> say)
    {
        // A master that can't be fenced acknowledges until it learns of the election, and must then drop what the new one lacks.
        var running = cluster[_leader.Name].Settings;
        if (running.GetValueOrDefault(BrokerConf.AllAckInSyncStateSet.Name) != "true")
            return $"without {BrokerConf.AllAckInSyncStateSet.Name}, the new master could lack acknowledged messages";
        var leading = await new RunningControllers(deployment, cluster, token).LeaderAsync();
        if (leading is not var (_, controller)) return "no controller in a name server leads";

        var controllers = cluster.Admin.Controllers;
        var groups = await controllers.GetReplicasAsync(controller, [group.Name], token);
        var replicas = groups.GetValueOrDefault(group.Name);
        var inSync = replicas?.InSync.Where(one => one.IsAlive && one.BrokerId != replicas.MasterBrokerId) ?? [];
        var next = Candidates.SelectMany(copy => inSync.Where(one => one.Address == copy.Registered)).FirstOrDefault();
        if (next is null) return "the controllers know no other replica that is in sync";
        var name = _leader.Node.Settings.Get(BrokerConf.BrokerClusterName);
        var election = new MasterElection(cluster.Context(token) with { Note = say }, controller, name, replicas!, next)
        {
            Reach = registered => cluster.Nodes.FirstOrDefault(one => one.Registered == registered)?.Address ?? registered,
            StopsOldMaster = true,
        };
        // The next look restores these settings, or fails.
        foreach (var unfinished in await election.RunAsync()) say(unfinished);
        return null;
    }
}
