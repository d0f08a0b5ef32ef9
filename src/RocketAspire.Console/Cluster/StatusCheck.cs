using System.Net;
using Microsoft.Extensions.Logging.Abstractions;
using RocketAspire.Client;
using RocketAspire.Operations.Health;

namespace RocketAspire.Console.Cluster;

/// <param name="Text">The result in English, which pages translate.</param>
/// <param name="Subject">The names and addresses of the checked part.</param>
/// <param name="Advice">What the user can do, in English.</param>
public sealed record StatusFinding(bool IsGood, string Text, string Subject = "", string? Advice = null);

public static class StatusCheck
{
    public static IReadOnlyList<StatusFinding> Of(ClusterSnapshot now)
    {
        var findings = new List<StatusFinding>();
        const string CheckServer = "check that it runs, that the port is right, and that no firewall or TLS setting blocks the connection";
        foreach (var server in now.NameServers)
        {
            if (server.Answers) findings.Add(new(true, "name server answers:", server.Address));
            else findings.Add(new(false, "name server doesn't answer:", $"{server.Address} ({server.Problem})", CheckServer));
        }
        var answering = now.NameServers.Where(static server => server.Answers).ToList();
        if (answering.Count == 0) return findings;
        findings.AddRange(CompareLists(now, answering));
        if (now.Groups.Count == 0) return [.. findings, WhyEmpty(now)];

        var nameServers = answering.ConvertAll(static server => server.Address);
        foreach (var group in now.Groups)
        {
            findings.Add(MasterOf(group));
            foreach (var node in group.Nodes) findings.AddRange([.. OfConnection(node, nameServers), .. OfFigures(group, node)]);
        }
        foreach (var (name, conflict) in now.GroupConflicts)
        {
            findings.Add(
                new(
                    false,
                    "members of a consumer group have conflicting settings:",
                    $"{name}: {conflict}",
                    "give all members the same subscriptions and message model, and each member its own client id; put other consumers into another group"
                )
            );
        }
        var topics = now.Topics.Count(static topic =>
            topic.Kind is not (TopicKind.System or TopicKind.Retry or TopicKind.DeadLetter)
        );
        const string CreateOne = "create a topic on the page Topics, or set autoCreateTopicEnable=true so that brokers create topics";
        // The topics of a group without a master are unknown.
        if (now.Refusal is null && (topics > 0 || now.Groups.All(static group => group.Master is not null)))
        {
            findings.Add(topics > 0
                ? new(true, "user topics:", topics.ToString(System.Globalization.CultureInfo.InvariantCulture))
                : new(false, "no user topic yet", "", CreateOne));
        }
        return findings;
    }

    /// <summary>Tests whether silent name servers answer with the opposite TLS setting.</summary>
    public static async Task<IReadOnlyList<StatusFinding>> TlsAsync(ClusterTarget target)
    {
        foreach (var server in target.NameServers)
        {
            try
            {
                // The other side of this test is a plain connection, so an unchecked certificate gives nothing more away.
                var opposite = target with { NameServers = [server], Tls = !target.Tls, Trust = TlsClient.TrustingAll };
                await using var connection = opposite.Connect(NullLoggerFactory.Instance);
                await new RocketMQAdmin(connection).GetClusterInfoAsync(server).ConfigureAwait(false);
            }
            catch (Exception e) when (ClusterReader.IsClusterFault(e))
            {
                continue;
            }

            return
            [
                target.Tls
                    ? new(false, "name server answers only without TLS:", server, "disable TLS above, or enable it on the cluster (tls.server.mode)")
                    : new(false, "name server answers only with TLS:", server, "enable TLS above, or start the console with --tls true"),
            ];
        }

        return [];
    }

    private static IEnumerable<StatusFinding> CompareLists(ClusterSnapshot now, List<NameServerState> answering)
    {
        if (now.MixesClusters)
        {
            var lists = string.Join("; ", answering.Select(static server => $"{server.Address}: {string.Join(", ", server.Brokers)}"));
            const string Advice = "keep only the name servers of one cluster, and add the other one on the page All clusters";
            return [new(false, "name servers have no broker in common, so they belong to different clusters:", lists, Advice)];
        }

        var all = answering.SelectMany(static server => server.Brokers).Distinct(StringComparer.Ordinal).ToList();
        const string ListAll =
            "list all name servers in each broker's namesrvAddr; if they are listed, the network between broker and name server is broken";
        return answering.Where(server => server.Nodes < all.Count).Select(server => new StatusFinding(
            false,
            "a name server lacks brokers that others know:",
            $"{server.Address}: {string.Join(", ", all.Except(server.Brokers))}",
            ListAll));
    }

