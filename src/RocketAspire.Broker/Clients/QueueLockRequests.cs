using RocketAspire.Broker.Requests;
using RocketAspire.Broker.Roles;
using RocketAspire.Broker.Settings;
using RocketAspire.Broker.Tables;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Broker.Clients;

internal sealed class QueueLockRequests(QueueLockTable locks, TimeProvider time)
{
    // Java's clients wait a second for their locks.
    private static readonly TimeSpan ProofTimeout = TimeSpan.FromMilliseconds(700);

    /// <summary>LOCK_BATCH_MQ (41): a client asks for queues to consume in order; answered with those that it holds now.</summary>
    /// <remarks>
    /// A DLedger group's new leader knows no locks, and must not grant one that another client may hold. It therefore asks the requesting
    /// client which locks it holds, so that the client keeps its queues without waiting for all old locks to expire. A client releases each
    /// queue that an answer omits, and can't prove that lock afterwards. So the leader answers with an error when it is unsure, which
    /// clients ignore.
    /// </remarks>
    public async ValueTask<RemotingCommand?> LockAsync(
        RemotingConnection connection, RemotingCommand request, CancellationToken cancellationToken)
    {
        if (Read(request, out var body) is { } wrong) return wrong;
        try
        {
            var held = locks.TryLock(body.ConsumerGroup, body.ClientId, body.Queues);
            if (held.Count < body.Queues.Count && locks.Grants == QueueLockGrants.ToHolders)
            {
                var proven = await ProvenAsync(connection, body).ConfigureAwait(false);
                held.AddRange(locks.TryLock(body.ConsumerGroup, body.ClientId, proven.Except(held), isProven: true));
            }

            return held.Count < body.Queues.Count && locks.Grants == QueueLockGrants.None
                ? request.CreateResponse(ResponseCode.ServiceNotAvailable, "service not available now: this broker does not lead its group")
                : request.CreateResponse(ResponseCode.Success, body: new LockedQueuesBody(held).Encode());
        }
        catch (RemotingTimeoutException)
        {
            return request.CreateResponse(
                ResponseCode.SystemBusy,
                "the client did not tell in time which queues it holds; it may ask again"
            );
        }
    }

    public RemotingCommand Unlock(RemotingCommand request)
    {
        if (Read(request, out var body) is { } wrong) return wrong;

        locks.Unlock(body.ConsumerGroup, body.ClientId, body.Queues);
        return request.CreateResponse(ResponseCode.Success);
    }

    /// <summary>Null when the body is complete, else the answer.</summary>
    private static RemotingCommand? Read(RemotingCommand request, out LockBatchBody body)
    {
        if (request.Read(LockBatchBody.Decode, out body) is { } unreadable) return unreadable;
        return body.ConsumerGroup.Length == 0 || body.ClientId.Length == 0
            ? request.CreateResponse(ResponseCode.SystemError, "consumerGroup and clientId must be given")
            : null;
    }

    /// <summary>The queues for which the client reports a lock that may still be valid.</summary>
    private async Task<IEnumerable<MessageQueue>> ProvenAsync(RemotingConnection connection, LockBatchBody body)
    {
        var info = await ConsumerInquiry.DemandAsync(connection, body.ConsumerGroup, body.ClientId, ProofTimeout).ConfigureAwait(false);
        if (info is null) return [];
        var oldest = (time.GetUtcNow() - BrokerOptions.QueueLockLifetime).ToUnixTimeMilliseconds();
        return info
            .Queues.Where(queue => queue.Value is { Locked: true, Droped: false } && queue.Value.LastLockTimestamp >= oldest)
            .Select(static queue => queue.Key)
            .Intersect(body.Queues);
    }
}
