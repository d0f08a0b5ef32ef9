using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Remoting;

internal abstract class ImmediateProcessor(int code) : IRequestProcessor
{
    public int Code => code;

    public ValueTask<RemotingCommand?> ProcessAsync(
        RemotingConnection connection, RemotingCommand request, CancellationToken cancellationToken) => new(Process(connection, request));

    protected abstract RemotingCommand Process(RemotingConnection connection, RemotingCommand request);
}

/// <summary>The same for a request with a header. A header that can't be read is answered with SYSTEM_ERROR.</summary>
internal abstract class ImmediateProcessor<THeader>(int code) : ImmediateProcessor(code)
    where THeader : class, IRequestHeader<THeader>
{
    protected sealed override RemotingCommand Process(RemotingConnection connection, RemotingCommand request) =>
        RequestHeader.TryRead<THeader>(request.ExtFields, out var header, out var problem)
            ? Process(connection, request, header)
            : request.CreateResponse(ResponseCode.SystemError, problem);

    protected abstract RemotingCommand Process(RemotingConnection connection, RemotingCommand request, THeader header);
}
