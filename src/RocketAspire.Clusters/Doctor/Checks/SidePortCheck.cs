namespace RocketAspire.Clusters.Doctor.Checks;

/// <summary>The ports beside the listen port: for slaves and peers, and the VIP port, which older clients send to.</summary>
internal static class SidePortCheck
{
    private const string Name = "other ports";

    public static IEnumerable<DoctorFinding> Examine(ClusterFacts facts) =>
        Bad(facts)
            .OrOk(
                Name,
                facts.Brokers.Sum(b => b.Ports.Length),
                $"{DoctorChecks.Count(facts.Brokers.Sum(b => b.Ports.Length), "port")} for replication and VIP can be reached"
            );

    private static IEnumerable<DoctorFinding> Bad(ClusterFacts facts)
    {
        foreach (var b in facts.Brokers)
        {
            // The address check already reports a node that is down.
            if (b.Unreachable is not null) continue;
            foreach (var port in b.Ports)
            {
                if (port.Problem is not { } why) continue;
                var message = $"{port.What} of {b.Name} can't be reached at {port.Address}: {why}";
                yield return port.IsForClients
                    ? DoctorFinding.Warn(Name, message, $"publish or open {port.Address}; clients with vipChannelEnabled send there")
                    : OfPeersPort(facts, b, message);
            }
        }
    }

    /// <summary>This port checks no account, so a firewall should keep clients from it. Only a broken copy proves harm.</summary>
    private static DoctorFinding OfPeersPort(ClusterFacts facts, BrokerFacts broker, string message)
    {
        const string Open = "open it only to the brokers of its group, which replicate through it";
        var faults = facts.Replication.Where(report => report.Group.Name == broker.Node.BrokerName).SelectMany(static one => one.Faults);
        return faults.Any(static fault => fault.Finding.Severity == DoctorSeverity.Fail)
            ? DoctorFinding.Fail(Name, message, Open)
            : DoctorFinding.Warn(Name, message, "clients don't need it; " + Open);
    }
}
