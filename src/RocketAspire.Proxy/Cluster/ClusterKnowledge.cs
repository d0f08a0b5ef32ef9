using System.Runtime.CompilerServices;
using System.Runtime.ExceptionServices;
using RocketAspire.Client;
using RocketAspire.Client.Admin;
using RocketAspire.Client.Routing;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Config;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Proxy.V2;

namespace RocketAspire.Proxy.Cluster;

/// <summary>
/// What this proxy knows of brokers, topics and groups. Every call throws remoting's and the client's exceptions when no node can be asked.
/// </summary>
internal sealed class ClusterKnowledge
{
    private const string Everything = "";

    private static readonly TimeSpan SoonAfter = TimeSpan.FromMilliseconds(500);

    private readonly RocketMQConnection _connection;
    private readonly ProxyOptions _options;
    private readonly BrokerNames _names;
    private readonly RocketMQAdmin _admin;
    private readonly RouteCache _routes;
    private readonly TopicCreator _maker;
    private readonly ConditionalWeakTable<TopicRouteData, TopicRoute> _views = [];
    private readonly AgingCache<ClusterInfo> _cluster;
    private readonly AgingCache<TopicConfig> _topics;
    private readonly AgingCache<SubscriptionGroupConfig> _groups;

    public ClusterKnowledge(RocketMQConnection connection, ProxyOptions options, BrokerNames names)
    {
        _connection = connection;
        _options = options;
        _names = names;
        // A consumer must be able to start while a master is down.
        _admin = new RocketMQAdmin(connection, AdminScope.OfService with { Needs = static _ => false });
        _routes = new RouteCache(connection);
        _maker = new TopicCreator(connection, _routes);
        _cluster = new(options.MetadataMaxAge, options.Time, LoadClusterAsync);
        _topics = new(options.MetadataMaxAge, options.Time, LoadTopicAsync);
        _groups = new(options.MetadataMaxAge, options.Time, LoadGroupAsync);
    }

    /// <summary>Asks one node; its code is the caller's to judge.</summary>
    public ValueTask<RemotingCommand> AskAsync(
        string address,
        RemotingCommand request,
        TimeSpan timeout,
        CancellationToken cancellationToken
    )
    {
        request.SerializeType = _connection.Options.SerializeType;
        return _connection.AskAsync(address, request, cancellationToken, timeout);
    }

    /// <summary>The same, within <see cref="ProxyOptions.SendTimeout"/>.</summary>
    public ValueTask<RemotingCommand> AskAsync(string address, RemotingCommand request, CancellationToken cancellationToken) =>
        AskAsync(address, request, _options.SendTimeout, cancellationToken);

    /// <summary>Sends and wants no answer.</summary>
    public ValueTask TellAsync(string address, RemotingCommand request, CancellationToken cancellationToken) =>
        _connection.TellAsync(address, request, cancellationToken);

    /// <param name="isFresh">Ask the name servers, even when a route is known.</param>
    /// <exception cref="RocketMQTopicNotFoundException">It isn't there and won't be made by a message.</exception>
    public async ValueTask<TopicRoute> RouteAsync(string topic, CancellationToken cancellationToken, bool isFresh = false)
    {
        var data = isFresh
            ? await _routes.RefreshAsync(topic, cancellationToken).ConfigureAwait(false)
            : await _routes.GetAsync(topic, cancellationToken).ConfigureAwait(false);
        if (data is not null) return _views.GetValue(data, static found => new TopicRoute(found, isTemplate: false));
        if (
            IsMadeByMessages(topic)
            && await _routes.GetAsync(TopicNames.SystemDefault, cancellationToken).ConfigureAwait(false) is { } template
        )
        {
            return _views.GetValue(template, RouteOfTemplate);
        }
        throw new RocketMQTopicNotFoundException(topic);
    }

    /// <summary>The master's address; null while the name servers know none.</summary>
    public async ValueTask<string?> MasterAsync(string brokerName, CancellationToken cancellationToken)
    {
        var cluster = await _cluster.GetAsync(Everything, cancellationToken).ConfigureAwait(false);
        if (cluster!.BrokerAddrTable.TryGetValue(brokerName, out var known) && known.MasterAddress is { } address) return address;
        cluster = await _cluster.GetAsync(Everything, cancellationToken, SoonAfter).ConfigureAwait(false);
        return cluster!.BrokerAddrTable.GetValueOrDefault(brokerName)?.MasterAddress;
    }

