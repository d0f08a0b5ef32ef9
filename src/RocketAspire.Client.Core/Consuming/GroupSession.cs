using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using RocketAspire.Client.Common;
using RocketAspire.Client.Routing;

namespace RocketAspire.Client.Consuming;

/// <summary>What the gauges show of one queue, or of all queues that a consumer pops at one broker.</summary>
internal readonly record struct QueueGauge(string Topic, string Partition, long Pending, long Lag);

/// <summary>A consumer's membership in its group, with its subscriptions. Derived classes fetch: from assigned queues, or by pop.</summary>
internal abstract class GroupSession
{
    // A new account or permission gets so many request timeouts to reach the brokers.
    private const int TimeoutsBeforeRefusal = 5;

    // A failed or cancelled start waits so long for its unregistration, which then continues in the background.
    private static readonly TimeSpan FailedStartGrace = TimeSpan.FromMilliseconds(500);

    private readonly ConcurrentDictionary<string, SubscriptionData> _subscriptions = new(StringComparer.Ordinal);
    private readonly bool _ownsClient;
    private readonly ILogger _logger;

    /// <param name="readsWholeTopics">False: the application selects single queues or Lite topics, so the group stores no starts.</param>
    protected GroupSession(RocketMQClient client, bool ownsClient, ConsumerSessionSettings settings, bool readsWholeTopics, ILogger logger)
    {
        Client = client;
        (_ownsClient, _logger) = (ownsClient, logger);
        Settings = settings;
        foreach (var subscription in settings.Subscriptions) _subscriptions[subscription.Topic] = subscription;
        Calls = new ConsumerGroupCalls(client, settings.Group);
        Counters = new ConsumerCounters(client.Time);
        Tails = new TailWatches(client, Calls, logger);
        Offsets = settings.Model == MessageModel.Broadcasting ? new LocalOffsetStore(settings.OffsetFile, logger)
            : new RemoteOffsetStore(Calls, Tails, client.FailureLog, yields: settings.Fetch.CommitsByPull);
        Starts = new QueueStarts(client, settings.Fetch, Offsets, Calls, readsWholeTopics, logger);
        Order = new GroupOrder(client, Calls, settings.Orderly, Rebalance, logger);
    }

    public RocketMQClient Client { get; }

    public ConsumerSessionSettings Settings { get; }

    public ConsumerGroupCalls Calls { get; }

    public ConsumerCounters Counters { get; }

    public IOffsetStore Offsets { get; }

    public QueueStarts Starts { get; }

    public GroupOrder Order { get; }

    public TailWatches Tails { get; }

    public Pauses Pauses { get; } = new();

    /// <summary>Why a broker refuses the group for a cause that doesn't pass by itself; null: none does.</summary>
    public virtual RocketMQException? Refusal => Client.Heartbeats.RefusalOf(Settings.Group, isConsumer: true);

    public ICollection<SubscriptionData> Subscriptions => _subscriptions.Values;

    public abstract IEnumerable<MessageQueue> Assignment { get; }

    /// <summary>For each queue or broker that this member reads: why it delivers nothing for a lasting cause, or null.</summary>
    public abstract IEnumerable<(string Topic, RocketMQException? Refusal)> Readings { get; }

    public abstract IEnumerable<QueueGauge> Gauges { get; }

    protected abstract SessionMember Member { get; }

    public SubscriptionData? SubscriptionOf(string topic) => _subscriptions.GetValueOrDefault(topic);

    /// <summary>Whether a change of this topic's route can change what the member reads. Null: the brokers have changed.</summary>
    public bool IsConcernedBy(string? topic) => topic is null || _subscriptions.ContainsKey(topic);

    public async ValueTask StartAsync(CancellationToken cancellationToken)
    {
        if (Client.Scope is { } scope) await scope.JoiningAsync(this, cancellationToken).ConfigureAwait(false);
        await PrepareAsync(Subscriptions, cancellationToken).ConfigureAwait(false);

        Client.Groups.Add(Member);
        try
        {
            await Client.Heartbeats.AnnounceAsync(Settings.Group, cancellationToken).ConfigureAwait(false);
            await BeginAsync(cancellationToken).ConfigureAwait(false);
        }
        catch
        {
            Client.Groups.Remove(Member);
            // Brokers would keep the member, and the group would leave it a share of the queues.
            await Client.Heartbeats.UnregisterAsync(null, Settings.Group, CancellationToken.None)
                .WaitAsync(FailedStartGrace, Client.Time, CancellationToken.None).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            throw;
        }

        foreach (var subscription in Subscriptions) _ = Starts.FixAsync(subscription.Topic);
        ClientTelemetry.Add(this);
    }

    public async ValueTask SubscribeAsync(IReadOnlyList<SubscriptionData> subscriptions, CancellationToken cancellationToken)
    {
        await PrepareAsync(subscriptions, cancellationToken).ConfigureAwait(false);
        foreach (var retries in Settings.ReadsPopRetries ? SubscriptionBuilder.PopRetries([.. subscriptions], Settings.Group) : [])
        {
            await PrepareAsync([retries], cancellationToken).ConfigureAwait(false);
            _subscriptions.TryAdd(retries.Topic, retries);
        }

        foreach (var subscription in subscriptions)
        {
            var isChange = _subscriptions.TryGetValue(subscription.Topic, out var old) && !old.SelectsSame(subscription);
            _subscriptions[subscription.Topic] = subscription;
            if (isChange) OnSubscriptionChanged(subscription.Topic);
        }

        await Client.Heartbeats.AnnounceAsync(Settings.Group, cancellationToken).ConfigureAwait(false);
        foreach (var subscription in subscriptions) _ = Starts.FixAsync(subscription.Topic);
        Rebalance();
    }

