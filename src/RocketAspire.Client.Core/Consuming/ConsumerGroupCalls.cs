using RocketAspire.Client.Common;
using RocketAspire.Client.Routing;
using RocketAspire.Protocol;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Filtering;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Client.Consuming;

internal sealed class ConsumerGroupCalls(RocketMQClient client, string group)
{
    /// <summary>Stands for an offset that a slave lacks. Slaves copy offsets late, so the master may have one.</summary>
    public const long NotAtSlave = -2;

    // A single message may be as large as the answer to an ordinary pull, which gets this long by default.
    private static readonly TimeSpan PullTime = TimeSpan.FromSeconds(20);

    public string Group => group;

    public NodeConnection ConnectionTo((string Address, long BrokerId) node) =>
        new(node.Address, node.BrokerId == BrokerData.MasterId, client.Connection.ClosingsOf(node.Address));

    public bool Lasts(NodeConnection node) => client.Connection.ClosingsOf(node.Address) == node.Closings;

    /// <summary>Null: no route contains a master of this group.</summary>
    public NodeConnection? MasterOf(string brokerName) =>
        client.Routes.MasterOf(brokerName) is { } address ? ConnectionTo((address, BrokerData.MasterId)) : null;

    /// <summary>Like <see cref="MasterOf"/>, but also null while a slave may get the master's requests.</summary>
    public NodeConnection? AnsweringMasterOf(string brokerName) => MasterOf(brokerName) is { Address: var address } master
        && !client.Heartbeats.IsSilent(address) && !client.Heartbeats.HasJustTimedOut(address) ? master : null;

    /// <summary>Returns the master, or a slave in its place.</summary>
    /// <exception cref="RocketMQResponseException">No route contains a broker of this group.</exception>
    public NodeConnection ReaderOf(string brokerName) => ConnectionTo(NodeOf(brokerName) ?? throw NoNode(brokerName));

    /// <summary>False: a request to this broker group would probably wait for its whole timeout.</summary>
    public bool IsAnswering(string brokerName) => NodeOf(brokerName) is { } node && !client.Heartbeats.HasJustTimedOut(node.Address);

    /// <summary>Returns the group's members, sorted, or null when no broker of the topic returns them.</summary>
    public async ValueTask<List<string>?> MembersAsync(RoutedQueues topic, CancellationToken cancellationToken)
    {
        var nodes = topic.Route.BrokerDatas.Select(broker => NodeOf(broker.BrokerName)).OfType<(string Address, long BrokerId)>();
        foreach (var node in nodes.OrderBy(node => (client.Heartbeats.IsSilent(node.Address), node.BrokerId, Random.Shared.Next())))
        {
            try
            {
                var answer = await AskAsync(
                        node.Address,
                        RequestCode.GetConsumerListByGroup,
                        new ConsumerGroupRequestHeader(group).ToExtFields(),
                        cancellationToken
                    )
                    .ConfigureAwait(false);
                if (answer.Code != ResponseCode.Success) continue;
                var list = ResponseBody.Read(node.Address, RequestCode.GetConsumerListByGroup, answer, ConsumerIdList.Decode);
                var members = list.ClientIds.ToList();
                members.Sort(string.CompareOrdinal);
                return members;
            }
            catch (Exception e) when (Failures.IsCluster(e))
            {
                // Another broker may answer.
                client.Heartbeats.NoteFailure(e);
            }
        }

        return null;
    }

    public async ValueTask<ConsumerRunningInfo?> RunningInfoAsync(string clientId, CancellationToken cancellationToken)
    {
        foreach (var broker in client.Routes.Brokers.Values)
        {
            if (broker.MasterAddress is { } address
                && await RunningInfoAsync(address, clientId, cancellationToken).ConfigureAwait(false) is { } info)
            {
                return info;
            }
        }

        return null;
    }

    public async ValueTask<ConsumerRunningInfo?> RunningInfoAsync(string address, string clientId, CancellationToken cancellationToken)
    {
        const int Code = RequestCode.GetConsumerRunningInfo;
        try
        {
            var fields = new GetConsumerRunningInfoRequestHeader(group, clientId).ToExtFields();
            var answer = await AskAsync(address, Code, fields, cancellationToken).ConfigureAwait(false);
            return answer.Code == ResponseCode.Success ? ResponseBody.Read(address, Code, answer, ConsumerRunningInfo.Decode) : null;
        }
        catch (Exception e) when (Failures.IsCluster(e))
        {
            // The next check asks again.
            return null;
        }
    }

