using RocketAspire.Clusters.Access;
using RocketAspire.Clusters.Settings;
using RocketAspire.Clusters.Topology;
using RocketAspire.Hosting;
using RocketAspire.Hosting.Publishing;
using RocketAspire.Production.Publishing.Accounts;
using RocketAspire.Production.Publishing.Compose;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Production.Publishing.Records;

/// <summary>Refuses the changes of groups, hosts, release and secrets that would separate a recorded node from its data.</summary>
internal static class RenewalRules
{
    /// <summary>How every refusal of a change to a group ends.</summary>
    public static string SafeWay(string group) =>
        $"add a group with another name beside {group}, run rocketmq broker drain {group}, then remove {group} from the AppHost and "
        + $"publish with --drained {group}";

    /// <summary>Whether a recorded node may get another place: it is a name server without a log, or a removed copy.</summary>
    public static bool IsPlacedAnew(RecordedNode node, PublishRequest request)
    {
        if (request.Target != PublishTarget.Hosts) return false;
        if (!IsMovable(node)) return false;
        var isAssignedElsewhere = request.NodeHosts.GetValueOrDefault(node.Name, node.Host) != node.Host;
        var hasLostItsHost = node.IsRetired && !request.Hosts.Contains(node.Host);
        return isAssignedElsewhere || hasLostItsHost;
    }

    /// <returns>The first reason, in one line; null when the plan may replace the record.</returns>
    public static string? Problem(ClusterPlan plan, PublishRequest request)
    {
        if (request.Former.Record is not { } record) return null;
        return OfGroups(plan, request, record).Concat(OfHosts(plan, request, record)).Concat(OfSecrets(plan, request, record))
            .Concat(OfEditedSecret(request)).Concat(OfLiteTopics(request))
            .Concat(ReleaseChange.Problems(record, request)).Concat(OfUnknownLogs(plan, request, record))
            .FirstOrDefault();
    }

    /// <summary>Without its <c>--host</c>, a Compose cluster would cut off the clients of other machines.</summary>
    /// <exception cref="RocketMQSettingException">The folder's ports are open to them, and the request names no address.</exception>
    public static void CheckAdvertisedHost(PublishRequest request, FormerFolder folder)
    {
        if (request.Target != PublishTarget.Compose || request.IsGiven(ClusterOptions.Host)) return;
        var broker = folder.Record?.Active.FirstOrDefault(static node => !node.IsNameServer);
        if (broker?.Settings.Get(BrokerConf.BrokerIP1.Name) is not { } host) return;
        // A user can also set that address, and keep the ports on loopback.
        var services = folder.TextOf(ComposePublisher.FileName) ?? "";
        if (services.Contains($"127.0.0.1:{broker.Port}:", StringComparison.Ordinal)) return;
        throw new RocketMQSettingException(
            $"clients reach the folder's cluster at {host}; pass --host {host} again, or --host 127.0.0.1 to close it to other machines");
    }

    private static bool IsMovable(RecordedNode node)
    {
        if (node.Broker is not { } broker) return !node.HasController;
        var isSlave = !broker.IsMaster && !broker.HasElectedMaster;
        return isSlave && node.IsRetired;
    }

    /// <summary>A broker that finds no log deletes its queues.</summary>
    private static IEnumerable<string> OfUnknownLogs(ClusterPlan plan, PublishRequest request, ClusterRecord record)
    {
        var key = BrokerConf.StorePathCommitLog.Name;
        if ((record.Release ?? request.Release) is not { } release) yield break;
        if (release >= ApacheDefaults.FirstWithLogInStore) yield break;
        foreach (var node in record.Active.Where(node => node.Broker is { IsDLedger: false } && node.Settings.Get(key) is null))
        {
            if (!request.Former.IsAdopted && !MovesDefaultLog(node, plan, request)) continue;
            yield return $"the record has no {key} of {node.Name}, and RocketMQ {release} keeps its log outside of the store by default, "
                + "so it could start with an empty one; adopt the running cluster again with rocketmq adopt -n";
        }
    }