    /// <summary>Ends a subscription. False: there is none to this topic.</summary>
    public async ValueTask<bool> UnsubscribeAsync(string topic, CancellationToken cancellationToken)
    {
        if (!_subscriptions.TryRemove(topic, out _)) return false;
        OnSubscriptionChanged(topic);
        await Client.Heartbeats.AnnounceAsync(Settings.Group, cancellationToken).ConfigureAwait(false);
        Rebalance();
        return true;
    }

    /// <inheritdoc cref="WhenAssignedAsync"/>
    /// <exception cref="RocketMQResponseException">A broker keeps refusing the account.</exception>
    public async Task WaitUntilAssignedAsync(CancellationToken cancellationToken)
    {
        using var abandon = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var assigned = WhenAssignedAsync(abandon.Token);
        for (var (rounds, refusedRounds) = (1, 0); ; rounds++)
        {
            await assigned.WaitAsync(Client.Connection.Options.RequestTimeout, Client.Time, CancellationToken.None)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (assigned.IsCompleted) break;
            var refusals = Readings.Select(static reading => reading.Refusal).Prepend(Refusal).OfType<RocketMQResponseException>().ToList();
            var ofAccount = refusals.Find(static refusal => RefusedCodes.AreAboutAccount(refusal.Code, refusal.Remark));
            refusedRounds = ofAccount is null ? 0 : refusedRounds + 1;
            if (ofAccount is not null && refusedRounds == TimeoutsBeforeRefusal)
            {
                await abandon.CancelAsync().ConfigureAwait(false);
                throw new RocketMQResponseException(ofAccount.Address, ofAccount.RequestCode, ofAccount.Code, ofAccount.Remark);
            }

            if (rounds != TimeoutsBeforeRefusal) continue;
            var reason = refusals.FirstOrDefault()?.Explanation ?? "a broker doesn't answer, or another member still locks a queue";
            Log.AssignmentOverdue(_logger, Settings.Group, reason);
        }

        // The exception must carry the caller's token, not the linked one.
        if (assigned.IsCanceled) cancellationToken.ThrowIfCancellationRequested();
        await assigned.ConfigureAwait(false);
    }

    /// <summary>Finds out soon what this member reads. It returns without waiting.</summary>
    public abstract void Rebalance();

    /// <summary>Leaves the group until <see cref="ResumeMembershipAsync"/>, so that other members get its queues.</summary>
    public async Task SuspendMembershipAsync()
    {
        Client.Groups.Remove(Member);
        await Client.Heartbeats.UnregisterAsync(null, Settings.Group, CancellationToken.None).ConfigureAwait(false);
        Rebalance();
    }

    public async Task ResumeMembershipAsync()
    {
        Client.Groups.Add(Member);
        await Client.Heartbeats.AnnounceAsync(Settings.Group, CancellationToken.None).ConfigureAwait(false);
        Rebalance();
    }

    /// <summary>Completes when this member knows its queues of all subscribed topics, and where it starts in each of them.</summary>
    protected abstract Task WhenAssignedAsync(CancellationToken cancellationToken);

    /// <summary>Starts the session's work, after the brokers know this member.</summary>
    protected abstract ValueTask BeginAsync(CancellationToken cancellationToken);

    protected abstract void OnSubscriptionChanged(string topic);

    /// <summary>Makes a broker check what the subscription needs.</summary>
    /// <param name="queues">Null: the topic doesn't exist yet.</param>
    protected virtual ValueTask CheckAsync(SubscriptionData subscription, RoutedQueues? queues, CancellationToken cancellationToken) =>
        queues is null || subscription.IsTagType ? default : Calls.CheckAsync(queues, subscription, cancellationToken);

    protected Task UnregisterAsync()
    {
        ClientTelemetry.Remove(this);
        Client.Groups.Remove(Member);
        return Client.Heartbeats.UnregisterAsync(null, Settings.Group, CancellationToken.None);
    }

    protected ValueTask CloseOwnClientAsync() => _ownsClient ? Client.DisposeAsync() : default;

    /// <summary>The topics are prepared together, so that they wait for a silent name server or master only once.</summary>
    private Task PrepareAsync(IEnumerable<SubscriptionData> subscriptions, CancellationToken cancellationToken) =>
        Task.WhenAll(subscriptions.Select(async subscription =>
        {
            var queues = await Client.Routes.RefreshAsync(subscription.Topic, cancellationToken).ConfigureAwait(false);
            Starts.Subscribe(subscription.Topic, queues?.Readable ?? []);
            await TextOperators.DemandAsync(Client, Settings.Group, subscription, queues, cancellationToken).ConfigureAwait(false);
            await CheckAsync(subscription, queues, cancellationToken).ConfigureAwait(false);
        }));
}
