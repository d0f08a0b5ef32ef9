using RocketAspire.Hosting.Settings;
using RocketAspire.Hosting.Topology;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Hosting.Publishing;

/// <summary>Compares a cluster that is to be published with what its release can do, and with a local run.</summary>
internal static class PublishReview
{
    /// <summary>Refuses the settings that the release would ignore.</summary>
    /// <returns>Null when the cluster may be published.</returns>
    public static string? Problem(ClusterTopology topology, ApacheRelease? release) =>
        release >= ApacheRelease.FirstWithoutAclFiles && HasAclFiles(topology)
            ? $"aclEnable: RocketMQ {release} has no ACL 1.0 and would serve every client; use WithAuthentication"
        : release < ApacheRelease.FirstWithUsers && topology.Brokers.Any(static broker => broker.HasUsers)
            ? $"authenticationEnabled: RocketMQ {release} has no ACL 2.0 and would serve every client; use WithAuthentication"
        : release?.HasPop == false && topology.HasControllers
            ? $"enableControllerMode: RocketMQ {release} has no controllers; use 5.0 or later, or a DLedger group"
        : null;

    /// <summary>The lines of the summary about accounts, differences and settings.</summary>
    public static IEnumerable<string> Notes(Publication cluster)
    {
        foreach (var line in Access(cluster)) yield return line;
        foreach (var line in Differences(cluster)) yield return "unlike in development: " + line;
        var given = cluster.Request.Given.Where(static one => one.Name != ClusterOptions.OutputPath.Name).ToList();
        if (given.Count > 0)
            yield return "from the command line and settings: " + string.Join(", ", given.Select(static one => $"{one.Shown} {one.Value}"));
    }

    private static bool HasAclFiles(ClusterTopology topology) =>
        topology.Brokers.Any(static broker => broker.Settings.Get(BrokerConf.AclEnable));

    private static IEnumerable<string> Access(Publication cluster)
    {
        var (topology, file) = (cluster.Topology, PublishedSecrets.FileName(cluster.Request.Target));
        if (topology.Access is { } access) yield return $"accounts: {access}; their secrets are in {file}";
        else if (cluster.Secrets.Nodes is not null) yield return $"accounts: only the super users of the settings; secrets are in {file}";
        else if (!HasAclFiles(topology)) yield return "NO ACCOUNTS: each client that reaches a port may read, send and delete";
        else yield return "aclEnable without rules: unless you supply plain_acl.yml, RocketMQ's sample accounts with known secrets apply";
        if (cluster.Nodes.Any(node => cluster.PeersOf(node) is not null))
            yield return "before RocketMQ 5.3, nodes can't sign: a program at the address of a broker needs no account in its group";
    }

    private static IEnumerable<string> Differences(Publication cluster)
    {
        var (topology, release) = (cluster.Topology, cluster.Request.Release);
        if (cluster.HasProxy) yield return "the proxy creates no topic or group, so clients of RocketMQ 5 need declared ones";
        if (cluster.HasProxy && topology.Abilities.WhyNoGrpcConsumers is { } why) yield return why;
        if (release is null) yield return "the release isn't known, so the settings are those of RocketMQ 5.3 and later (--image-tag)";
        else if (!release.Value.HasPop) yield return $"RocketMQ {release} has no proxy, delivery times, recall, pop or metrics";
        if (release < ApacheRelease.FirstWithPriorities) yield return $"RocketMQ {release} has no priorities and no Lite topics";
        else if (release < ApacheRelease.FirstWithLiteTopics) yield return $"RocketMQ {release} has no Lite topics";
        if (topology.Abilities.FailsToCopyAttributes)
            yield return $"slaves of RocketMQ {release} can't copy kinds, so topics have none and nothing checks one";
        if (topology.Brokers.Any(static broker => broker.Settings.Get(BrokerConf.EnableAutoInSyncReplicas)))
        {
            yield return "while its slave is gone or lags, a master acknowledges with one copy, so that sends go on without a host "
                + "(enableAutoInSyncReplicas)";
        }
        else if (ProductionSettings.OneHostHitsAllGroups(topology, cluster.Request))
        {
            yield return "without one of the hosts, masters store messages but acknowledge none; use more hosts, or a group that elects";
        }

        if (release?.Major != 5 && topology.Brokers.Any(static broker => broker.IsDLedger))
            yield return "DLedger nodes of RocketMQ 4 acknowledge a message before it is on the disk";
    }
}
