using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Remoting;

/// <summary>As <see cref="ImmediateProcessor{THeader}"/>, for a processor that may wait.</summary>
internal abstract class HeaderProcessor<THeader>(int code) : IRequestProcessor
    where THeader : class, IRequestHeader<THeader>
{
    public int Code => code;

    public ValueTask<RemotingCommand?> ProcessAsync(
        RemotingConnection connection, RemotingCommand request, CancellationToken cancellationToken) =>
        RequestHeader.TryRead<THeader>(request.ExtFields, out var header, out var problem)
            ? ProcessAsync(connection, request, header, cancellationToken)
            : new(request.CreateResponse(ResponseCode.SystemError, problem));

    protected abstract ValueTask<RemotingCommand?> ProcessAsync(
        RemotingConnection connection, RemotingCommand request, THeader header, CancellationToken cancellationToken);
}
