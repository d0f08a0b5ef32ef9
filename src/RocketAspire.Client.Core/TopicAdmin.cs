using RocketAspire.Client.Admin;
using RocketAspire.Client.Common;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Client;

/// <summary>What a topic is used for.</summary>
public enum TopicKind
{
    /// <summary>An ordinary topic.</summary>
    Normal,

    /// <summary>Messages with the same sharding key stay in order (<c>message.type=FIFO</c>, or the order flag of 4.x).</summary>
    Fifo,

    /// <summary>A topic for delayed and scheduled messages (<c>message.type=DELAY</c>).</summary>
    Delay,

    /// <summary>A topic for transactional messages (<c>message.type=TRANSACTION</c>).</summary>
    Transaction,

    /// <summary>A consumer group's retry topic (<c>%RETRY%</c>), which holds failed messages for another delivery.</summary>
    Retry,

    /// <summary>A consumer group's dead letter topic (<c>%DLQ%</c>), which holds the messages that the group gave up.</summary>
    DeadLetter,

    /// <summary>A topic that RocketMQ uses internally.</summary>
    System,

    /// <summary>A topic with one queue per message priority (<c>message.type=PRIORITY</c>).</summary>
    Priority,

    /// <summary>A parent topic whose messages belong to Lite topics (<c>message.type=LITE</c>).</summary>
    Lite,
}

/// <summary>A topic and its settings at each broker.</summary>
/// <param name="Name">The topic's name.</param>
/// <param name="Kind">What the topic is used for.</param>
/// <param name="Configs">The topic's settings, by broker name.</param>
public sealed record TopicSummary(string Name, TopicKind Kind, IReadOnlyDictionary<string, TopicConfig> Configs)
{
    /// <summary>Derives the kind from the topic's name and settings.</summary>
    public static TopicKind KindOf(TopicConfig topic)
    {
        if (topic.TopicName.StartsWith(TopicNames.RetryPrefix, StringComparison.Ordinal)) return TopicKind.Retry;
        if (topic.TopicName.StartsWith(TopicNames.DlqPrefix, StringComparison.Ordinal)) return TopicKind.DeadLetter;
        if (TopicNames.IsInternal(topic.TopicName)) return TopicKind.System;
        return topic.Attributes?.GetValueOrDefault(TopicAttributes.MessageType)?.ToUpperInvariant() switch
        {
            "FIFO" => TopicKind.Fifo,
            "DELAY" => TopicKind.Delay,
            "TRANSACTION" => TopicKind.Transaction,
            TopicAttributes.PriorityType => TopicKind.Priority,
            TopicAttributes.LiteType => TopicKind.Lite,
            _ => topic.Order ? TopicKind.Fifo : TopicKind.Normal,
        };
    }
}

/// <summary>Lists, creates, changes and deletes topics, and reports their offsets and consumer groups.</summary>
public sealed class TopicAdmin
{
    private readonly AdminCalls _calls;

    internal TopicAdmin(AdminCalls calls) => _calls = calls;

    /// <summary>Returns the topics of all brokers, ordered by name.</summary>
    /// <exception cref="RocketMQNameServersUnavailableException">No name server answers.</exception>
    /// <exception cref="RocketMQResponseException">A name server or broker refused the request.</exception>
    /// <exception cref="RemotingConnectException">
    /// No broker of a broker group can be reached. See <see cref="RocketMQAdmin.WithGaps"/>.
    /// </exception>
    /// <exception cref="RemotingTimeoutException">No broker of a broker group answered in time.</exception>
    /// <exception cref="RemotingSendException">
    /// A broker's connection closed, and no other broker of its group answered.
    /// </exception>
    public async Task<IReadOnlyList<TopicSummary>> ListAsync(CancellationToken cancellationToken = default)
    {
        var topics = await _calls.JoinTablesAsync(
            static broker => broker.TopicsAsync(),
            static table => table.TopicConfigTable.Values.Select(static topic => KeyValuePair.Create(topic.TopicName, topic)),
            cancellationToken).ConfigureAwait(false);
        return [.. topics.Select(static pair => new TopicSummary(pair.Key, TopicSummary.KindOf(pair.Value.Values.First()), pair.Value))];
    }

    /// <summary>Creates a topic on each master, or changes its settings.</summary>
    /// <remarks>A master that is down causes only a warning if its slave has these settings already.</remarks>
    /// <param name="topic">The topic's settings. Attributes are added or changed, never removed.</param>
    /// <param name="brokerNames">The broker groups to change. The default is all.</param>
    /// <exception cref="RocketMQPartialChangeException">A master refused the change, didn't answer or isn't registered.</exception>
    /// <exception cref="RocketMQBrokerNotFoundException">No master is registered, or one of the given broker groups has none.</exception>
    public async Task CreateOrUpdateAsync(
        TopicConfig topic,
        IReadOnlyCollection<string>? brokerNames = null,
        CancellationToken cancellationToken = default
    )
    {
        var nodes = await _calls.Views.ReadAsync(cancellationToken).ConfigureAwait(false);
        var change = new MasterChange(
            _calls, $"topic {topic.TopicName} was not created on all brokers",
            address => CreateOrUpdateAsync(address, topic, cancellationToken),
            slave => _calls.TablesOf(slave.Address, cancellationToken).HasAsync(topic));
        await change.RunAsync(nodes, brokerNames).ConfigureAwait(false);
    }

