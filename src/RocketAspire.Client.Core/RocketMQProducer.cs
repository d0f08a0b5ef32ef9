using Microsoft.Extensions.Logging;
using RocketAspire.Client.Common;
using RocketAspire.Client.Messages;
using RocketAspire.Client.Routing;
using RocketAspire.Client.Sending;
using RocketAspire.Client.Telemetry;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Client;

/// <summary>
/// Sends messages. Create it with <see cref="StartAsync"/>. It is thread-safe, so one producer per process is enough. A send throws unless
/// a broker acknowledges its message.
/// </summary>
public sealed class RocketMQProducer : IRocketMQProducer, IAsyncDisposable
{
    private readonly RocketMQProducerOptions _options;
    private readonly bool _ownsClient;
    private readonly ILogger _logger;
    private readonly MessagePacker _packer;
    private readonly MessageDispatch _dispatch;
    private readonly TransactionResolver _transactions;
    private readonly TransactionRegistration? _registration;
    private readonly RequestReply _requests;
    private readonly MessageRecall _recall;
    private readonly MessageTracer? _tracer;
    private int _disposed;

    private RocketMQProducer(RocketMQProducerOptions options)
    {
        (Client, _ownsClient) = options.OpenClient(maxMessageBytes: options.MaxMessageBytes);
        _logger = SafeLoggerFactory.Of(options.LoggerFactory ?? Client.LoggerFactory).CreateLogger<RocketMQProducer>();
        if (options.EnableMessageTrace)
        {
            _tracer = new MessageTracer(Client, options, "PRODUCE", _logger);
            options = options with { Observers = [.. options.Observers, _tracer] };
        }

        _options = options;
        var group = Namespaces.Wrap(options.Namespace, options.Group);
        _packer = new MessagePacker(options, Client.Ids, _logger);
        _dispatch = new MessageDispatch(Client, options, group, _logger);
        _transactions = new TransactionResolver(Client, options, group, _logger);
        if (options.TransactionChecker is not null) _registration = new TransactionRegistration(Client, options, group, _logger);
        _requests = new RequestReply(Client, options, _packer, _dispatch);
        _recall = new MessageRecall(Client, options.Namespace, group);
        Client.Heartbeats.HeartbeatCompleted += _dispatch.Faults.HeartbeatCompleted;
    }

    /// <summary>The client that this producer uses; consumers and other producers can share it.</summary>
    public RocketMQClient Client { get; }

    /// <summary>The producer group without its namespace.</summary>
    public string Group => _options.Group;

    /// <inheritdoc cref="RocketMQProducerOptions.Serializer"/>
    public IPayloadSerializer Serializer => _options.Serializer;

    /// <inheritdoc cref="RocketMQProducerOptions.MaxMessageBytes"/>
    internal int MaxMessageBytes => _options.MaxMessageBytes;

    /// <inheritdoc cref="TransactionRegistration.Problem"/>
    internal string? TransactionProblem => _registration?.Problem;

    /// <inheritdoc cref="Liveness.Heartbeats.RefusalOf"/>
    internal RocketMQException? Refusal => Client.Heartbeats.RefusalOf(_transactions.Group, isConsumer: false);

    /// <summary>
    /// Creates a producer. It connects to brokers when it sends the first message, so an unreachable cluster is reported only then. With a
    /// <see cref="RocketMQProducerOptions.TransactionChecker"/> it connects at once, in the background, to answer the brokers' checks.
    /// </summary>
    /// <exception cref="ArgumentException">
    /// The options contain neither name servers nor a client, or set <c>TransactionTopics</c> without a <c>TransactionChecker</c>.
    /// </exception>
    /// <exception cref="InvalidOperationException">The client already has a producer of this group.</exception>
    public static async ValueTask<RocketMQProducer> StartAsync(
        RocketMQProducerOptions options,
        CancellationToken cancellationToken = default
    )
    {
        cancellationToken.ThrowIfCancellationRequested();
        if (options is { TransactionTopics.Count: > 0, TransactionChecker: null })
            throw new ArgumentException("TransactionTopics have no effect without a TransactionChecker: set one", nameof(options));
        var producer = new RocketMQProducer(options);
        try
        {
            producer.Client.Groups.Add(producer._transactions);
        }
        catch
        {
            if (producer._ownsClient) await producer.Client.DisposeAsync().ConfigureAwait(false);
            throw;
        }

        // A shared client may already know brokers, which must learn about the new group.
        producer.Client.Heartbeats.SendSoon();
        producer._registration?.Start();
        return producer;
    }

