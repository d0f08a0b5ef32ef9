using System.Runtime.CompilerServices;
using System.Runtime.ExceptionServices;
using System.Threading.Channels;
using Microsoft.Extensions.Logging;
using RocketAspire.Client.Common;
using RocketAspire.Client.Consuming;
using RocketAspire.Client.Messages;
using RocketAspire.Client.Telemetry;
using RocketAspire.Remoting;

namespace RocketAspire.Client;

/// <summary>
/// A consumer that your code reads at its own pace, with <c>await foreach</c> over <see cref="ReadAllAsync"/>. Either the group shares the
/// queues, or you select them with <see cref="AssignAsync"/>. Delivery is at least once, and there are no automatic retries.
/// </summary>
public sealed class RocketMQLitePullConsumer : IAsyncDisposable
{
    private readonly ILogger _logger;
    private readonly Channel<ConsumerQueue> _readyQueues = Channel.CreateUnbounded<ConsumerQueue>();
    private readonly SemaphoreSlim _assigning = new(1, 1);
    private readonly RocketMQLitePullOptions _options;
    private readonly ConsumerSession _session;
    private readonly ObserverSet _observers;
    private readonly bool _selectsQueues;
    private readonly AsyncLocal<object?> _flow = new();
    private volatile Current? _current;
    private volatile object? _turn;
    private int _reading;
    private int _disposed;

    private RocketMQLitePullConsumer(RocketMQLitePullOptions options, RocketMQClient client, bool ownsClient)
    {
        _options = options;
        _selectsQueues = options.Subscriptions.Count == 0;
        var logger = _logger = SafeLoggerFactory.Of(options.LoggerFactory ?? client.LoggerFactory).CreateLogger<RocketMQLitePullConsumer>();
        IgnoredOptions.Report(options, logger);
        var group = Namespaces.Wrap(options.Namespace, options.Group);
        var settings = new ConsumerSessionSettings
        {
            Group = group,
            Model = MessageModel.Clustering,
            ConsumeType = "CONSUME_ACTIVELY",
            Subscriptions = _selectsQueues ? [] : SubscriptionBuilder.Build(options.Subscriptions, options.Namespace, null, options.Time),
            Fetch = new FetchSettings(
                group,
                options.Namespace,
                options.PullBatchSize,
                options.PrefetchCount,
                options.PrefetchBytes,
                options.TotalPrefetchBytes,
                int.MaxValue,
                options.PollTimeout,
                NotesProgress: options.AutoCommit,
                CommitsByPull: options.AutoCommit,
                options.ConsumeFromWhere,
                options.ConsumeFromTime ?? options.Time.GetUtcNow().AddMinutes(-30)
            ),
            Rebalance = _selectsQueues
                ? null
                : new RebalanceSettings(MessageModel.Clustering, options.AllocateStrategy, options.RebalanceInterval),
            PersistInterval = options.AutoCommitInterval,
        };
        _session = new ConsumerSession(client, ownsClient, settings, Offer, direct: null, logger);
        _observers = new ObserverSet(options, logger);
    }

    /// <summary>The client that this consumer uses; producers and other consumers can share it.</summary>
    public RocketMQClient Client => _session.Client;

    /// <summary>The consumer group without its namespace.</summary>
    public string Group => _options.Group;

    /// <summary>The currently assigned queues. Their topics include the namespace.</summary>
    public IReadOnlyList<MessageQueue> Assignment => [.. _session.Queues.All.Select(static queue => queue.Queue).Order()];

