using RocketAspire.Client.Admin;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Client;

/// <summary>Inspects and changes a cluster: its topics, consumer groups, brokers, messages and accounts.</summary>
/// <remarks>
/// The client merges what all name servers know. While a master is down, a query asks its slave and logs a warning. A change of topics
/// or groups only warns too if that slave has the result already. Any other change that needs the master fails.
/// Name servers forget a group whose nodes have all stopped, so name the groups of a change that must reach them.
/// A call throws <see cref="RocketMQResponseException"/> if a node refuses it. If a node doesn't answer, it throws
/// <see cref="RemotingConnectException"/>, <see cref="RemotingTimeoutException"/> or
/// <see cref="RemotingSendException"/>, which don't derive from <see cref="RocketMQException"/>.
/// </remarks>
public sealed class RocketMQAdmin
{
    private readonly AdminCalls _calls;

    /// <summary>
    /// Creates an admin client that uses the given connection. The caller remains responsible for disposing the connection.
    /// </summary>
    public RocketMQAdmin(RocketMQConnection connection)
        : this(connection, new AdminScope { TrustsSlaves = true })
    {
    }

    internal RocketMQAdmin(RocketMQConnection connection, AdminScope scope)
        : this(new AdminCalls(connection, scope))
    {
    }

    private RocketMQAdmin(AdminCalls calls)
    {
        _calls = calls;
        Topics = new TopicAdmin(calls);
        Groups = new GroupAdmin(calls, Topics);
        Brokers = new BrokerAdmin(calls);
        Messages = new MessageAdmin(calls, Topics, Groups);
        Traces = new TraceAdmin(Messages);
        NameServers = new NameServerAdmin(calls);
        Controllers = new ControllerAdmin(calls);
        Acl = new AclAdmin(calls);
        Users = new UserAdmin(calls);
    }

    /// <summary>Lists, creates, changes and deletes topics.</summary>
    public TopicAdmin Topics { get; }

    /// <summary>Manages consumer groups and their offsets.</summary>
    public GroupAdmin Groups { get; }

    /// <summary>Inspects brokers and changes their settings.</summary>
    public BrokerAdmin Brokers { get; }

    /// <summary>Finds stored messages and tracks their consumption.</summary>
    public MessageAdmin Messages { get; }

    /// <summary>Reads the message traces that clients have recorded.</summary>
    public TraceAdmin Traces { get; }

    /// <summary>Reads and changes the settings and key-value tables of name servers.</summary>
    public NameServerAdmin NameServers { get; }

    /// <summary>Inspects the controllers and elects masters.</summary>
    public ControllerAdmin Controllers { get; }

    /// <summary>Manages the accounts of ACL 1.0, RocketMQ's older access control.</summary>
    public AclAdmin Acl { get; }

    /// <summary>Manages the users and policies of ACL 2.0, the access control of RocketMQ 5.3 and later.</summary>
    public UserAdmin Users { get; }

    /// <inheritdoc cref="AdminScope.Cluster"/>
    internal string? Cluster => _calls.Scope.Cluster;

    internal AdminCalls Calls => _calls;

    internal ViewReader Views => _calls.Views;

    /// <summary>
    /// Returns an admin client that accepts partial results. Its queries across several brokers omit the broker groups that don't answer,
    /// instead of throwing. They still throw if no broker answers.
    /// </summary>
    /// <param name="onGap">
    /// Called with the reason for each omitted broker group, on any thread. The address is empty if there was no broker to ask.
    /// </param>
    public RocketMQAdmin WithGaps(Action<BrokerEndpoint, Exception> onGap) => new(_calls with { OnOmitted = onGap, SkipsRefusals = false });

    /// <summary>Like <see cref="WithGaps"/>, but queries also omit the broker groups that refuse them.</summary>
    internal RocketMQAdmin WithAllGaps(Action<BrokerEndpoint, Exception> onGap) =>
        new(_calls with { OnOmitted = onGap, SkipsRefusals = true });

    /// <summary>Returns clusters, broker groups and brokers as all name servers together list them.</summary>
    /// <exception cref="RocketMQNameServersUnavailableException">No name server answers.</exception>
    /// <exception cref="RocketMQResponseException">The name server refused the request.</exception>
    public Task<ClusterInfo> GetClusterInfoAsync(CancellationToken cancellationToken = default) => Views.InfoAsync(cancellationToken);

    /// <summary>Returns clusters, broker groups and brokers from the given name server.</summary>
    /// <param name="nameServer">The name server's address as <c>ip:port</c>.</param>
    /// <inheritdoc cref="RocketMQAdmin.GetMaxOffsetAsync" path="/exception"/>
    public async Task<ClusterInfo> GetClusterInfoAsync(string nameServer, CancellationToken cancellationToken = default)
    {
        var info = await _calls.ReadAsync(nameServer, RequestCode.GetBrokerClusterInfo, null, ClusterInfo.Decode, cancellationToken)
            .ConfigureAwait(false);
        return info.Of(Cluster);
    }

