using System.Runtime.CompilerServices;
using Microsoft.Extensions.Logging;
using RocketAspire.Client.Common;
using RocketAspire.Client.Consuming;
using RocketAspire.Client.Popping;
using RocketAspire.Client.Telemetry;
using RocketAspire.Remoting;

namespace RocketAspire.Client;

/// <summary>
/// Receives messages on request. You settle each message by completing it, retrying it or moving it to the dead letter topic. A received
/// message is hidden from the rest of the group for the invisible time, and is delivered again unless you settle it. Requires direct
/// connections to RocketMQ 5 brokers. The class is thread-safe.
/// </summary>
public sealed class RocketMQReceiver : IRocketMQReceiver, IAsyncDisposable
{
    private static readonly TimeSpan DefaultWait = TimeSpan.FromSeconds(30);

    private readonly RocketMQReceiverOptions _options;
    private readonly ILogger _logger;
    private readonly PopSession _session;
    private readonly PopSettlement _settlement;
    private readonly PopCollector _collector;
    private readonly ObserverSet _observers;
    private readonly SemaphoreSlim _joining = new(1, 1);
    private readonly CancellationTokenSource _stop = new();
    private readonly bool _ownsClient;
    private volatile bool _hasJoined;
    private RocketMQException? _joinRefusal;
    private int _disposed;

    private RocketMQReceiver(RocketMQReceiverOptions options, RocketMQClient client, bool ownsClient)
    {
        (_options, _ownsClient) = (options, ownsClient);
        _logger = SafeLoggerFactory.Of(options.LoggerFactory ?? client.LoggerFactory).CreateLogger<RocketMQReceiver>();
        IgnoredOptions.Report(options, _logger);
        _observers = new ObserverSet(options, _logger);
        _collector = new PopCollector(() => _session!, () => _settlement!);
        _session = new PopSession(client, ownsClient, ConsumerSessionSettings.Of(options), _collector, direct: null, _logger);
        _settlement = new PopSettlement(_session, options.MaxReconsumeTimes, _logger);
    }

    /// <summary>The client that this receiver uses; producers and consumers of other groups can share it.</summary>
    public RocketMQClient Client => _session.Client;

    /// <summary>The consumer group without its namespace.</summary>
    public string Group => _options.Group;

    /// <summary>
    /// The Lite topics that this receiver subscribes to. In an exclusive group, a Lite topic leaves this set when another member subscribes
    /// to it.
    /// </summary>
    public IReadOnlySet<string> LiteTopics => _session.Lite?.Names ?? new HashSet<string>();

    /// <summary>Why a broker refuses the group for a cause that doesn't pass by itself; null: none does.</summary>
    internal RocketMQException? Refusal => _hasJoined ? _session.Refusal : _joinRefusal;

    /// <inheritdoc cref="GroupSession.Readings"/>
    internal IEnumerable<(string Topic, RocketMQException? Refusal)> Readings => _session.Readings;

