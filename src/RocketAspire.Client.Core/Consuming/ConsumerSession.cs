using Microsoft.Extensions.Logging;
using RocketAspire.Client.Common;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Client.Consuming;

/// <summary>
/// The session of a consumer that reads assigned queues: their fetching, locks and progress. The owner processes the messages.
/// </summary>
internal sealed class ConsumerSession : GroupSession
{
    private readonly BufferedBytes _buffered;
    private readonly ILogger _logger;
    private readonly Rebalancer? _rebalancer;
    private readonly WakeableLoop _persist;
    private readonly WakeableLoop? _renew;
    private readonly QueueClaims? _claims;
    private readonly WakeableLoop? _checkClaims;
    private readonly WakeableLoop? _popRetries;
    private readonly DuplicateIdWatch _duplicateIds;
    private readonly Action<ConsumerQueue> _arrived;

    public ConsumerSession(
        RocketMQClient client,
        bool ownsClient,
        ConsumerSessionSettings settings,
        Action<ConsumerQueue> arrived,
        DirectHandler? direct,
        ILogger logger
    ) : base(client, ownsClient, settings, readsWholeTopics: settings.Rebalance is not null, logger)
    {
        _arrived = arrived;
        _logger = logger;
        if (settings is { Orderly: not false, Model: MessageModel.Clustering })
        {
            Locks = new QueueLocks(Calls, client.Time, client.FailureLog);
            _claims = new QueueClaims(Calls, client.Time, logger);
            _renew = new WakeableLoop("renewing locks", client.Time, logger);
            _checkClaims = new WakeableLoop("looking for claims on queues", client.Time, logger);
        }

        _duplicateIds = new DuplicateIdWatch(client, Calls, logger);
        _buffered = new BufferedBytes(settings.Fetch.MaxTotalBytes, PrefetchBudget.OfProcess);
        var events = new AssignmentEvents(
            settings.QueuesAssigned, settings.QueuesRevoked, settings.AssignmentTimeout, client.Time, logger);
        ConsumerQueue Create(MessageQueue queue) => new(queue, Pauses, _buffered) { IsOrdered = Order.IsOrdered };
        Queues = new AssignedQueues(Offsets, Locks, Create, FetchAsync, events, Rebalance, logger)
        {
            Group = settings.Group,
            Order = Order,
        };
        if (settings.Rebalance is { } rebalance) _rebalancer = new Rebalancer(this, rebalance, _duplicateIds, _claims, logger);

        _persist = new WakeableLoop("storing progress", client.Time, logger);
        if (settings is { ConsumeType: "CONSUME_PASSIVELY", Model: MessageModel.Clustering, ReadsPopRetries: false })
            _popRetries = new WakeableLoop("looking for retries of pops", client.Time, logger);

        Member = new ConsumerMember(this, direct, logger);
    }

    public QueueLocks? Locks { get; }

    public AssignedQueues Queues { get; }

    /// <inheritdoc cref="DuplicateIdWatch.Found"/>
    public string? DuplicateId => _duplicateIds.Found;

    public override RocketMQException? Refusal => base.Refusal ?? _rebalancer?.Refusal;

    public override IEnumerable<MessageQueue> Assignment => Queues.All.Select(static queue => queue.Queue);

    public override IEnumerable<(string Topic, RocketMQException? Refusal)> Readings =>
        Queues.All.Select(static queue => (queue.Queue.Topic, (RocketMQException?)queue.Refusal));

    public override IEnumerable<QueueGauge> Gauges => Queues.All.Select(static queue =>
        new QueueGauge(queue.Queue.Topic, $"{queue.Queue.BrokerName}:{queue.Queue.QueueId}", queue.Cached.Count, queue.Lag));

    protected override SessionMember Member { get; }

    protected override async Task WhenAssignedAsync(CancellationToken cancellationToken)
    {
        List<ConsumerQueue> queues;
        do
        {
            if (_rebalancer is not null)
                await _rebalancer.Settled.WaitForAsync(Topics, cancellationToken).ConfigureAwait(false);
            queues = [.. Queues.All.Where(static queue => IsNotRetry(queue.Queue.Topic))];
            await Task.WhenAll(queues.Select(static queue => queue.Started)).WaitAsync(cancellationToken).ConfigureAwait(false);
        }
        while (queues.Exists(static queue => queue.IsDropped));
        await Task.WhenAll(Topics().Select(Starts.FixAsync)).WaitAsync(cancellationToken).ConfigureAwait(false);

        IEnumerable<string> Topics() => Subscriptions.Select(static subscription => subscription.Topic).Where(IsNotRetry);
        static bool IsNotRetry(string topic) => !topic.StartsWith(TopicNames.RetryPrefix, StringComparison.Ordinal);
    }

    public override void Rebalance() => _rebalancer?.Wake();

    /// <summary>Stops rebalancing and fetching; fetched messages stay available.</summary>
    public async ValueTask StopFetchingAsync()
    {
        if (_rebalancer is not null) await _rebalancer.DisposeAsync().ConfigureAwait(false);
        if (_popRetries is not null) await _popRetries.DisposeAsync().ConfigureAwait(false);
        Queues.StopFetching();
        if (_checkClaims is not null) await _checkClaims.DisposeAsync().ConfigureAwait(false);
        if (_claims is not null) await _claims.WithdrawAllAsync().ConfigureAwait(false);
    }

