using RocketAspire.Client;
using RocketAspire.Clusters.Doctor.Replication;
using RocketAspire.Clusters.Topology;
using RocketAspire.Operations;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Clusters.Drills;

/// <param name="Replicas">The leader, and the replicas that keep up.</param>
internal sealed record GroupLook(ReplicaGroup Replicas, IReadOnlyList<ReplicationFault> Faults, GroupPromise Promise)
{
    public ReplicaNode Leader => Replicas.Leader;
}

/// <summary>Finds out which node leads the drilled group, and whether the group can do without it.</summary>
internal sealed class DrillGroup(RocketMQConnection connection, IDrillNodes nodes, DrillQueue queue)
{
    private readonly RocketMQAdmin _admin = new(connection);

    public async Task<string> LeaderAsync(CancellationToken token)
    {
        var info = await _admin.GetClusterInfoAsync(token).ConfigureAwait(false);
        var address = info.BrokerAddrTable.GetValueOrDefault(nodes.Group)?.MasterAddress
            ?? throw new OperationException(Refusals.NoMaster, nodes.Group);
        return await queue.NodeAtAsync(address, token).ConfigureAwait(false);
    }

    /// <exception cref="DrillException">The group would be left without a majority, or without a slave.</exception>
    public async Task<GroupLook> DemandSurvivorsAsync(CancellationToken token)
    {
        var (replicas, faults) = await CheckAsync(token).ConfigureAwait(false);
        var controllers = await ControllersAsync(replicas.Leader, token).ConfigureAwait(false);
        var electsUnclean = controllers.Exists(static one => TableSettings.IsOn(one.Get("enableElectUncleanMaster") ?? ""));
        var look = new GroupLook(replicas, faults, GroupPromise.Of(replicas, nodes.Addresses.Count, electsUnclean));
        return WhyNotSpared(look) is { } why ? throw DrillException.Keeps(look.Leader.Name, why) : look;
    }

    /// <returns>The leader with the replicas that keep up, and the faults of the others.</returns>
    public async Task<(ReplicaGroup Replicas, List<ReplicationFault> Faults)> CheckAsync(CancellationToken token)
    {
        var leader = await ReadAsync(await LeaderAsync(token).ConfigureAwait(false), token).ConfigureAwait(false);
        var others = nodes.Addresses.Keys.Where(node => node != leader.Name).ToList();
        var answers = await Task.WhenAll(others.Select(node => NodeAnswer.OfAsync(ReadAsync(node, token)))).ConfigureAwait(false);
        var faults = others.Where((_, index) => answers[index].Value is null)
            .Select(static node => ReplicationFault.Broken($"{node} doesn't answer", new RecoveryAdvice(node).Start, node)).ToList();
        var group = new ReplicaGroup(leader, [.. answers.Select(static one => one.Value).OfType<ReplicaNode>()], faults.Count == 0);
        faults.AddRange(await new LogCheck(connection, token).RunAsync(group).ConfigureAwait(false));
        var info = await _admin.GetClusterInfoAsync(token).ConfigureAwait(false);
        var listed = info.BrokerAddrTable.GetValueOrDefault(nodes.Group)?.BrokerAddrs ?? [];
        foreach (var copy in group.Copies.ExceptBy(faults.SelectMany(static one => one.Suspects), static one => one.Name).ToList())
        {
            var why = nodes.IsolationOf(copy.Name) ?? (listed.ContainsValue(copy.Registered) ? null : "the name servers don't list it");
            if (why is not null) faults.Add(ReplicationFault.Broken($"{copy.Name} is cut off: {why}", "repair its network", copy.Name));
        }

        var keepingUp = group.Copies.Where(copy => !faults.Exists(fault => fault.Sound == 0 && fault.Suspects.Contains(copy.Name)));
        return (group with { Copies = [.. keepingUp] }, faults);
    }

    private string? WhyNotSpared(GroupLook look)
    {
        if (look.Faults.FirstOrDefault(static fault => fault.Suspects.Count == 0) is { } ofLeader) return Describe(ofLeader);
        var sound = look.Faults.FirstOrDefault(static fault => fault.Sound > 0)?.Sound ?? look.Replicas.Copies.Count;
        if (sound >= look.Promise.Survivors) return null;
        var loss = $"the group {nodes.Group} would have no working {(look.Promise.Elects ? "leader" : "node")}";
        if (nodes.Addresses.Count <= look.Promise.Survivors) return $"{loss} with only {nodes.Addresses.Count} nodes";
        var suspects = look.Faults.Select(static fault => string.Join(fault.Sound > 0 ? " or " : " and ", fault.Suspects));
        var broken = string.Join(" and ", suspects);
        return $"{loss} without {broken}. Repair {broken} first: {string.Join("; ", look.Faults.Select(Describe))}";

        static string Describe(ReplicationFault fault) => $"{fault.Finding.Message} ({fault.Finding.NextStep})";
    }

    /// <summary>The settings of the name servers that answer and have a controller.</summary>
    private async Task<List<PropertiesFile>> ControllersAsync(ReplicaNode leader, CancellationToken token)
    {
        if (!leader.Node.IsControlled) return [];
        var answers = await Task.WhenAll(connection.Options.NameServers
            .Select(address => NodeAnswer.OfAsync(_admin.NameServers.GetConfigAsync(address, token)))).ConfigureAwait(false);
        var settings = answers.Where(static one => one.Value is not null).Select(static one => PropertiesFile.From(one.Value!));
        return [.. settings.Where(static one => ControllerRules.AddressOf(one) is not null)];
    }

    private Task<ReplicaNode> ReadAsync(string node, CancellationToken token) =>
        ReplicaNode.ReadAsync(node, nodes.Addresses[node], connection, token);
}
