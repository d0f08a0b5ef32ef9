using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Broker.Housekeeping;

/// <summary>
/// DELETE_EXPIRED_COMMITLOG (329): deletes log files older than fileReservedTime now instead of at deleteWhen. It answers before they are
/// deleted.
/// </summary>
internal sealed class DeleteExpiredCommitLogProcessor(StoreCleaner cleaner) : ImmediateProcessor(RequestCode.DeleteExpiredCommitlog)
{
    protected override RemotingCommand Process(RemotingConnection connection, RemotingCommand request)
    {
        cleaner.Ask();
        return request.CreateResponse(ResponseCode.Success);
    }
}