    /// <summary>
    /// Creates a receiver, joins its group and determines where a new group starts, so that messages sent afterwards are not missed. If a
    /// topic doesn't exist yet, the receiver starts reading it once it does.
    /// </summary>
    /// <exception cref="ArgumentException">The options contradict each other, or contain neither name servers nor a client.</exception>
    /// <exception cref="RocketMQNotSupportedException">A broker or proxy doesn't support pop mode or Lite topics.</exception>
    /// <exception cref="RocketMQNameServersUnavailableException">No name server answers.</exception>
    /// <exception cref="RocketMQResponseException">A broker refuses a filter, or the group can't read these Lite topics.</exception>
    /// <exception cref="InvalidOperationException">The client already has a consumer of this group.</exception>
    public static async ValueTask<RocketMQReceiver> StartAsync(
        RocketMQReceiverOptions options, CancellationToken cancellationToken = default)
    {
        var receiver = Create(options);
        try
        {
            await receiver.JoinAsync(cancellationToken).ConfigureAwait(false);
            return receiver;
        }
        catch
        {
            await receiver.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>
    /// Waits for messages and returns as soon as at least one is available. Settle each of them, for example with
    /// <see cref="CompleteAsync"/>.
    /// </summary>
    /// <param name="maxMessages">
    /// The maximum number of messages. The default is 1. Take only as many as you can settle within the invisible time.
    /// </param>
    /// <param name="maxWait">
    /// How long to wait. The default is 30 seconds. Zero returns only messages that are available now, and
    /// <see cref="Timeout.InfiniteTimeSpan"/> waits without limit.
    /// </param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <returns>The messages, or an empty list if none arrived in time.</returns>
    /// <exception cref="RocketMQException">All brokers refuse the receiver, or none could be reached during the wait.</exception>
    /// <exception cref="ObjectDisposedException">The receiver is disposed.</exception>
    /// <exception cref="ArgumentOutOfRangeException">
    /// <paramref name="maxMessages"/> is less than 1, or <paramref name="maxWait"/> is negative and not infinite.
    /// </exception>
    public async ValueTask<IReadOnlyList<RocketMQReceivedMessage>> ReceiveAsync(
        int maxMessages = 1, TimeSpan? maxWait = null, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(maxMessages, 1);
        var wait = maxWait == Timeout.InfiniteTimeSpan ? TimeSpan.MaxValue : maxWait ?? DefaultWait;
        ArgumentOutOfRangeException.ThrowIfLessThan(wait, TimeSpan.Zero, nameof(maxWait));
        var started = Client.Time.GetTimestamp();
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, _stop.Token);
        try
        {
            if (BuildStep.IsRunning)
            {
                await Task.Delay(wait < DefaultWait ? wait : DefaultWait, ended.Token).ConfigureAwait(false);
                return [];
            }

            await JoinAsync(ended.Token).ConfigureAwait(false);
            var leases = await _collector.CollectAsync(maxMessages, wait, ended.Token).ConfigureAwait(false);
            List<RocketMQReceivedMessage> messages = [.. leases.Select(static lease => lease.Message)];
            foreach (var message in messages) message.Serializer = _options.Serializer;
            Observe(messages, Client.Time.GetElapsedTime(started));
            Client.Scope?.Received(_session.Settings.Group, messages);
            return messages;
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested && _stop.IsCancellationRequested)
        {
            throw new ObjectDisposedException(nameof(RocketMQReceiver));
        }
        catch (Exception e) when (Failures.IsTransport(e))
        {
            throw new RocketMQBrokersUnavailableException(e);
        }
    }

    /// <summary>
    /// Returns messages one at a time, until the receiver is disposed. While the cluster is unavailable, it keeps trying. Settle each
    /// message, for example with <see cref="CompleteAsync"/>.
    /// </summary>
    /// <exception cref="OperationCanceledException">The token is cancelled.</exception>
    /// <exception cref="RocketMQException">All brokers refuse the receiver for a reason that isn't temporary.</exception>
    public IAsyncEnumerable<RocketMQReceivedMessage> ReadAllAsync(CancellationToken cancellationToken = default) =>
        ReaderSpans.Around(ReadAsync(cancellationToken));

    private async IAsyncEnumerable<RocketMQReceivedMessage> ReadAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        while (true)
        {
            IReadOnlyList<RocketMQReceivedMessage> messages = [];
            try
            {
                messages = await ReceiveAsync(1, null, cancellationToken).ConfigureAwait(false);
            }
            catch (ObjectDisposedException) when (_stop.IsCancellationRequested)
            {
                yield break;
            }
            catch (RocketMQException e) when (e.IsTransient)
            {
                Log.AttemptFailed(_logger, "receiving messages", e.Message);
                await Task.Delay(TimeSpan.FromSeconds(1), Client.Time, cancellationToken).ConfigureAwait(false);
            }

            if (messages is not [var message]) continue;
            try
            {
                yield return message;
            }
            finally
            {
                if (cancellationToken.IsCancellationRequested) _settlement.NoteInterrupted(message.Lease!);
            }
        }
    }

    /// <summary>Acknowledges the message, so that the group doesn't receive it again.</summary>
    /// <param name="message">A message that this receiver returned.</param>
    /// <param name="cancellationToken">Cancels the wait for the broker, which may still carry out the request.</param>
    /// <exception cref="RocketMQReceiptExpiredException">The message's invisible time has ended.</exception>
    /// <exception cref="RocketMQException">
    /// The broker refused the request, or didn't answer for 5 seconds (12 for ordered messages).
    /// </exception>
    /// <exception cref="InvalidOperationException">The message is already settled.</exception>
    /// <exception cref="ArgumentException">The message didn't come from this receiver.</exception>
    /// <exception cref="ObjectDisposedException">The receiver is disposed.</exception>
    public ValueTask CompleteAsync(RocketMQReceivedMessage message, CancellationToken cancellationToken = default) =>
        SettleAsync(message, static lease => lease.AcknowledgeAsync(), cancellationToken);