    /// <summary>Whether a published node, which has its log in its user's home folder, would look for it in its store.</summary>
    private static bool MovesDefaultLog(RecordedNode node, ClusterPlan plan, PublishRequest request)
    {
        var storeInHome = request.Target == PublishTarget.Hosts ? "/var/lib/rocketmq/store" : "/home/rocketmq/store";
        if (node.Broker!.StoreDirectory.TrimEnd('/') == storeInHome || request.Drained.Contains(node.Group!)) return false;
        return request.Release >= ApacheDefaults.FirstWithLogInStore
            || !BoundSettings.IsSet(plan, node.Broker, BrokerConf.StorePathRootDir.Name)
            || BoundSettings.IsSet(plan, node.Broker, BrokerConf.StorePathCommitLog.Name);
    }

    private static IEnumerable<string> OfGroups(ClusterPlan plan, PublishRequest request, ClusterRecord record)
    {
        var groups = record.Nodes.Where(static node => !node.IsNameServer).GroupBy(static node => node.Group!).ToList();
        foreach (var name in request.Drained)
        {
            if (!groups.Exists(group => group.Key == name))
                yield return $"--drained {name}: there is no such group; there are {string.Join(", ", groups.Select(static g => g.Key))}";
            if (plan.Groups.Any(group => group.Name == name))
                yield return $"--drained {name}: the plan still has this group; remove it from the AppHost, and name the others there";
        }

        foreach (var group in groups)
        {
            var problem = OfGroup(group.Key, [.. group], plan, request);
            if (problem is not null) yield return problem;
        }
    }

    /// <param name="nodes">The group's recorded nodes, retired ones included.</param>
    private static string? OfGroup(string name, List<RecordedNode> nodes, ClusterPlan plan, PublishRequest request)
    {
        var isRetired = nodes.TrueForAll(static node => node.IsRetired);
        var planned = plan.Groups.FirstOrDefault(one => one.Name == name);
        if (planned is null)
        {
            if (isRetired || request.Drained.Contains(name)) return null;
            return $"the plan lacks {name}, so its messages would be lost; keep it in the AppHost, run rocketmq broker drain "
                + $"{name} until it says that the group can go, then publish with --drained {name}";
        }

        var first = nodes[0].Broker!;
        var kind = Describe(first.IsControlled, first.IsDLedger);
        var plannedKind = Describe(planned is ControllerGroup, planned is DLedgerGroup);
        if (plannedKind != kind)
        {
            var way = isRetired ? "give the new group another name" : SafeWay(name);
            return $"{name} has the stores of {kind}, and as {plannedKind} it would lose their messages; {way}";
        }

        if (MayResize(first, nodes.Count, planned.Size)) return null;
        return $"{name} has {nodes.Count} nodes, and with {planned.Size} a node without its messages could lead; {SafeWay(name)}";
    }

    private static bool MayResize(BrokerNode member, int recordedSize, int plannedSize)
    {
        if (member.IsDLedger) return plannedSize == recordedSize;
        if (member.IsControlled) return plannedSize >= recordedSize;
        return true;
    }

    private static string Describe(bool isControlled, bool isDLedger)
    {
        if (isControlled) return "a group with controllers";
        return isDLedger ? "a DLedger group" : "a master";
    }

    private static IEnumerable<string> OfHosts(ClusterPlan plan, PublishRequest request, ClusterRecord record)
    {
        if (request.Target != PublishTarget.Hosts) yield break;
        var planned = plan.Groups.SelectMany(NodeNames.Of).Concat(Enumerable.Range(0, plan.NameServers).Select(NodeNames.OfNameServer));
        foreach (var node in planned.Select(record.Find).OfType<RecordedNode>().Where(node => !IsPlacedAnew(node, request)))
        {
            var way = HowToMove(node);
            var assigned = request.NodeHosts.GetValueOrDefault(node.Name, node.Host);
            if (assigned != node.Host) yield return $"{node.Name} has its data on {node.Host}, and would start empty on {assigned}; {way}";
            if (!request.Hosts.Contains(node.Host))
            {
                yield return $"the hosts lack {node.Host}, which has the data of {node.Name}; keep this host; {way}; if the host is lost, "
                    + $"publish with --replace-host {node.Host}=NEW";
            }
        }
    }

