using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Broker.Lite;

/// <summary>GET_BROKER_LITE_INFO (200074): how many lite topics and subscriptions there are.</summary>
internal sealed class GetBrokerLiteInfoProcessor(LiteReports reports) : ImmediateProcessor(RequestCode.GetBrokerLiteInfo)
{
    protected override RemotingCommand Process(RemotingConnection connection, RemotingCommand request) =>
        request.CreateResponse(ResponseCode.Success, body: reports.OfBroker());
}
