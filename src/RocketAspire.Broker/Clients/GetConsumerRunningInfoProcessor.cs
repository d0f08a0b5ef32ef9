using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Broker.Clients;

/// <summary>GET_CONSUMER_RUNNING_INFO (307): forwards the request to a consumer and returns its report.</summary>
internal sealed class GetConsumerRunningInfoProcessor(ClientCalls calls)
    : HeaderProcessor<GetConsumerRunningInfoRequestHeader>(RequestCode.GetConsumerRunningInfo)
{
    protected override async ValueTask<RemotingCommand?> ProcessAsync(
        RemotingConnection connection, RemotingCommand request, GetConsumerRunningInfoRequestHeader header,
        CancellationToken cancellationToken) =>
        await calls
            .PassOnAsync(request, request.ExtFields, request.Body, header.ConsumerGroup, header.ClientId, cancellationToken)
            .ConfigureAwait(false);
}
