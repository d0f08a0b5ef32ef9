using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using RocketAspire.Client.Common;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Client.Consuming;

/// <summary>The settings of a <see cref="ConsumerSession"/>. Names include the namespace.</summary>
internal sealed record ConsumerSessionSettings
{
    public required string Group { get; init; }

    public required MessageModel Model { get; init; }

    public bool Orderly { get; init; }

    /// <summary>CONSUME_PASSIVELY or CONSUME_ACTIVELY.</summary>
    public required string ConsumeType { get; init; }

    public required IReadOnlyList<SubscriptionData> Subscriptions { get; init; }

    public required FetchSettings Fetch { get; init; }

    /// <summary>Null: the application selects the queues itself.</summary>
    public RebalanceSettings? Rebalance { get; init; }

    public required TimeSpan PersistInterval { get; init; }

    public int Concurrency { get; init; } = 1;

    /// <summary>Broadcasting only: the file that stores the progress; null: memory.</summary>
    public string? OffsetFile { get; init; }

    public Func<IReadOnlyList<MessageQueue>, CancellationToken, ValueTask>? QueuesAssigned { get; init; }

    public Func<IReadOnlyList<MessageQueue>, CancellationToken, ValueTask>? QueuesRevoked { get; init; }

    public TimeSpan AssignmentTimeout { get; init; }
}

/// <summary>
/// A consumer's membership in its group: subscriptions, assigned queues with their fetching and locks, and progress. The owner processes
/// the messages.
/// </summary>
internal sealed class ConsumerSession
{
    private readonly ConcurrentDictionary<string, SubscriptionData> _subscriptions = new(StringComparer.Ordinal);
    private readonly QueueStarts _starts;

    // A watch outlives the assignment of its queue, because a deleted topic takes the queue away.
    private readonly ConcurrentDictionary<MessageQueue, QueueRestartWatch> _restarts = new();
    private readonly bool _ownsClient;
    private readonly ILogger _logger;
    private readonly Rebalancer? _rebalancer;
    private readonly WakeableLoop _persist;
    private readonly WakeableLoop? _renew;
    private readonly ConsumerMember _member;
    private readonly DuplicateIdWatch _duplicateIds;
    private readonly Action<ConsumerQueue> _arrived;

    public ConsumerSession(
        RocketMQClient client,
        bool ownsClient,
        ConsumerSessionSettings settings,
        Action<ConsumerQueue> arrived,
        DirectHandler? direct,
        ILogger logger
    )
    {
        Client = client;
        _ownsClient = ownsClient;
        Settings = settings;
        _arrived = arrived;
        _logger = logger;
        foreach (var subscription in settings.Subscriptions) _subscriptions[subscription.Topic] = subscription;
        Calls = new ConsumerGroupCalls(client, settings.Group);
        Counters = new ConsumerCounters(client.Time);
        Offsets = settings.Model == MessageModel.Broadcasting ? new LocalOffsetStore(settings.OffsetFile, logger)
            : new RemoteOffsetStore(Calls, logger);
        _starts = new QueueStarts(client, settings.Fetch, Offsets, Calls, readsWholeTopics: settings.Rebalance is not null);
        Locks = settings is { Orderly: true, Model: MessageModel.Clustering } ? new QueueLocks(Calls, client.Time, logger) : null;
        _duplicateIds = new DuplicateIdWatch(client, Calls, logger);
        var buffered = new BufferedBytes();
        var events = new AssignmentEvents(
            settings.QueuesAssigned, settings.QueuesRevoked, settings.AssignmentTimeout, client.Time, logger);
        Queues = new AssignedQueues(
            Offsets, Locks, queue => new ConsumerQueue(queue, Pauses, buffered), FetchAsync, events, Rebalance, logger);
        if (settings.Rebalance is { } rebalance)
            _rebalancer = new Rebalancer(client, rebalance, () => [.. _subscriptions.Values], Queues, Calls, _duplicateIds, logger);
        _persist = new WakeableLoop("storing progress", PersistAsync, client.Time, logger);
        if (Locks is not null) _renew = new WakeableLoop("renewing locks", RenewAsync, client.Time, logger);
        _member = new ConsumerMember(this, direct, logger);
    }

    public RocketMQClient Client { get; }

    public ConsumerSessionSettings Settings { get; }

    public ConsumerGroupCalls Calls { get; }

    public ConsumerCounters Counters { get; }

