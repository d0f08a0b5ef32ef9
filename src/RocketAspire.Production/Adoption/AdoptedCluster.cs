using System.Text;
using RocketAspire.Clusters.Settings;
using RocketAspire.Clusters.Topology;
using RocketAspire.Hosting;
using RocketAspire.Hosting.Publishing;
using RocketAspire.Production.Publishing;
using RocketAspire.Production.Publishing.Containers;
using RocketAspire.Production.Publishing.Records;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Production.Adoption;

/// <summary>Turns hand-built nodes into a record, and into the calls of an AppHost that publishes the same cluster.</summary>
internal sealed class AdoptedCluster
{
    /// <summary>A publish writes them with the hosts of the record, in its own order.</summary>
    private static readonly string[] AddressLists = ["namesrvAddr", "controllerAddr"];

    /// <summary>The plan and the record give these their values, and a call would also move the nodes of a local run.</summary>
    private static readonly string[] FromRecord = [.. BoundSettings.OfBroker, .. BoundSettings.Addresses, .. AddressLists, "listenPort"];

    /// <summary>Publishing gives a new cluster other values than Apache's defaults, and these would change what producers get.</summary>
    private static readonly string[] KeptDefaults = ["defaultTopicQueueNums", "fileReservedTime", "flushDiskType"];

    private readonly FoundNodes _found;
    private readonly AdoptedNodes _nodes;
    private readonly List<BrokerSetting> _settings = [];

    /// <param name="heap">The options of the brokers' JVMs; null when the user doesn't name them.</param>
    public AdoptedCluster(FoundNodes found, string? heap = null)
    {
        (_found, _nodes) = (found, new(found));
        var nodes = _nodes.Nodes;
        var cluster = nodes[^1].Broker!.Settings.Get(BrokerConf.BrokerClusterName);
        Record = new(cluster, PublishTarget.Hosts, nodes)
        {
            Release = found.Release,
            Hosts = [.. nodes.Select(static node => node.Host).Distinct()],
            Homes = _nodes.Homes,
            Heap = heap is null ? null : Complete(heap),
        };
        var plan =
            new ClusterPlan { ClusterName = cluster, NameServers = nodes.Count(static n => n.IsNameServer), Groups = [.. _nodes.Groups] };
        var request = new PublishRequest(PublishTarget.Hosts, "", [], null, 0).Into(FormerFolder.Of(Record));
        var published = PublishedCluster.Arrange(plan, request).Topology;
        foreach (var broker in published.Brokers) Compare(Record.Find(broker.Name)!, broker);
        // Refuses what the next publish would refuse.
        var adopted = PublishedCluster.Arrange(plan with { Settings = [.. _settings] }, request).Topology;
        Defects = [.. PlannedDefects.Warnings(adopted.Abilities, PlannedDefects.TraitsOf(adopted.Brokers))];
        if (nodes.Exists(static node => node.IsNameServer && node.Settings.Get(NameServerConf.KvConfigPath.Name) is null))
        {
            found.Remarks.Add("name servers get a new file for their key-value settings; if you use those, copy "
                + $"~/namesrv/kvConfig.json to {HostsPlacement.DataRoot}/namesrv-N");
        }

        if (heap is null)
        {
            found.Remarks.Add("no node tells the heap. Which one do the brokers have? Adopt again with --heap \"-Xms8g -Xmx8g\" or "
                + "your values; otherwise each broker gets 4 GB");
        }
        else
        {
            found.Remarks.Add("a cluster has one heap, so name servers and proxies get that of the brokers too; check the hosts' memory");
        }

        Plan = plan with { Settings = [.. Merged(published.Brokers.Length)] };
    }

    public ClusterRecord Record { get; }

    public ClusterPlan Plan { get; }

    /// <summary>What neither the record nor the calls express.</summary>
    public IEnumerable<string> Remarks => _found.Remarks.Distinct();

    /// <summary>One line for each warned defect of the release that the brokers can meet.</summary>
    public IReadOnlyList<string> Defects { get; }