    /// <summary>
    /// Sends a message and waits until a broker has stored it. Failed attempts are retried, for up to 10 seconds by default.
    /// </summary>
    /// <returns>The place of the message, which the broker has flushed and replicated as configured.</returns>
    /// <exception cref="ArgumentException">The message is invalid, for example because its body is empty or too large.</exception>
    /// <exception cref="RocketMQTopicNotFoundException">The topic doesn't exist, and no broker creates it.</exception>
    /// <exception cref="RocketMQNameServersUnavailableException">No name server answers, and the topic's route is unknown.</exception>
    /// <exception cref="RocketMQSendException">All attempts failed, the send timed out, or no broker acknowledged it.</exception>
    /// <exception cref="RocketMQNotSupportedException">The broker would ignore the message's delay, priority or lite topic.</exception>
    /// <exception cref="RocketMQResponseException">A broker refused the message for a reason that applies to all brokers.</exception>
    /// <exception cref="OperationCanceledException">The caller cancelled the send; a broker may have stored the message.</exception>
    /// <exception cref="ObjectDisposedException">The producer is disposed.</exception>
    public ValueTask<SendResult> SendAsync(RocketMQMessage message, CancellationToken cancellationToken = default)
    {
        ThrowIfDisposed();
        return _dispatch.SendAsync(_packer.Pack(message), QueueChoice.For(message), SendKind.Normal, cancellationToken);
    }

    /// <summary>
    /// Sends a message to the given queue, which must belong to the message's topic. Failed attempts are retried only on that queue.
    /// </summary>
    /// <inheritdoc cref="SendAsync(RocketMQMessage, CancellationToken)"/>
    public ValueTask<SendResult> SendAsync(RocketMQMessage message, MessageQueue queue, CancellationToken cancellationToken = default)
    {
        ThrowIfDisposed();
        if (queue.Topic != message.Topic)
            throw new ArgumentException($"the queue belongs to topic {queue.Topic}, the message to {message.Topic}", nameof(queue));
        if (message.Priority is not null)
        {
            throw new ArgumentException(
                "the broker selects the queue of a message with a Priority: send it without a queue", nameof(queue));
        }
        if (message.LiteTopic is not null)
            throw new ArgumentException("the LiteTopic selects the queue of its messages: send it without a queue", nameof(queue));
        return _dispatch.SendAsync(_packer.Pack(message), QueueChoice.Of(queue), SendKind.Normal, cancellationToken);
    }

    /// <summary>
    /// Sends several messages in one request. The broker stores all of them consecutively in one queue, or none of them. They must have the
    /// same topic and sharding key. <see cref="RocketMQBatch.Split"/> divides other lists into valid batches.
    /// </summary>
    /// <inheritdoc cref="SendAsync(RocketMQMessage, CancellationToken)"/>
    public ValueTask<SendResult> SendBatchAsync(IReadOnlyList<RocketMQMessage> messages, CancellationToken cancellationToken = default)
    {
        ThrowIfDisposed();
        return _dispatch.SendAsync(
            _packer.Pack(messages),
            messages.Count == 0 ? QueueChoice.InTurn : QueueChoice.For(messages[0]),
            SendKind.Batch,
            cancellationToken
        );
    }

    /// <summary>
    /// Sends a message without waiting for a response, so that the result is unknown. The producer tries another broker only when the
    /// connection fails.
    /// </summary>
    /// <returns>The message's id (UNIQ_KEY).</returns>
    /// <inheritdoc cref="SendAsync(RocketMQMessage, CancellationToken)"/>
    public async ValueTask<string> SendOnewayAsync(RocketMQMessage message, CancellationToken cancellationToken = default)
    {
        ThrowIfDisposed();
        var packed = _packer.Pack(message);
        await _dispatch.SendAsync(packed, QueueChoice.For(message), SendKind.Oneway, cancellationToken).ConfigureAwait(false);
        return packed.Id;
    }

