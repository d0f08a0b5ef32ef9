using RocketAspire.Client.Common;

namespace RocketAspire.Client.Consuming;

/// <summary>
/// The brokers' locks of orderly queues. The client acquires a lock before it adds a queue, renews it every 20 s and trusts it for 30 s;
/// the broker releases it after 60 s without a renewal.
/// </summary>
/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-4.9.8/client/src/main/java/org/apache/rocketmq/client/impl/consumer/RebalanceImpl.java
/// </remarks>
internal sealed class QueueLocks(ConsumerGroupCalls calls, TimeProvider time, FailureLog failures)
{
    public static readonly TimeSpan RenewInterval = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan TrustedFor = TimeSpan.FromSeconds(30);

    public bool MayRead(ConsumerQueue queue) => queue.LockedAt != 0 && time.GetElapsedTime(queue.LockedAt) < TrustedFor;

    /// <summary>Sets <see cref="ConsumerQueue.LockedAt"/> of the locked queues. Returns the queues whose lock a broker refused.</summary>
    public async ValueTask<List<ConsumerQueue>> TryLockAsync(IReadOnlyCollection<ConsumerQueue> queues, CancellationToken cancellationToken)
    {
        var refused = new List<ConsumerQueue>();
        foreach (var broker in queues.GroupBy(static queue => queue.Queue.BrokerName))
        {
            try
            {
                var asked = time.GetTimestamp();
                var locked = await calls
                    .LockAsync(broker.Key, [.. broker.Select(static queue => queue.Queue)], cancellationToken)
                    .ConfigureAwait(false);
                failures.Ended(Locking(broker.Key));
                foreach (var queue in broker)
                {
                    if (locked.Contains(queue.Queue)) queue.LockedAt = asked;
                    else refused.Add(queue);
                }
            }
            catch (Exception e) when (Failures.IsCluster(e))
            {
                // The state of the locks is unknown. Locks that this client held expire by themselves.
                failures.RequestFailed(Locking(broker.Key), e);
            }
        }

        return refused;
    }

    /// <summary>Releases locks at all brokers together. Never throws, because an unreleased lock expires.</summary>
    public Task UnlockAsync(IReadOnlyCollection<ConsumerQueue> queues) =>
        Task.WhenAll(queues.GroupBy(static queue => queue.Queue.BrokerName).Select(async broker =>
        {
            foreach (var queue in broker) queue.LockedAt = 0;
            try
            {
                await calls
                    .UnlockAsync(broker.Key, [.. broker.Select(static queue => queue.Queue)], CancellationToken.None)
                    .ConfigureAwait(false);
            }
            catch (Exception e) when (Failures.IsCluster(e) || e is ObjectDisposedException)
            {
                failures.RequestFailed(Locking(broker.Key), e);
            }
        }));

    private string Locking(string brokerName) => FailureLog.Locking(calls.Group, brokerName);
}