    /// <summary>Returns the group's offset in a queue, -1 when the master has none, or <see cref="NotAtSlave"/>.</summary>
    public async ValueTask<long> QueryOffsetAsync(MessageQueue queue, CancellationToken cancellationToken) =>
        (await QueryOffsetAsync(OffsetsOf(queue), queue, zeroInYoungQueue: true, cancellationToken).ConfigureAwait(false)).Offset;

    /// <summary>
    /// Like <see cref="QueryOffsetAsync(MessageQueue, CancellationToken)"/>, but without the 0 that brokers return for a queue that the
    /// group has never read. Brokers before 5.0 can't leave it out, and the table that slaves copy contains only stored offsets. The 0
    /// stays when the account may not read this table, because messages must not be skipped.
    /// </summary>
    public async ValueTask<long> StoredOffsetAsync(MessageQueue queue, CancellationToken cancellationToken)
    {
        var node = OffsetsOf(queue);
        var (offset, version) = await QueryOffsetAsync(node, queue, zeroInYoungQueue: false, cancellationToken).ConfigureAwait(false);
        if (offset != 0 || version >= RocketMQVersion.V5_0_0) return offset;
        var (address, none) = node;
        var answer = await AskAsync(address, RequestCode.GetAllConsumerOffset, new(), cancellationToken).ConfigureAwait(false);
        if (answer.Code != ResponseCode.Success) return 0;
        var table = ResponseBody.Read(address, RequestCode.GetAllConsumerOffset, answer, ConsumerOffsets.Decode);
        // Another member may have stored an offset since the first answer.
        return table.TryGetValue((queue.Topic, group), out var queues) && queues.TryGetValue(queue.QueueId, out var stored) ? stored : none;
    }

    private async ValueTask<(long Offset, int Version)> QueryOffsetAsync(
        (string Address, long None) node, MessageQueue queue, bool zeroInYoungQueue, CancellationToken cancellationToken)
    {
        var (address, none) = node;
        var header = new QueryConsumerOffsetRequestHeader(group, queue.Topic, queue.QueueId) { SetZeroIfNotFound = zeroInYoungQueue };
        var fields = header.ToExtFields().For(queue.BrokerName);
        var answer = await AskAsync(address, RequestCode.QueryConsumerOffset, fields, cancellationToken).ConfigureAwait(false);
        var offset = answer.Code == ResponseCode.QueryNotFound ? none : OffsetIn(answer, address, RequestCode.QueryConsumerOffset);
        return (offset, answer.Version);
    }

    /// <summary>Returns the store time of the queue's oldest message in Unix milliseconds; null: the node doesn't tell it.</summary>
    public async ValueTask<long?> FirstStoreTimeAsync(MessageQueue queue, string address, CancellationToken cancellationToken)
    {
        var fields = new TopicQueueRequestHeader(queue.Topic, queue.QueueId).ToExtFields().For(queue.BrokerName);
        var answer = await AskAsync(address, RequestCode.GetEarliestMsgStoretime, fields, cancellationToken).ConfigureAwait(false);
        return answer.Code == ResponseCode.Success && answer.ExtFields.GetInt64("timestamp", 0) is > 0 and var time ? time : null;
    }

    /// <summary>Whether the first message after that time has offset 0. False when the node doesn't tell.</summary>
    public async ValueTask<bool> BeginsAfterAsync(MessageQueue queue, string address, long timeMs, CancellationToken cancellationToken)
    {
        var fields = new SearchOffsetRequestHeader(queue.Topic, queue.QueueId, timeMs + 1, "LOWER").ToExtFields().For(queue.BrokerName);
        var answer = await AskAsync(address, RequestCode.SearchOffsetByTimestamp, fields, cancellationToken).ConfigureAwait(false);
        return answer.Code == ResponseCode.Success && answer.ExtFields["offset"] == "0";
    }

