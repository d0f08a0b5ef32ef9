using RocketAspire.Clusters.Lint;
using RocketAspire.Clusters.Settings;
using RocketAspire.Clusters.Topology;
using RocketAspire.Hosting;
using RocketAspire.Operations;
using RocketAspire.Production.Publishing;
using RocketAspire.Production.Publishing.Records;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Production.Adoption;

/// <summary>The found nodes under the names and in the groups that a plan gives them, each with the settings that a record keeps.</summary>
internal sealed class AdoptedNodes
{
    /// <summary>The way out for a cluster whose nodes no publish can take over.</summary>
    public const string Move = "publish a new cluster into another folder, and move the messages with rocketmq message copy";

    private readonly FoundNodes _found;

    public AdoptedNodes(FoundNodes found)
    {
        _found = found;
        // A plan has its controllers in the first name servers.
        foreach (var node in found.NameServers.OrderBy(static node => ControllerRules.AddressOf(node.Settings) is null))
            Add(NodeNames.OfNameServer(Nodes.Count), node, isNameServer: true);
        var brokers = found.Brokers.ConvertAll(static one => (Found: one, Node: new BrokerNode(one.Label, one.Host, one.Settings)));
        foreach (var (one, node) in brokers.Where(one => one.Node.ClusterName != brokers[0].Node.ClusterName))
        {
            found.Refuse(one.Label,
                $"belongs to {node.ClusterName}, and {brokers[0].Node.Name} to {brokers[0].Node.ClusterName}; adopt one cluster at a time");
        }

        foreach (var finding in GroupRules.Check(brokers.Select(static one => one.Node))) found.Refuse(finding.Node.Name, finding.Message);
        var groups = brokers.Where(static one => one.Node.BrokerName.Length > 0).GroupBy(static one => one.Node.BrokerName);
        foreach (var group in groups.OrderBy(static group => group.Key, StringComparer.Ordinal)) AddGroup(group.Key, [.. group]);
        CheckControllers();
        CheckNeighbours();
        found.ThrowIfRefused();
    }

    /// <summary>Name servers first.</summary>
    public List<RecordedNode> Nodes { get; } = [];

    public List<BrokerGroup> Groups { get; } = [];

    /// <summary>The keys of the brokers' secrets. Their values are in no record.</summary>
    public SortedSet<string> Secrets { get; } = new(StringComparer.Ordinal);

    public Dictionary<string, string> Homes { get; } = new(StringComparer.Ordinal);

    private void AddGroup(string name, List<(FoundNode Found, BrokerNode Node)> nodes)
    {
        var first = nodes[0].Node;
        if (!PlainWords.IsPlain(name))
            _found.Refuse($"brokerName {name}", $"published files and scripts can't have this name, only {PlainWords.Allowed}; {Move}");
        var peers = PeerList.Read(first.Settings.Get(BrokerConf.DLegerPeers)).Select(static peer => peer.Id).ToList();
        // The order of nodes with controllers must not depend on which one leads.
        nodes = first.IsDLedger ? [.. nodes.OrderBy(one => peers.IndexOf(one.Node.PeerName))]
            : [.. nodes.OrderBy(static one => one.Node.IsMaster ? -1 : one.Node.BrokerId)
                .ThenBy(static one => one.Node.Host, StringComparer.Ordinal).ThenBy(static one => one.Node.ListenPort)];
        if (first.IsDLedger && peers.Count is not (3 or 5 or 7))
            _found.Refuse(name, $"has {peers.Count} DLedger nodes, and a plan has 3, 5 or 7; {Move}");
        Groups.Add(GroupOf(name, first, [.. nodes.Select(static one => one.Node)]));
        foreach (var (member, one) in nodes.Index())
            Add(NodeNames.OfBroker(name, member, first.HasElectedMaster), one.Found, isNameServer: false);
    }

    /// <summary>Keeps the lines that the node reads and that are no secret. Each other line becomes a remark.</summary>
    private void Add(string name, FoundNode found, bool isNameServer)
    {
        var node = new RecordedNode(name, found.Host, isNameServer, found.Settings);
        var kept = new Dictionary<string, string>(StringComparer.Ordinal) { [BrokerConf.ListenPort.Name] = $"{node.Port}" };
        foreach (var setting in found.Settings.Lines.Select(static line => line.Key).Distinct())
        {
            var value = found.Settings.Get(setting)!.Trim();
            var key = isNameServer ? NameServerConf.Find(setting) : BrokerConf.Find(setting);
            if (setting == BrokerConf.RocketmqHome.Name)
                AddHome(found.Host, value.TrimEnd('/'));
            else if (WhyLeftOut(key, setting, value, isNameServer) is { } why)
                _found.Remarks.Add($"{setting} {why}, and is left out");
            else if (SecretKeys.Has(setting) || SecretSettings.IsSecret(setting))
                AddSecret(setting, value, isNameServer);
            else if (key!.Check(value) is { } wrong)
                _found.Refuse(found.Label, $"{setting}: {wrong}; give the node such a value, and adopt again");
            else if (node.Broker?.HasElectedMaster != true || setting is not ("brokerId" or "brokerRole"))
                kept[setting] = value;
        }

        node = new(name, found.Host, isNameServer, PropertiesFile.From(kept));
        foreach (var (key, folder) in NodeFile.StoresOf(node.Settings))
        {
            if (PublishReview.WhyNoStore(folder) is { } why)
            {
                _found.Refuse(found.Label,
                    $"{key} {folder} {why}; stop the node, give the folder a plain full path, and start the node with that path");
            }
        }

        Nodes.Add(node);
    }