    public IOffsetStore Offsets { get; }

    public QueueLocks? Locks { get; }

    public AssignedQueues Queues { get; }

    public Pauses Pauses { get; } = new();

    /// <inheritdoc cref="DuplicateIdWatch.Found"/>
    public string? DuplicateId => _duplicateIds.Found;

    /// <summary>Why a broker refuses the group for a cause that doesn't pass by itself; null: none does.</summary>
    public RocketMQException? Refusal => Client.Heartbeats.RefusalOf(Settings.Group, isConsumer: true) ?? _rebalancer?.Refusal;

    public ICollection<SubscriptionData> Subscriptions => _subscriptions.Values;

    /// <summary>Joins the group.</summary>
    /// <exception cref="RocketMQNameServersUnavailableException">No name server answers.</exception>
    /// <exception cref="RocketMQResponseException">A broker doesn't support a subscription's filter.</exception>
    /// <exception cref="InvalidOperationException">The client already has a consumer of this group.</exception>
    public async ValueTask StartAsync(CancellationToken cancellationToken)
    {
        if (Client.Scope is { } scope) await scope.JoiningAsync(this, cancellationToken).ConfigureAwait(false);
        foreach (var subscription in Subscriptions) await PrepareAsync(subscription, cancellationToken).ConfigureAwait(false);

        Client.Groups.Add(_member);
        try
        {
            await Client.Heartbeats.SendAsync(cancellationToken).ConfigureAwait(false);
        }
        catch
        {
            Client.Groups.Remove(_member);
            throw;
        }

        ClientTelemetry.Add(this);
        _rebalancer?.Start();
        _persist.Start(Settings.PersistInterval);
        _renew?.Start(QueueLocks.RenewInterval);
    }

    /// <summary>Subscribes to another topic, or changes the filter of a topic.</summary>
    /// <exception cref="RocketMQNameServersUnavailableException">No name server answers.</exception>
    /// <exception cref="RocketMQResponseException">A broker doesn't support the subscription's filter.</exception>
    public async ValueTask SubscribeAsync(SubscriptionData subscription, CancellationToken cancellationToken)
    {
        await PrepareAsync(subscription, cancellationToken).ConfigureAwait(false);
        var isChange = _subscriptions.TryGetValue(subscription.Topic, out var old) && !old.SelectsSame(subscription);
        _subscriptions[subscription.Topic] = subscription;
        if (isChange) _rebalancer?.Settled.Change(subscription.Topic);
        await Client.Heartbeats.SendAsync(cancellationToken).ConfigureAwait(false);
        Rebalance();
    }

    /// <summary>Ends a subscription. False: there is none to this topic.</summary>
    public async ValueTask<bool> UnsubscribeAsync(string topic, CancellationToken cancellationToken)
    {
        if (!_subscriptions.TryRemove(topic, out _)) return false;
        _rebalancer?.Settled.Change(topic);
        await Client.Heartbeats.SendAsync(cancellationToken).ConfigureAwait(false);
        Rebalance();
        return true;
    }

    /// <summary>
    /// Completes when this member knows its queues of all subscribed topics, and where it starts in each of them.
    /// </summary>
    /// <exception cref="OperationCanceledException">The caller cancelled, or the consumer stops.</exception>
    public async Task WaitUntilAssignedAsync(CancellationToken cancellationToken)
    {
        List<ConsumerQueue> queues;
        do
        {
            if (_rebalancer is not null)
            {
                await _rebalancer.Settled.WaitForAsync(() => _subscriptions.Keys.Where(IsNotRetry), cancellationToken)
                    .ConfigureAwait(false);
            }
            queues = [.. Queues.All.Where(static queue => IsNotRetry(queue.Queue.Topic))];
            await Task.WhenAll(queues.Select(static queue => queue.Started)).WaitAsync(cancellationToken).ConfigureAwait(false);
        }
        while (queues.Exists(static queue => queue.IsDropped));

        static bool IsNotRetry(string topic) => !topic.StartsWith(TopicNames.RetryPrefix, StringComparison.Ordinal);
    }

    public void Rebalance() => _rebalancer?.Wake();

    /// <summary>Stops rebalancing and fetching; fetched messages stay available.</summary>
    public async ValueTask StopFetchingAsync()
    {
        if (_rebalancer is not null) await _rebalancer.DisposeAsync().ConfigureAwait(false);
        Queues.StopFetching();
    }

