using System.Text;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Broker.Pulling;

/// <summary>
/// REMOVE_COLD_DATA_FLOW_CTR_CONFIG (2002): removes the limit of the group named in the body, so that the default applies.
/// </summary>
internal sealed class RemoveColdDataFlowCtrConfigProcessor(ColdReadLimits limits)
    : ImmediateProcessor(RequestCode.RemoveColdDataFlowCtrConfig)
{
    protected override RemotingCommand Process(RemotingConnection connection, RemotingCommand request)
    {
        limits.Remove(Encoding.UTF8.GetString(request.Body.Span));
        return request.CreateResponse(ResponseCode.Success);
    }
}