    /// <summary>
    /// Creates a consumer and joins its group. If a topic doesn't exist yet, the consumer starts reading it once it does.
    /// </summary>
    /// <exception cref="ArgumentException">
    /// A topic occurs twice, options contradict each other, or they contain neither name servers nor a client.
    /// </exception>
    /// <exception cref="RocketMQNameServersUnavailableException">No name server answers.</exception>
    /// <exception cref="RocketMQResponseException">A broker doesn't support a subscription's filter.</exception>
    /// <exception cref="InvalidOperationException">The client already has a consumer of this group.</exception>
    public static async ValueTask<RocketMQLitePullConsumer> StartAsync(
        RocketMQLitePullOptions options,
        CancellationToken cancellationToken = default
    )
    {
        IgnoredOptions.CheckStart(options.ConsumeFromWhere, options.ConsumeFromTime);
        var (client, owned) = options.OpenClient();
        try
        {
            var consumer = new RocketMQLitePullConsumer(options, client, owned);
            await consumer._session.StartAsync(cancellationToken).ConfigureAwait(false);
            return consumer;
        }
        catch
        {
            if (owned) await client.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <inheritdoc cref="RocketMQConsumer.WaitUntilAssignedAsync"/>
    public Task WaitUntilAssignedAsync(CancellationToken cancellationToken = default) => _session.WaitUntilAssignedAsync(cancellationToken);

    /// <summary>Returns the topic's readable queues, sorted. The list is empty if no name server knows the topic.</summary>
    /// <exception cref="RocketMQNameServersUnavailableException">No name server answers, and the topic's route is unknown.</exception>
    public async ValueTask<IReadOnlyList<MessageQueue>> GetQueuesAsync(string topic, CancellationToken cancellationToken = default) =>
        (await Client.Routes.GetAsync(Namespaces.Wrap(_options.Namespace, topic), cancellationToken).ConfigureAwait(false))?.Readable ?? [];

    /// <summary>Replaces the set of queues that this consumer reads. Each new queue starts at the group's stored progress.</summary>
    /// <remarks>If no name server lists a queue, the consumer logs a warning and reads the queue once it exists.</remarks>
    /// <exception cref="InvalidOperationException">The consumer has subscriptions, so the group distributes the queues.</exception>
    public async ValueTask AssignAsync(IReadOnlyCollection<MessageQueue> queues, CancellationToken cancellationToken = default)
    {
        if (!_selectsQueues)
        {
            throw new InvalidOperationException(
                "the group distributes the queues of its subscriptions: start without Subscriptions to select queues"
            );
        }
        using var turn = await SemaphoreTurn.TakeAsync(_assigning, cancellationToken).ConfigureAwait(false);
        var wanted = queues
            .Select(queue => queue with { Topic = Namespaces.Wrap(_options.Namespace, queue.Topic) })
            .ToLookup(static queue => queue.Topic);
        var subscriptions = wanted.Select(topic => SubscriptionBuilder.Build(topic.Key, null, Client.Time)).ToList();
        if (subscriptions.Count > 0) await _session.SubscribeAsync(subscriptions, cancellationToken).ConfigureAwait(false);
        var unknown = wanted.SelectMany(static topic => topic).Except(Client.Routes.All.SelectMany(static topic => topic.Readable));
        foreach (var topic in unknown.GroupBy(static queue => queue.Topic))
            Log.QueuesUnknown(_logger, Group, string.Join(", ", topic));

        foreach (var topic in _session.Queues.Topics.Union(wanted.Select(static topic => topic.Key)).ToList())
        {
            // False: a queue that was released a moment ago is assigned again.
            while (!await _session.Queues.SetAsync(topic, [.. wanted[topic].Distinct()], cancellationToken).ConfigureAwait(false))
                await _session.Queues.WhenReleasedAsync(cancellationToken).ConfigureAwait(false);
        }

        await _session.Queues.WhenReleasedAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>
    /// Returns messages as they arrive, alternating between the queues and in order within each queue. The sequence ends when the consumer
    /// is disposed. Only one reader is allowed at a time.
    /// </summary>
    /// <exception cref="InvalidOperationException">Another reader is active.</exception>
    /// <exception cref="OperationCanceledException">The token is cancelled.</exception>
    public IAsyncEnumerable<RocketMQReceivedMessage> ReadAllAsync(CancellationToken cancellationToken = default) =>
        ReaderSpans.Around(ReadAsync(cancellationToken), BeginTurn);

    private async IAsyncEnumerable<RocketMQReceivedMessage> ReadAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        if (Interlocked.Exchange(ref _reading, 1) != 0)
            throw new InvalidOperationException("another reader already reads this consumer's messages");
        try
        {
            var asked = Client.Time.GetTimestamp();
            await foreach (var queue in _readyQueues.Reader.ReadAllAsync(cancellationToken).ConfigureAwait(false))
            {
                var messages = queue.Take(_options.PullBatchSize, exclusively: false);
                if (messages.Count == 0) continue;
                foreach (var message in messages) message.Serializer = _options.Serializer;
                var next = 0;
                var observers = _observers.Now;
                var receive = observers.Count == 0 ? null : Observe(messages, Client.Time.GetElapsedTime(asked));
                foreach (var observer in observers) observer.Received(receive!);
                try
                {
                    // After a rebalance the remaining messages belong to another consumer; after a pause they are returned later.
                    while (next < messages.Count && !queue.IsDropped && !queue.IsSuspended)
                    {
                        // The channel looks at the token only while it is empty.
                        cancellationToken.ThrowIfCancellationRequested();
                        _current = new(queue, messages[next], _turn);
                        if (receive is not null) receive.Read++;
                        yield return messages[next];
                        queue.Finish([messages[next++]], _options.AutoCommit ? _session.Offsets : null);
                    }
                }
                finally
                {
                    // When the reader stops during a message, the next reader gets that message again.
                    _current = null;
                    queue.Return(messages[next..]);
                    queue.Ended();
                    Offer(queue);
                    foreach (var observer in observers) observer.AfterReading(receive!);
                }

                asked = Client.Time.GetTimestamp();
            }
        }
        finally
        {
            Volatile.Write(ref _reading, 0);
        }
    }

    /// <summary>
    /// Stores the progress of all messages read so far at the brokers. The current message is included if you call this from the reading
    /// loop, or from a task that the loop started for this message. It isn't included if other code commits, such as a timer.
    /// </summary>
    /// <remarks>After a failure, the other brokers have their progress, and the consumer repeats the commit in the background.</remarks>
    /// <exception cref="RocketMQResponseException">A broker refused the commit.</exception>
    /// <exception cref="RocketMQBrokersUnavailableException">A broker doesn't answer.</exception>
    public async ValueTask CommitAsync(CancellationToken cancellationToken = default)
    {
        if (_current is { } current && current.Turn == _flow.Value) current.Queue.Finish([current.Message], null);
        foreach (var queue in _session.Queues.All) queue.NoteProgress(_session.Offsets);
        if (await _session.PersistAsync(cancellationToken).ConfigureAwait(false) is not [var (_, reason), ..]) return;
        if (Failures.IsTransport(reason)) throw new RocketMQBrokersUnavailableException(reason) { IsOfReceiver = false };
        ExceptionDispatchInfo.Throw(reason);
    }

    /// <summary>
    /// Moves the read position of a queue to the given offset, and discards the messages that were already fetched from it.
    /// </summary>
    /// <exception cref="InvalidOperationException">The queue isn't assigned to this consumer.</exception>
    /// <exception cref="ArgumentOutOfRangeException">The offset is negative.</exception>
    public void Seek(MessageQueue queue, long offset)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(offset);
        _session.Seek(Find(queue), offset);
    }

    /// <summary>Moves the read position of a queue to its oldest message.</summary>
    /// <exception cref="InvalidOperationException">The queue isn't assigned to this consumer.</exception>
    /// <exception cref="RocketMQResponseException">The broker refused the request.</exception>
    /// <exception cref="RocketMQBrokersUnavailableException">The broker doesn't answer.</exception>
    public async ValueTask SeekToBeginAsync(MessageQueue queue, CancellationToken cancellationToken = default)
    {
        var held = Find(queue);
        Seek(queue, await Failures.WrapTransportAsync(_session.Calls.MinOffsetAsync(held.Queue, cancellationToken)).ConfigureAwait(false));
    }

    /// <summary>Moves the read position of a queue to its end, so that only new messages are read.</summary>
    /// <exception cref="InvalidOperationException">The queue isn't assigned to this consumer.</exception>
    /// <exception cref="RocketMQResponseException">The broker refused the request.</exception>
    /// <exception cref="RocketMQBrokersUnavailableException">The broker doesn't answer.</exception>
    public async ValueTask SeekToEndAsync(MessageQueue queue, CancellationToken cancellationToken = default)
    {
        var held = Find(queue);
        Seek(queue, await Failures.WrapTransportAsync(_session.Calls.MaxOffsetAsync(held.Queue, cancellationToken)).ConfigureAwait(false));
    }

    /// <summary>
    /// Stops fetching and returning messages of these queues until <see cref="Resume"/>. A queue's pause also ends when the consumer loses
    /// the queue, for example in a rebalance.
    /// </summary>
    /// <exception cref="InvalidOperationException">A queue isn't assigned to this consumer.</exception>
    public void Pause(params IEnumerable<MessageQueue> queues)
    {
        foreach (var queue in queues.Select(Find).ToList()) queue.IsPaused = queue.IsSuspended = true;
    }

    /// <summary>Resumes queues that <see cref="Pause"/> paused.</summary>
    /// <exception cref="InvalidOperationException">A queue isn't assigned to this consumer.</exception>
    public void Resume(params IEnumerable<MessageQueue> queues)
    {
        foreach (var queue in queues.Select(Find).ToList())
        {
            queue.IsPaused = queue.IsSuspended = false;
            Offer(queue);
        }
    }

    /// <summary>
    /// Returns the group's stored offset in a queue, or -1 if there is none. Brokers return 0 instead of -1 while they have the queue's
    /// first message in memory. While the master is away, a slave answers, whose copy of the offset can be older or missing.
    /// </summary>
    /// <exception cref="RocketMQResponseException">The broker refused the request.</exception>
    /// <exception cref="RocketMQBrokersUnavailableException">The broker doesn't answer.</exception>
    public async ValueTask<long> GetCommittedAsync(MessageQueue queue, CancellationToken cancellationToken = default)
    {
        var offset = _session.Calls.QueryOffsetAsync(Wire(queue), cancellationToken);
        return Math.Max(-1, await Failures.WrapTransportAsync(offset).ConfigureAwait(false));
    }

    /// <summary>Ends the sequence, stores the progress and leaves the group. Uncommitted messages are delivered again.</summary>
    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _disposed, 1) != 0) return;
        _readyQueues.Writer.TryComplete();
        await _session.StopFetchingAsync().ConfigureAwait(false);
        await _session.LeaveAsync().ConfigureAwait(false);
        _assigning.Dispose();
    }

    private ReceiveObservation Observe(IReadOnlyList<RocketMQReceivedMessage> messages, TimeSpan took) =>
        new(_session.Settings.Group, _options.Namespace ?? "", Client.ClientId, Client.AddressOf(messages[0].Queue), messages, took);

    private void Offer(ConsumerQueue queue)
    {
        if (queue.TryBecomeReady()) _readyQueues.Writer.TryWrite(queue);
    }

    private ConsumerQueue Find(MessageQueue queue) =>
        _session.Queues.Find(Wire(queue)) ?? throw new InvalidOperationException($"queue {queue} is not assigned to this consumer");

    private MessageQueue Wire(MessageQueue queue) => queue with { Topic = Namespaces.Wrap(_options.Namespace, queue.Topic) };

    /// <summary>
    /// Marks the execution context that requests the next message, so that a commit can identify the reader. An async method can't do this,
    /// because its changes to the context end with it.
    /// </summary>
    private void BeginTurn() => _flow.Value = _turn = new object();

    private sealed record Current(ConsumerQueue Queue, RocketMQReceivedMessage Message, object? Turn);
}