    /// <summary>
    /// Stores an offset at the broker. When that broker fails or is no longer the master, the offset goes to the broker that a new route
    /// names.
    /// </summary>
    /// <param name="needsMaster">True for a group that pops, whose offset has no effect at a slave.</param>
    /// <param name="tail">Lowers an offset that lies behind messages which the master has lost; null: the consumer has read none.</param>
    public async ValueTask UpdateOffsetAsync(
        MessageQueue queue, long offset, CancellationToken cancellationToken, bool needsMaster = false, TailWatch? tail = null)
    {
        // A master may be back since its last heartbeat, and Apache's then overwrites the slave's offsets.
        var address = client.Routes.MasterOf(queue.BrokerName) is { } master && !client.Heartbeats.HasJustTimedOut(master)
            ? master
            : Target();
        try
        {
            await StoreAtAsync(address).ConfigureAwait(false);
        }
        catch (Exception e) when (Failures.IsCluster(e))
        {
            client.Heartbeats.NoteFailure(e);
            if (Failures.IsTransient(e)) tail?.Interrupted();
            await client.Routes.RefreshAsync(queue.Topic, cancellationToken).ConfigureAwait(false);
            if (Target() is var next && next == address) throw;
            await StoreAtAsync(next).ConfigureAwait(false);
        }

        async ValueTask StoreAtAsync(string node)
        {
            var valid = tail is not null && MasterOf(queue.BrokerName) is { } present && present.Address == node
                ? await tail.LimitAsync(present, offset, cancellationToken).ConfigureAwait(false)
                : offset;
            var header = new UpdateConsumerOffsetRequestHeader(group, queue.Topic, queue.QueueId, valid);
            var fields = header.ToExtFields().For(queue.BrokerName);
            await DemandAsync(node, RequestCode.UpdateConsumerOffset, fields, default, cancellationToken).ConfigureAwait(false);
        }

        string Target() =>
            needsMaster ? client.Routes.MasterOf(queue.BrokerName) ?? throw NoNode(queue.BrokerName) : AnyOf(queue.BrokerName);
    }

    /// <summary>Returns the offset after the queue's last message.</summary>
    public ValueTask<long> MaxOffsetAsync(MessageQueue queue, CancellationToken cancellationToken) =>
        BoundAsync(queue, RequestCode.GetMaxOffset, cancellationToken);

    public ValueTask<long> MinOffsetAsync(MessageQueue queue, CancellationToken cancellationToken) =>
        BoundAsync(queue, RequestCode.GetMinOffset, cancellationToken);

    /// <summary>
    /// Returns the refusal of a broker that doesn't have the group and doesn't create it; null otherwise. Apache 5 accepts the heartbeat of
    /// such a group and lists no members. It checks the group of a pull before the queue, and no topic has this queue.
    /// </summary>
    public async ValueTask<RocketMQResponseException?> WhyMissingAsync(RoutedQueues topic, CancellationToken cancellationToken)
    {
        if (topic.Readable is not [var queue, ..]) return null;
        try
        {
            await PullOneAsync(AnyOf(queue.BrokerName), queue with { QueueId = int.MaxValue }, 0, cancellationToken).ConfigureAwait(false);
            return null;
        }
        catch (Exception e) when (Failures.IsCluster(e))
        {
            return e is RocketMQResponseException { Code: ResponseCode.SubscriptionGroupNotExist } missing ? missing : null;
        }
    }

    /// <summary>Returns the offset of the first message stored at that time or later.</summary>
    public async ValueTask<long> SearchOffsetAsync(MessageQueue queue, DateTimeOffset time, CancellationToken cancellationToken)
    {
        var (address, timeMs) = (AnyOf(queue.BrokerName), time.ToUnixTimeMilliseconds());
        var fields = new SearchOffsetRequestHeader(queue.Topic, queue.QueueId, timeMs, "LOWER").ToExtFields().For(queue.BrokerName);
        var answer = await AskAsync(address, RequestCode.SearchOffsetByTimestamp, fields, cancellationToken).ConfigureAwait(false);
        var offset = OffsetIn(answer, address, RequestCode.SearchOffsetByTimestamp);
        if (answer.Version >= RocketMQVersion.V5_0_0) return offset;
        // Older brokers return the nearest message, which may be the one before.
        var nearest = await PullOneAsync(address, queue, offset, cancellationToken).ConfigureAwait(false);
        return nearest.Messages is [var message, ..] && message.StoreTimestamp < timeMs ? message.QueueOffset + 1 : offset;
    }