    /// <summary>
    /// As <see cref="MasterAsync"/>, but waits while the broker group has nodes and no master, since they may be electing one.
    /// </summary>
    /// <param name="timeout">Longest wait.</param>
    public async ValueTask<string?> MasterSoonAsync(string brokerName, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var started = _options.Time.GetTimestamp();
        while (true)
        {
            if (await MasterAsync(brokerName, cancellationToken).ConfigureAwait(false) is { } address) return address;
            var cluster = await _cluster.GetAsync(Everything, cancellationToken).ConfigureAwait(false);
            if (!cluster!.BrokerAddrTable.ContainsKey(brokerName) || _options.Time.GetElapsedTime(started) > timeout) return null;
            await Task.Delay(SoonAfter, _options.Time, cancellationToken).ConfigureAwait(false);
        }
    }

    public async ValueTask<IReadOnlyList<string>> MastersAsync(CancellationToken cancellationToken)
    {
        var cluster = await _cluster.GetAsync(Everything, cancellationToken).ConfigureAwait(false);
        return [.. cluster!.BrokerAddrTable.Values.Select(static broker => broker.MasterAddress).OfType<string>()];
    }

    /// <summary>Reloads the masters after a node was unreachable, because they may have changed.</summary>
    public async Task LookAgainAsync(CancellationToken cancellationToken) =>
        await _cluster.GetAsync(Everything, cancellationToken, SoonAfter).ConfigureAwait(false);

    /// <summary>
    /// What kind of messages a topic takes: by its attribute; <see cref="MessageType.Normal"/> when it has none, any when its first message
    /// will make it.
    /// </summary>
    /// <param name="isFresh">Accept only a very recent answer.</param>
    public async ValueTask<TopicKinds> KindsAsync(string topic, CancellationToken cancellationToken, bool isFresh = false)
    {
        var config = await _topics.GetAsync(topic, cancellationToken, isFresh ? SoonAfter : null).ConfigureAwait(false);
        if (config is null && IsMadeByMessages(topic) && await _routes.GetAsync(topic, cancellationToken).ConfigureAwait(false) is null)
            return TopicKinds.Open;
        return TopicKinds.Of(config?.Attributes?.GetValueOrDefault(TopicAttributes.MessageType));
    }

    /// <summary>
    /// Makes a topic that isn't there when its first message comes, for messages of that kind, on each master that makes topics by itself.
    /// Brokers make topics for normal messages only. Calls for a topic that is being made wait for it.
    /// </summary>
    /// <exception cref="RocketMQTopicNotFoundException">It isn't there, and messages don't make topics.</exception>
    /// <exception cref="RocketMQException">No master made it; not for normal messages, whose own broker says why.</exception>
    public async ValueTask EnsureTopicAsync(string topic, MessageType type, CancellationToken cancellationToken)
    {
        if (!(await RouteAsync(topic, cancellationToken).ConfigureAwait(false)).IsTemplate) return;
        var reason = await MakeAsync(topic, TopicKinds.AttributeFor(type)).WaitAsync(cancellationToken).ConfigureAwait(false);
        if (reason is not null && type != MessageType.Normal) ExceptionDispatchInfo.Throw(reason);
    }

    /// <returns>Null when the topic is there, else why no master made it.</returns>
    private async Task<Exception?> MakeAsync(string topic, string? messageType)
    {
        try
        {
            return await _maker.EnsureAsync(new(topic, QueueCounts.ApacheProducerDefault, messageType)).ConfigureAwait(false);
        }
        finally
        {
            _topics.Forget(topic);
        }
    }

    /// <summary>A group's settings; null when no broker has it, or none can be asked.</summary>
    public async ValueTask<SubscriptionGroupConfig?> GroupAsync(string group, CancellationToken cancellationToken)
    {
        try
        {
            return await _groups.GetAsync(group, cancellationToken).ConfigureAwait(false);
        }
        catch (Exception e) when (ClusterFailure.Matches(e))
        {
            return null;
        }
    }

    /// <summary>Whether no broker has this group, and brokers make what they are asked for.</summary>
    public async ValueTask<bool> MakesGroupsAsync(string group, CancellationToken cancellationToken) =>
        await _groups.GetAsync(group, cancellationToken).ConfigureAwait(false) is null
        && _options.CreatesTopics
        && await _routes.GetAsync(TopicNames.SystemDefault, cancellationToken).ConfigureAwait(false) is not null;

