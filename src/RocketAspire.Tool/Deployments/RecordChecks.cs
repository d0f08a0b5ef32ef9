using RocketAspire.Hosting.Doctor;
using RocketAspire.Hosting.Publishing.Records;
using RocketAspire.Operations;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Tool.Deployments;

/// <summary>Compares the release, the settings and the members of a running cluster with its record.</summary>
internal sealed class RecordChecks(RunningCluster cluster, ClusterRecord record)
{
    private const string Restart = "deploy the folder, and run rocketmq restart";

    private readonly List<RunningNode> _running = [.. cluster.Nodes.Where(static one => one.Failure is null)];

    public IEnumerable<DoctorFinding> Run() => _running.Count == 0 ? [] :
    [
        .. Releases(),
        .. _running.SelectMany(Settings)
            .DefaultIfEmpty(DoctorFinding.Ok("settings", $"{_running.Count} nodes run with their recorded settings")),
        .. Strangers(),
    ];

    private IEnumerable<DoctorFinding> Releases() =>
        from node in _running
        where !node.Node.IsNameServer
        group node.Node by node.Runtime.Release into same
        let text = $"{RecordedNode.Names(same)}: RocketMQ {same.Key?.ToString() ?? "of an unknown release"}"
        select record.Release is null
            ? DoctorFinding.Warn("release", text + "; the record names none", "pin it with WithRelease or --image-tag")
            : same.Key == record.Release ? DoctorFinding.Ok("release", text)
            : DoctorFinding.Fail("release", $"{text}, and the record has {record.Release}",
                "install that release, and run rocketmq restart");

    private static IEnumerable<DoctorFinding> Settings(RunningNode node)
    {
        if (node.IsOutdated)
            yield return DoctorFinding.Fail("settings", $"{node.Name} has not started with the files of this publish", Restart);
        foreach (var (_, key, recorded) in node.Node.Settings.Lines)
        {
            // An election changes the first two. Apache doesn't report TLS, and our nodes hide parts of it.
            var isElected = node.Node.Broker?.HasElectedMaster == true && key is "brokerId" or "brokerRole";
            if (isElected || TlsConf.Find(key) is not null || key.EndsWith("Path", StringComparison.Ordinal) && node.Node.IsNameServer)
                continue;
            var running = node.Settings.GetValueOrDefault(key)?.Trim();
            if (running is null && node.IsOutdated || IsSame(key, recorded.Trim(), running)) continue;
            yield return DoctorFinding.Fail(
                "settings", $"{key} of {node.Name} is {running ?? "not known"}, and the record has {recorded}",
                node.IsOutdated ? "" : $"restart it with rocketmq restart FOLDER {node.Name}, or publish the running value");
        }
    }

    /// <summary>An installation with <c>PREFIX</c> has the usual stores below another folder.</summary>
    private static bool IsSame(string key, string recorded, string? running) => key.StartsWith("storePath", StringComparison.Ordinal)
        ? running?.TrimEnd('/').EndsWith(recorded.TrimEnd('/'), StringComparison.Ordinal) == true
        : recorded.Equals(running, recorded is "true" or "false" ? StringComparison.OrdinalIgnoreCase : StringComparison.Ordinal)
            || (BrokerConf.Find(key)?.Kind is ConfKind.Bool or ConfKind.Choice
                && recorded.Equals(running, StringComparison.OrdinalIgnoreCase));

    /// <summary>Other clusters may share the name servers.</summary>
    private IEnumerable<DoctorFinding> Strangers()
    {
        var name = record.Nodes.First(static node => !node.IsNameServer).Broker!.Settings.Get(BrokerConf.BrokerClusterName);
        var listed = cluster.NameServers.SelectMany(static one => one.Sees!.BrokerAddrTable.Values).Where(group => group.Cluster == name)
            .SelectMany(static group => group.BrokerAddrs.Values.Select(address => (Group: group.BrokerName, Address: address))).Distinct();
        // The address of a container that doesn't answer is not known.
        var silent = cluster.Nodes.Where(static one => one.Failure is not null).Select(static one => one.Node.Group).ToList();
        foreach (var (group,
            address) in listed.Where(one => !silent.Contains(one.Group) && !_running.Exists(node => node.Registered == one.Address)))
        {
            yield return record.Nodes.Any(node => node.IsRetired && node.Group == group)
                ? DoctorFinding.Warn("node", $"a removed node of {group} is still registered at {address}", "stop it")
                : DoctorFinding.Fail("node", $"{address} is registered as a node of {group}, and the record lacks it",
                    "stop it, or publish it");
        }
    }
}