    /// <summary>Returns the topic's route, merged from all name servers, or null when none has one.</summary>
    /// <exception cref="RocketMQNameServersUnavailableException">No name server answers.</exception>
    /// <exception cref="RocketMQResponseException">The name server refused the request.</exception>
    public Task<TopicRouteData?> GetRouteAsync(string topic, CancellationToken cancellationToken = default) =>
        Views.RouteAsync(topic, cancellationToken);

    /// <summary>Returns the topic's route, or null when the given name server has none.</summary>
    /// <param name="nameServer">The name server's address as <c>ip:port</c>.</param>
    /// <inheritdoc cref="RocketMQAdmin.GetMaxOffsetAsync" path="/exception"/>
    public async Task<TopicRouteData?> GetRouteAsync(string nameServer, string topic, CancellationToken cancellationToken = default)
    {
        var answer = await _calls.Connection.AskAsync(nameServer, RouteCache.RouteRequest(topic), cancellationToken).ConfigureAwait(false);
        return RouteCache.ReadRoute(answer, nameServer).Of(Cluster);
    }

    /// <summary>
    /// Returns the names of the topics that any name server lists, including retry, dead letter and system topics.
    /// </summary>
    /// <exception cref="RocketMQNameServersUnavailableException">No name server answers.</exception>
    /// <exception cref="RocketMQResponseException">The name server refused the request.</exception>
    public async Task<IReadOnlyCollection<string>> GetTopicsAsync(CancellationToken cancellationToken = default)
    {
        var lists = await Views.AskAllAsync(RequestCode.GetAllTopicListFromNameserver, TopicList.Decode, cancellationToken)
            .ConfigureAwait(false);
        return new SortedSet<string>(lists.SelectMany(static list => list.Topics), StringComparer.Ordinal);
    }

    /// <summary>Creates a topic on one master, or changes its settings.</summary>
    /// <param name="brokerAddress">The master's address as <c>ip:port</c>.</param>
    /// <inheritdoc cref="RocketMQAdmin.GetMaxOffsetAsync" path="/exception"/>
    public Task CreateTopicAsync(string brokerAddress, TopicConfig topic, CancellationToken cancellationToken = default) =>
        Topics.CreateOrUpdateAsync(brokerAddress, topic, cancellationToken);

    /// <summary>Returns the offset after the queue's last message. Offsets count messages, not bytes.</summary>
    /// <param name="brokerAddress">The broker's address as <c>ip:port</c>.</param>
    /// <exception cref="RocketMQResponseException">The server refused the request.</exception>
    /// <exception cref="RemotingConnectException">The server can't be reached.</exception>
    /// <exception cref="RemotingTimeoutException">The server didn't answer in time.</exception>
    /// <exception cref="RemotingSendException">The connection closed before the response arrived.</exception>
    public Task<long> GetMaxOffsetAsync(string brokerAddress, string topic, int queueId, CancellationToken cancellationToken = default) =>
        GetOffsetAsync(RequestCode.GetMaxOffset, brokerAddress, topic, queueId, cancellationToken);

    /// <summary>Returns the offset of the queue's oldest message. Offsets count messages, not bytes.</summary>
    /// <param name="brokerAddress">The broker's address as <c>ip:port</c>.</param>
    /// <inheritdoc cref="RocketMQAdmin.GetMaxOffsetAsync" path="/exception"/>
    public Task<long> GetMinOffsetAsync(string brokerAddress, string topic, int queueId, CancellationToken cancellationToken = default) =>
        GetOffsetAsync(RequestCode.GetMinOffset, brokerAddress, topic, queueId, cancellationToken);

    /// <summary>Returns a broker's version, rates, disk usage and log offsets.</summary>
    /// <param name="brokerAddress">The broker's address as <c>ip:port</c>.</param>
    /// <inheritdoc cref="RocketMQAdmin.GetMaxOffsetAsync" path="/exception"/>
    public Task<IReadOnlyDictionary<string, string>> GetBrokerRuntimeInfoAsync(
        string brokerAddress,
        CancellationToken cancellationToken = default
    ) => Brokers.GetRuntimeInfoAsync(brokerAddress, cancellationToken);

    private Task<long> GetOffsetAsync(int code, string brokerAddress, string topic, int queueId, CancellationToken cancellationToken) =>
        _calls.OffsetAsync(brokerAddress, code, new TopicQueueRequestHeader(topic, queueId).ToExtFields(), cancellationToken);
}
