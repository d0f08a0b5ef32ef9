using RocketAspire.Client;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Proxy.Clients;
using RocketAspire.Proxy.V2;
using RocketAspire.Remoting;

namespace RocketAspire.Proxy.Callbacks;

/// <summary>NOTIFY_UNSUBSCRIBE_LITE (200073), from a broker: tells a client that another one took a lite topic over.</summary>
internal sealed class NotifyUnsubscribeLiteProcessor(ClientTable clients)
    : HeaderProcessor<NotifyUnsubscribeLiteRequestHeader>(RequestCode.NotifyUnsubscribeLite)
{
    protected override async ValueTask<RemotingCommand?> ProcessAsync(
        RemotingConnection connection, RemotingCommand request, NotifyUnsubscribeLiteRequestHeader header,
        CancellationToken cancellationToken)
    {
        if (clients.Find(header.ClientId) is not { } client)
            return request.CreateResponse(ResponseCode.SystemError, $"the client {header.ClientId} isn't connected here");
        using (await SemaphoreTurn.TakeAsync(client.Lite.Turn, cancellationToken).ConfigureAwait(false))
            client.Lite.LiteTopics.Remove(header.LiteTopic);

        if (client.Stream is { } stream)
        {
            await stream
                .WriteAsync(new() { NotifyUnsubscribeLiteCommand = new NotifyUnsubscribeLiteCommand { LiteTopic = header.LiteTopic } })
                .ConfigureAwait(false);
        }
        return request.CreateResponse(ResponseCode.Success);
    }
}
