using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Broker.Lite;

/// <summary>GET_LITE_CLIENT_INFO (200077): to which lite topics a client subscribes.</summary>
internal sealed class GetLiteClientInfoProcessor(LiteReports reports)
    : ImmediateProcessor<GetLiteClientInfoRequestHeader>(RequestCode.GetLiteClientInfo)
{
    protected override RemotingCommand Process(
        RemotingConnection connection, RemotingCommand request, GetLiteClientInfoRequestHeader header) =>
        request.CreateResponse(ResponseCode.Success, body: reports.OfClient(header));
}
