using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Broker.Housekeeping;

/// <summary>
/// CLEAN_EXPIRED_CONSUMEQUEUE (306) and CLEAN_UNUSED_TOPIC (316): delete the consume queues of unknown topics whose messages have all
/// expired. A deleted topic has no queues left.
/// </summary>
/// <remarks>
/// Apache's broker deletes those of known topics too; their next message then gets offset 0, and consumers that had got further miss it.
/// </remarks>
internal sealed class CleanExpiredConsumequeueProcessor(int code, StoreCleaner cleaner) : IRequestProcessor
{
    public int Code => code;

    public async ValueTask<RemotingCommand?> ProcessAsync(
        RemotingConnection connection,
        RemotingCommand request,
        CancellationToken cancellationToken
    )
    {
        await cleaner.DeleteExpiredQueuesAsync().ConfigureAwait(false);
        return request.CreateResponse(ResponseCode.Success);
    }
}
