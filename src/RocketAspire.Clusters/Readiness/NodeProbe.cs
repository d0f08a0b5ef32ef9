using RocketAspire.Client;
using RocketAspire.Client.Common;
using RocketAspire.Clusters.Access;
using RocketAspire.Clusters.Topology;
using RocketAspire.Protocol.Config;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Clusters.Readiness;

/// <param name="Problem">What is missing, in one clause; null when the node is ready.</param>
/// <param name="IsAboutOthers">Whether the node itself is well and the problem names other nodes.</param>
/// <param name="Leads">Whether the node leads its group; null when the answer doesn't say.</param>
internal readonly record struct ProbeResult(string? Problem, bool IsReachable = true, bool IsAboutOthers = false, bool? Leads = null)
{
    /// <summary>What a leader of our engine has reported about its election; the same object throughout a term.</summary>
    public ReportedTakeover? Takeover { get; init; }
}

/// <summary>Checks whether one node does its part in the cluster.</summary>
/// <remarks>
/// A node leads when the name server lists its address as brokerId 0. Where the group has a leader's address, the node that answers there
/// names its listenPort: with one node dead, the name server's table alone doesn't tell which of the others leads.
/// </remarks>
/// <param name="account">The account that signs the requests; a refusal names its file.</param>
/// <param name="hasNetwork">False while a request to the node's address would leave this machine. Null: it never would.</param>
internal abstract class NodeProbe(ProbeAccount? account, Func<bool>? hasNetwork)
{
    public async Task<ProbeResult> CheckAsync(CancellationToken cancellationToken)
    {
        if (hasNetwork?.Invoke() is false) return new("its network is not up yet", IsReachable: false);
        try
        {
            return await AskAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (Exception e) when (Failures.IsTransport(e))
        {
            Forget();
            return new(e.Message, IsReachable: false);
        }
        catch (RocketMQException e)
        {
            return new(account?.Explain(e.Message) ?? e.Message);
        }
    }

    /// <summary>Drops what earlier checks have confirmed, because the node was unreachable or has restarted.</summary>
    public virtual void Forget()
    {
    }

    protected abstract Task<ProbeResult> AskAsync(CancellationToken cancellationToken);
}

/// <summary>A name server is ready when it sees each broker with its role and knows a route to each master.</summary>
internal sealed class NameServerProbe(ClusterProbes cluster, NameServerNode node, Func<bool>? hasNetwork)
    : NodeProbe(cluster.Account, hasNetwork)
{
    protected override async Task<ProbeResult> AskAsync(CancellationToken cancellationToken) =>
        new(await MissingAsync(cancellationToken).ConfigureAwait(false), IsAboutOthers: true);

    private async Task<string?> MissingAsync(CancellationToken cancellationToken)
    {
        var info = await cluster.Admin.GetClusterInfoAsync(node.Address, cancellationToken).ConfigureAwait(false);
        foreach (var group in cluster.Topology.Brokers.GroupBy(b => b.BrokerName, StringComparer.Ordinal))
        {
            var seen = info.BrokerAddrTable.GetValueOrDefault(group.Key)?.BrokerAddrs;
            var missing = group.First().HasElectedMaster ? ElectedGroup.Of([.. group], seen).Problem : Missing(group, seen);
            if (missing is not null) return missing;
        }

        var route = await cluster.Admin.GetRouteAsync(node.Address, TopicNames.Probe, cancellationToken).ConfigureAwait(false);
        foreach (var broker in cluster.Topology.Brokers)
        {
            if ((broker.IsMaster || broker.HasElectedMaster) && route?.QueueDatas.Any(q => q.BrokerName == broker.BrokerName) is not true)
                return $"has no route of {TopicNames.Probe} to {broker.BrokerName} yet";
        }
        return null;
    }

    private static string? Missing(IEnumerable<BrokerNode> group, IReadOnlyDictionary<long, string>? seen)
    {
        foreach (var broker in group)
        {
            if (seen is null || !seen.TryGetValue(broker.BrokerId, out var address) || address != broker.Address)
                return $"does not see {broker.Name} ({broker.Role}, brokerId {broker.BrokerId}, {broker.Address}) yet";
        }
        return null;
    }
}

/// <summary>A master or leader is ready when it takes messages, a slave when it answers, and a follower when it has a leader.</summary>
internal sealed class BrokerProbe(ClusterProbes cluster, BrokerNode node, IBrokerCheck check, Func<bool>? hasNetwork)
    : NodeProbe(cluster.Account, hasNetwork)
{
    private bool _hasUsers;

    /// <summary>Whether the node has been a leader or a registered follower since it was last out of reach.</summary>
    private bool _hasJoined;

    /// <summary>Gives the broker the plan's users before it counts as ready; null when the plan has none.</summary>
    public UserSync? Users { get; init; }

    public override void Forget()
    {
        _hasUsers = false;
        _hasJoined = false;
        check.Forget();
    }

    protected override async Task<ProbeResult> AskAsync(CancellationToken cancellationToken)
    {
        if (Users is not null && !_hasUsers) await Users.ApplyAsync(cancellationToken).ConfigureAwait(false);
        _hasUsers = true;
        if (node.IsMaster) return new(await check.WriteProblemAsync(node.Address, cancellationToken).ConfigureAwait(false));
        var trouble = await check.StoreProblemAsync(node.Address, cancellationToken).ConfigureAwait(false);
        if (trouble is not null || !node.HasElectedMaster) return new(trouble);

        ProbeResult result;
        try
        {
            result = await AskForRoleAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (Exception e) when (Failures.IsTransport(e))
        {
            // The node has just answered. The name servers may still list the address of a leader that has ended.
            result = Leaderless();
        }

        _hasJoined |= result.Problem is null;
        return result;
    }

    /// <summary>A node that has outlived its leader is well. The election concerns the cluster.</summary>
    private ProbeResult Leaderless()
    {
        check.Forget();
        return new($"{node.BrokerName} has no leader", IsAboutOthers: _hasJoined, Leads: false);
    }

    private async Task<ProbeResult> AskForRoleAsync(CancellationToken cancellationToken)
    {
        var info = await cluster.Admin.GetClusterInfoAsync(cancellationToken).ConfigureAwait(false);
        var seen = info.BrokerAddrTable.GetValueOrDefault(node.BrokerName)?.BrokerAddrs;
        var leader = seen?.GetValueOrDefault(0);
        var index = cluster.Topology.Brokers.Where(b => b.BrokerName == node.BrokerName).ToList().IndexOf(node);
        var follows = seen is not null && ElectedGroup.Follows(node, index, seen);
        if (leader == node.Address || (!follows && await HoldsAsync(leader, cancellationToken).ConfigureAwait(false)))
        {
            var problem = await check.WriteProblemAsync(leader!, cancellationToken).ConfigureAwait(false);
            return new(problem, Leads: true) { Takeover = check.Takeover };
        }

        if (leader is null) return Leaderless();
        check.Forget();
        return new(follows ? null : "is not registered as a follower", Leads: false);
    }

    /// <summary>Whether this node answers at the address that moves with the group's leader.</summary>
    private async Task<bool> HoldsAsync(string? address, CancellationToken cancellationToken)
    {
        if (address is null || address != node.LeaderAddress) return false;
        var settings = await cluster.Admin.Brokers.GetConfigAsync(address, cancellationToken).ConfigureAwait(false);
        return BrokerConf.ListenPort.Parse(settings.GetValueOrDefault(BrokerConf.ListenPort.Name)) == node.ListenPort;
    }
}
