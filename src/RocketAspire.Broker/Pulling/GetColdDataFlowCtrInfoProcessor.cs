using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Broker.Pulling;

/// <summary>GET_COLD_DATA_FLOW_CTR_INFO (2003): the limits in force on reads of cold data.</summary>
internal sealed class GetColdDataFlowCtrInfoProcessor(ColdReadLimits limits) : ImmediateProcessor(RequestCode.GetColdDataFlowCtrInfo)
{
    protected override RemotingCommand Process(RemotingConnection connection, RemotingCommand request) =>
        request.CreateResponse(ResponseCode.Success, body: limits.ToJson());
}
