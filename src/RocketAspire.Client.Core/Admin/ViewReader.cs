using RocketAspire.Client.Common;
using RocketAspire.Client.Routing;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Client.Admin;

/// <summary>The only place that decides which brokers make up the cluster, for admin client, tool, console and AppHost.</summary>
/// <remarks>
/// Apache's name server knows only a part of the cluster for up to 30 s after its start. A stopped slave is a gap only for accounts, and
/// only if a saved context, the console or the record beside a topics file knows it. The public admin client expects no groups.
/// </remarks>
internal sealed class ViewReader(RocketMQConnection connection, AdminScope scope)
{
    private readonly GroupRoles _roles = new(connection, asksBrokers: !scope.WaitsBriefly);

    public static string NoteOn(string silentNameServer) =>
        $"name server {silentNameServer} doesn't answer, and may know further broker groups";

    public async Task<BrokerView> ReadAsync(CancellationToken cancellationToken) =>
        await MergeAsync(await ListsAsync(cancellationToken).ConfigureAwait(false), cancellationToken).ConfigureAwait(false);

    /// <summary>Merges the lists of the name servers that have answered, and adds the expected groups.</summary>
    public async Task<BrokerView> MergeAsync(IReadOnlyList<ClusterInfo> lists, CancellationToken cancellationToken)
    {
        var mentioned = lists.SelectMany(static list => list.ClusterAddrTable.Values).SelectMany(static names => names);
        var view = await OfGroupsAsync(
            lists.SelectMany(static list => list.BrokerAddrTable.Values),
            scope.Expected().Concat(mentioned.Select(static name => new ExpectedGroup(name))),
            cancellationToken).ConfigureAwait(false);
        if (view is ([], [])) view = new([], [new(ClusterGap.AllGroups, new RocketMQBrokerNotFoundException(null))]);
        scope.OnView?.Invoke(view);
        return view;
    }

    /// <summary>Returns the merged lists in the form of one name server's answer.</summary>
    public async Task<ClusterInfo> InfoAsync(CancellationToken cancellationToken)
    {
        var lists = await ListsAsync(cancellationToken).ConfigureAwait(false);
        var view = await MergeAsync(lists, cancellationToken).ConfigureAwait(false);
        var info = new ClusterInfo();
        foreach (var (name, group) in lists.SelectMany(static list => list.BrokerAddrTable))
            info.BrokerAddrTable.TryAdd(name, view.Complete(group));
        foreach (var cluster in lists.SelectMany(static list => list.ClusterAddrTable).GroupBy(static one => one.Key))
            info.ClusterAddrTable[cluster.Key] = new(cluster.SelectMany(static one => one.Value), StringComparer.Ordinal);
        return info;
    }

    /// <summary>Returns the merged route; null when no name server has one.</summary>
    public async Task<TopicRouteData?> RouteAsync(string topic, CancellationToken cancellationToken) =>
        (await RoutedAsync(topic, cancellationToken).ConfigureAwait(false)).Route;