    /// <summary>
    /// Returns the message to the group, which receives it again after the delay. If its retries are used up, it moves to the dead letter
    /// topic instead. In an orderly receiver, the later messages of its queue wait for it.
    /// </summary>
    /// <param name="message">A message that this receiver returned.</param>
    /// <param name="delay">The delay, up to 12 hours. Brokers add a few seconds.</param>
    /// <param name="cancellationToken">Cancels the wait for the broker, which may still carry out the request.</param>
    /// <exception cref="ArgumentOutOfRangeException">The delay is negative or longer than 12 hours.</exception>
    /// <inheritdoc cref="CompleteAsync" path="/exception"/>
    public ValueTask RetryAfterAsync(RocketMQReceivedMessage message, TimeSpan delay, CancellationToken cancellationToken = default)
    {
        if (delay < TimeSpan.Zero || delay > InvisibleTimes.Longest)
            throw new ArgumentOutOfRangeException(nameof(delay), delay, "must be from 0 to 12 h");
        return SettleAsync(message, lease => _settlement.RetryAsync(lease, delay), cancellationToken);
    }

    /// <summary>Moves the message to the group's dead letter topic without further retries.</summary>
    /// <param name="message">A message that this receiver returned.</param>
    /// <param name="reason">An optional reason, which readers find in <see cref="RocketMQReceivedMessage.DeadLetterReason"/>.</param>
    /// <param name="cancellationToken">Cancels the wait for the broker, which may still carry out the request.</param>
    /// <inheritdoc cref="CompleteAsync" path="/exception"/>
    public ValueTask DeadLetterAsync(
        RocketMQReceivedMessage message, string? reason = null, CancellationToken cancellationToken = default) =>
        SettleAsync(message, lease => _settlement.DeadLetterAsync(lease, string.IsNullOrWhiteSpace(reason) ? null : reason),
            cancellationToken);

    /// <summary>Restarts the message's invisible time, so that you can work on it for longer before it is delivered again.</summary>
    /// <param name="message">A message that this receiver returned.</param>
    /// <param name="invisibleTime">
    /// How long the message stays hidden, counted from now. The default is <see cref="RocketMQReceiverOptions.InvisibleTime"/>.
    /// </param>
    /// <param name="cancellationToken">Cancels the wait for the broker, which may still carry out the request.</param>
    /// <exception cref="ArgumentOutOfRangeException">The time is less than 1 second or more than 12 hours.</exception>
    /// <inheritdoc cref="CompleteAsync" path="/exception"/>
    public ValueTask RenewAsync(
        RocketMQReceivedMessage message, TimeSpan? invisibleTime = null, CancellationToken cancellationToken = default)
    {
        var time = InvisibleTimes.Checked(invisibleTime ?? _options.InvisibleTime, nameof(invisibleTime));
        return SettleAsync(message, lease => _session.Renewals.RenewAsync(lease, time), cancellationToken);
    }

    /// <summary>Subscribes to a Lite topic of the parent topic. The receiver continues where the group stopped in it.</summary>
    /// <exception cref="InvalidOperationException">The receiver has no <see cref="RocketMQReceiverOptions.LiteParent"/>.</exception>
    /// <exception cref="ArgumentException">The name is invalid.</exception>
    /// <exception cref="RocketMQException">A broker refused the request, or none answered.</exception>
    public ValueTask SubscribeLiteAsync(string liteTopic, CancellationToken cancellationToken = default) =>
        ChangeLiteAsync(liteTopic, isWanted: true, cancellationToken);

    /// <summary>Unsubscribes from a Lite topic. You can still settle the messages that you have already received from it.</summary>
    /// <inheritdoc cref="SubscribeLiteAsync" path="/exception"/>
    public ValueTask UnsubscribeLiteAsync(string liteTopic, CancellationToken cancellationToken = default) =>
        ChangeLiteAsync(liteTopic, isWanted: false, cancellationToken);

