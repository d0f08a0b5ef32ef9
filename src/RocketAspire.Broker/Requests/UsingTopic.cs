using RocketAspire.Broker.Tables;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Broker.Requests;

/// <summary>Makes the deletion of a topic wait for a processor that notes progress, until that processor first waits or answers.</summary>
internal sealed class UsingTopic(IRequestProcessor processor, TopicUses uses) : IRequestProcessor
{
    public int Code => processor.Code;

    public ValueTask<RemotingCommand?> ProcessAsync(
        RemotingConnection connection, RemotingCommand request, CancellationToken cancellationToken)
    {
        using (uses.Begin()) return processor.ProcessAsync(connection, request, cancellationToken);
    }
}
