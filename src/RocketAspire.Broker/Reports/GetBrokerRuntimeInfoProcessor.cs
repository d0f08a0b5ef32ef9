using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Broker.Reports;

/// <summary>GET_BROKER_RUNTIME_INFO (28): what mqadmin's clusterList and brokerStatus show.</summary>
/// <param name="takeover">Returns null unless this broker is an elected leader.</param>
internal sealed class GetBrokerRuntimeInfoProcessor(BrokerRuntimeInfo info, Func<Takeover?> takeover)
    : ImmediateProcessor(RequestCode.GetBrokerRuntimeInfo)
{
    protected override RemotingCommand Process(RemotingConnection connection, RemotingCommand request)
    {
        var runtime = info.Collect();
        takeover()?.AddTo(runtime);
        return request.CreateResponse(ResponseCode.Success, body: new KvTable(runtime).Encode());
    }
}
