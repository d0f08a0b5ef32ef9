using Microsoft.Extensions.Logging;
using RocketAspire.Client.Common;
using RocketAspire.Client.Consuming;

namespace RocketAspire.Client.Popping;

internal sealed class PopConsumption : IConsumption, IPopOwner
{
    private readonly RocketMQConsumerOptions _options;
    private readonly PopSession _session;
    private readonly LeaseKeeper _keeper;
    private readonly PopInbox _inbox;
    private readonly PopAcknowledgements _acknowledgements;
    private readonly WakeableLoop _stalls;
    private readonly DeliveryPool<PoppedQueue> _pool;
    private readonly TaskCompletionSource _started = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly CancellationTokenSource _stop = new();

    public PopConsumption(
        RocketMQClient client, bool ownsClient, RocketMQConsumerOptions options, string group, MessageHandler handler,
        Func<bool, Task> overloadChanged, ILogger logger)
    {
        _options = options;
        _session = new PopSession(
            client, ownsClient, ConsumerSessionSettings.Of(options, group), this,
            (message, token) => handler.CallAsync([message], token), logger);
        _keeper = new LeaseKeeper(options.InvisibleTime, client.Time, logger);
        var sendBack = new SendBack(client, options.MaxReconsumeTimes, group, logger);
        _inbox = new PopInbox(_session, options, _keeper, sendBack, queue => _pool!.Offer(queue), () => Hung.Count);
        _stalls = new("giving back messages that wait for a worker", client.Time, logger);
        _acknowledgements = new PopAcknowledgements(_session, logger);
        var policy = new PopResultPolicy(_session, options, _inbox, _acknowledgements, sendBack, logger);
        _pool = new(options, handler, policy, client.Time, logger, isOverloaded =>
        {
            _inbox.SetClosed(isOverloaded || _stop.IsCancellationRequested);
            return overloadChanged(isOverloaded);
        });
    }

    public GroupSession Session => _session;

    public IReadOnlyList<RocketMQReceivedMessage> Hung => _pool.Hung;

    public IEnumerable<PopLease> InHand => _keeper.All;

    public void Start()
    {
        _keeper.Start();
        _stalls.Start(_ =>
        {
            _inbox.GiveBackStalled();
            return Task.FromResult(PopInbox.StallTime);
        }, PopInbox.StallTime);
        _pool.Start();
        _started.SetResult();
    }

    public void SourceAdded(PopSource source) => _ = FetchAsync(source);

    public void TakeLate(List<PopLease> leases) => _inbox.Put(leases, reserved: 0);

    public void SubscriptionChanged() => _inbox.Review();

    public void PausesChanged() => _inbox.Review();

    public async ValueTask<IReadOnlyList<RocketMQReceivedMessage>> StopAsync()
    {
        await _stop.CancelAsync().ConfigureAwait(false);
        _inbox.SetClosed(true);
        _acknowledgements.Stop(_options.StopGrace);
        await _session.Sources.StopAsync().ConfigureAwait(false);
        var left = await _pool.StopAsync(_options.StopGrace).ConfigureAwait(false);
        await _stalls.DisposeAsync().ConfigureAwait(false);
        await _keeper.StopAsync().ConfigureAwait(false);
        foreach (var lease in _keeper.All.ToList())
        {
            // A handler that still runs keeps its ordered queue from the other members for the rest of the invisible time.
            if (lease.IsInOrder && left.Contains(lease.Message)) _inbox.Release(lease);
            else _inbox.GiveBack(lease);
        }

        return left;
    }

    public ValueTask LeaveAsync() => _session.LeaveAsync();

    private async Task FetchAsync(PopSource source)
    {
        // A start that fails must take no message.
        await _started.Task.ConfigureAwait(false);
        await new PopFetcher(_session, source, _inbox, _options).RunAsync(_stop.Token).ConfigureAwait(false);
    }
}
