using RocketAspire.Clusters.Access;
using RocketAspire.Clusters.Topology;
using RocketAspire.Hosting;
using RocketAspire.Hosting.Publishing;
using RocketAspire.Hosting.Topology;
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

    /// <summary>Whether the publish generates accounts.</summary>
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

    private static bool IsOpen(BrokerNode broker) => !broker.HasUsers && !broker.Settings.Get(BrokerConf.AclEnable);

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

        var isNewlyReached = request.IsReachedByOthers && (record is null || !WasReachedByOthers(record));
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

    private static bool WasReachedByOthers(ClusterRecord record) =>
        record.Target != PublishTarget.Compose
        || record.Active.Any(static node => node.Settings.Get(BrokerConf.BrokerIP1.Name) is not null);

    /// <summary>A cluster that runs with this defect already may go on, because its users have other clients.</summary>
    private static string? WhyNotOnRelease(Publication cluster)
    {
        if (!WithholdsMessages(cluster.Record)) return null;
        if (cluster.Request.Former.Record is { } old && WithholdsMessages(old with { Release = old.Release ?? cluster.Record.Release }))
            return null;
        return $"with accounts, the proxy of RocketMQ {cluster.Record.Release} gives gRPC consumers no messages and no error; choose "
            + $"5.4 or later with WithRelease or --image-tag, leave the proxy out with --proxy false, or publish with {Open}";
    }

    private static bool WithholdsMessages(ClusterRecord record)
    {
        var traits = PlannedDefects.TraitsOf([.. record.Active.Select(static node => node.Broker).OfType<BrokerNode>()]);
        var isAffected = record.Release is { } release && ReleaseDefects.PopsOfProxyRejected.Affects(release);
        return isAffected && record.Proxies.Count > 0 && traits.HasFlag(ClusterTraits.Accounts);
    }
}
