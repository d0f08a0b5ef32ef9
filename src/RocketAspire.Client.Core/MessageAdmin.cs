using System.Globalization;
using System.Net;
using RocketAspire.Client.Admin;
using RocketAspire.Client.Common;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Client;

/// <summary>The state of a message in a consumer group.</summary>
public enum TrackState
{
    /// <summary>
    /// The group's offset has passed the message, and no failure was found. This doesn't prove that a handler processed it: the offset can
    /// also pass a popped message before its acknowledgement, or a filtered one.
    /// </summary>
    Consumed,

    /// <summary>The tag filter of the group's connected clients excludes the message. SQL filters aren't evaluated.</summary>
    FilteredOut,

    /// <summary>The group has not reached the message.</summary>
    NotConsumed,

    /// <summary>
    /// The state can't be determined, for example because the group's clients are pull consumers, or the account lacks a permission.
    /// </summary>
    Unknown,

    /// <summary>The group has no connected client and had not reached the message.</summary>
    NotOnline,

    /// <summary>Each client of the group receives all messages, and brokers don't know the clients' progress.</summary>
    Broadcast,

    /// <summary>The message is in the group's dead letter topic.</summary>
    DeadLetter,

    /// <summary>The message failed at least once in this group. The offsets don't show whether a retry succeeded.</summary>
    Retried,
}

/// <summary>Finds stored messages, reports which groups have consumed them, and delivers them to a chosen client.</summary>
public sealed class MessageAdmin
{
    /// <summary>The default of a broker's <c>maxMsgsNumBatch</c>, which limits a search by key whatever the request asks for.</summary>
    internal const int MostByKey = 64;

    /// <summary>The default of a broker's <c>defaultQueryMaxNum</c>, which replaces the number in a search by id.</summary>
    private const int MostById = 32;

    /// <summary>RocketAspire's broker ends an answer before this size, so that it fits into a frame.</summary>
    private const int MostAnswerBytes = 15 * 1024 * 1024;

    private readonly AdminCalls _calls;
    private readonly TopicAdmin _topics;
    private readonly GroupAdmin _groups;
    private readonly TopicScanner _scanner;

    internal MessageAdmin(AdminCalls calls, TopicAdmin topics, GroupAdmin groups)
    {
        _calls = calls;
        _topics = topics;
        _groups = groups;
        _scanner = new TopicScanner(calls, topics);
    }

    /// <summary>
    /// Returns the message with the given broker-assigned id, or null if the broker no longer has it. It connects to the broker whose
    /// address is in the id.
    /// </summary>
    /// <param name="offsetMessageId">The id from <see cref="SendResult.OffsetMessageId"/>: 32 hexadecimal digits, or 56 with IPv6.</param>
    /// <exception cref="FormatException">The id has the wrong format.</exception>
    /// <inheritdoc cref="RocketMQAdmin.GetMaxOffsetAsync" path="/exception"/>
    public Task<MessageRecord?> GetByIdAsync(string offsetMessageId, CancellationToken cancellationToken = default) =>
        MessageId.TryParse(offsetMessageId, out var host, out var offset)
            ? GetAtAsync(host.ToString(), offset, cancellationToken)
            : throw new FormatException($"'{offsetMessageId}' is not a broker's message id: such an id has 32 hexadecimal digits (56 with "
                + $"IPv6)");

    /// <summary>Returns the message at a byte offset of the broker's log, or null when the broker has deleted it.</summary>
    /// <param name="brokerAddress">The broker's address as <c>ip:port</c>.</param>
    /// <inheritdoc cref="RocketMQAdmin.GetMaxOffsetAsync" path="/exception"/>
    public async Task<MessageRecord?> GetAtAsync(string brokerAddress, long physicalOffset, CancellationToken cancellationToken = default)
    {
        const int Code = RequestCode.ViewMessageById;
        var fields = new ViewMessageRequestHeader(physicalOffset).ToExtFields();
        var answer = await _calls.AskAsync(brokerAddress, Code, fields, cancellationToken).ConfigureAwait(false);
        // Apache's broker answers SYSTEM_ERROR for a missing message, and for a refusal by ACL 1.0.
        if (answer.Code == ResponseCode.SystemError && !RefusedCodes.AreAboutAccount(answer.Code, answer.Remark)) return null;
        return Records(brokerAddress, Code, answer).FirstOrDefault();
    }