    /// <summary>Returns a topic's route and its brokers. Each group whose topics no name server knows is a gap of the topic too.</summary>
    public async Task<(TopicRouteData? Route, BrokerView View)> OfTopicAsync(string topic, CancellationToken cancellationToken)
    {
        var (route, holders) = await RoutedAsync(topic, cancellationToken).ConfigureAwait(false);
        BrokerView whole;
        try
        {
            whole = await ReadAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (RocketMQResponseException)
        {
            // Proxies and managed services have routes, but list no brokers.
            return (route, holders);
        }

        var gaps = holders.Gaps.ToList();
        foreach (var gap in whole.Gaps.ExceptBy(holders.Gaps.Select(static one => one.Group), static one => one.Group))
        {
            // Apache's routes show a slave that acts as the master under the master's id.
            if (holders.Groups.Contains(gap.Group)) gaps.Add(gap);
            else if (!gap.HasStandIn || !await KnowsTopicsAsync(gap.Group).ConfigureAwait(false)) gaps.Add(gap with { HasStandIn = false });
        }

        return (route, holders with { Gaps = gaps });

        // Only a master registers topics, so a name server that has started after its end knows none. Each broker has this topic.
        async Task<bool> KnowsTopicsAsync(string group) =>
            (await RoutedAsync(TopicNames.SelfTest, cancellationToken).ConfigureAwait(false)).View.Groups.Contains(group);
    }

    /// <summary>Returns the answer of each name server that has one, and reports the others.</summary>
    /// <inheritdoc cref="NameServerPoll.AskAllAsync"/>
    public async Task<IReadOnlyList<T>> AskAllAsync<T>(
        Func<RemotingCommand> createRequest, Func<RemotingCommand, string, T> read, CancellationToken cancellationToken)
    {
        var answers = await connection.NameServerPoll.AskAllAsync(createRequest, read, scope.WaitsBriefly, cancellationToken)
            .ConfigureAwait(false);
        var report = scope.OnSilentNameServer ?? (address => connection.AdminWarnings.Add(NoteOn(address)));
        foreach (var failed in answers.Where(static one => one.Failure is not null)) report(failed.Address);
        return [.. answers.Where(static one => one.Failure is null).Select(static one => one.Value!)];
    }

    /// <summary>Sends a request without fields, and returns the body that each name server has answered.</summary>
    public Task<IReadOnlyList<T>> AskAllAsync<T>(int code, ResponseBody.Decoder<T> decode, CancellationToken cancellationToken) =>
        AskAllAsync(
            () => RemotingCommand.CreateRequest(code),
            (answer, address) => ResponseBody.Read(address, code, answer.Demand(address, code), decode),
            cancellationToken);

    private Task<IReadOnlyList<ClusterInfo>> ListsAsync(CancellationToken cancellationToken) =>
        AskAllAsync(RequestCode.GetBrokerClusterInfo, body => ClusterInfo.Decode(body).Of(scope.Cluster), cancellationToken);

    private async Task<(TopicRouteData? Route, BrokerView View)> RoutedAsync(string topic, CancellationToken cancellationToken)
    {
        var routes = await AskAllAsync(
            () => RouteCache.RouteRequest(topic),
            (answer, address) => RouteCache.ReadRoute(answer, address).Of(scope.Cluster),
            cancellationToken).ConfigureAwait(false);
        if (routes.Aggregate(TopicRouteExtensions.Join) is not { } route) return (null, new([], []));
        var view = await OfGroupsAsync(
            routes.SelectMany(static one => one?.BrokerDatas ?? []),
            route.QueueDatas.Select(static one => new ExpectedGroup(one.BrokerName)),
            cancellationToken).ConfigureAwait(false);
        return (route with { BrokerDatas = [.. route.BrokerDatas.Select(view.Complete)] }, view);
    }

    private async Task<BrokerView> OfGroupsAsync(
        IEnumerable<BrokerData> entries, IEnumerable<ExpectedGroup> expected, CancellationToken cancellationToken)
    {
        var groups = await Task.WhenAll(entries.Where(static one => one.BrokerAddrs.Count > 0)
            .GroupBy(static one => one.BrokerName).OrderBy(static same => same.Key, StringComparer.Ordinal)
            .Select(same => _roles.NodesAsync([.. same], cancellationToken))).ConfigureAwait(false);
        var absent = expected.ExceptBy(groups.Select(static nodes => nodes[0].BrokerName), static group => group.Name)
            .Select(static group => ClusterGap.Of(group.Name, "is not registered at any name server", group.Advice));
        var gaps = absent.Concat(groups.Select(GapOf).OfType<ClusterGap>()).Where(gap => scope.Needs(gap.Group));
        return new([.. groups.SelectMany(static nodes => nodes)], [.. gaps]);
    }

    private static ClusterGap? GapOf(IReadOnlyList<BrokerEndpoint> group) => group switch
    {
        [{ IsMaster: false } slave, ..] => ClusterGap.Of(slave.BrokerName, "has no master", ClusterGap.MasterAdvice, hasStandIn: true),
        [var one, { IsMaster: true } other, ..] => ClusterGap.Of(
            one.BrokerName, $"has two masters, {one.Address} and {other.Address}",
            "check that the name servers belong to one cluster, and stop the wrong master", hasStandIn: true),
        _ => null,
    };
}
