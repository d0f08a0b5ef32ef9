using RocketAspire.Clusters.Access;
using RocketAspire.Clusters.Topology;
using RocketAspire.Hosting;
using RocketAspire.Hosting.Publishing;
using RocketAspire.Production.Publishing.Records;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Production.Publishing.Accounts;

/// <summary>
/// Decides whether a published cluster has accounts. A new one that other machines reach gets them, a recorded one keeps its state, and
/// only <c>--accounts false</c> opens a broker to everyone.
/// </summary>
internal static class AccountChoice
{
    private const string Open = "--accounts false";

    private static readonly BrokerConfKey[] Switches =
        [BrokerConf.AclEnable, AuthConf.AuthenticationEnabled, AuthConf.AuthorizationEnabled];

    /// <param name="request">With its folder.</param>
    /// <param name="isCalled">Whether the AppHost calls <c>WithAuthentication</c>.</param>
    public static bool Generates(PublishRequest request, ClusterPlan plan, bool isCalled)
    {
        if (request.Accounts is { } given) return given;
        if (isCalled) return true;
        if (request.Former.Record is { } record) return WereGenerated(record);
        var hasOwnSettings = plan.Settings.Any(TurnsAccountsOn);
        return request.IsReachedByOthers && !hasOwnSettings;
    }

    /// <summary>Accounts of the user's own settings leave only the secrets of the nodes in a record.</summary>
    public static bool WereGenerated(ClusterRecord record) =>
        record.Secrets.Contains(PublishedSecrets.SecretVariable) && !record.Secrets.All(PublishedSecrets.IsOfNodes);

    public static bool IsOpen(ClusterRecord record) => record.Active.Any(static node => node.Broker is { } broker && IsOpen(broker));

    public static bool IsOpenToOthers(ClusterRecord record) => IsOpen(record) && IsReachedByOthers(record);

    /// <exception cref="RocketMQSettingException">The plan has generated accounts, and also sets what they determine.</exception>
    public static void CheckSettings(ClusterPlan plan)
    {
        if (plan.Access is null) return;
        var own = plan.Settings.FirstOrDefault(static setting => ClusterAccess.Keys.Any(key => key.Name == setting.Key));
        if (own is null) return;
        throw new RocketMQSettingException(
            $"{own.Key}: the cluster's generated accounts set it; leave it out, or publish with {Open} to have only your own settings");
    }

    /// <returns>Null when the cluster may be published.</returns>
    public static string? Problem(Publication cluster) => WhyNotOpen(cluster.Topology, cluster.Request) ?? WhyNotOnRelease(cluster);

    /// <summary>Authorization alone checks no signature, so it believes each name that a client claims.</summary>
    private static bool IsOpen(BrokerNode broker) =>
        !broker.Settings.Get(AuthConf.AuthenticationEnabled) && !broker.Settings.Get(BrokerConf.AclEnable);

    private static bool TurnsAccountsOn(BrokerSetting setting) =>
        Switches.Any(key => key.Name == setting.Key) && bool.TryParse(setting.Value, out var isOn) && isOn;

    private static string? WhyNotOpen(ClusterTopology topology, PublishRequest request)
    {
        var open = topology.Brokers.Where(IsOpen).Select(static broker => broker.Name).ToList();
        if (open.Count == 0 || request.Accounts == false) return null;
        var record = request.Former.Record;
        var closed = open.FindAll(name => WasClosed(name, record));
        if (closed.Count > 0)
        {
            return $"the folder's cluster demands accounts, and {string.Join(", ", closed)} would serve every client; restore the "
                + $"settings of its accounts, replace them with --accounts true, or open the cluster with {Open}";
        }

        var isNewlyReached = request.IsReachedByOthers && (record is null || !IsReachedByOthers(record));
        if (!isNewlyReached) return null;
        return $"other machines would reach {string.Join(", ", open)} without an account; publish with --accounts true, which gives "
            + $"each client an account, or with {Open}";
    }

    /// <summary>A new node counts as closed if all recorded ones are.</summary>
    private static bool WasClosed(string name, ClusterRecord? record)
    {
        if (record is null) return false;
        return record.Find(name) is { Broker: { } broker, IsRetired: false } ? !IsOpen(broker) : !IsOpen(record);
    }

    private static bool IsReachedByOthers(ClusterRecord record) =>
        record.Target != PublishTarget.Compose
        || record.Active.Any(static node => node.Settings.Get(BrokerConf.BrokerIP1.Name) is not null);

    /// <summary>A cluster that runs with such a defect already may go on, because a refusal would only block its other changes.</summary>
    private static string? WhyNotOnRelease(Publication cluster)
    {
        var (old, now) = (cluster.Request.Former.Record, cluster.Record);
        // The first pin names the release that the nodes already run.
        var before = old is null ? null : old with { Release = old.Release ?? now.Release };
        if (IsNew(WithholdsMessages))
        {
            return $"with accounts, the proxy of RocketMQ {now.Release} gives gRPC consumers no messages and no error; choose 5.4 or "
                + $"later with WithRelease or --image-tag, leave the proxy out with --proxy false, or publish with {Open}";
        }

        if (cluster.Rules is null || !IsNew(LosesOffsets)) return null;
        return $"with accounts and --host, the replicas of RocketMQ {now.Release} copy no consumer offsets, so a group can skip messages "
            + $"after a failover; choose 5.3 or later with WithRelease or --image-tag, leave --host out, or publish with {Open}";

        bool IsNew(Func<ClusterRecord, bool> hasDefect) => hasDefect(now) && (before is null || !hasDefect(before));
    }

    private static bool WithholdsMessages(ClusterRecord record) =>
        record.Proxies.Count > 0 && Has(record, ReleaseDefects.PopsOfProxyRejected, ClusterTraits.Accounts);

    /// <summary>A replica reaches an advertised address through the engine's gateway, which its master can't tell from a client.</summary>
    private static bool LosesOffsets(ClusterRecord record) =>
        record.Target == PublishTarget.Compose && IsReachedByOthers(record)
        && Has(record, ReleaseDefects.UnsignedCopies, ClusterTraits.Accounts | ClusterTraits.Replicas);

    private static bool Has(ClusterRecord record, ReleaseDefect defect, ClusterTraits needed)
    {
        var traits = PlannedDefects.TraitsOf([.. record.Active.Select(static node => node.Broker).OfType<BrokerNode>()]);
        return record.Release is { } release && defect.Affects(release) && traits.HasFlag(needed);
    }
}