    /// <summary>Returns the messages of a topic that have the given key, newest first.</summary>
    /// <remarks>The call logs a warning when a broker's answer reaches its limit. <see cref="ScanAsync"/> has no limit.</remarks>
    /// <param name="key">The key that the application set.</param>
    /// <param name="from">
    /// The earliest store time. The index rounds times down by up to a second, so allow a margin. By default, there is no limit.
    /// </param>
    /// <param name="to">The latest store time. By default, there is no limit.</param>
    /// <param name="max">The maximum number of messages per broker. The default is 64, which is also the default limit of brokers.</param>
    /// <inheritdoc cref="TopicAdmin.ListAsync" path="/exception"/>
    public Task<IReadOnlyList<MessageRecord>> FindByKeyAsync(
        string topic,
        string key,
        DateTimeOffset? from = null,
        DateTimeOffset? to = null,
        int max = 64,
        CancellationToken cancellationToken = default
    ) => WarnIfCutAsync(topic, SearchKeyAsync(topic, key, from, to, max, cancellationToken));

    /// <summary>
    /// Returns the messages of a topic that have the given producer-assigned id (<see cref="SendResult.MessageId"/>), newest first. There
    /// are several if retries stored copies. Each broker returns up to 32, and the call logs a warning at that limit.
    /// </summary>
    /// <inheritdoc cref="TopicAdmin.ListAsync" path="/exception"/>
    public Task<IReadOnlyList<MessageRecord>> FindByUniqueIdAsync(
        string topic,
        string uniqueId,
        CancellationToken cancellationToken = default
    ) => WarnIfCutAsync(topic, SearchIdAsync(topic, uniqueId, cancellationToken));

    /// <summary>
    /// Reads the messages of a topic that were stored between two times, queue by queue. It fetches them as you enumerate.
    /// </summary>
    /// <inheritdoc cref="TopicAdmin.ListAsync" path="/exception"/>
    public IAsyncEnumerable<MessageRecord> FindByTimeAsync(
        string topic,
        DateTimeOffset from,
        DateTimeOffset to,
        CancellationToken cancellationToken = default
    ) =>
        ScanAsync(
            new TopicScan
            {
                Topic = topic,
                From = from,
                To = to,
            },
            cancellationToken
        );

    /// <summary>
    /// Reads the messages of a topic that <paramref name="scan"/> selects, without changing any group's progress. It fetches them as you
    /// enumerate, and buffers about 1 MiB per queue.
    /// </summary>
    /// <inheritdoc cref="TopicAdmin.ListAsync" path="/exception"/>
    public IAsyncEnumerable<MessageRecord> ScanAsync(TopicScan scan, CancellationToken cancellationToken = default) =>
        _scanner.ScanAsync(scan, cancellationToken);

    /// <summary>Returns the state of a message in each group that consumes its topic, by group name.</summary>
    /// <exception cref="RocketMQBrokerNotFoundException">The broker that stored the message isn't registered.</exception>
    /// <inheritdoc cref="TopicAdmin.ListAsync" path="/exception"/>
    public async Task<IReadOnlyDictionary<string, TrackState>> TrackAsync(
        MessageRecord message,
        CancellationToken cancellationToken = default
    )
    {
        var groups = await _topics.GetConsumerGroupsAsync(message.Topic, cancellationToken).ConfigureAwait(false);
        var holder = new Lazy<Task<BrokerEndpoint>>(() => HolderOfAsync(message, cancellationToken));
        var states = await FewAtATime.SelectAsync(
            groups,
            async group => KeyValuePair.Create(group, await TrackAsync(message, holder, group, cancellationToken).ConfigureAwait(false)),
            cancellationToken).ConfigureAwait(false);
        return new SortedDictionary<string, TrackState>(
            states.ToDictionary(static s => s.Key, static s => s.Value),
            StringComparer.Ordinal
        );
    }

