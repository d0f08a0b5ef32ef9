using RocketAspire.Clusters.Doctor;
using RocketAspire.Clusters.Topology;
using RocketAspire.Operations;
using RocketAspire.Production.Failures;
using RocketAspire.Production.Publishing;
using RocketAspire.Production.Publishing.Records;
using RocketAspire.Production.Running;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Production.Verifying;

internal sealed class RecordChecks(RunningCluster cluster, ClusterRecord record, CancellationToken token)
{
    private const int MostDifferences = 3;

    private readonly List<RunningNode> _running = [.. cluster.Nodes.Where(static one => one.Failure is null)];

    public async Task<IEnumerable<DoctorFinding>> RunAsync()
    {
        if (_running.Count == 0) return [];
        var settings = await Task.WhenAll(_running.Select(SettingsAsync));
        var agreed = DoctorFinding.Ok("settings", $"{_running.Count} nodes run with their recorded settings");
        var unexpected = await Task.WhenAll(UnexpectedBrokers().Select(one => JudgeUnexpectedBrokerAsync(one.Group, one.Address)));
        return [.. Releases(), .. settings.OfType<DoctorFinding>().DefaultIfEmpty(agreed), .. unexpected];
    }

    /// <summary>Compares the folders of a broker that was started by hand with those of its first published files.</summary>
    /// <returns>Null when it would find its messages; otherwise the difference.</returns>
    public static string? WhyAnotherStore(RunningNode node)
    {
        if (node is not { Node.Broker: { } broker, IsOutdated: true } || node.Settings.ContainsKey(BrokerConf.PublishedRevision.Name))
            return null;
        var (root, log) = (BrokerConf.StorePathRootDir.Name, BrokerConf.StorePathCommitLog.Name);
        foreach (var key in broker.IsDLedger ? [root] : (string[])[root, log])
        {
            var (running, recorded) = (node.Settings.GetValueOrDefault(key, ""), BoundSettings.ValueOf(node.Node.Settings, key));
            var isKept = running.Split(',', StringSplitOptions.RemoveEmptyEntries)
                .All(folder => recorded.Split(',').Any(one => IsSame(node.Node, key, one, folder)));
            if (!isKept) return $"{node.Name} runs with {key}={running}, and would start with {recorded}, where its messages are not";
        }

        return null;
    }

    private static bool IsSame(RecordedNode node, string key, string recorded, string? running)
    {
        if (key.StartsWith("storePath", StringComparison.Ordinal))
        {
            // An installation with PREFIX has the usual stores below another folder.
            var mayHavePrefix = node.Revision is not null && NodeFile.IsInside(recorded, HostsPlacement.DataRoot);
            (recorded, running) = (recorded.TrimEnd('/'), running?.TrimEnd('/'));
            return running == recorded || (mayHavePrefix && running?.EndsWith(recorded, StringComparison.Ordinal) == true);
        }

        if (key == ApacheDefaults.MemoryRatio && node.Broker?.IsMaster == false && int.TryParse(running, out var lowered))
            return recorded == running || recorded == $"{lowered + ApacheDefaults.SlaveRatioCut}";
        var ignoresCase = BrokerConf.Find(key)?.Kind is ConfKind.Bool or ConfKind.Choice;
        return recorded.Equals(running, ignoresCase ? StringComparison.OrdinalIgnoreCase : StringComparison.Ordinal);
    }

    /// <summary>An election changes id and role. Apache doesn't report TLS, and a name server reports paths in its own way.</summary>
    private static bool IsCompared(RecordedNode node, string key) =>
        !(node.Broker?.HasElectedMaster == true && key is "brokerId" or "brokerRole") && TlsConf.Find(key) is null
        && !(node.IsNameServer && key.EndsWith("Path", StringComparison.Ordinal));

    private IEnumerable<DoctorFinding> Releases() =>
        from node in _running
        where !node.Node.IsNameServer
        group node.Node by node.Runtime.Release into same
        select JudgeRelease(RecordedNode.Names(same), same.Key);

