using Microsoft.Extensions.Logging;
using RocketAspire.Client.Consuming;
using RocketAspire.Client.Routing;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Client.Popping;

internal interface IPopOwner
{
    IEnumerable<PopLease> InHand { get; }

    /// <summary>A topic has another broker group. Must return without waiting.</summary>
    void SourceAdded(PopSource source);

    /// <summary>A pop has brought messages after its timeout. Must return without waiting.</summary>
    void TakeLate(List<PopLease> leases);

    /// <summary>A subscription has changed or ended. Must return without waiting.</summary>
    void SubscriptionChanged()
    {
    }
}

/// <summary>The session of a consumer or receiver that pops. The brokers keep its progress, and its owner sends the pops.</summary>
internal sealed class PopSession : GroupSession
{
    private static readonly TimeSpan StartRetryDelay = TimeSpan.FromSeconds(1);

    private readonly IPopOwner _owner;

    public PopSession(
        RocketMQClient client, bool ownsClient, ConsumerSessionSettings settings, IPopOwner owner, DirectHandler? direct, ILogger logger)
        : base(client, ownsClient, settings, readsWholeTopics: settings.LiteTopics is null, logger)
    {
        _owner = owner;
        Sources = new PopSources(this, owner.SourceAdded, logger);
        Returns = new PopReturns(logger);
        SlowRetries = new SlowRetries(this, logger);
        Lite = settings.LiteTopics is { } first ? new(this, settings.Subscriptions[0].Topic, first, ownsClient, logger) : null;
        Member = new PopMember(this, direct, logger);
    }

    public TimeSpan InvisibleTime => Settings.InvisibleTime;

    /// <summary>Brokers hand out a queue or Lite topic only when its earlier messages are finished or visible again.</summary>
    public bool IsInOrder => Order.IsOrdered || Lite is not null;

    public PopSources Sources { get; }

    public PopReturns Returns { get; }

    public SlowRetries SlowRetries { get; }

    public IEnumerable<string> TopicsInHand => _owner.InHand.SelectMany(static lease => lease.Topics);

    public PopRenewals Renewals { get; } = new();

    /// <summary>Null: the session reads ordinary topics.</summary>
    public LiteTopicList? Lite { get; }

    public override IEnumerable<MessageQueue> Assignment => Sources.All.SelectMany(static source => source.Queues);

    public override IEnumerable<(string Topic, RocketMQException? Refusal)> Readings =>
        Sources.All.Select(static source => (source.Topic, source.Refusal ?? source.SettlementRefusal));

    public override IEnumerable<QueueGauge> Gauges =>
        from source in Sources.All
        let pending = _owner.InHand.Count(lease => lease.Source == source)
        select new QueueGauge(source.Topic, source.BrokerName, pending, source.Backlog + pending);

    protected override SessionMember Member { get; }

    public RemotingCommand Request(int code, ExtFields fields, ReadOnlyMemory<byte> body = default) =>
        Client.Connection.Request(code, fields, body);

    protected override async Task WhenAssignedAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            await Sources.WaitUntilKnownAsync(cancellationToken).ConfigureAwait(false);
            var starts = Sources.All.Where(static source => !PopTopics.IsRetry(source.Topic)).Select(static source => source.ReadyAsync());
            if (!(await Task.WhenAll(starts).WaitAsync(cancellationToken).ConfigureAwait(false)).Contains(false)) return;
            await Task.Delay(StartRetryDelay, Client.Time, cancellationToken).ConfigureAwait(false);
        }
    }

    public override void Rebalance() => Sources.Wake();

    /// <inheritdoc cref="IPopOwner.TakeLate"/>
    public void TakeLate(List<PopLease> leases) => _owner.TakeLate(leases);

    /// <summary>Leaves the group, after the sources have stopped and the owner has given back its messages.</summary>
    public async ValueTask LeaveAsync()
    {
        try
        {
            await Returns.WhenDoneAsync().ConfigureAwait(false);
            if (Lite is not null) await Lite.EndAsync().ConfigureAwait(false);
            await UnregisterAsync().ConfigureAwait(false);
            // A waiting pop may have brought another message meanwhile. Brokers drop those of a closed connection.
            await Returns.WhenDoneAsync().ConfigureAwait(false);
        }
        finally
        {
            await CloseOwnClientAsync().ConfigureAwait(false);
        }
    }

    protected override async ValueTask BeginAsync(CancellationToken cancellationToken)
    {
        if (Lite is not null) await Lite.StartAsync(cancellationToken).ConfigureAwait(false);
        await Sources.StartAsync(cancellationToken).ConfigureAwait(false);
    }

    protected override void OnSubscriptionChanged(string topic)
    {
        Sources.Change(topic);
        _owner.SubscriptionChanged();
    }

    protected override async ValueTask CheckAsync(SubscriptionData subscription, RoutedQueues? queues, CancellationToken cancellationToken)
    {
        if (subscription.Topic == TopicNames.Retry(Settings.Group)) return;
        await PopSupport.DemandAsync(this, subscription.Topic, queues, cancellationToken).ConfigureAwait(false);
        await base.CheckAsync(subscription, queues, cancellationToken).ConfigureAwait(false);
    }
}