    /// <summary>Makes one connected client consume a message now and returns its result as JSON (ConsumeMessageDirectlyResult).</summary>
    /// <param name="clientId">The id of one of the group's clients. By default, any connected client is used.</param>
    /// <exception cref="RocketMQResponseException">The client isn't connected, or didn't answer.</exception>
    /// <exception cref="RocketMQBrokerNotFoundException">The broker that stored the message isn't registered.</exception>
    public async Task<string> ConsumeDirectlyAsync(
        MessageRecord message,
        string group,
        string? clientId = null,
        CancellationToken cancellationToken = default
    )
    {
        var holder = await HolderOfAsync(message, cancellationToken).ConfigureAwait(false);
        var id = MessageId.Create(message.StoreHost, message.PhysicalOffset);
        var header = new ConsumeMessageDirectlyRequestHeader(
            group,
            clientId ?? await AnyClientAsync(group, holder.Address, cancellationToken).ConfigureAwait(false),
            id,
            holder.BrokerName
        );
        var answer = await _calls
            .DemandAsync(holder.Address, RequestCode.ConsumeMessageDirectly, header.ToExtFields(), cancellationToken)
            .ConfigureAwait(false);
        return System.Text.Encoding.UTF8.GetString(answer.Body.Span);
    }

    /// <summary>
    /// Makes a broker resume checking a transactional message that it gave up after the maximum number of checks, and moved to
    /// <c>TRANS_CHECK_MAX_TIME_TOPIC</c>. Each call stores a new copy of the message.
    /// </summary>
    /// <param name="brokerAddress">The address of the master that stores the message.</param>
    /// <param name="offsetMessageId">The id that the broker created.</param>
    /// <exception cref="RocketMQResponseException">
    /// The broker has no such half message. Apache's brokers don't check that the message is one.
    /// </exception>
    public Task ResumeHalfAsync(string brokerAddress, string offsetMessageId, CancellationToken cancellationToken = default) =>
        _calls.DemandAsync(
            brokerAddress,
            RequestCode.ResumeCheckHalfMessage,
            new ResumeCheckHalfMessageRequestHeader(offsetMessageId).ToExtFields(),
            cancellationToken
        );

    /// <summary>Returns entries of a queue's index, and the subscription of the given group if it is connected.</summary>
    /// <param name="brokerAddress">The broker's address as <c>ip:port</c>.</param>
    /// <inheritdoc cref="RocketMQAdmin.GetMaxOffsetAsync" path="/exception"/>
    public async Task<QueryConsumeQueueBody> GetQueueEntriesAsync(
        string brokerAddress,
        string topic,
        int queueId,
        long offset,
        int count,
        string? group = null,
        CancellationToken cancellationToken = default
    )
    {
        var fields = new QueryConsumeQueueRequestHeader(topic, queueId, offset, count, group).ToExtFields();
        return await _calls
            .ReadAsync(brokerAddress, RequestCode.QueryConsumeQueue, fields, QueryConsumeQueueBody.Decode, cancellationToken)
            .ConfigureAwait(false);
    }

    private static List<MessageRecord> Records(string address, int code, RemotingCommand answer)
    {
        var records = MessageRecordCodec.DecodeAll(answer.Demand(address, code).Body);
        return records.Sum(static r => (long)r.TotalSize) == answer.Body.Length
            ? records
            : throw new RocketMQResponseException(address, code, answer.Code, "the messages in the response can't be read");
    }

    internal Task<Limited<MessageRecord>> SearchKeyAsync(
        string topic, string key, DateTimeOffset? from, DateTimeOffset? to, int max = MostByKey,
        CancellationToken cancellationToken = default) =>
        SearchAsync(QueryOfKey(topic, key, from, to, max), cancellationToken);

    internal Task<Limited<MessageRecord>> SearchIdAsync(string topic, string uniqueId, CancellationToken cancellationToken) =>
        SearchAsync(QueryOfId(topic, uniqueId), cancellationToken);

    /// <summary>Returns one broker's messages with a producer's id. The topic needs no route, which internal topics may lack.</summary>
    internal Task<Limited<MessageRecord>> SearchAtAsync(string address, string topic, string id, CancellationToken cancellationToken) =>
        QueryAsync(address, QueryOfId(topic, id), cancellationToken);

    internal async Task<List<MessageRecord>> FindAtAsync(string address, string topic, string uniqueId, CancellationToken cancellationToken)
    {
        var (newest, _) = await SearchAtAsync(address, topic, uniqueId, cancellationToken).ConfigureAwait(false);
        return [.. newest];
    }

