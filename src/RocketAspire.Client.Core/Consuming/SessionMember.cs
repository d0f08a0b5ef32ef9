using System.Globalization;
using RocketAspire.Protocol;
using RocketAspire.Protocol.Bodies;

namespace RocketAspire.Client.Consuming;

/// <summary>Passes one message to the handler, independently of the queues.</summary>
internal delegate ValueTask<(ConsumeResult Result, Exception? Error)> DirectHandler(
    RocketMQReceivedMessage message,
    CancellationToken cancellationToken
);

/// <summary>Answers the requests of brokers and tools about a consumer.</summary>
internal abstract class SessionMember(GroupSession session, DirectHandler? direct)
{
    private readonly long _startedMs = session.Client.Time.GetUtcNow().ToUnixTimeMilliseconds();

    public string Group => session.Settings.Group;

    public ConsumerData Describe() => new()
    {
        GroupName = Group,
        ConsumeType = session.Settings.ConsumeType,
        MessageModel = session.Settings.Model == MessageModel.Clustering ? "CLUSTERING" : "BROADCASTING",
        ConsumeFromWhere = session.Settings.Fetch.From switch
        {
            ConsumeFromWhere.FirstOffset => "CONSUME_FROM_FIRST_OFFSET",
            ConsumeFromWhere.Timestamp => "CONSUME_FROM_TIMESTAMP",
            _ => "CONSUME_FROM_LAST_OFFSET",
        },
        Subscriptions = [.. session.Subscriptions],
    };

    /// <summary>A client joined or left the group. Must return without waiting.</summary>
    public void GroupChanged() => session.Rebalance();

    public abstract ValueTask ResetOffsetsAsync(
        string topic, IReadOnlyDictionary<MessageQueue, long> offsets, CancellationToken cancellationToken);

    public virtual IReadOnlyDictionary<MessageQueue, long> Offsets(string topic) => new Dictionary<MessageQueue, long>();

    /// <summary>Another member of an exclusive group has taken the Lite topic over. Must return without waiting.</summary>
    public virtual void LiteTopicLost(string liteTopic)
    {
    }

    public ConsumerRunningInfo RunningInfo() =>
        new()
        {
            Properties = new Dictionary<string, string>
            {
                ["PROP_CLIENT_VERSION"] = RocketMQVersion.CurrentName,
                ["PROP_CONSUMEORDERLY"] = session.Order.IsOrdered ? "true" : "false",
                ["PROP_CONSUMER_START_TIMESTAMP"] = _startedMs.ToString(CultureInfo.InvariantCulture),
                ["PROP_CONSUME_TYPE"] = session.Settings.ConsumeType,
                ["PROP_NAMESERVER_ADDR"] = string.Join(';', session.Client.Connection.NameServers),
                ["PROP_THREADPOOL_CORE_SIZE"] = session.Settings.Concurrency.ToString(CultureInfo.InvariantCulture),
                ["clientLanguage"] = "DOTNET",
                [DuplicateIdWatch.Key] = session.Client.Number,
            },
            Subscriptions = [.. session.Subscriptions.OrderBy(static subscription => subscription.Topic, StringComparer.Ordinal)],
            Queues = [.. QueueInfos().Select(static queue => KeyValuePair.Create(queue.Name, queue.Info))],
            Status = session.Counters.Read(),
        };

    /// <returns>Null: this kind of consumer has no handler.</returns>
    public async ValueTask<ConsumeMessageDirectlyResult?> ConsumeDirectlyAsync(
        MessageRecord record,
        string brokerName,
        CancellationToken cancellationToken
    )
    {
        if (direct is null) return null;
        var started = session.Client.Time.GetTimestamp();
        var message = new RocketMQReceivedMessage(record, brokerName, session.Settings.Fetch.Namespace);
        // The caller is the broker connection's reader, which a blocking handler would stop.
        var (result, error) = await Task.Run(() => direct(message, cancellationToken).AsTask(), cancellationToken).ConfigureAwait(false);
        var outcome = error is not null ? "CR_THROW_EXCEPTION" : result.Action == ConsumeAction.Success ? "CR_SUCCESS" : "CR_LATER";
        var tookMs = (long)session.Client.Time.GetElapsedTime(started).TotalMilliseconds;
        return new(
            session.Order.IsOrdered,
            AutoCommit: true,
            outcome,
            error is null ? null : $"{error.GetType().Name}: {error.Message}",
            tookMs
        );
    }

    /// <summary>The assigned queues, in their order.</summary>
    protected virtual IEnumerable<(MessageQueue Name, ProcessQueueInfo Info)> QueueInfos() => [];
}
