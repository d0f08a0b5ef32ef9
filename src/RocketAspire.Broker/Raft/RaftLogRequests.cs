using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Broker.Raft;

internal sealed class RaftLogRequests(CommittedLog log)
{
    public const string From = "from";
    public const string To = "to";

    public IReadOnlyList<IRequestProcessor> Processors =>
        [Processor.Of(RequestCode.RaftLogSum, GetSum), Processor.Of(RequestCode.RaftLogBytes, GetBytes)];

    /// <summary>
    /// RAFT_LOG_SUM (7311): a hash of committed bytes of the log, by which a peer finds what its disk changed. On the peers' port.
    /// </summary>
    /// <remarks>Fields <c>from</c> and <c>to</c>; the body is 16 bytes of XxHash128, or empty when not all of it is here.</remarks>
    private RemotingCommand GetSum(RemotingCommand request) =>
        request.CreateResponse(
            ResponseCode.Success,
            null,
            log.Sum(request.ExtFields.GetInt64(From, -1), request.ExtFields.GetInt64(To, -1)) ?? []
        );

    /// <summary>RAFT_LOG_BYTES (7312): committed bytes of the log for a peer whose own are damaged. On the peers' port.</summary>
    /// <remarks>
    /// Fields <c>from</c> and <c>to</c>: these bytes. Without <c>to</c>: the record that begins there, when it is sound, and of a blank
    /// one its first 8 bytes. The body is empty when they are not here.
    /// </remarks>
    private RemotingCommand GetBytes(RemotingCommand request)
    {
        var from = request.ExtFields.GetInt64(From, -1);
        var to = request.ExtFields.GetInt64(To, -1);
        return request.CreateResponse(ResponseCode.Success, null, (to < 0 ? log.Record(from, out _) : log.Read(from, to)) ?? []);
    }
}
