using Microsoft.Extensions.Logging.Abstractions;
using RocketAspire.Client;
using RocketAspire.Operations;

namespace RocketAspire.Console.Cluster;

/// <summary>Tests the connection to a cluster before the console saves it: it must work, and lead to one cluster of its own.</summary>
/// <param name="before">The cluster whose connection changes; null for a new one.</param>
/// <param name="others">The other clusters of the console.</param>
internal sealed class TargetTest(ClusterTarget target, ConsoleCluster? before, IReadOnlyList<ConsoleCluster> others)
{
    private const string Listed = "nothing was changed, because {0} leads to the cluster {1} of this console";
    private const string Foreign = "nothing was changed, because {0} belongs to another cluster than {1}: {2}";
    private const string Several =
        "nothing was changed, because the name servers know several clusters; enter one as brokerClusterName: {0}";
    private const string Unknown = "nothing was changed, because the name servers know no cluster {0}, only {1}";

    private IReadOnlyList<string> Former => before?.Gateway.NameServers ?? [];

    public async Task RunAsync()
    {
        // What only removes a name server needs no test, so it works during an outage too.
        var isAnotherPlace = target.NameServers.Except(Former).Any() || target.Cluster != before?.Gateway.Target.Cluster;
        if (!isAnotherPlace && before!.Gateway.Target.IsSame(target with { NameServers = Former })) return;

        await using var connection = target.Connect(NullLoggerFactory.Instance);
        var admin = new RocketMQAdmin(connection);
        var listings = await ListAsync(admin).ConfigureAwait(false);
        if (isAnotherPlace)
        {
            DemandUnlisted(listings);
            DemandCommonBrokers(listings);
            DemandOneCluster(listings);
        }

        await DemandBrokerAsync(admin, listings.SelectMany(Selected).Select(static broker => broker.Address)).ConfigureAwait(false);
    }

    /// <summary>Only a name server that is down already may stay silent, and one must answer.</summary>
    private async Task<List<Listing>> ListAsync(RocketMQAdmin admin)
    {
        var down = before?.Poller.Current.NameServers.Where(static one => !one.Answers).Select(static one => one.Address).ToList() ?? [];
        var listings = new List<Listing>();
        foreach (var address in target.NameServers)
        {
            var mayBeSilent = down.Contains(address) && (listings.Count > 0 || address != target.NameServers[^1]);
            try
            {
                var info = await admin.GetClusterInfoAsync(address).ConfigureAwait(false);
                var brokers = from one in info.BrokerAddrTable.Values
                              from broker in one.BrokerAddrs.Values
                              select new Broker(one.Cluster, one.BrokerName, broker);
                listings.Add(new(address, [.. brokers]));
            }
            catch (Exception e) when (mayBeSilent && ClusterReader.IsClusterFault(e))
            {
                // The Ops page shows it as silent.
            }
        }

        return listings;
    }

    /// <summary>A name server can have several addresses, so its brokers count too.</summary>
    private void DemandUnlisted(List<Listing> listings)
    {
        foreach (var (other, listing) in others.SelectMany(_ => listings, static (other, listing) => (other, listing)))
        {
            var (now, selected) = (other.Poller.Current, other.Gateway.Target.Cluster);
            var showsSeveral = now.Groups.DistinctBy(static group => group.Cluster).Count() > 1;
            if (showsSeveral && target.Cluster is not null) continue;

            var registered = now.Nodes.Where(static node => node.Health != BrokerHealth.Gone);
            var sharesBroker = Selected(listing).Any(broker => registered.Any(node => node.IsAt(broker.Address)));
            var isSameChoice = selected == target.Cluster && other.Gateway.NameServers.Contains(listing.NameServer);
            if (sharesBroker || isSameChoice) throw new OperationException(Listed, listing.NameServer, other.Name);
        }
    }

    /// <summary>Most clusters are called DefaultCluster, so only the addresses of their brokers tell them apart.</summary>
    private void DemandCommonBrokers(List<Listing> listings)
    {
        var filled = listings.Where(static one => one.Brokers.Count > 0).OrderByDescending(one => Former.Contains(one.NameServer)).ToList();
        var kept = target.NameServers.Intersect(Former).FirstOrDefault();
        var isKeptSilent = kept is not null && !filled.Exists(one => Former.Contains(one.NameServer));
        var own = (isKeptSilent ? LastSeenAt(kept!) : null) ?? filled.FirstOrDefault();
        if (filled.Find(one => !one.Addresses.Intersect(own!.Addresses).Any()) is not { } foreign) return;
        var (cluster, group, address) = foreign.Brokers[0];
        throw new OperationException(Foreign, foreign.NameServer, own!.NameServer, $"{cluster} ({group}, {address})");
    }

    private Listing? LastSeenAt(string nameServer)
    {
        var brokers = from node in before!.Poller.Current.Nodes
                      from address in new[] { node.Address, node.SharedAddress }.OfType<string>()
                      select new Broker(node.Cluster, node.Group, address);
        return brokers.Any() ? new(nameServer, [.. brokers]) : null;
    }

    private void DemandOneCluster(List<Listing> listings)
    {
        var names = listings.SelectMany(static one => one.Brokers).Select(static one => one.Cluster).Distinct().Order().ToList();
        if (target.Cluster is null && names.Count > 1) throw new OperationException(Several, string.Join(", ", names));
        if (target.Cluster is { } selected && names.Count > 0 && !names.Contains(selected))
            throw new OperationException(Unknown, selected, string.Join(", ", names));
    }

    /// <summary>A stopped broker doesn't make the target wrong, so one answer is enough. One that refuses does.</summary>
    private static async Task DemandBrokerAsync(RocketMQAdmin admin, IEnumerable<string> brokers)
    {
        var requests = brokers.Distinct().Select(broker => ClusterAnswer.OfAsync(admin.Brokers.GetConfigAsync(broker)));
        var answers = await Task.WhenAll(requests).ConfigureAwait(false);
        var failures = Array.ConvertAll(answers, static one => one.Failure);
        if (failures.OfType<RocketMQResponseException>().FirstOrDefault() is { } refusal) throw new TargetTestException(refusal);
        if (failures.Length > 0 && !failures.Contains(null)) throw new TargetTestException(failures[0]!);
    }

    private IEnumerable<Broker> Selected(Listing listing) =>
        listing.Brokers.Where(broker => target.Cluster is null || broker.Cluster == target.Cluster);

    private sealed record Broker(string Cluster, string Group, string Address);

    private sealed record Listing(string NameServer, IReadOnlyList<Broker> Brokers)
    {
        public IEnumerable<string> Addresses => Brokers.Select(static broker => broker.Address);
    }
}

/// <summary>The name servers of a new target answer, but no broker does, or one refuses. The console keeps the previous target.</summary>
public sealed class TargetTestException(Exception reason)
    : RocketMQException(
        $"nothing was changed, because the brokers fail with these settings: {AclRefusal.Of(reason)?.Text ?? reason.Message}",
        reason
    )
{
    public override string? Advice =>
        AclRefusal.Of(InnerException!)?.Advice
        ?? (InnerException as RocketMQException)?.Advice
        ?? "check the address that brokers advertise, their VIP ports, and that the console and the brokers agree on TLS";
}
