using RocketAspire.Broker.Clients;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Broker.Heartbeats;

internal sealed class UnregisterClientProcessor(ProducerTable producers, ConsumerGroupTable consumers)
    : ImmediateProcessor<UnregisterClientRequestHeader>(RequestCode.UnregisterClient)
{
    protected override RemotingCommand Process(
        RemotingConnection connection, RemotingCommand request, UnregisterClientRequestHeader header)
    {
        if (header.ProducerGroup is { } producer) producers.Unregister(producer, connection);
        if (header.ConsumerGroup is { } consumer) consumers.Unregister(consumer, connection);
        return request.CreateResponse(ResponseCode.Success);
    }
}