    /// <summary>
    /// Sends a transactional message. The broker first stores it hidden from consumers (a half message), and then
    /// <paramref name="execute"/> runs your local transaction. Consumers receive the message only after
    /// <see cref="TransactionState.Commit"/>. If <paramref name="execute"/> throws or returns <see cref="TransactionState.Unknown"/>, the
    /// broker later asks the <see cref="RocketMQProducerOptions.TransactionChecker"/>.
    /// </summary>
    /// <param name="message">The message. It must not have a delay, a priority or a Lite topic.</param>
    /// <param name="execute">
    /// The local transaction, which receives the message id. Its exception reaches the caller. It runs only after a broker has
    /// acknowledged the half message.
    /// </param>
    /// <param name="cancellationToken">Cancels the wait. The broker later checks a transaction that was left open.</param>
    /// <exception cref="InvalidOperationException">The options contain no <see
    /// cref="RocketMQProducerOptions.TransactionChecker"/>.</exception>
    /// <inheritdoc cref="SendAsync(RocketMQMessage, CancellationToken)"/>
    public async ValueTask<TransactionResult> SendInTransactionAsync(
        RocketMQMessage message,
        Func<string, CancellationToken, ValueTask<TransactionState>> execute,
        CancellationToken cancellationToken = default
    )
    {
        ThrowIfDisposed();
        if (_registration is null)
        {
            throw new InvalidOperationException(
                "transactions need a TransactionChecker in the producer's options, which answers brokers' checks"
            );
        }
        if (message.DelayLevel is not null || message.DeliverAt is not null || message.DeliverAfter is not null)
            throw new ArgumentException("a transactional message can't be delayed", nameof(message));
        if (message.Priority is not null) throw new ArgumentException("a transactional message can't have a priority", nameof(message));
        if (message.LiteTopic is not null) throw new ArgumentException("a transactional message can't have a lite topic", nameof(message));
        var packed = _packer.Pack(message);
        packed.SysFlag |= MessageSysFlag.TransactionPrepared;
        packed.Properties.Add(new(MessageProperties.TransactionPrepared, "true"));
        packed.Properties.Add(new(MessageProperties.ProducerGroup, _transactions.Group));
        _transactions.BeginLocal(packed.Id);
        try
        {
            var half = await SendHalfAsync(message, packed, _registration, cancellationToken).ConfigureAwait(false);
            var state = TransactionState.Unknown;
            bool isConfirmed;
            try
            {
                state = await execute(packed.Id, cancellationToken).ConfigureAwait(false);
            }
            finally
            {
                // The local part has run, so the broker must get its result even when the caller has cancelled.
                isConfirmed = await _transactions.EndAsync(message, half, state, CancellationToken.None).ConfigureAwait(false);
            }

            return new(half, state, isConfirmed);
        }
        finally
        {
            _transactions.EndLocal(packed.Id);
        }
    }

    /// <summary>Sends a message as a request and waits for a consumer's reply.</summary>
    /// <param name="request">The message. Its consumer replies with <see cref="ReplyAsync"/>.</param>
    /// <param name="timeout">The time limit for sending the request and receiving the reply.</param>
    /// <returns>The reply.</returns>
    /// <exception cref="RocketMQRequestTimeoutException">No reply arrived in time.</exception>
    /// <inheritdoc cref="SendAsync(RocketMQMessage, CancellationToken)"/>
    public ValueTask<RocketMQReceivedMessage> RequestAsync(
        RocketMQMessage request,
        TimeSpan timeout,
        CancellationToken cancellationToken = default
    )
    {
        ThrowIfDisposed();
        return _requests.RequestAsync(request, timeout, cancellationToken);
    }

    /// <summary>Sends the reply to a message that was sent with <see cref="RequestAsync"/>.</summary>
    /// <param name="request">The request as the consumer received it.</param>
    /// <param name="body">The body of the reply.</param>
    /// <exception cref="ArgumentException">The message is not a request.</exception>
    /// <exception cref="RocketMQSendException">No broker could forward the reply; the requesting client may have stopped.</exception>
    /// <exception cref="ObjectDisposedException">The producer is disposed.</exception>
    public ValueTask<SendResult> ReplyAsync(
        RocketMQReceivedMessage request,
        ReadOnlyMemory<byte> body,
        CancellationToken cancellationToken = default
    )
    {
        ThrowIfDisposed();
        return _requests.ReplyAsync(request, body, cancellationToken);
    }

    /// <summary>
    /// Cancels a scheduled message (one with <see cref="RocketMQMessage.DeliverAt"/> or <see cref="RocketMQMessage.DeliverAfter"/>) before
    /// it is delivered. Brokers need version 5.3.2 or later and <c>recallMessageEnable=true</c>.
    /// </summary>
    /// <param name="sent">The result of the message's send.</param>
    /// <param name="cancellationToken">Cancels the wait. The broker may still recall the message.</param>
    /// <returns>The message's id.</returns>
    /// <exception cref="ArgumentException">The result contains no recall handle.</exception>
    /// <exception cref="RocketMQResponseException">The broker didn't recall the message, for example because it is already due.</exception>
    /// <exception cref="RocketMQBrokerNotFoundException">The broker that stores the message has no master.</exception>
    /// <exception cref="RocketMQBrokersUnavailableException">The broker doesn't answer. It may have recalled the message.</exception>
    /// <exception cref="ObjectDisposedException">The producer is disposed.</exception>
    public ValueTask<string> RecallAsync(SendResult sent, CancellationToken cancellationToken = default) =>
        RecallAsync(
            sent.Queue.Topic,
            sent.RecallHandle ?? throw new ArgumentException(
                $"the broker gave no recall handle for message {sent.MessageId}: only messages with DeliverAt or DeliverAfter have one, "
                    + "and only from RocketMQ 5.3.2 on",
                nameof(sent)),
            cancellationToken);