    /// <summary>Persists the progress, releases all queues and leaves the group.</summary>
    public async ValueTask LeaveAsync()
    {
        ClientTelemetry.Remove(this);
        try
        {
            // The locks are renewed until here, because handlers may have run until now.
            if (_renew is not null) await _renew.DisposeAsync().ConfigureAwait(false);
            await _persist.DisposeAsync().ConfigureAwait(false);
            await PersistAsync(CancellationToken.None).ConfigureAwait(false);
        }
        finally
        {
            Client.Groups.Remove(_member);
            await Queues.DropAllAsync(TimeSpan.FromSeconds(5)).ConfigureAwait(false);
            await Client.Heartbeats.UnregisterAsync(null, Settings.Group, CancellationToken.None).ConfigureAwait(false);
            if (_ownsClient) await Client.DisposeAsync().ConfigureAwait(false);
        }
    }

    /// <summary>Leaves the group until <see cref="ResumeMembershipAsync"/>, so that other members get its queues.</summary>
    public async Task SuspendMembershipAsync()
    {
        Client.Groups.Remove(_member);
        await Client.Heartbeats.UnregisterAsync(null, Settings.Group, CancellationToken.None).ConfigureAwait(false);
        Rebalance();
    }

    /// <summary>Joins the group again.</summary>
    public async Task ResumeMembershipAsync()
    {
        Client.Groups.Add(_member);
        await Client.Heartbeats.SendAsync(CancellationToken.None).ConfigureAwait(false);
        Rebalance();
    }

    public async Task<TimeSpan> PersistAsync(CancellationToken cancellationToken)
    {
        await Offsets.PersistAsync([.. Queues.All.Select(static queue => queue.Queue)], cancellationToken).ConfigureAwait(false);
        return Settings.PersistInterval;
    }

    /// <summary>Sets the queue's progress to <paramref name="offset"/>, from where its next owner continues.</summary>
    public async ValueTask MoveAsync(ConsumerQueue queue, long offset, CancellationToken cancellationToken)
    {
        queue.Drop();
        Offsets.Note(queue.Queue, offset);
        await Offsets.PersistAsync([queue.Queue], cancellationToken).ConfigureAwait(false);
        Queues.Abandon(queue);
    }

    /// <summary>Queries the topic's route and makes a broker check the filter.</summary>
    private async ValueTask PrepareAsync(SubscriptionData subscription, CancellationToken cancellationToken)
    {
        var queues = await Client.Routes.RefreshAsync(subscription.Topic, cancellationToken).ConfigureAwait(false);
        _starts.Subscribe(subscription.Topic, queues?.Readable ?? []);
        if (queues is not null && !subscription.IsTagType)
            await Calls.CheckAsync(queues, subscription, cancellationToken).ConfigureAwait(false);
    }

    private async Task<TimeSpan> RenewAsync(CancellationToken cancellationToken)
    {
        var held = Queues.All.Where(static queue => queue.LockedAt != 0).ToList();
        var began = Client.Time.GetTimestamp();
        foreach (var lost in await Locks!.TryLockAsync(held, cancellationToken).ConfigureAwait(false))
        {
            Log.LockLost(_logger, lost.Queue);
            Queues.Abandon(lost);
        }

        foreach (var queue in Queues.All) _arrived(queue);
        // A lock that wasn't renewed would expire before the regular next round.
        return held.TrueForAll(queue => queue.IsDropped || queue.LockedAt >= began) ? QueueLocks.RenewInterval : TimeSpan.FromSeconds(1);
    }

    private Task FetchAsync(ConsumerQueue queue)
    {
        var subscription = _subscriptions.GetValueOrDefault(queue.Queue.Topic) ?? new SubscriptionData { Topic = queue.Queue.Topic };
        Func<ConsumerQueue, bool> mayFetch = Locks is { } locks ? locks.IsHeld : static _ => true;
        var restarts = _restarts.GetOrAdd(queue.Queue, name => new QueueRestartWatch(name, Calls, Client.Time));
        var cursor = new QueueCursor(queue, Settings.Fetch, Offsets, _starts, restarts);
        var intake = new QueueIntake(queue, Settings.Fetch, subscription, Offsets, Counters, _arrived);
        return new QueueFetcher(Client, Settings.Fetch, subscription, cursor, intake, mayFetch, _logger).RunAsync();
    }
}