    /// <summary>The public methods return plain lists, so only the log can show a cut.</summary>
    internal async Task<IReadOnlyList<T>> WarnIfCutAsync<T>(string topic, Task<Limited<T>> search) =>
        (await search.ConfigureAwait(false)).Read(() => Log.SearchCut(_calls.Connection.FailureLog.Logger, topic));

    internal static QueryMessageRequestHeader QueryOfKey(
        string topic, string key, DateTimeOffset? from = null, DateTimeOffset? to = null, int max = MostByKey)
    {
        var (begin, end) = (from?.ToUnixTimeMilliseconds() ?? 0, to?.ToUnixTimeMilliseconds() ?? long.MaxValue);
        return new() { Topic = topic, Key = key, MaxNum = max, BeginTimestamp = begin, EndTimestamp = end };
    }

    internal static QueryMessageRequestHeader QueryOfId(string topic, string id) =>
        new() { Topic = topic, Key = id, MaxNum = MostById, BeginTimestamp = 0, EndTimestamp = long.MaxValue, IsUniqueKey = true };

    private async Task<Limited<MessageRecord>> SearchAsync(QueryMessageRequestHeader query, CancellationToken cancellationToken)
    {
        var nodes = await _calls.HoldersAsync(query.Topic, cancellationToken).ConfigureAwait(false);
        var found = await _calls.FromEachAsync(nodes, node => QueryAsync(node.Address, query, cancellationToken)).ConfigureAwait(false);
        return new Limited<MessageRecord>(found).Map(static all => all.OrderByDescending(static one => one.StoreTimestamp));
    }

    internal async Task<Limited<MessageRecord>> QueryAsync(
        string address, QueryMessageRequestHeader query, CancellationToken cancellationToken)
    {
        // Below the broker's limit, one further message shows whether the caller's limit cuts the result.
        var asksMore = query is { IsUniqueKey: false, MaxNum: > 0 and < MostByKey };
        var asked = asksMore ? query with { MaxNum = query.MaxNum + 1 } : query;
        var answer = await _calls.AskAsync(address, RequestCode.QueryMessage, asked.ToExtFields(), cancellationToken).ConfigureAwait(false);
        var records = answer.Code == ResponseCode.QueryNotFound ? [] : Records(address, RequestCode.QueryMessage, answer);
        // No answer says that it is cut. The index stores hashes, so other keys may match, and they count towards the limit.
        var isFull = records.Count >= Math.Min(asked.MaxNum, MostByKey)
            || records.Exists(one => answer.Body.Length + one.TotalSize > MostAnswerBytes);
        var matches = records.FindAll(one => Bears(one, query.Key, query.IsUniqueKey));
        // Brokers return the newest matches in the order of their log.
        return new(asksMore ? [.. matches.TakeLast(query.MaxNum)] : matches, isFull);
    }

    private static bool Bears(MessageRecord message, string key, bool isUnique)
    {
        var properties = MessageProperties.Parse(message.Properties.Span);
        if (isUnique) return properties.GetValueOrDefault(MessageProperties.UniqKey) == key;
        return properties.GetValueOrDefault(MessageProperties.Keys)?.Split(' ').Contains(key, StringComparer.Ordinal) is true;
    }

    private async Task<TrackState> TrackAsync(
        MessageRecord message, Lazy<Task<BrokerEndpoint>> findHolder, string group, CancellationToken cancellationToken)
    {
        var clients = await _groups.GetConnectionsAsync(group, cancellationToken).ConfigureAwait(false);
        if (clients?.MessageModel == "BROADCASTING") return TrackState.Broadcast;
        var holder = await findHolder.Value.ConfigureAwait(false);
        if (await FailureOfAsync(holder.Address, message, group, cancellationToken).ConfigureAwait(false) is { } failure) return failure;
        if (clients?.ConsumeType == "CONSUME_ACTIVELY") return TrackState.Unknown;
        var progress = await _groups.GetProgressAsync(group, message.Topic, cancellationToken).ConfigureAwait(false);
        // The sum of a group's Lite topics tells nothing about one message.
        if (progress.Queues.Any(static q => q.Key.QueueId == LiteProgress.AllQueues)) return TrackState.Unknown;
        var place = progress.Queues.FirstOrDefault(q => q.Key.BrokerName == holder.BrokerName && q.Key.QueueId == message.QueueId).Value;
        if (place is null) return clients is null ? TrackState.NotOnline : TrackState.NotConsumed;
        if (place.ConsumerOffset <= message.QueueOffset) return clients is null ? TrackState.NotOnline : TrackState.NotConsumed;
        var subscription = clients?.Subscriptions.FirstOrDefault(s => s.Topic == message.Topic);
        var tag = MessageProperties.Parse(message.Properties.Span).GetValueOrDefault(MessageProperties.Tags);
        return
            subscription is { ExpressionType: null or "TAG", Tags.Count: > 0 }
            && !subscription.Tags.Contains(tag ?? "", StringComparer.Ordinal)
            ? TrackState.FilteredOut
            : TrackState.Consumed;
    }