    /// <summary>Statements of C#.</summary>
    public string AppHostLines()
    {
        var text = new StringBuilder("var rocketmq = builder.AddRocketMQ(\"rocketmq\")");
        void Call(string call) => text.Append("\n    .").Append(call);
        Call($"WithNameServers({Plan.NameServers})");
        foreach (var group in Plan.Groups)
        {
            Call(group switch
            {
                MasterSlaveGroup pair =>
                    $"WithMasterSlaveGroup({Quoted(group.Name)}, slaves: {pair.Slaves}, Replication.{pair.Replication})",
                DLedgerGroup => $"WithDLedger({Quoted(group.Name)}, nodes: {group.Size})",
                ControllerGroup { FitsOwnEngine: true } => $"WithController({Quoted(group.Name)}, nodes: {group.Size})",
                _ => $"WithController({Quoted(group.Name)}, nodes: builder.ExecutionContext.IsPublishMode ? {group.Size} : "
                    + $"{Math.Max(3, group.Size + 1)})",
            });
        }

        foreach (var setting in Plan.Settings) Call(SettingCall(setting));
        foreach (var key in _nodes.Secrets)
            Call($"WithBrokerSetting({Quoted(key)}, builder.AddParameter({Quoted(key.Replace('.', '-'))}, secret: true))");
        if (Record.Release is { } release) Call($"WithRelease(\"{release}\")");
        if (Record.Heap is { } heap) Call($"PublishWithResources(heap: {Quoted(heap)})");
        Call($"PublishAs(PublishTarget.Hosts, {string.Join(", ", Record.Hosts.Select(Quoted))})");
        return text.Append(';').ToString();
    }

    /// <summary>For a plan that can't have the adopted settings, because no AppHost has made it.</summary>
    /// <exception cref="RocketMQSettingException">The plan would replace an adopted value, or add a broker.</exception>
    public static void CheckKept(PublishRequest request, ClusterPlan plan)
    {
        var changes = PublishedCluster.Arrange(plan, request).Topology.Brokers.SelectMany(ChangesOf).Distinct().ToList();
        if (changes.Count == 0) return;
        throw new RocketMQSettingException(
            $"the folder has an adopted cluster, and this command would {string.Join(", ", changes)}; publish it from an AppHost with "
            + "the lines that rocketmq adopt printed");

        IEnumerable<string> ChangesOf(BrokerNode broker) => request.Former.Record!.Find(broker.Name) is not { } old
            ? ["add " + broker.Name]
            : old.Settings.Lines.Select(static line => line.Key).Union([BrokerConf.FlushDiskType.Name]).Except(AddressLists)
                .Where(key => !BoundSettings.ValueOf(old.Settings, key)
                    .Equals(BoundSettings.ValueOf(broker.Conf, key), StringComparison.OrdinalIgnoreCase))
                .Select(static key => "change " + key);
    }

    private static string SettingCall(BrokerSetting setting) =>
        $"WithBrokerSetting({Quoted(setting.Key)}, {Quoted(setting.Value)}{(setting.Broker is { } node ? ", " + Quoted(node) : "")})";

    private static string Quoted(string text) => $"\"{text.Replace(@"\", @"\\").Replace("\"", "\\\"").ReplaceLineEndings(@"\n")}\"";

    /// <summary>Publishing would limit the network buffers of a chosen heap to far less than Apache's start script does.</summary>
    private static string Complete(string heap) =>
        HeapOptions.Complete(HeapOptions.BytesOf(heap, NodeMemory.Direct) is null ? $"{heap} {NodeMemory.Direct}15g" : heap);

    /// <summary>Keeps each value of the node, and each default of Apache's that publishing would replace for a new cluster.</summary>
    private void Compare(RecordedNode node, BrokerNode published)
    {
        var replaced = KeptDefaults;
        if (published.IsControlled) replaced = [.. replaced, "allAckInSyncStateSet", "minInSyncReplicas"];
        else if (!published.IsDLedger) replaced = [.. replaced, "brokerRole"];
        foreach (var key in node.Settings.Lines.Select(static line => line.Key).Union(replaced).Except(FromRecord))
        {
            var value = BoundSettings.ValueOf(node.Settings, key);
            // The record would keep additional delay levels, but a local run needs them too.
            var generated = key == BrokerConf.MessageDelayLevel.Name ? null : published.Conf.Get(key);
            if (!value.Equals(generated?.TrimEnd('/'), StringComparison.OrdinalIgnoreCase))
                _settings.Add(new(node.Name, key, node.Settings.Get(key) ?? value));
        }

        if (node.Settings.Get(BrokerConf.AclEnable.Name) == "true" || published.HasUsers || node.Broker!.HasUsers)
        {
            _found.Remarks.Add(
                "the brokers have accounts, which are not adopted; stores keep the users of ACL 2.0, but not those of ACL 1.0");
        }
    }

    /// <summary>A value that all brokers have needs one call, which also reaches later groups.</summary>
    private IEnumerable<BrokerSetting> Merged(int brokers) =>
        _settings.GroupBy(static setting => setting with { Broker = null })
            .SelectMany(same => same.Count() == brokers && same.Key.Key != BrokerConf.BrokerRole.Name ? [same.Key] : same.AsEnumerable());
}
