using Microsoft.Extensions.Logging;
using RocketAspire.Client.Common;
using RocketAspire.Client.Consuming;
using RocketAspire.Client.Messages;
using RocketAspire.Client.Popping;
using RocketAspire.Client.Telemetry;

namespace RocketAspire.Client;

/// <summary>
/// Consumes messages by passing them to a handler, concurrently or in order. Create it with <see cref="StartAsync"/>. Delivery is at least
/// once: a message can be delivered again after a failure, a failover or a change of the group's members.
/// </summary>
public sealed class RocketMQConsumer : IAsyncDisposable
{
    private readonly RocketMQConsumerOptions _options;
    private readonly ILogger _logger;
    private readonly IConsumption _consumption;
    private readonly GroupSession _session;
    private readonly MessageHandler _handler;
    private readonly MessageTracer? _tracer;
    private int _disposed;

    private RocketMQConsumer(
        RocketMQConsumerOptions options,
        Func<IReadOnlyList<RocketMQReceivedMessage>, CancellationToken, ValueTask<ConsumeResult>> handle,
        bool takesBatches,
        RocketMQClient client,
        bool ownsClient
    )
    {
        _logger = SafeLoggerFactory.Of(options.LoggerFactory ?? client.LoggerFactory).CreateLogger<RocketMQConsumer>();
        IgnoredOptions.Report(options, takesBatches, _logger);
        if (!takesBatches) options = options with { ConsumeBatchSize = 1 };
        if (options.EnableMessageTrace)
        {
            _tracer = new MessageTracer(client, options, "CONSUME", _logger);
            options = options with { Observers = [.. options.Observers, _tracer] };
        }

        if (options.SynchronousHandlers)
        {
            var threads = new HandlerThreads(options.Group);
            var call = handle;
            handle = (messages, token) => new ValueTask<ConsumeResult>(threads.RunAsync(() => call(messages, token)));
        }

        _options = options;
        var group = Namespaces.Wrap(options.Namespace, options.Group);
        var handler = _handler = new MessageHandler(client, options, group, handle, _logger);
        _consumption = options.Pop
            ? new PopConsumption(client, ownsClient, options, group, handler, OnOverloadChangedAsync, _logger)
            : new QueueConsumption(client, ownsClient, options, group, handler, OnOverloadChangedAsync, _logger);
        _session = _consumption.Session;
        handler.Order = _session.Order;
    }

    /// <summary>The client that this consumer uses; producers and other consumers can share it.</summary>
    public RocketMQClient Client => _session.Client;

    /// <summary>The consumer group without its namespace.</summary>
    public string Group => _options.Group;

    /// <summary>
    /// The queues that are currently assigned to this consumer, including those of the retry topic. In pop mode, the members of a group
    /// share the queues, so the list holds all queues that the consumer reads.
    /// </summary>
    public IReadOnlyList<MessageQueue> Assignment => [.. _session.Assignment.Order()];

    /// <summary>Whether <see cref="Pause"/> has paused the whole consumer.</summary>
    public bool IsPaused => _session.Pauses.All;

    /// <summary>
    /// The assigned queues that are paused by <see cref="Pause"/>, <see cref="PauseTopics"/> or <see cref="PauseQueues"/>.
    /// </summary>
    public IReadOnlyList<MessageQueue> PausedQueues => [.. _session.Assignment.Where(_session.Pauses.Covers).Order()];

    /// <summary>
    /// The number of handler calls that have exceeded <see cref="RocketMQConsumerOptions.ConsumeTimeout"/> and are still running. The
    /// consumer continues without them, but they keep their resources. The health check reports them.
    /// </summary>
    public int HungHandlers => _consumption.Hung.Count;

    internal IReadOnlyList<RocketMQReceivedMessage> Hung => _consumption.Hung;

    /// <inheritdoc cref="DuplicateIdWatch.Found"/>
    internal string? DuplicateId => (_session as ConsumerSession)?.DuplicateId;

    /// <inheritdoc cref="GroupSession.Refusal"/>
    internal RocketMQException? Refusal => _session.Refusal;

    internal int Concurrency => _options.Concurrency;

    /// <inheritdoc cref="GroupSession.Readings"/>
    internal IEnumerable<(string Topic, RocketMQException? Refusal)> Readings => _session.Readings;

    internal ICollection<ConsumerQueue> Queues => (_session as ConsumerSession)?.Queues.All ?? [];