    /// <summary>A group's offset also passes a message that has failed. Only the copies of the message show the failure.</summary>
    private async Task<TrackState?> FailureOfAsync(string address, MessageRecord message, string group, CancellationToken cancellationToken)
    {
        if (MessageProperties.Get(message.Properties.Span, MessageProperties.UniqKey) is not { } id) return null;
        var retry = TopicNames.Retry(group);
        try
        {
            var (letters, _) = await SearchIdAsync(TopicNames.Dlq(group), id, cancellationToken).ConfigureAwait(false);
            if (letters.Count > 0 || await HasAsync(TopicNames.Dlq(group)).ConfigureAwait(false)) return TrackState.DeadLetter;
            string[] topics =
                [retry, PopTopics.StoredRetry(message.Topic, group, v2: false), PopTopics.StoredRetry(message.Topic, group, v2: true),
                    TopicNames.Schedule];
            return (await Task.WhenAll(topics.Select(HasAsync)).ConfigureAwait(false)).Contains(true) ? TrackState.Retried : null;
        }
        catch (RocketMQResponseException)
        {
            // The account may not search these topics.
            return TrackState.Unknown;
        }

        async Task<bool> HasAsync(string topic) => (await FindAtAsync(address, topic, id, cancellationToken).ConfigureAwait(false))
            .Exists(copy => topic != TopicNames.Schedule
                || MessageProperties.Get(copy.Properties.Span, MessageProperties.RealTopic) == retry);
    }

    /// <summary>Returns the broker that now serves the group which stored the message.</summary>
    internal async Task<BrokerEndpoint> HolderOfAsync(MessageRecord message, CancellationToken cancellationToken)
    {
        var holders = await _calls.HoldersAsync(message.Topic, cancellationToken).ConfigureAwait(false);
        // Internal topics have no route.
        if (!holders.Nodes.Any(HasStored)) holders = await _calls.Views.ReadAsync(cancellationToken).ConfigureAwait(false);
        if (holders.Nodes.FirstOrDefault(HasStored) is { } own) return _calls.Serving(holders.Only([own.BrokerName])).Single();

        // The broker that stored it is down, so only the message itself shows which group has a copy of its log.
        var copies = await _calls.FromEachAsync(holders, async node =>
        {
            var copy = await GetAtAsync(node.Address, message.PhysicalOffset, cancellationToken).ConfigureAwait(false);
            return message.StoreHost.Equals(copy?.StoreHost) ? node : null;
        }).ConfigureAwait(false);
        return copies.OfType<BrokerEndpoint>().FirstOrDefault()
            ?? throw new RocketMQBrokerNotFoundException(string.Create(CultureInfo.InvariantCulture, $"{message.StoreHost}"));

        bool HasStored(BrokerEndpoint node) => IPEndPoint.TryParse(node.Address, out var at) && at.Equals(message.StoreHost);
    }

    private async Task<string> AnyClientAsync(string group, string brokerAddress, CancellationToken cancellationToken)
    {
        var clients = await _groups.GetConnectionsAsync(group, cancellationToken).ConfigureAwait(false);
        return clients?.Connections.FirstOrDefault()?.ClientId
            ?? throw new RocketMQResponseException(
                brokerAddress,
                RequestCode.ConsumeMessageDirectly,
                ResponseCode.ConsumerNotOnline,
                $"group {group} has no connected client"
            );
    }
}
