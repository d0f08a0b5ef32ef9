using RocketAspire.Client.Admin;
using RocketAspire.Client.Common;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Client;

/// <summary>A consumer group and its settings at each broker.</summary>
/// <param name="Name">The group's name.</param>
/// <param name="Configs">The group's settings, by broker name.</param>
public sealed record GroupSummary(string Name, IReadOnlyDictionary<string, SubscriptionGroupConfig> Configs);

/// <summary>A consumer group's progress.</summary>
/// <param name="Queues">
/// The offsets of each queue, including those of the retry topic. For Apache's brokers, the queue -1 of a parent topic stands for all its
/// Lite topics that the group has begun to read.
/// </param>
/// <param name="ConsumeTps">Consumed messages per second over the last minute, summed over all brokers.</param>
public sealed record GroupProgress(IReadOnlyList<KeyValuePair<MessageQueue, ConsumeOffset>> Queues, double ConsumeTps)
{
    /// <summary>The number of messages that the group has not consumed.</summary>
    public long Backlog => Queues.Sum(static pair => Math.Max(0, pair.Value.BrokerOffset - pair.Value.ConsumerOffset));
}

/// <summary>Inspects and manages consumer groups: their settings, connected clients, progress and offsets.</summary>
public sealed class GroupAdmin
{
    private readonly AdminCalls _calls;
    private readonly TopicAdmin _topics;

    internal GroupAdmin(AdminCalls calls, TopicAdmin topics)
    {
        _calls = calls;
        _topics = topics;
    }

    /// <summary>Returns the consumer groups of all brokers, ordered by name.</summary>
    /// <inheritdoc cref="TopicAdmin.ListAsync" path="/exception"/>
    public async Task<IReadOnlyList<GroupSummary>> ListAsync(CancellationToken cancellationToken = default)
    {
        var groups = await _calls.JoinTablesAsync(static broker => broker.GroupsAsync(), static table => table.Groups, cancellationToken)
            .ConfigureAwait(false);
        return [.. groups.Select(static pair => new GroupSummary(pair.Key, pair.Value))];
    }

    /// <summary>Creates a consumer group on each master, or changes its settings.</summary>
    /// <remarks>A master that is down causes only a warning if its slave has these settings already.</remarks>
    /// <param name="group">The group's settings.</param>
    /// <param name="brokerNames">The broker groups to change. The default is all.</param>
    /// <exception cref="RocketMQPartialChangeException">A master refused the change, didn't answer or isn't registered.</exception>
    /// <exception cref="RocketMQBrokerNotFoundException">No master is registered, or one of the given broker groups has none.</exception>
    public async Task CreateOrUpdateAsync(
        SubscriptionGroupConfig group,
        IReadOnlyCollection<string>? brokerNames = null,
        CancellationToken cancellationToken = default
    )
    {
        var nodes = await _calls.Views.ReadAsync(cancellationToken).ConfigureAwait(false);
        var change = new MasterChange(
            _calls, $"group {group.GroupName} was not created on all brokers",
            address => _calls.DemandAsync(address, RequestCode.UpdateAndCreateSubscriptiongroup, null, cancellationToken, group.Encode()),
            slave => _calls.TablesOf(slave.Address, cancellationToken).HasAsync(group));
        await change.RunAsync(nodes, brokerNames).ConfigureAwait(false);
    }

