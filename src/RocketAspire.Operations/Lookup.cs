using RocketAspire.Client;
using RocketAspire.Client.Admin;
using RocketAspire.Protocol.Config;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Operations;

/// <summary>
/// Finds what a name stands for. An unknown name causes an <see cref="OperationException"/> with the nearest known one, or a
/// <see cref="RocketMQBrokerNotFoundException"/> while a broker group that may have it is missing.
/// </summary>
internal static class Lookup
{
    /// <summary>Returns the route, and reports the broker groups that it may lack.</summary>
    /// <param name="needsAll">Refuses instead, for a change that must reach each master of the topic.</param>
    public static async Task<TopicRouteData> TopicAsync(OperationContext call, string topic, bool needsAll = false) =>
        await RouteAsync(call, topic, needsAll).ConfigureAwait(false)
        ?? throw Missing(Refusals.NoTopic, topic, await call.Admin.GetTopicsAsync(call.Token).ConfigureAwait(false));

    /// <summary>Like <see cref="TopicAsync"/>, but returns null when no broker group has the topic.</summary>
    public static async Task<TopicRouteData?> RouteAsync(OperationContext call, string topic, bool needsAll)
    {
        var (route, holders) = await call.Admin.Views.OfTopicAsync(topic, call.Token).ConfigureAwait(false);
        if (needsAll || route is null) Demand(holders);
        call.Admin.Calls.Report(holders.Gaps);
        return route;
    }

    /// <summary>Returns the group's settings; a group without any exists as long as a client of it is connected.</summary>
    public static async Task<GroupSummary> GroupAsync(OperationContext call, string group)
    {
        var groups = await call.Reader.Groups.ListAsync(call.Token).ConfigureAwait(false);
        if (groups.FirstOrDefault(one => one.Name == group) is { } found) return found;
        if (await call.Reader.Groups.GetConnectionsAsync(group, call.Token).ConfigureAwait(false) is not null)
            return new GroupSummary(group, new Dictionary<string, SubscriptionGroupConfig>());
        // A silent broker may have the group, so each one must answer before the group counts as missing.
        (await call.ViewAsync().ConfigureAwait(false)).DemandGroups();
        groups = await call.Admin.Groups.ListAsync(call.Token).ConfigureAwait(false);
        return groups.FirstOrDefault(one => one.Name == group)
            ?? throw Missing(Refusals.NoGroup, group, groups.Select(static one => one.Name));
    }

    /// <summary>Refuses a cluster's name that no broker has.</summary>
    /// <param name="isNeeded">Also refuses a missing name when there are several clusters, because the operation would reach all.</param>
    /// <param name="named">Broker groups or addresses, which must not belong to another cluster than the named one.</param>
    public static async Task ClusterAsync(OperationContext call, bool isNeeded, params IReadOnlyList<string> named)
    {
        if (call.Admin.Cluster is null && !isNeeded) return;
        var scope = call.Admin.Calls.Scope;
        var all = scope.Cluster is null ? call.Admin.Views : new(call.Connection, scope with { Cluster = null, OnView = null });
        var view = await all.ReadAsync(call.Token).ConfigureAwait(false);
        var brokers = view.Nodes;
        if (call.Admin.Cluster is not { } name)
        {
            OneCluster(brokers.Select(static one => one.Cluster));
            return;
        }

        var own = brokers.Where(one => one.Cluster == name).Select(static one => one.BrokerName).Distinct().ToList();
        if (own.Count == 0)
        {
            view.DemandGroups();
            throw new OperationException(Refusals.NoCluster, name);
        }

        if (named.FirstOrDefault(one => brokers.Any(other => other.Cluster != name && (other.BrokerName == one || other.Address == one)))
            is { } foreign)
        {
            throw Missing(Refusals.NoBroker, foreign, own);
        }
    }

    /// <exception cref="OperationException">There are several.</exception>
    public static void OneCluster(IEnumerable<string> clusters)
    {
        if (clusters.Distinct().Order(StringComparer.Ordinal).ToList() is [_, _, ..] several)
            throw new OperationException(Refusals.SeveralClusters, string.Join(", ", several));
    }

    /// <summary>Finds a broker by its group's name, which means the master or else a slave, or by its address.</summary>
    public static async Task<BrokerEndpoint> BrokerAsync(OperationContext call, string broker)
    {
        var view = await call.ViewAsync().ConfigureAwait(false);
        var found = Find(view, broker);
        call.Admin.Calls.Report(view.Only([broker]).Gaps);
        return found;
    }

    /// <summary>Returns the named brokers, or the masters that are registered, and reports the groups that have none.</summary>
    public static async Task<IReadOnlyList<BrokerEndpoint>> MastersAsync(OperationContext call, IEnumerable<string> names)
    {
        if (names.Any()) return await Task.WhenAll(names.Select(name => BrokerAsync(call, name))).ConfigureAwait(false);
        var view = await call.ViewAsync().ConfigureAwait(false);
        if (view.Masters is []) throw new RocketMQBrokerNotFoundException(null);
        call.Admin.Calls.Report(view.Gaps);
        return view.Masters;
    }

    /// <summary>Returns the masters of the named broker groups, or of all. A change that misses a group would be undone by it.</summary>
    /// <exception cref="OperationException">One of these groups has only slaves.</exception>
    /// <exception cref="RocketMQBrokerNotFoundException">One of these groups is missing.</exception>
    public static async Task<IReadOnlyList<BrokerEndpoint>> AllMastersAsync(OperationContext call, IEnumerable<string> names)
    {
        var view = await call.ViewAsync().ConfigureAwait(false);
        var wanted = names.Select(name => Find(view, name).BrokerName).ToList();
        return Demand(wanted.Count == 0 ? view : view.Only(wanted));
    }

    public static string MasterOf(TopicRouteData route, string brokerName) =>
        route.BrokerDatas.FirstOrDefault(broker => broker.BrokerName == brokerName)?.MasterAddress
        ?? throw new OperationException(Refusals.NoMaster, brokerName);

    /// <summary>The topics that a broker creates for itself. Only their names identify them.</summary>
    public static string[] OwnTopics(string cluster, string broker) => [broker, cluster, $"{cluster}_{TopicNames.ReplyPostfix}"];

    public static OperationException Missing(string refusal, string name, IEnumerable<string> known) =>
        new(refusal, name) { Nearest = UnknownKeys.Nearest(name, known.Except([name])) };

    private static BrokerEndpoint Find(BrokerView view, string broker)
    {
        if (view.Nodes.FirstOrDefault(one => one.BrokerName == broker || one.Address == broker) is { } found) return found;
        view.Only([broker, ClusterGap.AllGroups]).DemandGroups();
        // An address may be that of a node which is down.
        if (broker.Contains(':', StringComparison.Ordinal)) Demand(view);
        throw Missing(Refusals.NoBroker, broker, view.Groups);
    }

    /// <summary>Callers wait for an election after the refusal <see cref="Refusals.NoMaster"/>.</summary>
    private static IReadOnlyList<BrokerEndpoint> Demand(BrokerView view) =>
        view.Gaps is [{ HasStandIn: true } gap, ..] && view.Only([gap.Group]).Masters is []
            ? throw new OperationException(Refusals.NoMaster, gap.Group)
            : view.DemandMasters();
}