    /// <summary>Reads one message from an offset on. The pull doesn't change the group's progress.</summary>
    /// <param name="filter">Null: any message, whatever the group subscribes to.</param>
    public ValueTask<PullResult> PullOneAsync(
        string address, MessageQueue queue, long offset, CancellationToken cancellationToken, SubscriptionData? filter = null)
    {
        var request = client.Connection.Request(RequestCode.PullMessage, PullOf(queue, offset, filter).ToExtFields().For(queue.BrokerName));
        var timeout = PullTime + client.Connection.Options.RequestTimeout;
        return client.Probes.RunAsync(address, PullAsync, cancellationToken);

        async ValueTask<PullResult> PullAsync() => MessagePuller.Read(address, await client.Connection
            .AskAsync(address, request, timeout, client.SilentBrokers.ForPull(), cancellationToken).ConfigureAwait(false));
    }

    /// <summary>Acquires or renews locks at one broker and returns the queues that are locked for this client.</summary>
    public async ValueTask<HashSet<MessageQueue>> LockAsync(
        string brokerName,
        IReadOnlyCollection<MessageQueue> queues,
        CancellationToken cancellationToken
    )
    {
        var address = client.Routes.MasterOf(brokerName) ?? throw NoNode(brokerName);
        // Each topic would wait for a timeout, and hold up the queues of the other brokers.
        if (client.Heartbeats.HasJustTimedOut(address)) throw new RemotingConnectException(address, "it answers no heartbeats");
        var body = new LockBatchBody(group, client.ClientId, [.. queues]).Encode();
        var answer = await DemandAsync(address, RequestCode.LockBatchMq, new ExtFields().For(brokerName), body, cancellationToken)
            .ConfigureAwait(false);
        var locked = ResponseBody.Read(address, RequestCode.LockBatchMq, answer, LockedQueuesBody.Decode);
        return [.. locked.Queues];
    }

    public async ValueTask UnlockAsync(string brokerName, IReadOnlyCollection<MessageQueue> queues, CancellationToken cancellationToken)
    {
        var address = client.Routes.MasterOf(brokerName) ?? throw NoNode(brokerName);
        var body = new LockBatchBody(group, client.ClientId, [.. queues]).Encode();
        await DemandAsync(address, RequestCode.UnlockBatchMq, new ExtFields().For(brokerName), body, cancellationToken)
            .ConfigureAwait(false);
    }

    /// <summary>Makes one broker of the topic check the subscription's filter.</summary>
    /// <exception cref="RocketMQResponseException">The broker doesn't support the filter; the remark says why.</exception>
    public async ValueTask CheckAsync(RoutedQueues topic, SubscriptionData subscription, CancellationToken cancellationToken)
    {
        foreach (var broker in topic.Route.BrokerDatas)
        {
            if (broker.MasterAddress is not { } address || client.Heartbeats.HasJustTimedOut(address)) continue;
            var body = new CheckClientBody(client.ClientId, group, subscription).Encode();
            try
            {
                await DemandAsync(address, RequestCode.CheckClientConfig, new(), body, cancellationToken).ConfigureAwait(false);
                if (await client.Connection.Proxies.IsProxyAsync(address, cancellationToken).ConfigureAwait(false))
                {
                    await CheckByPullAsync(address, new(subscription.Topic, broker.BrokerName, 0), subscription, cancellationToken)
                        .ConfigureAwait(false);
                }
                return;
            }
            catch (Exception e) when (Failures.IsTransport(e))
            {
                // Another broker of the topic may answer.
            }
        }
    }

