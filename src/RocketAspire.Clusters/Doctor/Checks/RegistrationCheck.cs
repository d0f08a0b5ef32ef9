using RocketAspire.Client.Admin;
using RocketAspire.Clusters.Doctor.Replication;
using RocketAspire.Clusters.Topology;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Clusters.Doctor.Checks;

/// <summary>Each name server sees each master and each slave, at the address that it should have.</summary>
internal static class RegistrationCheck
{
    private const string Name = "name servers";

    private static readonly string MissingSlave =
        "start the slave that is missing; if it has lost its store, " + new RecoveryAdvice("the slave's name").Rebuild;

    public static IEnumerable<DoctorFinding> Examine(ClusterFacts facts)
    {
        var nameServers = facts.NameServers.Count(static n => n.RegisteredBrokers is not null);
        var text = $"{DoctorChecks.Count(facts.Brokers.Length, "broker")} known to {DoctorChecks.Count(nameServers, "name server")}, "
            + "each with its number and address";
        var knowsAllGroups = facts.IsGenerated || facts.ExpectedGroups.Count > 0;
        if (!knowsAllGroups)
        {
            var groups = facts.Brokers.Select(static b => b.Node.BrokerName).Distinct();
            text += $"; they form {string.Join(", ", groups)}, and a stopped group would not show";
        }

        return Bad(facts).OrOk(Name, nameServers, text);
    }

    private static IEnumerable<DoctorFinding> Bad(ClusterFacts facts)
    {
        if (facts.Brokers.Length == 0 && facts.NameServers.Any(static n => n.RegisteredBrokers is not null))
            yield return DoctorFinding.Fail(Name, "no broker is registered", "start a broker whose namesrvAddr names these name servers");
        var expected = facts.ExpectedGroups.Concat(facts.NameServers.SelectMany(static n => n.RegisteredBrokers?.ClusterAddrTable ?? [])
            .SelectMany(static cluster => cluster.Value).Select(static name => new ExpectedGroup(name)));
        foreach (var gone in expected.ExceptBy(facts.Brokers.Select(static b => b.Node.BrokerName), static one => one.Name))
            yield return DoctorFinding.Fail(Name, $"no node of {gone.Name} is registered: its messages can't be consumed", gone.Advice);
        foreach (var group in facts.Brokers.Select(b => b.Node).GroupBy(b => b.BrokerName, StringComparer.Ordinal))
            foreach (var finding in Missing([.. group])) yield return finding;
        foreach (var n in facts.NameServers)
        {
            if (n.RegisteredBrokers is not { } registered) continue;
            foreach (var group in facts.Brokers.Select(b => b.Node).GroupBy(b => b.BrokerName, StringComparer.Ordinal))
            {
                var seen = registered.BrokerAddrTable.TryGetValue(group.Key, out var found) ? found.BrokerAddrs : null;
                if (group.First().HasElectedMaster)
                {
                    if (ElectedGroup.Of([.. group], seen).Problem is { } problem)
                    {
                        yield return DoctorFinding.Fail(
                            Name,
                            $"{n.Name} {problem.Replace(" yet", "", StringComparison.Ordinal)}",
                            $"look at what the nodes of {group.Key} log: a majority of them has to run and reach each other"
                        );
                    }
                    continue;
                }

                foreach (var b in group)
                {
                    if (seen is null || !seen.TryGetValue(b.BrokerId, out var address))
                    {
                        yield return DoctorFinding.Fail(
                            Name,
                            $"{n.Name} doesn't know {b.Name} ({b.Role}, brokerId {b.BrokerId})",
                            $"look at what {b.Name} logs of its registration; its namesrvAddr must name {n.Address}"
                        );
                    }
                    else if (address != b.Address)
                    {
                        yield return DoctorFinding.Fail(
                            Name,
                            $"{n.Name} knows {b.Name} at {address} and not at {b.Address}",
                            "another broker has its name and number, or its brokerIP1 is not what was written: stop the one, or set the "
                                + "other"
                        );
                    }
                }
            }
        }
    }

    /// <summary>
    /// Finds nodes that a group's settings list but no name server knows. A running cluster has no other list of its nodes.
    /// </summary>
    private static IEnumerable<DoctorFinding> Missing(List<BrokerNode> group)
    {
        var first = group[0];
        if (first.Settings.HasPeers)
        {
            foreach (var (id, host, port) in PeerList.Read(first.Settings.Get(BrokerConf.DLegerPeers)))
            {
                if (!group.Exists(b => b.PeerName == id))
                {
                    yield return DoctorFinding.Fail(
                        Name,
                        $"no name server knows {id} of {first.BrokerName}, which dLegerPeers names at {host}:{port}",
                        new RecoveryAdvice($"the name of {id}").Start
                            + "; when it runs it is paused, cut off or still starting: look at what it logs"
                    );
                }
            }
            yield break;
        }

        // The check of each name server already reports a group whose controllers have appointed no master.
        if (!first.IsControlled && !group.Exists(static b => b.BrokerId == 0))
        {
            yield return DoctorFinding.Fail(
                Name,
                $"{first.BrokerName} has no master: no broker takes messages for it",
                ClusterGap.MasterAdvice + "; if it runs, look at what it logs of its registration"
            );
        }
        else if (
            (group.Find(static b => b.BrokerId == 0) ?? first).Settings.Get(BrokerConf.TotalReplicas) is var total
            && total > group.Count
        )
        {
            yield return DoctorFinding.Warn(
                Name,
                $"{first.BrokerName} has {DoctorChecks.Count(group.Count, "copy", "copies")} of its log, and totalReplicas={total}",
                MissingSlave
            );
        }
        else if (group is [{ IsSynchronousMaster: true }])
        {
            // RocketMQ 4 has no totalReplicas.
            yield return DoctorFinding.Warn(Name, $"{first.BrokerName} has a SYNC_MASTER and no slave", MissingSlave);
        }
    }
}
