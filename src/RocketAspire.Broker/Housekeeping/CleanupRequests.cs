using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Broker.Housekeeping;

internal sealed class CleanupRequests(StoreCleaner cleaner)
{
    /// <summary>
    /// DELETE_EXPIRED_COMMITLOG (329): deletes log files older than fileReservedTime now instead of at deleteWhen. It answers before they
    /// are deleted.
    /// </summary>
    public RemotingCommand DeleteLogFiles(RemotingCommand request)
    {
        cleaner.Ask();
        return request.CreateResponse(ResponseCode.Success);
    }

    /// <summary>
    /// CLEAN_EXPIRED_CONSUMEQUEUE (306) and CLEAN_UNUSED_TOPIC (316): delete the consume queues of unknown topics whose messages have all
    /// expired. A deleted topic has no queues left.
    /// </summary>
    /// <remarks>
    /// Apache's broker deletes those of known topics too; their next message then gets offset 0, and consumers that had got further miss
    /// it.
    /// </remarks>
    public async ValueTask<RemotingCommand?> DeleteQueuesAsync(
        RemotingConnection connection, RemotingCommand request, CancellationToken cancellationToken)
    {
        await cleaner.DeleteExpiredQueuesAsync().ConfigureAwait(false);
        return request.CreateResponse(ResponseCode.Success);
    }
}