    /// <summary>Deletes a consumer group on each master.</summary>
    /// <param name="group">The group's name.</param>
    /// <param name="withOffsets">
    /// Whether to also delete the group's offsets, retry topic and dead letter topic. The default is false. Apache's brokers before 4.9
    /// keep the offsets.
    /// </param>
    /// <exception cref="RocketMQPartialChangeException">A master refused the change, didn't answer or isn't registered.</exception>
    /// <exception cref="RocketMQBrokerNotFoundException">No master is registered.</exception>
    public async Task DeleteAsync(string group, bool withOffsets = false, CancellationToken cancellationToken = default)
    {
        var nodes = await _calls.Views.ReadAsync(cancellationToken).ConfigureAwait(false);
        var header = new DeleteSubscriptionGroupRequestHeader(group, withOffsets);
        var change = new MasterChange(
            _calls, $"group {group} was not deleted on all brokers",
            address => _calls.DeleteAtMasterAsync(address, RequestCode.DeleteSubscriptiongroup, header.ToExtFields(), cancellationToken),
            slave => _calls.TablesOf(slave.Address, cancellationToken).LacksGroupAsync(group, withOffsets));
        await change.RunAsync(nodes).ConfigureAwait(false);
        if (!withOffsets) return;
        await _topics.DeleteAsync(TopicNames.Retry(group), cancellationToken).ConfigureAwait(false);
        await _topics.DeleteAsync(TopicNames.Dlq(group), cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Returns the group's connected clients, or null when there are none.</summary>
    /// <inheritdoc cref="TopicAdmin.ListAsync" path="/exception"/>
    public async Task<ConsumerConnections?> GetConnectionsAsync(string group, CancellationToken cancellationToken = default)
    {
        var nodes = await _calls.Views.ReadAsync(cancellationToken).ConfigureAwait(false);
        var responses = await _calls.FromEachAsync(nodes, node => GetConnectionsAtAsync(node.Address, group, cancellationToken))
            .ConfigureAwait(false);
        var clients = new SortedDictionary<string, ClientConnection>(StringComparer.Ordinal);
        foreach (var client in responses.OfType<ConsumerConnections>().SelectMany(static found => found.Connections))
            clients[client.ClientId] = client;
        var all = responses.OfType<ConsumerConnections>().FirstOrDefault();
        return all is null ? null : all with { Connections = [.. clients.Values] };
    }

    internal async Task<ConsumerConnections?> GetConnectionsAtAsync(string brokerAddress, string group, CancellationToken cancellationToken)
    {
        const int Code = RequestCode.GetConsumerConnectionList;
        var fields = new ConsumerGroupRequestHeader(group).ToExtFields();
        var answer = await _calls.AskAsync(brokerAddress, Code, fields, cancellationToken).ConfigureAwait(false);
        if (answer.Code == ResponseCode.ConsumerNotOnline) return null;
        return ResponseBody.Read(brokerAddress, Code, answer.Demand(brokerAddress, Code), ConsumerConnections.Decode);
    }

    internal async Task<ConsumeStatsList> GetAllProgressAsync(string brokerAddress, CancellationToken cancellationToken)
    {
        const int Code = RequestCode.GetBrokerConsumeStats;
        var answer = await _calls.DemandAsync(brokerAddress, Code, new() { { "isOrder", "false" } }, cancellationToken)
            .ConfigureAwait(false);
        var all = ResponseBody.Read(brokerAddress, Code, answer, ConsumeStatsList.Decode);
        if (await LiteProgress.OfAsync(_calls, brokerAddress, answer, cancellationToken).ConfigureAwait(false) is not { } lite) return all;
        List<KeyValuePair<string, IReadOnlyList<ConsumeStats>>> groups = [];
        foreach (var (group, topics) in all.Groups)
        {
            var stats = new ConsumeStats([.. topics.SelectMany(static one => one.Queues)], topics.Sum(static one => one.ConsumeTps));
            groups.Add(new(group, [await lite.CorrectAsync(group, null, stats, cancellationToken).ConfigureAwait(false)]));
        }

        return all with { Groups = groups };
    }

    /// <summary>Returns the backlog of a group in the Lite topics of one broker. Apache's broker creates a missing group.</summary>
    internal Task<LiteGroupInfo> GetLiteInfoAsync(string brokerAddress, string group, CancellationToken cancellationToken) =>
        LiteGroupInfo.ReadAsync(_calls, brokerAddress, group, cancellationToken);

    internal Task SetRequestModeAsync(string brokerAddress, MessageRequestMode mode, CancellationToken cancellationToken) =>
        _calls.DemandAsync(brokerAddress, RequestCode.SetMessageRequestMode, null, cancellationToken, mode.Encode());

    /// <summary>Moves connected clients in one queue. A broker that resets only by time moves all queues to their start instead.</summary>
    internal Task ResetQueueAsync(
        string brokerAddress, MessageQueue queue, string group, long offset, CancellationToken cancellationToken)
    {
        var header = new ResetOffsetRequestHeader(queue.Topic, group, 0, IsForce: true) { QueueId = queue.QueueId, Offset = offset };
        return _calls.DemandAsync(brokerAddress, RequestCode.InvokeBrokerToResetOffset, header.ToExtFields(), cancellationToken);
    }

    /// <summary>Returns the group's offsets, backlog and consumption rate.</summary>
    /// <param name="topic">The topic to report. The default is all of the group's topics.</param>
    /// <inheritdoc cref="TopicAdmin.ListAsync" path="/exception"/>
    public async Task<GroupProgress> GetProgressAsync(string group, string? topic = null, CancellationToken cancellationToken = default)
    {
        var nodes = topic is null
            ? await _calls.Views.ReadAsync(cancellationToken).ConfigureAwait(false)
            : await _calls.HoldersAsync(topic, cancellationToken).ConfigureAwait(false);
        var stats = await _calls.FromEachAsync(nodes, node => GetProgressAtAsync(node.Address, group, topic, cancellationToken))
            .ConfigureAwait(false);
        return new GroupProgress(
            [
                .. stats
                    .SelectMany(static s => s.Queues)
                    .OrderBy(static q => q.Key.Topic, StringComparer.Ordinal)
                    .ThenBy(static q => q.Key.BrokerName, StringComparer.Ordinal)
                    .ThenBy(static q => q.Key.QueueId),
            ],
            stats.Sum(static s => s.ConsumeTps)
        );
    }

    /// <summary>Asks a connected consumer for its state and returns it as JSON: its settings, assigned queues and rates.</summary>
    /// <param name="clientId">The client's id, as <see cref="GetConnectionsAsync"/> reports it.</param>
    /// <param name="withStacks">Whether to ask for the stack traces of the client's threads. The default is false.</param>
    /// <exception cref="RocketMQResponseException">The client isn't connected, or didn't answer in time.</exception>
    /// <exception cref="RocketMQBrokerNotFoundException">No broker is registered.</exception>
    public async Task<string> GetRunningInfoAsync(
        string group,
        string clientId,
        bool withStacks = false,
        CancellationToken cancellationToken = default
    )
    {
        Exception? failure = null;
        var view = await _calls.Views.ReadAsync(cancellationToken).ConfigureAwait(false);
        _calls.Report(view.Gaps);
        foreach (var node in _calls.Serving(view))
        {
            try
            {
                var fields = new GetConsumerRunningInfoRequestHeader(group, clientId, withStacks).ToExtFields();
                var answer = await _calls
                    .DemandAsync(node.Address, RequestCode.GetConsumerRunningInfo, fields, cancellationToken)
                    .ConfigureAwait(false);
                return System.Text.Encoding.UTF8.GetString(answer.Body.Span);
            }
            catch (Exception e) when (AdminCalls.IsRefusal(e))
            {
                // A client may be connected to some of the brokers only, so a silent one outweighs those that don't know it.
                if (failure is null or RocketMQException) failure = e;
            }
        }

        throw failure ?? new RocketMQBrokerNotFoundException(null);
    }

    /// <summary>
    /// Moves a group's offsets in a topic to a point in time, so that it reads messages again or skips them. Connected clients are
    /// notified. Without clients, only the stored offsets change.
    /// </summary>
    /// <param name="time">The point in time, or null for the end of each queue.</param>
    /// <param name="maySkip">Whether offsets may move forward, which skips messages. The default is true.</param>
    /// <returns>The new offset of each queue.</returns>
    /// <exception cref="RocketMQTopicNotFoundException">No registered broker holds the topic.</exception>
    /// <exception cref="RocketMQBrokerNotFoundException">A broker group of the topic has no master. No offset has changed.</exception>
    /// <inheritdoc cref="RocketMQAdmin.GetMaxOffsetAsync" path="/exception"/>
    /// <exception cref="RocketMQNotSupportedException">The group reads Lite topics at one of Apache's brokers.</exception>
    public async Task<IReadOnlyDictionary<MessageQueue, long>> ResetOffsetsAsync(
        string topic, string group, DateTimeOffset? time, bool maySkip = true, CancellationToken cancellationToken = default)
    {
        var holders = await _calls.HoldersAsync(topic, cancellationToken).ConfigureAwait(false);
        if (holders is { Nodes: [], Gaps: [] or [{ Group: ClusterGap.AllGroups }] }) throw new RocketMQTopicNotFoundException(topic);
        // A slave would accept the request and change nothing. Each master must answer before the first one changes.
        var nodes = holders.DemandMasters();
        foreach (var node in nodes) await RefuseLiteResetAsync(node, topic, group, cancellationToken).ConfigureAwait(false);
        var reset = new OffsetReset(_calls, topic, group, time, maySkip);
        foreach (var node in nodes) await reset.RunAsync(node.Address, cancellationToken).ConfigureAwait(false);
        return reset.Offsets;
    }

    /// <summary>
    /// Returns the group's offset in a queue. If the group has none, the result is null, or 0 while the queue's first message is recent. An
    /// empty queue can also yield 0.
    /// </summary>
    /// <param name="brokerAddress">The broker's address as <c>ip:port</c>.</param>
    /// <inheritdoc cref="RocketMQAdmin.GetMaxOffsetAsync" path="/exception"/>
    public async Task<long?> GetOffsetAsync(
        string brokerAddress,
        string topic,
        int queueId,
        string group,
        CancellationToken cancellationToken = default
    )
    {
        const int Code = RequestCode.QueryConsumerOffset;
        var fields = new QueryConsumerOffsetRequestHeader(group, topic, queueId).ToExtFields();
        var answer = await _calls.AskAsync(brokerAddress, Code, fields, cancellationToken).ConfigureAwait(false);
        if (answer.Code == ResponseCode.QueryNotFound) return null;
        return ResponseBody.Offset(brokerAddress, Code, answer.Demand(brokerAddress, Code));
    }

    /// <summary>
    /// Sets the group's offset in a queue. A connected client that holds the queue overwrites it. The offset replaces that of an
    /// earlier <see cref="ResetOffsetsAsync"/> which no client has fetched yet.
    /// </summary>
    /// <param name="brokerAddress">The address of a master.</param>
    /// <param name="offset">The position in the queue, in messages.</param>
    /// <inheritdoc cref="RocketMQAdmin.GetMaxOffsetAsync" path="/exception"/>
    public async Task SetOffsetAsync(
        string brokerAddress,
        string topic,
        int queueId,
        string group,
        long offset,
        CancellationToken cancellationToken = default
    )
    {
        var fields = new UpdateConsumerOffsetRequestHeader(group, topic, queueId, offset).ToExtFields();
        var answer = await _calls.DemandAsync(brokerAddress, RequestCode.UpdateConsumerOffset, fields, cancellationToken)
            .ConfigureAwait(false);
        // The broker has answered with success and kept the reset, which only another reset replaces.
        if (answer.Remark == OffsetRemarks.ResetPending)
            await ResetQueueAsync(brokerAddress, new(topic, "", queueId), group, offset, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>
    /// Copies the offsets of one consumer group to another, on each master. While the source group has connected clients, it skips
    /// the topics that they don't subscribe to.
    /// </summary>
    /// <param name="from">The group whose offsets are copied.</param>
    /// <param name="to">The group that receives the offsets.</param>
    /// <param name="topic">The topic whose offsets are copied. Default: all topics.</param>
    /// <exception cref="RocketMQPartialChangeException">A master refused the change, didn't answer or isn't registered.</exception>
    /// <exception cref="RocketMQBrokerNotFoundException">No master is registered.</exception>
    public async Task CloneOffsetsAsync(string from, string to, string? topic = null, CancellationToken cancellationToken = default)
    {
        var isOneTopic = !string.IsNullOrWhiteSpace(topic);
        var nodes = await _calls.MastersForAsync(isOneTopic ? topic : null, cancellationToken).ConfigureAwait(false);
        var hasOffsets = false;
        // A slave's offsets can be old, so it only shows that there is no group to copy.
        var change = new MasterChange(
            _calls, $"group {to} did not get the offsets of {from} on all brokers", CloneAtAsync,
            slave => _calls.TablesOf(slave.Address, cancellationToken).LacksGroupAsync(from, withOffsets: true));
        await change.RunAsync(nodes).ConfigureAwait(false);
        if (!isOneTopic && !hasOffsets) _calls.Connection.AdminWarnings.Add($"group {from} has no offsets, so group {to} got none");

        async Task CloneAtAsync(string address)
        {
            await AskAsync(address, topic).ConfigureAwait(false);
            if (isOneTopic) return;
            // Without a topic, Apache's brokers copy nothing and report success.
            var topics = await _calls.TablesOf(address, cancellationToken).CompareOffsetsAsync(from, to).ConfigureAwait(false);
            foreach (var (one, isCopied) in topics)
            {
                if (PopTopics.IsRetry(one)) continue;
                hasOffsets = true;
                if (!isCopied) await AskAsync(address, one).ConfigureAwait(false);
            }
        }

        Task AskAsync(string address, string? one) => _calls.DemandAsync(
            address, RequestCode.CloneGroupOffset, new CloneGroupOffsetRequestHeader(from, to, one, Offline: false).ToExtFields(),
            cancellationToken);
    }

    internal async Task<ConsumeStats> GetProgressAtAsync(string address, string group, string? topic, CancellationToken cancellationToken)
    {
        const int Code = RequestCode.GetConsumeStats;
        var answer = await AskProgressAsync(address, group, topic, cancellationToken).ConfigureAwait(false);
        // A broker that doesn't know the group has no progress to report.
        if (answer.Code is ResponseCode.SubscriptionGroupNotExist or ResponseCode.ConsumerNotOnline or ResponseCode.TopicNotExist)
            return new ConsumeStats([], 0);
        var stats = ResponseBody.Read(address, Code, answer.Demand(address, Code), ConsumeStats.Decode);
        var lite = await LiteProgress.OfAsync(_calls, address, answer, cancellationToken).ConfigureAwait(false);
        return lite is null ? stats : await lite.CorrectAsync(group, topic, stats, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Apache's broker accepts the reset of a Lite group, and moves only offsets that the group never reads.</summary>
    private async Task RefuseLiteResetAsync(BrokerEndpoint node, string topic, string group, CancellationToken cancellationToken)
    {
        var answer = await AskProgressAsync(node.Address, group, topic, cancellationToken).ConfigureAwait(false);
        var lite = await LiteProgress.OfAsync(_calls, node.Address, answer, cancellationToken).ConfigureAwait(false);
        if (lite?.ParentOf(group) != topic) return;
        throw new RocketMQNotSupportedException(
            $"group {group} reads the Lite topics of {topic}, whose offsets broker {node.BrokerName} can't reset",
            "read the messages again with a new group");
    }

    private ValueTask<RemotingCommand> AskProgressAsync(string address, string group, string? topic, CancellationToken cancellationToken)
    {
        var fields = new GetConsumeStatsRequestHeader(group, topic).ToExtFields();
        return _calls.AskAsync(address, RequestCode.GetConsumeStats, fields, cancellationToken);
    }
}
