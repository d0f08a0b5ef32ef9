using RocketAspire.Broker.Clients;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Broker.Heartbeats;

/// <summary>PROXIED_CONSUMERS (7304), ours alone: a proxy tells which consumers are connected to it.</summary>
internal sealed class ProxiedConsumersProcessor(ProxiedConsumerTable proxied) : ImmediateProcessor(RequestCode.ProxiedConsumers)
{
    protected override RemotingCommand Process(RemotingConnection connection, RemotingCommand request)
    {
        try
        {
            proxied.Register(connection, ProxiedConsumersBody.Decode(request.Body.Span).Consumers);
            return request.CreateResponse(ResponseCode.Success);
        }
        catch (FastJsonException e)
        {
            return request.CreateResponse(ResponseCode.SystemError, e.Message);
        }
    }
}