    private static string HowToMove(RecordedNode node)
    {
        if (node.Group is { } group) return SafeWay(group);
        if (node.HasController) return "drain and remove the groups with controllers first";
        return $"or move this name server with --node-hosts {node.Name}=ADDRESS";
    }

    private static IEnumerable<string> OfSecrets(ClusterPlan plan, PublishRequest request, ClusterRecord record)
    {
        var recordedNames = record.Secrets.Distinct().ToDictionary(static name => name);
        var missing = request.GeneratedSecrets.Where(IsLost).ToList();
        if (missing.Count == 0) yield break;
        var parameters = missing.Select(name => request.SecretParameters.GetValueOrDefault(name, "Parameters__NAME")).Distinct();
        yield return $"{PublishedSecrets.FileName(request.Target)} lacks {missing[0]}, and a new secret would lock the running programs "
            + "out; git ignores that file, so copy it from the deployed cluster, or give each secret as a parameter "
            + $"({string.Join(", ", parameters)})";

        // The tool, or a cluster of another name, has recorded the secret under another variable.
        bool IsLost(string variable)
        {
            var account = plan.Access?.Accounts.FirstOrDefault(one => one.Variable == variable);
            var recorded = recordedNames.GetValueOrDefault(variable);
            if (recorded is null && account is not null) recorded = AccountSecrets.Find(recordedNames, account.Name);
            return recorded is not null && !request.Former.Secrets.ContainsKey(recorded);
        }
    }

    /// <summary>A deployed topic stays when the plan drops it, and only a release with Lite topics delivers its unread messages.</summary>
    private static IEnumerable<string> OfLiteTopics(PublishRequest request)
    {
        if (request.Release?.HasLiteTopics != false) return [];
        var deployed = request.Former.ReadDeclarations()?.Topics ?? [];
        return deployed.Where(static topic => topic.IsLite).Select(topic =>
            $"RocketMQ {request.Release} can't deliver the Lite topics of {topic.Name}; let their groups finish, delete the topic, and "
            + "publish without it before you change the release");
    }

    /// <summary>The name of the nodes' account follows from its secret, which shows an edit in a file of version 0.2.0.</summary>
    private static IEnumerable<string> OfEditedSecret(PublishRequest request)
    {
        var secrets = request.Former.Secrets;
        var file = PublishedSecrets.FileName(request.Target);
        if (secrets.GetValueOrDefault(PublishedSecrets.KeyVariable) is not { } key) yield break;
        if (secrets.GetValueOrDefault(PublishedSecrets.SecretVariable) is not { } secret) yield break;
        var derived = new ClusterAccess(secret, []).Nodes.AccessKey;
        var isGeneratedName = key.Length == derived.Length && key.StartsWith(ClusterAccess.NodesPrefix, StringComparison.Ordinal);
        if (!isGeneratedName || key == derived) yield break;
        yield return $"{PublishedSecrets.SecretVariable} in {file} was edited, and the set-up needs the secret that the brokers "
            + "still have; restore it from the deployed cluster, and give the new one as the parameter NAME-nodes-secret";
    }

    /// <exception cref="RocketMQSettingException">The folder's cluster has another namespace.</exception>
    public static void CheckNamespace(string? given, ClusterRecord? record)
    {
        if (given is null || record?.Project is not { } recorded || given == recorded) return;
        throw new RocketMQSettingException(
            $"--kubernetes-namespace {given}: the folder's cluster has its volumes in the namespace {recorded}, and {given} would be an "
            + "empty cluster; leave the setting out, or publish a new cluster into another folder");
    }

    /// <summary>Checks the kind of output first, because the other rules assume that it is the recorded one.</summary>
    /// <exception cref="RocketMQSettingException">The folder has a cluster of another kind.</exception>
    public static void CheckKind(PublishTarget target, ClusterRecord? record)
    {
        if (record is null || record.Target == target) return;
        var (old, wanted) = (RocketMQSettings.PublishTargets[(int)record.Target], RocketMQSettings.PublishTargets[(int)target]);
        throw new RocketMQSettingException(
            $"the folder has a cluster for {old}, and nodes for {wanted} would start without its data; publish a new cluster into another "
            + "folder, and move the messages with rocketmq message copy");
    }
}