    private DoctorFinding JudgeRelease(string nodes, ApacheRelease? running)
    {
        var text = $"{nodes}: RocketMQ {running?.ToString() ?? "of an unknown release"}";
        if (record.Release is null) return DoctorFinding.Warn("release", text + "; the record names none", "pin it with WithRelease");
        if (running == record.Release) return DoctorFinding.Ok("release", text);
        var nextStep = running is null ? "ask again" : "install it, then rocketmq restart --all";
        return DoctorFinding.Fail("release", $"{text}, and the record has {record.Release}", nextStep);
    }

    private async Task<DoctorFinding?> SettingsAsync(RunningNode node)
    {
        var different = node.Node.Settings.Lines.Where(line => IsCompared(node.Node, line.Key))
            .Select(line => (line.Key, Recorded: line.Value.Trim(), Running: node.Settings.GetValueOrDefault(line.Key)?.Trim()))
            .Where(one => !IsSame(node.Node, one.Key, one.Recorded, one.Running)).ToList();
        // A drain turns the creation of topics off.
        var creation = different.FindIndex(static one => one.Key == BrokerConf.AutoCreateTopicEnable.Name);
        if (creation >= 0 && await IsDrainedAsync(node.Address) == true) different.RemoveAt(creation);
        var texts = different.Take(MostDifferences)
            .Select(one =>
                $"{one.Key} of {node.Name} is {(one.Running is null or "" ? "not set" : one.Running)}, and the record has {one.Recorded}")
            .Concat(different.Count > MostDifferences ? [$"{different.Count - MostDifferences} more settings differ"] : []);
        var revision = node.Settings.GetValueOrDefault(BrokerConf.PublishedRevision.Name);
        if (node.IsOutdated && different.Count == 0 && revision == Revisions.WithoutMark(node.Node.Revision))
        {
            return DoctorFinding.Warn("settings", $"{node.Name} can't start again without the folder from which its container was made",
                "run rocketmq restart");
        }

        if (node.IsOutdated)
        {
            return DoctorFinding.Fail("settings", string.Join("; ", texts.Prepend($"{node.Name} has not started with this publish")),
                "deploy the folder, and run rocketmq restart");
        }

        if (different.Count == 0) return null;
        return DoctorFinding.Fail("settings", string.Join("; ", texts),
            $"restart it with {node.Advice.Restart}, or publish the running values");
    }

    private IEnumerable<(string Group, string Address)> UnexpectedBrokers()
    {
        // Other clusters may share the name servers.
        var name = record.Nodes.First(static node => !node.IsNameServer).Broker!.Settings.Get(BrokerConf.BrokerClusterName);
        // The address of a container that doesn't answer is not known.
        var silent = cluster.Nodes.Where(static one => one.Failure is not null).Select(static one => one.Node.Group).ToList();
        return cluster.NameServers.SelectMany(static one => one.RegisteredBrokers!.BrokerAddrTable.Values)
            .Where(group => group.Cluster == name && !silent.Contains(group.BrokerName))
            .SelectMany(static group => group.BrokerAddrs.Values.Select(address => (Group: group.BrokerName, Address: address)))
            .Where(one => !_running.Exists(node => node.Registered == one.Address)).Distinct();
    }

    private async Task<DoctorFinding> JudgeUnexpectedBrokerAsync(string group, string address)
    {
        if (!record.Nodes.Any(node => node.IsRetired && node.Group == group))
            return DoctorFinding.Fail("node", $"{address} is registered as a node of {group}, and the record lacks it", "publish it");
        var text = $"a removed node of {group} is still registered at {address}";
        return record.Active.Any(node => node.Group == group) || await IsDrainedAsync(address) == true
            ? DoctorFinding.Warn("node", text, "stop it")
            : DoctorFinding.Fail("node", text + ", and shows no drain", $"stop it only when rocketmq broker drain {group} says so");
    }

    /// <returns>Null when the broker doesn't tell.</returns>
    private async Task<bool?> IsDrainedAsync(string address)
    {
        try
        {
            return DrainMark.IsOn(await MasterTables.TopicsAsync(cluster.Context(token), address));
        }
        catch (Exception e) when (FailureText.Of(e) is not null)
        {
            return null;
        }
    }
}