    private static BrokerGroup GroupOf(string name, BrokerNode first, List<BrokerNode> members)
    {
        if (first.IsControlled) return new ControllerGroup(name, members.Count);
        if (first.IsDLedger) return new DLedgerGroup(name, members.Count);
        var isSynchronous = members.Count > 1 && members[0].IsSynchronousMaster;
        return new MasterSlaveGroup(name, members.Count - 1, isSynchronous ? Replication.Sync : Replication.Async);
    }

    private string? WhyLeftOut(BrokerConfKey? key, string name, string value, bool isNameServer)
    {
        if (key is null && (isNameServer || SecretKeys.Has(name))) return "is not known";
        if (key is null) return UnknownKeys.Explain(name, value).Split(';')[0].Split(':')[0];
        if (key.Versions == ConfVersions.Ours) return "has no effect in this file on Apache's nodes";
        if (_found.Release?.Reads(key) == false) return $"is ignored by RocketMQ {_found.Release}";
        return null;
    }

    /// <summary>Brokers are added last, so their folder wins: only their release is known.</summary>
    private void AddHome(string host, string home)
    {
        const string WayOut = "pass ROCKETMQ_HOME to its install.sh";
        if (home.Length == 0) return;
        if (!PlainWords.IsPlainPath(home))
        {
            _found.Remarks.Add($"{host} has RocketMQ in '{home}', which is no plain full path; {WayOut}");
            return;
        }

        if (Homes.TryGetValue(host, out var other) && other != home)
            _found.Remarks.Add($"{host} has RocketMQ in {other} and in {home}, and its nodes will share one folder; to choose, {WayOut}");
        Homes[host] = home;
    }

    private void AddSecret(string key, string value, bool isNameServer)
    {
        if (value is "" or "{}") return;
        if (!isNameServer) Secrets.Add(key);
        _found.Remarks.Add($"{key} is a secret, and is left out{(isNameServer ? "" : "; give it to the parameter below")}");
    }

    private void CheckControllers()
    {
        var controlled = Nodes.FindAll(static node => node.Broker?.IsControlled == true);
        if (controlled.Count == 0) return;
        var (servers, inside) = (Nodes.FindAll(static node => node.IsNameServer), Nodes.FindAll(static node => node.HasController));
        var peers = PeerList.Read(inside.FirstOrDefault()?.Settings.Get(NameServerConf.ControllerDLegerPeers.Name) ?? "").ToList();
        var ports = peers.ConvertAll(static peer => $":{peer.Port}");
        var isElsewhere = controlled.SelectMany(static node => FoundNodes.AddressesIn(node.Settings.Get(BrokerConf.ControllerAddr.Name)))
            .Any(address => !ports.Exists(port => address.EndsWith(port, StringComparison.Ordinal)));
        var planned = TopologyPlanner.ControllersIn(servers.Count);
        if (servers.Exists(static node => new LintFile(node.Name, node.Settings).IsJRaft))
        {
            _found.Refuse("controllerType", $"a plan has DLedger controllers, which can't read the log of jRaft; {Move}");
        }
        else if (isElsewhere || inside.Count != peers.Count)
        {
            _found.Refuse("controllerAddr", "a plan has its controllers inside the name servers, and adopt found others; give the files of "
                + "your name servers if they run there. Otherwise move each controller's settings and store into a name server with "
                + "enableControllerInNamesrv=true, one at a time, and adopt again");
        }
        else if (inside.Count != planned)
        {
            _found.Refuse("controllerAddr", $"{inside.Count} of {servers.Count} name servers have a controller, and a plan has {planned}; "
                + (inside.Count % 2 == 1 ? "remove the others from the brokers' namesrvAddr, and adopt again" : Move));
        }

        foreach (var node in inside.Where(static node => node.Settings.Get(NameServerConf.ControllerStorePath.Name) is null))
            _found.Refuse(node.Address, "controllerStorePath is missing; add the controller's folder to the name server's file");
    }

    /// <summary>Nodes in containers have stores of their own under one path, which the nodes of one host would share.</summary>
    private void CheckNeighbours()
    {
        var findings = NodeRules.Check([.. Nodes.Where(static node => node.Host.Length > 0).Select(static node => node.View)])
            .Where(static one => one.Severity == ConfSeverity.Error && one.Key != BrokerConf.ControllerAddr.Name);
        foreach (var finding in findings)
        {
            var mayBeContainer = finding.Key.StartsWith("storePath", StringComparison.Ordinal);
            _found.Refuse($"{finding.Key} of {finding.Node.Label}",
                $"{finding.Message}; correct it{(mayBeContainer ? ", or if the nodes run in containers, " + Move : "")}");
        }
    }
}