    /// <exception cref="RocketMQException">Not all of them made it.</exception>
    public async Task CreateAsync(SubscriptionGroupConfig group)
    {
        try
        {
            await _admin.Groups.CreateOrUpdateAsync(group).ConfigureAwait(false);
        }
        finally
        {
            _groups.Forget(group.GroupName);
        }
    }

    /// <summary>Asks the name servers for a route; null when the topic doesn't exist.</summary>
    public ValueTask<TopicRouteData?> LoadRouteAsync(string topic) => _routes.RefreshAsync(topic, CancellationToken.None);

    /// <summary>Asks the name servers for a master's address; null when they know none.</summary>
    public async Task<string?> LoadMasterAsync(string brokerName) =>
        (await LoadClusterAsync(Everything).ConfigureAwait(false))!
            .BrokerAddrTable.GetValueOrDefault(brokerName)?.MasterAddress;

    /// <summary>Asks the brokers of a route for the topic's settings; null when they don't have the topic.</summary>
    public Task<TopicConfig?> LoadTopicAsync(string topic, TopicRouteData route) =>
        FirstAsync(
            route.BrokerDatas.SelectMany(Informed),
            RequestCode.GetTopicConfig,
            new TopicRequestHeader(topic).ToExtFields(),
            ResponseCode.TopicNotExist,
            TopicConfig.Decode
        );

    private static TopicRoute RouteOfTemplate(TopicRouteData template)
    {
        var queues = template.QueueDatas.Select(static queue => queue with
        {
            ReadQueueNums = Math.Min(QueueCounts.ApacheProducerDefault, queue.ReadQueueNums),
            WriteQueueNums = Math.Min(QueueCounts.ApacheProducerDefault, queue.WriteQueueNums),
        });
        return new TopicRoute(template with { QueueDatas = [.. queues] }, isTemplate: true);
    }

    private bool IsMadeByMessages(string topic) => _options.CreatesTopics && !topic.StartsWith('%');

    private async Task<ClusterInfo?> LoadClusterAsync(string key)
    {
        var info = await _admin.GetClusterInfoAsync(CancellationToken.None).ConfigureAwait(false);
        foreach (var broker in info.BrokerAddrTable.Values)
            foreach (var address in broker.BrokerAddrs.Values) _names.Learn(address, broker.BrokerName);
        return info;
    }

    private async Task<TopicConfig?> LoadTopicAsync(string topic) =>
        await _routes.GetAsync(topic, CancellationToken.None).ConfigureAwait(false) is { } route
            ? await LoadTopicAsync(topic, route).ConfigureAwait(false)
            : null;

    private async Task<SubscriptionGroupConfig?> LoadGroupAsync(string group)
    {
        var cluster = await _cluster.GetAsync(Everything, CancellationToken.None).ConfigureAwait(false);
        List<string> nodes = [.. cluster!.BrokerAddrTable.Values.SelectMany(Informed)];
        // While no broker can be asked, the group may exist all the same, and keep order.
        if (nodes.Count == 0) throw new RocketMQBrokerNotFoundException(null);
        return await FirstAsync(
                nodes,
                RequestCode.GetSubscriptiongroupConfig,
                new GroupRequestHeader(group).ToExtFields(),
                ResponseCode.SubscriptionGroupNotExist,
                SubscriptionGroupConfig.Decode
            )
            .ConfigureAwait(false);
    }

    /// <summary>The nodes that know a broker's topics and groups: its master or, during an election, its replicas.</summary>
    private static IEnumerable<string> Informed(BrokerData broker) =>
        broker.MasterAddress is { } master ? [master] : broker.BrokerAddrs.Values;

    /// <summary>The first of several brokers that has it; null when those that answer have not.</summary>
    private async Task<T?> FirstAsync<T>(
        IEnumerable<string> addresses,
        int code,
        ExtFields fields,
        int missing,
        Func<ReadOnlySpan<byte>, T> decode
    )
        where T : class
    {
        Exception? failure = null;
        foreach (var address in addresses)
        {
            try
            {
                var answer = await _connection
                    .AskAsync(address, RemotingCommand.CreateRequest(code, fields), CancellationToken.None)
                    .ConfigureAwait(false);
                if (answer.Code == ResponseCode.Success) return decode(answer.Body.Span);
                failure = answer.Code == missing ? failure : new RocketMQResponseException(address, code, answer.Code, answer.Remark);
            }
            catch (Exception e) when (ClusterFailure.Matches(e))
            {
                failure = e;
            }
        }

        return failure is null ? null : throw failure;
    }
}
