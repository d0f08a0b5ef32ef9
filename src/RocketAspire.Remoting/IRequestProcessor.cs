using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Remoting;

internal interface IRequestProcessor
{
    int Code { get; }

    /// <summary>
    /// False when the processor is done with the request's body before its first wait, or in its combined work (see
    /// <see cref="RemotingConnection.Gather{T}"/>). The body is then not copied out of the receive buffer.
    /// </summary>
    bool KeepsBody => true;

    /// <summary>
    /// Answers one request. Called on the connection's reading thread: it must not block; what completes synchronously is
    /// answered in order, what completes later is answered then. Null: no answer now (one-way, or answered later by
    /// <see cref="RemotingConnection.Respond(RemotingCommand, RemotingCommand)"/>). An exception is answered with SYSTEM_ERROR
    /// and one line.
    /// </summary>
    /// <param name="request">The request; its memory is the processor's to keep.</param>
    /// <param name="cancellationToken">Cancelled when the connection closes.</param>
    ValueTask<RemotingCommand?> ProcessAsync(RemotingConnection connection, RemotingCommand request, CancellationToken cancellationToken);
}