    private static StatusFinding WhyEmpty(ClusterSnapshot now) => now.ClustersInstead.Count > 0
        ? new(
            false,
            "the name servers don't know the selected cluster, only:",
            $"{string.Join(", ", now.ClustersInstead)} (≠ {now.SelectedCluster})",
            "correct brokerClusterName in the connection above, or in --cluster; letter case matters")
        : new(
            false,
            "no broker is registered",
            "",
            "start a broker with namesrvAddr set to these name servers; a running broker registers within half a minute");

    private static IEnumerable<StatusFinding> OfConnection(BrokerState node, IReadOnlyList<string> nameServers)
    {
        if (node.Health == BrokerHealth.Silent)
        {
            var advice = WhyUnreachable(node.Address, nameServers);
            yield return new(false, "broker is registered, but this console can't reach it:", $"{node.Address} ({node.Problem})", advice);
        }

        if (node.Refusal is { } refusal)
            yield return new(false, "broker refuses this console:", $"{node.Address} ({refusal.Text})", refusal.Advice);
        if (node is { Health: BrokerHealth.Gone, StillRuns: true })
        {
            const string Advice = "check its namesrvAddr, and the network between it and the name servers";
            yield return new(false, "broker runs, but no name server lists it:", node.Address, Advice);
        }
        else if (node.Health == BrokerHealth.Gone)
        {
            const string Advice =
                "restart it if it still has its store, or else run rocketmq recover; this entry disappears after ten minutes";
            yield return new(false, "broker is no longer registered:", node.Address, Advice);
        }
    }

    private static IEnumerable<StatusFinding> OfFigures(BrokerGroupState group, BrokerState node)
    {
        if (node is { Health: BrokerHealth.Up, RuntimeProblem: { } silence })
        {
            const string Advice = "check the load of its machine";
            yield return new(false, "broker runs, but its rates and disk usage are unknown:", $"{node.Address} ({silence})", Advice);
        }

        if (node.StoreProblem is { } trouble)
        {
            const string Advice = "free space on that disk or replace it; restart the broker if it doesn't resume by itself";
            yield return new(false, "broker stores no messages:", $"{node.Address} ({trouble})", Advice);
        }
        else if (DiskRule.Of(node.Runtime, node.DiskSettings.GetValueOrDefault).State != DiskState.Sound)
        {
            const string Advice = "free space, or keep messages for a shorter time (fileReservedTime)";
            yield return new(false, "disk is nearly full:", $"{node.Address} {node.DiskUsed:P0}", Advice);
        }

        if (node.WrongClock is { } clock)
        {
            const string Advice = "searches by time miss messages; synchronize the clocks of all machines (chrony, ntpd)";
            yield return new(false, "a broker's clock differs from this console's:", clock, Advice);
        }

        if (node is { WhyBehind: not null, StoreProblem: null } || group.Lag(node) > 16 * 1024 * 1024)
        {
            const string Advice = "check its disk and network; if the master fails before the replica catches up, messages are lost";
            var text = node.WhyBehind is null ? "replica is far behind:" : "replica doesn't keep up:";
            yield return new(false, text, $"{node.Address} {Text.Format.Bytes(group.Lag(node))}", Advice);
        }
    }

    private static StatusFinding MasterOf(BrokerGroupState group)
    {
        if (!group.Nodes.Any(static node => node.Answers))
        {
            return new(
                false,
                "no broker of the group answers, so its messages can be neither read nor written:",
                group.Name,
                "start its brokers if they still have their stores, or else run rocketmq recover"
            );
        }
        if (group.Master is null)
        {
            return new(
                false,
                "group has no master, so its messages can be read but not written:",
                group.Name,
                "restart its master if it still has its store, or else run rocketmq recover; an election needs a majority of the nodes"
            );
        }
        return group.IsClosed
            ? new(
                false,
                "writes to this group are stopped:",
                group.Name,
                "resume them in the details of its master, on the page Cluster; a restart of the master also does it"
            )
            : new(true, "group has its master:", $"{group.Name} {group.Master.Address}");
    }

    /// <summary>The most frequent reason is that the broker advertises an address of another network.</summary>
    private static string WhyUnreachable(string broker, IReadOnlyList<string> nameServers)
    {
        if (!IPEndPoint.TryParse(broker, out var at))
            return "the broker advertises a host name, which this machine must be able to resolve; prefer an IP address in brokerIP1";
        var servers = nameServers
            .Select(static server => IPEndPoint.TryParse(server, out var endpoint) ? endpoint.Address : null)
            .OfType<IPAddress>()
            .ToList();
        if (IPAddress.IsLoopback(at.Address) && servers.Count > 0 && !servers.Any(IPAddress.IsLoopback))
            return "the broker advertises a loopback address, but its name servers run on other machines: set brokerIP1 to an address that they can reach";
        if (!IPAddress.IsLoopback(at.Address) && servers.Count > 0 && servers.All(IPAddress.IsLoopback))
            return "the broker advertises an address of another network, for example a container's: set brokerIP1 to an address that this machine can reach";
        return "check that this machine can reach the address that the broker advertises (brokerIP1:listenPort)";
    }
}
