using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Broker.Popping;

/// <summary>GET_ALL_MESSAGE_REQUEST_MODE (402): which groups pull and which pop, for slaves.</summary>
internal sealed class GetAllMessageRequestModeProcessor(RequestModeTable modes) : ImmediateProcessor(RequestCode.GetAllMessageRequestMode)
{
    protected override RemotingCommand Process(RemotingConnection connection, RemotingCommand request) =>
        request.CreateResponse(ResponseCode.Success, body: modes.ToJson());
}