    /// <summary>
    /// A proxy approves every filter without asking a broker. A broker refuses a pull with SQL92 when that is turned off, but delivers all
    /// messages when the expression is wrong, so the client checks the syntax itself. The pull doesn't change the group's progress.
    /// </summary>
    private async ValueTask CheckByPullAsync(
        string address, MessageQueue queue, SubscriptionData subscription, CancellationToken cancellationToken)
    {
        if (!SqlExpression.TryParse(subscription.SubString, out _, out var problem))
        {
            throw new RocketMQNotSupportedException(
                $"the filter '{subscription.SubString}' is no SQL92 ({problem}), and behind a proxy it would select all messages",
                "correct the expression");
        }
        var header = PullOf(queue, 0, subscription) with { SubVersion = subscription.SubVersion };
        var answer = await AskAsync(address, RequestCode.PullMessage, header.ToExtFields().For(queue.BrokerName), cancellationToken)
            .ConfigureAwait(false);
        if (RefusedCodes.AreAboutFilter(answer.Code, answer.Remark))
            throw new RocketMQResponseException(address, RequestCode.PullMessage, answer.Code, answer.Remark);
    }

    /// <summary>
    /// ACL 2.0 demands the permission Get for these requests. The answer to a pull, which needs only Sub, has both bounds too.
    /// </summary>
    private async ValueTask<long> BoundAsync(MessageQueue queue, int code, CancellationToken cancellationToken)
    {
        var address = AnyOf(queue.BrokerName);
        var fields = new TopicQueueRequestHeader(queue.Topic, queue.QueueId).ToExtFields().For(queue.BrokerName);
        var answer = await AskAsync(address, code, fields, cancellationToken).ConfigureAwait(false);
        if (!RefusedCodes.AreAboutAccount(answer.Code, answer.Remark)) return OffsetIn(answer, address, code);
        var pulled = await PullOneAsync(address, queue, 0, cancellationToken).ConfigureAwait(false);
        return code == RequestCode.GetMaxOffset ? pulled.MaxOffset : pulled.MinOffset;
    }

    private string AnyOf(string brokerName) => NodeOf(brokerName)?.Address ?? throw NoNode(brokerName);

    private PullMessageRequestHeader PullOf(MessageQueue queue, long offset, SubscriptionData? filter) => new()
    {
        ConsumerGroup = group,
        Topic = queue.Topic,
        QueueId = queue.QueueId,
        QueueOffset = offset,
        MaxMsgNums = 1,
        SysFlag = PullSysFlag.Subscription,
        Subscription = filter?.SubString ?? "*",
        ExpressionType = filter?.ExpressionType ?? "TAG",
    };

    /// <summary>Returns the node to ask for the group's offset, and what it means when this node has none.</summary>
    private (string Address, long None) OffsetsOf(MessageQueue queue)
    {
        var (address, brokerId) = NodeOf(queue.BrokerName) ?? throw NoNode(queue.BrokerName);
        return (address, brokerId == BrokerData.MasterId ? -1 : NotAtSlave);
    }

    /// <summary>Selects the master or, while that answers no heartbeats, a slave that does. Routes keep a silent master for long.</summary>
    private (string Address, long BrokerId)? NodeOf(string brokerName)
    {
        var usual = client.Routes.ReaderOf(brokerName, BrokerData.MasterId);
        if (usual is not { } first || !client.Heartbeats.IsSilent(first.Address)) return usual;
        foreach (var (id, address) in client.Routes.Brokers.GetValueOrDefault(brokerName)?.BrokerAddrs ?? [])
        {
            if (!client.Heartbeats.IsSilent(address)) return (address, id);
        }

        return usual;
    }

    private static RocketMQResponseException NoNode(string brokerName) =>
        new(brokerName, 0, ResponseCode.BrokerNotExist, "no route contains a broker of this group");

    private static long OffsetIn(RemotingCommand answer, string address, int code) =>
        ResponseBody.Offset(address, code, answer.Demand(address, code));

    private ValueTask<RemotingCommand> AskAsync(string address, int code, ExtFields fields, CancellationToken cancellationToken) =>
        client.Connection.AskAsync(address, client.Connection.Request(code, fields), cancellationToken);

    private ValueTask<RemotingCommand> DemandAsync(
        string address,
        int code,
        ExtFields fields,
        ReadOnlyMemory<byte> body,
        CancellationToken cancellationToken
    ) => client.Connection.DemandAsync(address, client.Connection.Request(code, fields, body), cancellationToken);
}
