using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Broker.Raft;

/// <summary>
/// RAFT_LOG_SUM (7311): a hash of committed bytes of the log, by which a peer finds what its disk changed. On the peers' port.
/// </summary>
/// <remarks>Fields <c>from</c> and <c>to</c>; the body is 16 bytes of XxHash128, or empty when not all of it is here.</remarks>
internal sealed class RaftLogSumProcessor(CommittedLog log) : ImmediateProcessor(RequestCode.RaftLogSum)
{
    public const string From = "from";
    public const string To = "to";

    protected override RemotingCommand Process(RemotingConnection connection, RemotingCommand request) =>
        request.CreateResponse(
            ResponseCode.Success,
            null,
            log.Sum(request.ExtFields.GetInt64(From, -1), request.ExtFields.GetInt64(To, -1)) ?? []
        );
}