    /// <summary>Creates a topic on one master, or changes its settings.</summary>
    /// <param name="brokerAddress">The master's address as <c>ip:port</c>.</param>
    /// <inheritdoc cref="RocketMQAdmin.GetMaxOffsetAsync" path="/exception"/>
    public Task CreateOrUpdateAsync(string brokerAddress, TopicConfig topic, CancellationToken cancellationToken = default)
    {
        var header = new CreateTopicRequestHeader
        {
            Topic = topic.TopicName,
            ReadQueueNums = topic.ReadQueueNums,
            WriteQueueNums = topic.WriteQueueNums,
            Perm = topic.Perm,
            TopicFilterType = topic.TopicFilterType,
            TopicSysFlag = topic.TopicSysFlag,
            Order = topic.Order,
            Attributes = topic.Attributes is { Count: > 0 } attributes
                ? string.Join(',', attributes.Select(static pair => $"+{pair.Key.TrimStart('+')}={pair.Value}"))
                : null,
        };
        return _calls.DemandAsync(brokerAddress, RequestCode.UpdateAndCreateTopic, header.ToExtFields(), cancellationToken);
    }

    /// <summary>
    /// Deletes a topic with its messages on each master, then its route on each name server.
    /// </summary>
    /// <exception cref="RocketMQPartialChangeException">
    /// A broker or name server refused the change or didn't answer, or a broker group that may have the topic has no master.
    /// </exception>
    /// <exception cref="RocketMQBrokerNotFoundException">No master is registered.</exception>
    public async Task DeleteAsync(string topic, CancellationToken cancellationToken = default)
    {
        var fields = new TopicRequestHeader(topic);
        var nodes = await _calls.MastersForAsync(topic, cancellationToken).ConfigureAwait(false);
        var change = new MasterChange(
            _calls, $"topic {topic} was not deleted on all brokers",
            address => _calls.DeleteAtMasterAsync(address, RequestCode.DeleteTopicInBroker, fields.ToExtFields(), cancellationToken),
            slave => _calls.TablesOf(slave.Address, cancellationToken).LacksTopicAsync(topic));
        await change.RunAsync(nodes).ConfigureAwait(false);
        // Without a cluster's name, name servers forget the topic in all clusters.
        var route = fields.ToExtFields();
        if (_calls.Scope.Cluster is { } cluster) route.Add("clusterName", cluster);
        await AdminCalls
            .OnEachAsync($"the route of topic {topic} was not deleted on all name servers", _calls.Connection.NameServers, address =>
                _calls.DemandAsync(address, RequestCode.DeleteTopicInNamesrv, route, cancellationToken)
            )
            .ConfigureAwait(false);
    }

    /// <summary>
    /// Returns the offset range of each of the topic's queues, and the time of its last message. The list is empty if no broker holds the
    /// topic.
    /// </summary>
    /// <inheritdoc cref="TopicAdmin.ListAsync" path="/exception"/>
    public async Task<IReadOnlyList<KeyValuePair<MessageQueue, TopicOffset>>> GetStatusAsync(
        string topic,
        CancellationToken cancellationToken = default
    )
    {
        var (route, nodes) = await _calls.Views.OfTopicAsync(topic, cancellationToken).ConfigureAwait(false);
        int ReadQueues(BrokerEndpoint node) =>
            route!.QueueDatas.FirstOrDefault(one => one.BrokerName == node.BrokerName)?.ReadQueueNums ?? 0;
        var tables = await _calls.FromEachAsync(nodes, node => StatusAtAsync(node, topic, ReadQueues(node), cancellationToken))
            .ConfigureAwait(false);
        return
        [
            .. tables
                .SelectMany(static table => table)
                .OrderBy(static pair => pair.Key.BrokerName, StringComparer.Ordinal)
                .ThenBy(static pair => pair.Key.QueueId),
        ];
    }