    /// <summary>
    /// Waits for running settlements and leaves the group. Unsettled messages are delivered again after their invisible time. The current
    /// message of a cancelled <see cref="ReadAllAsync"/> loop is returned to the group at once.
    /// </summary>
    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _disposed, 1) != 0) return;
        await _stop.CancelAsync().ConfigureAwait(false);
        await _joining.WaitAsync().ConfigureAwait(false);
        _joining.Release();
        _collector.Close();
        _settlement.GiveBackInterrupted();
        await _session.Sources.StopAsync().ConfigureAwait(false);
        if (_hasJoined) await _session.LeaveAsync().ConfigureAwait(false);
        else if (_ownsClient) await Client.DisposeAsync().ConfigureAwait(false);
    }

    /// <summary>Returns a receiver that joins its group at its first use.</summary>
    internal static RocketMQReceiver Create(RocketMQReceiverOptions options)
    {
        options.Check();
        var (client, owned) = options.OpenClient();
        return new RocketMQReceiver(options, client, owned);
    }

    /// <summary>Joins the group unless that has happened. After a failure the next call tries again.</summary>
    internal async ValueTask JoinAsync(CancellationToken cancellationToken)
    {
        ObjectDisposedException.ThrowIf(_stop.IsCancellationRequested, this);
        if (_hasJoined) return;
        using var turn = await SemaphoreTurn.TakeAsync(_joining, cancellationToken).ConfigureAwait(false);
        try
        {
            ObjectDisposedException.ThrowIf(_stop.IsCancellationRequested, this);
            if (_hasJoined) return;
            await _session.StartAsync(cancellationToken).ConfigureAwait(false);
            _hasJoined = true;
            // The first pop fixes the start at a broker that fails now.
            await Task.WhenAll(_session.Sources.All.Select(static source => source.ReadyAsync())).WaitAsync(cancellationToken)
                .ConfigureAwait(false);
        }
        catch (RocketMQException e)
        {
            _joinRefusal = e.IsTransient ? null : e;
            throw;
        }
    }

    private async ValueTask SettleAsync(
        RocketMQReceivedMessage message, Func<PopLease, Task> request, CancellationToken cancellationToken,
        [CallerMemberName] string call = "")
    {
        ArgumentNullException.ThrowIfNull(message);
        ObjectDisposedException.ThrowIf(_stop.IsCancellationRequested, this);
        if (message.Lease is not { } lease || lease.Session != _session)
            throw new ArgumentException($"message {message.MessageId} didn't come from this receiver", nameof(message));
        cancellationToken.ThrowIfCancellationRequested();
        var settling = Client.Scope?.SettleAsync(_session.Settings.Group, message, call, () => request(lease)) ?? request(lease);
        // Reading the exception marks it as observed, also when the caller has stopped waiting.
        _session.Returns.Track(settling.ContinueWith(static ended => ended.Exception, TaskScheduler.Default));
        try
        {
            await ReaderSpans.SettleAsync(message, call, settling.WaitAsync(cancellationToken)).ConfigureAwait(false);
        }
        catch (Exception e) when (Failures.IsTransport(e))
        {
            throw new RocketMQBrokersUnavailableException(e);
        }
    }

    private async ValueTask ChangeLiteAsync(string liteTopic, bool isWanted, CancellationToken cancellationToken)
    {
        var lite = _session.Lite ?? throw new InvalidOperationException($"receiver {Group} reads no Lite topics: set its LiteParent");
        await JoinAsync(cancellationToken).ConfigureAwait(false);
        await lite.ChangeAsync(liteTopic, isWanted, cancellationToken).ConfigureAwait(false);
        if (!isWanted) _collector.Drop(liteTopic);
    }

    private void Observe(List<RocketMQReceivedMessage> messages, TimeSpan took)
    {
        if (_observers.Now is not { Count: > 0 } observers) return;
        foreach (var queue in messages.GroupBy(static message => message.Queue))
        {
            var receive = new ReceiveObservation(
                _session.Settings.Group, _options.Namespace ?? "", Client.ClientId, Client.AddressOf(queue.Key), [.. queue], took)
            {
                Read = queue.Count(),
            };
            foreach (var observer in observers) observer.Received(receive);
            foreach (var observer in observers) observer.AfterReading(receive);
        }
    }
}