    /// <summary>
    /// Cancels a scheduled message before it is delivered, using a stored recall handle. Brokers need version 5.3.2 or later and
    /// <c>recallMessageEnable=true</c>.
    /// </summary>
    /// <param name="topic">The message's topic without its namespace.</param>
    /// <param name="recallHandle">The handle from <see cref="SendResult.RecallHandle"/>, which any producer can use.</param>
    /// <param name="cancellationToken">Cancels the wait. The broker may still recall the message.</param>
    /// <exception cref="ArgumentException">The handle is damaged, or belongs to another topic.</exception>
    /// <inheritdoc cref="RecallAsync(SendResult, CancellationToken)"/>
    public ValueTask<string> RecallAsync(string topic, string recallHandle, CancellationToken cancellationToken = default)
    {
        ThrowIfDisposed();
        return Failures.WrapTransportAsync(_recall.RecallAsync(topic, recallHandle, cancellationToken));
    }

    /// <summary>Returns the topic's writable queues, sorted. The list is empty if no name server knows the topic.</summary>
    /// <exception cref="RocketMQNameServersUnavailableException">No name server answers, and the topic's route is unknown.</exception>
    public async ValueTask<IReadOnlyList<MessageQueue>> GetQueuesAsync(string topic, CancellationToken cancellationToken = default)
    {
        var queues = await Client.Routes.GetAsync(Namespaces.Wrap(_options.Namespace, topic), cancellationToken).ConfigureAwait(false);
        return queues is null ? [] : [.. queues.Writable.Select(queue => queue with { Topic = topic })];
    }

    /// <summary>
    /// Waits up to <see cref="RocketMQEndpointOptions.StopGrace"/> for running sends and unregisters the producer at the brokers.
    /// </summary>
    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _disposed, 1) != 0) return;
        try
        {
            await _dispatch.EndAsync().WaitAsync(_options.StopGrace, Client.Time).ConfigureAwait(false);
        }
        catch (TimeoutException)
        {
            Log.SendsUnfinished(_logger, Group, _dispatch.InFlight, (long)_options.StopGrace.TotalMilliseconds);
        }

        if (_tracer is not null) await _tracer.DisposeAsync().ConfigureAwait(false);
        Client.Heartbeats.HeartbeatCompleted -= _dispatch.Faults.HeartbeatCompleted;
        if (_registration is not null) await _registration.DisposeAsync().ConfigureAwait(false);
        Client.Groups.Remove(_transactions);
        await _transactions.DisposeAsync().ConfigureAwait(false);
        await Client.Heartbeats.UnregisterAsync(_transactions.Group, null, CancellationToken.None).ConfigureAwait(false);
        if (_ownsClient) await Client.DisposeAsync().ConfigureAwait(false);
    }

    /// <summary>The broker groups in a topic's route, and whether others that have left it still keep their sharding keys.</summary>
    internal (List<KeyedGroup> Groups, bool HasOthers) GroupsOf(string topic)
    {
        var name = Namespaces.Wrap(_options.Namespace, topic);
        return ([.. Client.Routes.KeyedGroupsOf(name)], Client.Routes.MissingFrom(name).Any());
    }

    /// <inheritdoc cref="TopicRoutes.Expect"/>
    internal void ExpectGroups(string topic, IReadOnlyList<KeyedGroup> groups) =>
        Client.Routes.Expect(Namespaces.Wrap(_options.Namespace, topic), groups);

    /// <summary>Rolls back the copies that brokers haven't acknowledged, which a check would otherwise commit as duplicates.</summary>
    private async ValueTask<SendResult> SendHalfAsync(
        RocketMQMessage message, OutgoingMessage packed, TransactionRegistration registration, CancellationToken cancellationToken)
    {
        try
        {
            var half = await _dispatch.SendAsync(packed, QueueChoice.For(message), SendKind.Transaction, cancellationToken)
                .ConfigureAwait(false);
            registration.Add(packed.Topic);
            return half;
        }
        finally
        {
            foreach (var copy in packed.Abandoned)
            {
                registration.Add(packed.Topic);
                await _transactions.EndAsync(message, copy.Without(_options.Namespace), TransactionState.Rollback, CancellationToken.None)
                    .ConfigureAwait(false);
            }
        }
    }

    /// <inheritdoc cref="SendInterception.BeforeStoring"/>
    internal RocketMQMessage BeforeStoring(RocketMQMessage message) => SendInterception.BeforeStoring(_options, message, _logger);

    private void ThrowIfDisposed() => ObjectDisposedException.ThrowIf(Volatile.Read(ref _disposed) != 0, this);
}
