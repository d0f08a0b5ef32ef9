using RocketAspire.Clusters.Topology;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Clusters.Lint;

/// <summary>
/// Compares the files of one cluster. Ports and stores clash only on one machine, so a clash is an error only where the files show one.
/// </summary>
/// <remarks>
/// One folder often has the files of several machines. The rules miss a repeated broker in two folders whose files name no common address.
/// </remarks>
internal static class ClusterRules
{
    /// <summary>The home folder in Apache's image, which each container has for itself.</summary>
    private const string ImageHome = "/home/rocketmq/";

    public static IEnumerable<LintRemark> Check(List<LintFile> cluster)
    {
        var files = cluster.Where(static file => file.Kind != LintFileKind.BrokerPart).ToDictionary(static file => file.Name);
        var certain = Find(files, static file => MachineOf(file) ?? file.Name, static file => DiskOf(file) ?? file.Name)
            .Concat(SameAddresses(files.Values))
            .ToList();
        // Brokers of several machines usually have the same port, so ports of their own suggest one machine.
        var near = files.Values.Where(static file => file.Kind == LintFileKind.Broker)
            .GroupBy(FileClusters.FolderOf)
            .Where(static folder => folder.DistinctBy(ListenPortOf).Count() == folder.Count())
            .SelectMany(static folder => folder.Select(static file => file.Name))
            .ToHashSet();
        var possible = Find(files, Guess, file => HasStoreOfImage(file) ? file.Name : Guess(file))
            .Where(remark => !certain.Exists(other => (other.File, other.Key) == (remark.File, remark.Key)))
            .Select(static remark => remark with
            {
                Severity = ConfSeverity.Warning,
                Message = $"unless each has its own machine or container: {remark.Message}",
            });
        return [.. certain, .. possible, .. Groups(files)];

        string Guess(LintFile file) => MachineOf(file) ?? (near.Contains(file.Name) ? FileClusters.FolderOf(file) : file.Name);
    }

    private static IEnumerable<LintRemark> Find(
        Dictionary<string, LintFile> files, Func<LintFile, string> machine, Func<LintFile, string> disk)
    {
        var views = files.Values.Select(file => file.Kind switch
        {
            LintFileKind.Broker => NodeView.OfBroker(file.Name, machine(file), file.Content, disk: disk(file)),
            // A controller of its own has no port of a name server. Its own name as its machine keeps that port from clashing.
            LintFileKind.Controller => NodeView.OfNameServer(file.Name, file.Name, AsNameServer(file)),
            _ => NodeView.OfNameServer(file.Name, machine(file), file.Content),
        });
        // The rules know the controllers from the list of DLedger, which jRaft doesn't have.
        var hasJRaft = files.Values.Any(static file => file.IsJRaft);
        return NodeRules.Check([.. views])
            .Where(found => !hasJRaft || found.Key != BrokerConf.ControllerAddr.Name)
            .Select(found =>
                new LintRemark(found.Node.Label, files[found.Node.Label].LineOf(found.Key), found.Severity, found.Key, found.Message));
    }

    /// <summary>One host has only parts of groups. In the files of several hosts, a slave without a master is worth a warning.</summary>
    private static IEnumerable<LintRemark> Groups(Dictionary<string, LintFile> files)
    {
        var brokers = files.Values.Where(static file => file.Kind == LintFileKind.Broker).ToList();
        var hasSeveralHosts = brokers.DistinctBy(ListenPortOf).Count() < brokers.Count
            || brokers.Select(MachineOf).OfType<string>().Distinct().Count() > 1;
        return
            from found in GroupRules.Check(brokers.Select(static file => new BrokerNode(file.Name, "", file.Content)))
            where !found.MayBeElsewhere || (hasSeveralHosts && !found.Node.IsDLedger)
            let severity = found.MayBeElsewhere ? ConfSeverity.Warning : ConfSeverity.Error
            select new LintRemark(found.Node.Name, files[found.Node.Name].LineOf(found.Key.Name), severity, found.Key.Name, found.Message)
            {
                IsAdvice = found.MayBeElsewhere,
            };
    }

    /// <summary>Containers with their own DLedger addresses still can't give clients the same address.</summary>
    private static IEnumerable<LintRemark> SameAddresses(IEnumerable<LintFile> files) =>
        from file in files
        where file.Kind == LintFileKind.Broker && AddressRules.NamesMachine(file.Get(BrokerConf.BrokerIP1.Name))
        group file by $"{file.Get(BrokerConf.BrokerIP1.Name)}:{ListenPortOf(file)}" into same
        from file in same.DistinctBy(MachineOf).Skip(1)
        select new LintRemark(file.Name, file.LineOf(BrokerConf.ListenPort.Name), ConfSeverity.Error, BrokerConf.ListenPort.Name,
            $"{same.First().Name} also gives clients the address {same.Key}; change brokerIP1 or listenPort");

    private static int ListenPortOf(LintFile file) => BrokerConf.ListenPort.Parse(file.Content.Get(BrokerConf.ListenPort.Name));

    /// <summary>The host in the node's own entry among its peers, or else its brokerIP1; null when the file names neither.</summary>
    private static string? MachineOf(LintFile file)
    {
        var host = PeerHostOf(file) ?? file.Get(BrokerConf.BrokerIP1.Name);
        return AddressRules.IsLoopback(host) ? "localhost" : AddressRules.NamesMachine(host) ? host : null;
    }

    /// <summary>
    /// Containers behind one address share its ports, but have their own mounts. Only peers on a loopback address show a shared disk.
    /// </summary>
    private static string? DiskOf(LintFile file) => PeerHostOf(file) is { } host && AddressRules.IsLoopback(host) ? MachineOf(file) : null;

    private static bool HasStoreOfImage(LintFile file) =>
        file.Get(BrokerConf.StorePathRootDir.Name).StartsWith(ImageHome, StringComparison.Ordinal);

    private static string? PeerHostOf(LintFile file)
    {
        if (file.Kind != LintFileKind.Broker) return ControllerRules.AddressOf(file.Content)?.Host;
        if (!BrokerSettings.Read(file.Content, out _).HasPeers) return null;
        var self = file.Get(BrokerConf.DLegerSelfId.Name);
        return PeerList.Read(file.Get(BrokerConf.DLegerPeers.Name)).FirstOrDefault(peer => peer.Id == self).Host;
    }

    private static PropertiesFile AsNameServer(LintFile controller) => PropertiesFile.From(
        controller.Content.Lines.Select(static line => KeyValuePair.Create(line.Key, line.Value))
            .Append(NameServerConf.EnableControllerInNamesrv.With(true)));
}