    /// <summary>
    /// Most brokers list only the write queues, although a topic that has shrunk keeps messages in its further read queues.
    /// </summary>
    internal async Task<List<KeyValuePair<MessageQueue, TopicOffset>>> StatusAtAsync(
        BrokerEndpoint node, string topic, int readQueues, CancellationToken cancellationToken)
    {
        TopicStatsTable table;
        try
        {
            table = await StatsAtAsync(node.Address, topic, timeout: null, cancellationToken).ConfigureAwait(false);
        }
        catch (RocketMQResponseException e) when (e.Code == ResponseCode.TopicNotExist && node.IsMaster)
        {
            // A route can outlast the topic. A slave proves nothing, because it may not have copied the topic.
            return [];
        }

        var queues = table.Queues.ToList();
        for (var id = queues.Count; id < readQueues; id++)
        {
            var first = await OffsetAsync(RequestCode.GetMinOffset, id).ConfigureAwait(false);
            var end = await OffsetAsync(RequestCode.GetMaxOffset, id).ConfigureAwait(false);
            queues.Add(new(new(topic, node.BrokerName, id), new(Math.Max(0, first), Math.Max(0, end), LastUpdateTimestamp: 0)));
        }

        return queues;

        Task<long> OffsetAsync(int code, int id) =>
            _calls.OffsetAsync(node.Address, code, new TopicQueueRequestHeader(topic, id).ToExtFields(), cancellationToken);
    }

    /// <summary>Returns the queues of a topic as one broker lists them.</summary>
    /// <param name="timeout">Null takes the connection's.</param>
    /// <exception cref="RocketMQResponseException">The broker refuses, or lacks the topic.</exception>
    internal async Task<TopicStatsTable> StatsAtAsync(string address, string topic, TimeSpan? timeout, CancellationToken cancellationToken)
    {
        var request = RemotingCommand.CreateRequest(RequestCode.GetTopicStatsInfo, new TopicRequestHeader(topic).ToExtFields());
        var answer = await _calls.Connection.AskAsync(address, request, cancellationToken, timeout).ConfigureAwait(false);
        return ResponseBody.Read(address, request.Code, answer.Demand(address, request.Code), TopicStatsTable.Decode);
    }

    /// <summary>Returns the groups that consume the topic or have consumed it.</summary>
    /// <inheritdoc cref="TopicAdmin.ListAsync" path="/exception"/>
    public async Task<IReadOnlyCollection<string>> GetConsumerGroupsAsync(string topic, CancellationToken cancellationToken = default)
    {
        var nodes = await _calls.HoldersAsync(topic, cancellationToken).ConfigureAwait(false);
        var lists = await _calls.FromEachAsync(nodes, node => GroupsAtAsync(node.Address, topic, cancellationToken)).ConfigureAwait(false);
        return new SortedSet<string>(lists.SelectMany(static list => list), StringComparer.Ordinal);
    }

    /// <summary>Apache 5.3.3 lists the topic's own name in place of each group that has subscribed to it.</summary>
    internal async Task<IEnumerable<string>> GroupsAtAsync(string address, string topic, CancellationToken cancellationToken)
    {
        var fields = new TopicRequestHeader(topic).ToExtFields();
        var list = await _calls.ReadAsync(address, RequestCode.QueryTopicConsumeByWho, fields, GroupList.Decode, cancellationToken)
            .ConfigureAwait(false);
        if (!list.Groups.Contains(topic)) return list.Groups;
        try
        {
            // The request for a single group would create it.
            var table = await _calls.TablesOf(address, cancellationToken).GroupsAsync().ConfigureAwait(false);
            return list.Groups.Where(group => group != topic || table.Groups.ContainsKey(group));
        }
        catch (RocketMQResponseException)
        {
            // The account may not list groups, so this one may exist.
            return list.Groups;
        }
    }

    /// <summary>Makes the broker delete leftover queue indexes of topics that it no longer has. It deletes no existing topic.</summary>
    /// <param name="brokerAddress">The broker's address as <c>ip:port</c>.</param>
    /// <inheritdoc cref="RocketMQAdmin.GetMaxOffsetAsync" path="/exception"/>
    public Task CleanUnusedAsync(string brokerAddress, CancellationToken cancellationToken = default) =>
        _calls.DemandAsync(brokerAddress, RequestCode.CleanUnusedTopic, null, cancellationToken);

    /// <summary>
    /// Returns the offset of the first message stored at that time or later, or the queue's end when there is none. Brokers before 5.1.1
    /// return the nearest message, which may be the one before.
    /// </summary>
    /// <param name="brokerAddress">The broker's address as <c>ip:port</c>.</param>
    /// <inheritdoc cref="RocketMQAdmin.GetMaxOffsetAsync" path="/exception"/>
    public async Task<long> SearchOffsetAsync(
        string brokerAddress,
        string topic,
        int queueId,
        DateTimeOffset time,
        CancellationToken cancellationToken = default
    )
    {
        var fields = new SearchOffsetRequestHeader(topic, queueId, time.ToUnixTimeMilliseconds()).ToExtFields();
        return await _calls.OffsetAsync(brokerAddress, RequestCode.SearchOffsetByTimestamp, fields, cancellationToken)
            .ConfigureAwait(false);
    }
}
