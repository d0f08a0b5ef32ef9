using RocketAspire.Hosting.Publishing;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Production.Publishing.Records;

/// <summary>The preconditions of a change to another release of RocketMQ. "Upgrading RocketMQ" in the manual describes them.</summary>
internal static class ReleaseChange
{
    /// <summary>Its controllers know brokers by an id instead of an address.</summary>
    /// <remarks>
    /// Source: https://github.com/apache/rocketmq/blob/rocketmq-all-5.3.3/docs/en/controller/persistent_unique_broker_id.md
    /// </remarks>
    private static readonly ApacheRelease FirstWithBrokerIds = new(5, 1, 1);

    private static readonly ApacheRelease FirstWithRetryTopicV2 = new(5, 2, 0);

    /// <summary>The changes that lose messages, or that no rolling restart can make.</summary>
    public static IEnumerable<string> Problems(ClusterRecord record, PublishRequest request)
    {
        if (record.Release is not { } before || request.Release is not { } after) yield break;
        if (after.Major < before.Major)
        {
            yield return $"RocketMQ {after} can't deliver the timed and popped messages in the stores of {before}; stay on RocketMQ 5, "
                + "or publish a new cluster into another folder";
        }

        if (before >= FirstWithRetryTopicV2 && after < FirstWithRetryTopicV2 && IsOn(record, BrokerConf.EnableRetryTopicV2))
        {
            yield return $"RocketMQ {after} ignores enableRetryTopicV2, and wouldn't deliver the retries of groups that pop; stay on "
                + $"{FirstWithRetryTopicV2} or later, or publish a new cluster into another folder";
        }

        if ((before >= FirstWithBrokerIds) != (after >= FirstWithBrokerIds) && IsOn(record, BrokerConf.EnableControllerMode))
        {
            yield return $"brokers and controllers of RocketMQ {before} and {after} don't work together, so a restarted broker wouldn't "
                + "come back; publish a new cluster into another folder, and move the messages with rocketmq message copy";
        }
    }

    public static IEnumerable<string> Notes(ClusterRecord old, Publication cluster)
    {
        var now = cluster.Record;
        var hasOwnAclFile = IsOn(old, BrokerConf.AclEnable) && !old.Secrets.Contains(PublishedSecrets.SecretVariable);
        var keepsAclFile = IsOn(now, BrokerConf.AclEnable) && cluster.Rules is null;
        if (hasOwnAclFile && !keepsAclFile)
        {
            var consequence = cluster.Secrets.Nodes is null
                ? "serve every client; declare its accounts in the AppHost"
                : "refuse each of its accounts and whitelisted addresses; only the accounts that the AppHost declares work";
            yield return $"WARNING: restarted brokers no longer read your plain_acl.yml, and {consequence}";
        }

        if (old.Release is not { } before || now.Release is not { } after || before == after) yield break;
        if (hasOwnAclFile && keepsAclFile && now.Target == PublishTarget.Hosts)
        {
            yield return "WARNING: brokers read their accounts from the release's folder; before the restart, copy conf/plain_acl.yml and "
                + $"conf/acl from that of {before} to that of {after} on each host, or the brokers refuse your clients";
        }

        if (after.Major <= before.Major) yield break;
        yield return $"once a broker has run RocketMQ {after}, the cluster can't return to {before}";
        var alone = now.Active.Where(static node => node.Broker is { IsSynchronousMaster: true } broker
            && broker.Settings.Get(BrokerConf.InSyncReplicas) < 2).ToList();
        if (alone.Count > 0)
            yield return $"WARNING: on RocketMQ 5, {RecordedNode.Names(alone)} acknowledge without a slave, unless inSyncReplicas=2";
    }

    /// <summary>How the hosts get their folders. Without ROCKETMQ_HOME, <c>install.sh</c> keeps the release that a host has.</summary>
    public static string InstallStep(ClusterRecord old, ClusterRecord now) =>
        old.Release is { } before && now.Release is { } after && before != after
            ? $"unpack RocketMQ {after} beside {before} on each host, copy each folder to its host and run ROCKETMQ_HOME=NEW_RELEASE "
                + "install.sh, "
            : "copy each folder to its host and run its install.sh, ";

    private static bool IsOn(ClusterRecord record, BrokerConfKey<bool> key) =>
        record.Active.Any(node => node.Broker?.Settings.Get(key) == true);
}
