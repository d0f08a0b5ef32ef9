using Microsoft.Extensions.Logging;

namespace RocketAspire.Client.Consuming;

internal sealed class QueueConsumption : IConsumption
{
    private readonly ConsumerSession _session;
    private readonly DeliveryPool<ConsumerQueue> _pool;
    private readonly TimeSpan _stopGrace;

    public QueueConsumption(
        RocketMQClient client, bool ownsClient, RocketMQConsumerOptions options, string group, MessageHandler handler,
        Func<bool, Task> overloadChanged, ILogger logger)
    {
        _stopGrace = options.StopGrace;
        _session = new ConsumerSession(
            client, ownsClient, ConsumerSessionSettings.Of(options, group), queue => _pool!.Offer(queue),
            (message, token) => handler.CallAsync([message], token), logger);
        var sendBack = new SendBack(client, options.MaxReconsumeTimes, group, logger);
        var ordered = new OrderlyResultPolicy(options, _session, sendBack, logger);
        IResultPolicy<ConsumerQueue> concurrent = options.MessageModel == MessageModel.Broadcasting
            ? new BroadcastResultPolicy(options, _session.Offsets, _session.Counters, client.Time, logger)
            : new ConcurrentResultPolicy(_session.Offsets, sendBack, _session.Counters, client.Time);
        _pool = new(options, handler, new PolicyOfQueue(ordered, concurrent), client.Time, logger, overloadChanged);
    }

    public GroupSession Session => _session;

    public IReadOnlyList<RocketMQReceivedMessage> Hung => _pool.Hung;

    public void Start() => _pool.Start();

    public void PausesChanged()
    {
        foreach (var queue in _session.Queues.All)
        {
            queue.Resumed();
            _pool.Offer(queue);
        }
    }

    public async ValueTask<IReadOnlyList<RocketMQReceivedMessage>> StopAsync()
    {
        await _session.StopFetchingAsync().ConfigureAwait(false);
        return await _pool.StopAsync(_stopGrace).ConfigureAwait(false);
    }

    public ValueTask LeaveAsync() => _session.LeaveAsync();

    private sealed class PolicyOfQueue(IResultPolicy<ConsumerQueue> ordered, IResultPolicy<ConsumerQueue> concurrent)
        : IResultPolicy<ConsumerQueue>
    {
        public bool MayDeliver(ConsumerQueue queue) => Of(queue).MayDeliver(queue);

        public ValueTask ApplyAsync(
            ConsumerQueue queue, List<RocketMQReceivedMessage> messages, ConsumeResult result, Exception? error, TimeSpan took,
            DeliveryPool<ConsumerQueue> pool) => Of(queue).ApplyAsync(queue, messages, result, error, took, pool);

        private IResultPolicy<ConsumerQueue> Of(ConsumerQueue queue) => queue.IsOrdered ? ordered : concurrent;
    }
}
