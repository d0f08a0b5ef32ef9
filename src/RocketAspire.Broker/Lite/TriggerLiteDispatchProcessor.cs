using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Broker.Lite;

/// <summary>TRIGGER_LITE_DISPATCH (200079): waiting clients of a group look for messages again.</summary>
internal sealed class TriggerLiteDispatchProcessor(LiteService lite)
    : ImmediateProcessor<TriggerLiteDispatchRequestHeader>(RequestCode.TriggerLiteDispatch)
{
    protected override RemotingCommand Process(
        RemotingConnection connection, RemotingCommand request, TriggerLiteDispatchRequestHeader header)
    {
        foreach (var client in lite.Subscriptions.All.Where(client => client.Group == header.Group))
        {
            if (string.IsNullOrEmpty(header.ClientId) || client.ClientId == header.ClientId)
                lite.Held.Notify(client.ClientId, client.Group, -1);
        }

        return request.CreateResponse(ResponseCode.Success);
    }
}