    public async ValueTask LeaveAsync()
    {
        try
        {
            // The locks are renewed until here, because handlers may have run until now.
            if (_renew is not null) await _renew.DisposeAsync().ConfigureAwait(false);
            await _persist.DisposeAsync().ConfigureAwait(false);
            await Queues.EndPullsAsync(TimeSpan.FromSeconds(1), Client.SystemTime).ConfigureAwait(false);
            var changed = Assignment.Where(queue => !Offsets.IsPersisted(queue)).ToList();
            foreach (var (broker, reason) in await Offsets.PersistAsync(changed, CancellationToken.None).ConfigureAwait(false))
            {
                Log.ProgressNotStored(_logger, Settings.Group, broker, reason.Message);
                Client.Heartbeats.NoteFailure(reason);
            }
        }
        finally
        {
            Client.Groups.Remove(Member);
            await Queues.DropAllAsync(TimeSpan.FromSeconds(5), Client.SystemTime).ConfigureAwait(false);
            await UnregisterAsync().ConfigureAwait(false);
            await CloseOwnClientAsync().ConfigureAwait(false);
        }
    }

    public ValueTask<FailedCommit[]> PersistAsync(CancellationToken cancellationToken) =>
        Offsets.PersistAsync([.. Assignment], cancellationToken);

    public void Move(ConsumerQueue queue, long offset)
    {
        queue.DropForReset();
        Tails.Find(queue.Queue)?.Forget();
        Offsets.Forget(queue.Queue);
        Offsets.Note(queue.Queue, offset);
    }

    public async Task CommitMoveAsync(ConsumerQueue queue, CancellationToken cancellationToken)
    {
        await Offsets.PersistAsync([queue.Queue], cancellationToken).ConfigureAwait(false);
        Queues.Abandon(queue);
    }

    /// <inheritdoc cref="AssignedQueues.Restart"/>
    public void Seek(ConsumerQueue queue, long offset)
    {
        queue.Drop();
        Tails.Find(queue.Queue)?.Forget();
        Queues.Restart(queue, offset);
    }

    protected override ValueTask BeginAsync(CancellationToken cancellationToken)
    {
        _rebalancer?.Start();
        _persist.Start(PersistRegularlyAsync, Settings.PersistInterval);
        _renew?.Start(RenewAsync, QueueLocks.RenewInterval);
        _checkClaims?.Start(CheckClaimsAsync, QueueClaims.ShortestPause);
        var popRetryWatch = new PopRetryWatch(this, _logger);
        _popRetries?.Start(popRetryWatch.CheckAsync, Settings.PersistInterval);
        return default;
    }

    protected override void OnSubscriptionChanged(string topic) => _rebalancer?.Settled.Change(topic);

    private async Task<TimeSpan> PersistRegularlyAsync(CancellationToken cancellationToken)
    {
        await PersistAsync(cancellationToken).ConfigureAwait(false);
        return Settings.PersistInterval;
    }

    private async Task<TimeSpan> RenewAsync(CancellationToken cancellationToken)
    {
        var held = Queues.Locked.ToList();
        var began = Client.Time.GetTimestamp();
        foreach (var lost in await Locks!.TryLockAsync(held, cancellationToken).ConfigureAwait(false)) LoseLock(lost);
        foreach (var queue in Queues.All) _arrived(queue);
        // A lock that wasn't renewed would expire before the regular next round.
        return Queues.Locked.All(queue => queue.LockedAt >= began) ? QueueLocks.RenewInterval : TimeSpan.FromSeconds(1);
    }

    private async ValueTask<bool> ConfirmLockAsync(ConsumerQueue queue, CancellationToken cancellationToken)
    {
        var locked = await Calls.LockAsync(queue.Queue.BrokerName, [queue.Queue], cancellationToken).ConfigureAwait(false);
        if (!locked.Contains(queue.Queue) && !queue.IsDropped) LoseLock(queue);
        return !queue.IsDropped;
    }

    private void LoseLock(ConsumerQueue queue)
    {
        Log.LockLost(_logger, queue.Queue);
        Queues.Abandon(queue);
    }

    private async Task<TimeSpan> CheckClaimsAsync(CancellationToken cancellationToken)
    {
        if (await _claims!.CheckAsync(Queues.Locked, cancellationToken).ConfigureAwait(false)) Rebalance();
        return QueueClaims.ShortestPause;
    }

    private bool MayFetch(ConsumerQueue queue) => queue.IsOrdered ? Locks?.MayRead(queue) != false : !Order.IsOrdered;

    private Task FetchAsync(ConsumerQueue queue)
    {
        var subscription = SubscriptionOf(queue.Queue.Topic) ?? new SubscriptionData { Topic = queue.Queue.Topic };
        var cursor = new QueueCursor(queue, Settings.Fetch, Offsets, Starts, Tails.Of(queue.Queue), Calls);
        var intake = new QueueIntake(queue, Settings.Fetch, subscription, Offsets, Counters, _buffered, _arrived);
        var fetcher = new QueueFetcher(Client, Settings.Fetch, subscription, cursor, intake, MayFetch, _logger)
        {
            Order = Order,
            ConfirmLock = queue.IsOrdered && Locks is not null ? ConfirmLockAsync : null,
        };
        return fetcher.RunAsync();
    }
}
