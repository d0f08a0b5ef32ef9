using Microsoft.Extensions.Logging;
using RocketAspire.Client.Callbacks;
using RocketAspire.Client.Common;
using RocketAspire.Client.Messages;
using RocketAspire.Client.Sending;
using RocketAspire.Client.Telemetry;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Client;

/// <summary>
/// Sends messages. Thread-safe; one producer per process is enough. A failed send throws an exception. A send whose message is stored but
/// not yet flushed or replicated returns a result with that status.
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
    private readonly Member _member;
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
        _member = new Member(group, _transactions);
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
    internal RocketMQException? Refusal => Client.Heartbeats.RefusalOf(_member.Group, isConsumer: false);

    /// <summary>
    /// Creates a producer. It connects to brokers when it sends the first message, so an unreachable cluster is reported only then. With a
    /// <see cref="RocketMQProducerOptions.TransactionChecker"/> it connects at once, in the background, to answer the brokers' checks.
    /// </summary>
    /// <exception cref="ArgumentException">The options contain neither name servers nor a client, or topics of transactions without a
    /// checker.</exception>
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
            producer.Client.Groups.Add(producer._member);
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

    /// <summary>Sends a message and waits until the broker has stored it as its flush and replication modes require.</summary>
    /// <exception cref="ArgumentException">Brokers don't accept such a message.</exception>
    /// <exception cref="RocketMQTopicNotFoundException">The topic doesn't exist, and no broker creates it.</exception>
    /// <exception cref="RocketMQNameServersUnavailableException">No name server answers, and the topic's route is unknown.</exception>
    /// <exception cref="RocketMQSendException">All attempts failed.</exception>
    /// <exception cref="RocketMQNotSupportedException">The broker would ignore the message's delay, priority or lite topic.</exception>
    /// <exception cref="RocketMQResponseException">A broker refused the message for a reason that applies to all brokers.</exception>
    /// <exception cref="OperationCanceledException">The caller cancelled the send; a broker may have stored the message.</exception>
    public ValueTask<SendResult> SendAsync(RocketMQMessage message, CancellationToken cancellationToken = default)
    {
        ThrowIfDisposed();
        return _dispatch.SendAsync(_packer.Pack(message), QueueChoice.For(message), SendKind.Normal, cancellationToken);
    }

    /// <summary>Sends a message to the given queue. Failed attempts are retried there only.</summary>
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
    /// Sends messages of one topic in one request. The broker stores all of them consecutively in one queue, or none, so they
    /// need the same sharding key. Use <see cref="RocketMQBatch"/> to split other sets.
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
    /// Sends a message that consumers receive only after its local part returns <see cref="TransactionState.Commit"/>. When the local part
    /// fails or returns <see cref="TransactionState.Unknown"/>, the broker asks <see cref="RocketMQProducerOptions.TransactionChecker"/>.
    /// </summary>
    /// <param name="message">The message; must not be delayed.</param>
    /// <param name="execute">The local part, which receives the message's id. It doesn't run when the half message isn't safely stored; the
    /// message is rolled back instead.</param>
    /// <param name="cancellationToken">Stops waiting; the broker then checks an open transaction.</param>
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
        packed.Properties.Add(new(MessageProperties.ProducerGroup, _member.Group));
        _transactions.BeginLocal(packed.Id);
        try
        {
            var half = await _dispatch.SendAsync(packed, QueueChoice.For(message), SendKind.Transaction, cancellationToken)
                .ConfigureAwait(false);
            _registration.Add(packed.Topic);
            var (state, error) = half.IsAcknowledged
                ? await ExecuteAsync(packed.Id, execute, cancellationToken).ConfigureAwait(false)
                : (TransactionState.Rollback, null);
            // The local part has run, so the broker must get its result even when the caller has cancelled.
            var isConfirmed = await _transactions.EndAsync(message, half, state, CancellationToken.None).ConfigureAwait(false);
            return new(half, state, isConfirmed, error);
        }
        finally
        {
            _transactions.EndLocal(packed.Id);
        }
    }

    /// <summary>Sends a request and waits for its reply.</summary>
    /// <param name="request">The message; its consumer replies with <see cref="ReplyAsync"/>.</param>
    /// <param name="timeout">The time from the call to the reply.</param>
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

    /// <summary>Replies to a request that a consumer received.</summary>
    /// <exception cref="ArgumentException">The message is not a request.</exception>
    /// <exception cref="RocketMQSendException">No broker could forward the reply; the requesting client may have stopped.</exception>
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
    /// Takes back a message with <see cref="RocketMQMessage.DeliverAt"/> or <see cref="RocketMQMessage.DeliverAfter"/> before its time.
    /// Brokers support it from 5.3.2 on, with <c>recallMessageEnable=true</c>.
    /// </summary>
    /// <param name="sent">The result of the message's send.</param>
    /// <param name="cancellationToken">Stops waiting; the broker may take back the message nevertheless.</param>
    /// <returns>The message's id.</returns>
    /// <exception cref="ArgumentException">The result contains no recall handle.</exception>
    /// <exception cref="RocketMQResponseException">The broker didn't take back the message, for example because its time has come.
    /// </exception>
    /// <exception cref="RocketMQBrokerNotFoundException">The broker that stores the message has no master.</exception>
    public ValueTask<string> RecallAsync(SendResult sent, CancellationToken cancellationToken = default) =>
        RecallAsync(
            sent.Queue.Topic,
            sent.RecallHandle ?? throw new ArgumentException(
                $"the broker gave no recall handle for message {sent.MessageId}: only messages with DeliverAt or DeliverAfter have one, "
                    + "and only from RocketMQ 5.3.2 on",
                nameof(sent)),
            cancellationToken);

    /// <param name="topic">The message's topic without its namespace.</param>
    /// <param name="recallHandle">The handle from <see cref="SendResult.RecallHandle"/>, which any producer can use.</param>
    /// <param name="cancellationToken">Stops waiting; the broker may take back the message nevertheless.</param>
    /// <exception cref="ArgumentException">The handle is damaged, or belongs to another topic.</exception>
    /// <inheritdoc cref="RecallAsync(SendResult, CancellationToken)"/>
    public ValueTask<string> RecallAsync(string topic, string recallHandle, CancellationToken cancellationToken = default)
    {
        ThrowIfDisposed();
        return _recall.RecallAsync(topic, recallHandle, cancellationToken);
    }

    /// <summary>Returns the topic's writable queues, sorted; empty when no name server knows the topic.</summary>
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
        Client.Groups.Remove(_member);
        await _transactions.DisposeAsync().ConfigureAwait(false);
        await Client.Heartbeats.UnregisterAsync(_member.Group, null, CancellationToken.None).ConfigureAwait(false);
        if (_ownsClient) await Client.DisposeAsync().ConfigureAwait(false);
    }

    private async ValueTask<(TransactionState State, Exception? Error)> ExecuteAsync(
        string id, Func<string, CancellationToken, ValueTask<TransactionState>> execute, CancellationToken cancellationToken)
    {
        try
        {
            return (await execute(id, cancellationToken).ConfigureAwait(false), null);
        }
        catch (Exception e)
        {
            Log.LocalTransactionFailed(_logger, id, e);
            return (TransactionState.Unknown, e);
        }
    }

    private void ThrowIfDisposed() => ObjectDisposedException.ThrowIf(Volatile.Read(ref _disposed) != 0, this);

    private sealed class Member(string group, TransactionResolver transactions) : IProducerMember
    {
        public string Group => group;

        public void CheckTransaction(TransactionCheck check) => transactions.EnqueueCheck(check);
    }
}