    /// <summary>
    /// Creates a consumer, joins its group and starts passing messages to the handler. If a topic doesn't exist yet, the consumer starts
    /// reading it once it does. Dispose the consumer to stop it.
    /// </summary>
    /// <param name="options">The consumer's settings.</param>
    /// <param name="handler">Receives each message on the thread pool and should not block. Its token is cancelled when the handler exceeds
    /// its timeout, or when the consumer stops and can't wait any longer.</param>
    /// <exception cref="ArgumentException">There is no subscription, a topic occurs twice, options contradict each other, or they
    /// contain neither name servers nor a client.</exception>
    /// <exception cref="RocketMQNotSupportedException">The consumer pops, and a broker or a proxy doesn't offer that.</exception>
    /// <exception cref="RocketMQNameServersUnavailableException">No name server answers.</exception>
    /// <exception cref="RocketMQResponseException">A broker doesn't support a subscription's filter.</exception>
    /// <exception cref="InvalidOperationException">The client already has a consumer of this group.</exception>
    /// <exception cref="IOException">The offset file can't be read. A damaged file causes only a log entry.</exception>
    public static ValueTask<RocketMQConsumer> StartAsync(
        RocketMQConsumerOptions options,
        Func<RocketMQReceivedMessage, CancellationToken, ValueTask<ConsumeResult>> handler,
        CancellationToken cancellationToken = default
    ) => StartCoreAsync(options, (messages, token) => handler(messages[0], token), takesBatches: false, cancellationToken);

    /// <summary>
    /// Starts a consumer like <see cref="StartAsync"/>, but passes up to <see cref="RocketMQConsumerOptions.ConsumeBatchSize"/> messages of
    /// one queue to each handler call. That option is 1 by default, so raise it. The handler's result applies to the whole batch.
    /// </summary>
    /// <inheritdoc cref="StartAsync"/>
    public static ValueTask<RocketMQConsumer> StartBatchAsync(
        RocketMQConsumerOptions options,
        Func<IReadOnlyList<RocketMQReceivedMessage>, CancellationToken, ValueTask<ConsumeResult>> handler,
        CancellationToken cancellationToken = default
    ) => StartCoreAsync(options, handler, takesBatches: true, cancellationToken);

    /// <summary>
    /// Waits until this consumer has been assigned its queues for all subscribed topics and has determined its start offsets. Messages that
    /// are sent afterwards are not missed, regardless of <see cref="RocketMQConsumerOptions.ConsumeFromWhere"/>. If you start several
    /// members of a group, wait for each of them.
    /// </summary>
    /// <remarks>
    /// While a queue's start or lock depends on a broker that doesn't answer, the wait lasts until that broker returns or the name servers
    /// remove it. The consumer logs a warning, and reads its other queues meanwhile.
    /// </remarks>
    /// <exception cref="RocketMQResponseException">
    /// A broker has refused the account for five request timeouts (15 s by default). The consumer keeps trying, so you can wait again.
    /// </exception>
    /// <exception cref="OperationCanceledException">The caller cancelled, or the consumer was disposed.</exception>
    public Task WaitUntilAssignedAsync(CancellationToken cancellationToken = default) => _session.WaitUntilAssignedAsync(cancellationToken);

    /// <summary>
    /// Subscribes to another topic, or changes the filter of a subscribed one. All members of the group need the same subscriptions.
    /// </summary>
    /// <exception cref="RocketMQNameServersUnavailableException">No name server answers.</exception>
    /// <exception cref="RocketMQResponseException">A broker doesn't support the subscription's filter.</exception>
    public ValueTask SubscribeAsync(TopicSubscription subscription, CancellationToken cancellationToken = default)
    {
        _options.Routes?.Subscribing(subscription);
        return _session.SubscribeAsync([SubscriptionBuilder.Build(subscription, _options.Namespace, Client.Time)], cancellationToken);
    }

    /// <summary>
    /// Ends the subscription to a topic. The group's progress stays at the brokers, so that a later subscription continues there. Retries
    /// of earlier messages still arrive.
    /// </summary>
    /// <param name="topic">The topic without its namespace.</param>
    /// <param name="cancellationToken">Stops waiting for the brokers.</param>
    /// <returns>True if the subscription was removed, or false if the consumer had none for the topic.</returns>
    public ValueTask<bool> UnsubscribeAsync(string topic, CancellationToken cancellationToken = default) =>
        _session.UnsubscribeAsync(Wire(topic), cancellationToken);

    /// <summary>
    /// Stops fetching and delivering messages until you call <see cref="Resume"/>. Use it while a dependency is down, so that failing
    /// handlers don't move the backlog to the dead letter topic. Running handlers finish. The consumer stays in its group and keeps its
    /// queues. In pop mode, it returns the messages that no handler has started to the group.
    /// </summary>
    public void Pause()
    {
        _session.Pauses.All = true;
        Paused("all queues");
    }

