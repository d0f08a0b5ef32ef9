using System.Collections.Concurrent;
using RocketAspire.Client.Common;
using RocketAspire.Client.Liveness;

namespace RocketAspire.Client.Consuming;

/// <summary>Stores the group's progress at the brokers.</summary>
internal sealed class RemoteOffsetStore(ConsumerGroupCalls calls, FailureLog failures) : IOffsetStore
{
    private readonly ConcurrentDictionary<MessageQueue, long> _noted = new();

    public ValueTask<long> LoadAsync(MessageQueue queue, CancellationToken cancellationToken) =>
        calls.QueryOffsetAsync(queue, cancellationToken);

    public void Note(MessageQueue queue, long offset)
    {
        if (offset >= 0) _noted[queue] = offset;
    }

    public long Noted(MessageQueue queue) => _noted.GetValueOrDefault(queue, -1);

    public void Forget(MessageQueue queue) => _noted.TryRemove(queue, out _);

    public async ValueTask PersistAsync(IReadOnlyCollection<MessageQueue> queues, CancellationToken cancellationToken) =>
        await Task.WhenAll(queues.GroupBy(static queue => queue.BrokerName).Select(broker => PersistAsync(broker, cancellationToken)))
            .ConfigureAwait(false);

    private async Task PersistAsync(IGrouping<string, MessageQueue> broker, CancellationToken cancellationToken)
    {
        Exception? failure = null;
        foreach (var queue in broker)
        {
            if (!_noted.TryGetValue(queue, out var offset)) continue;
            try
            {
                await calls.UpdateOffsetAsync(queue, offset, cancellationToken).ConfigureAwait(false);
            }
            catch (Exception e) when (Failures.IsCluster(e))
            {
                failure = e;
                // The broker's other queues would each wait for the same timeout.
                if (Failures.IsTransport(e)) break;
            }
        }

        var work = $"storing the progress of group {calls.Group} at {broker.Key}";
        if (failure is null) failures.Ended(work);
        else failures.RequestFailed(work, failure);
    }
}