    /// <summary>Resumes the consumer after <see cref="Pause"/>. Topics and queues that were paused separately stay paused.</summary>
    public void Resume()
    {
        _session.Pauses.All = false;
        Resumed("all queues");
    }

    /// <summary>Stops delivering messages of these topics, including their retries, until you call <see cref="ResumeTopics"/>.</summary>
    /// <param name="topics">The topics without their namespace.</param>
    public void PauseTopics(params string[] topics)
    {
        _session.Pauses.Set(topics.Select(Wire), paused: true);
        WarnOfUnsubscribed(topics);
        Paused(string.Join(", ", topics));
    }

    /// <summary>
    /// Resumes topics that <see cref="PauseTopics"/> paused. It ignores other topics, and doesn't end a pause of single queues or of the
    /// whole consumer.
    /// </summary>
    /// <inheritdoc cref="PauseTopics"/>
    public void ResumeTopics(params string[] topics)
    {
        _session.Pauses.Set(topics.Select(Wire), paused: false);
        Resumed(string.Join(", ", topics));
    }

    /// <summary>
    /// Stops delivering messages of these queues until you call <see cref="ResumeQueues"/>, even if a queue is assigned only later. Retries
    /// arrive in the queues of the retry topic, which <see cref="Assignment"/> also lists.
    /// </summary>
    public void PauseQueues(params MessageQueue[] queues)
    {
        _session.Pauses.Set(queues.Select(Wire), paused: true);
        WarnOfUnsubscribed(queues.Select(static queue => queue.Topic));
        Paused(string.Join(", ", queues.AsEnumerable()));
    }

    /// <summary>
    /// Resumes queues that <see cref="PauseQueues"/> paused. It ignores other queues. A queue stays paused while its topic or the whole
    /// consumer is paused.
    /// </summary>
    public void ResumeQueues(params MessageQueue[] queues)
    {
        _session.Pauses.Set(queues.Select(Wire), paused: false);
        Resumed(string.Join(", ", queues.AsEnumerable()));
    }

    /// <summary>
    /// Stops fetching, waits for running handlers, stores the progress and leaves the group. After
    /// <see cref="RocketMQEndpointOptions.StopGrace"/>, it cancels the handlers' tokens and waits one more second. The messages of
    /// cancelled handlers are delivered to the group again and don't become dead letters.
    /// </summary>
    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _disposed, 1) != 0) return;
        _handler.IsStopping = true;
        var left = await _consumption.StopAsync().ConfigureAwait(false);
        if (left.Count > 0) Log.HandlersUnfinished(_logger, Group, left.Count, string.Join(", ", left.Take(20)));
        if (_tracer is not null) await _tracer.DisposeAsync().ConfigureAwait(false);
        await _consumption.LeaveAsync().ConfigureAwait(false);
    }

    private string Wire(string topic) => Namespaces.Wrap(_options.Namespace, topic);

    private MessageQueue Wire(MessageQueue queue) => queue with { Topic = Wire(queue.Topic) };

    private void WarnOfUnsubscribed(IEnumerable<string> topics)
    {
        foreach (var topic in topics.Distinct().Where(topic => _session.SubscriptionOf(Wire(topic)) is null))
            Log.UnknownTopicPaused(_logger, Group, topic);
    }

    private void Paused(string what)
    {
        Log.ConsumerPaused(_logger, Group, what);
        _consumption.PausesChanged();
    }

    private void Resumed(string what)
    {
        Log.ConsumerResumed(_logger, Group, what);
        _consumption.PausesChanged();
    }

    private Task OnOverloadChangedAsync(bool isOverloaded)
    {
        if (isOverloaded)
        {
            Log.HandlersHung(_logger, Group, HungHandlers);
            return _session.SuspendMembershipAsync();
        }

        Log.MembershipResumed(_logger, Group);
        return _session.ResumeMembershipAsync();
    }

    private static async ValueTask<RocketMQConsumer> StartCoreAsync(
        RocketMQConsumerOptions options,
        Func<IReadOnlyList<RocketMQReceivedMessage>, CancellationToken, ValueTask<ConsumeResult>> handler,
        bool takesBatches,
        CancellationToken cancellationToken
    )
    {
        IgnoredOptions.CheckStart(options);
        var (client, owned) = options.OpenClient();
        RocketMQConsumer? consumer = null;
        try
        {
            consumer = new RocketMQConsumer(options, handler, takesBatches, client, owned);
            consumer._session.Pauses.All = options.StartPaused;
            await consumer._session.StartAsync(cancellationToken).ConfigureAwait(false);
            consumer._consumption.Start();
            return consumer;
        }
        catch
        {
            if (consumer?._tracer is { } tracer) await tracer.DisposeAsync().ConfigureAwait(false);
            if (owned) await client.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }
}
