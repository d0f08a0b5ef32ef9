using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Remoting;

/// <summary>Makes a processor of a method, for requests that need no class of their own.</summary>
/// <remarks>A header that can't be read is answered with SYSTEM_ERROR.</remarks>
internal sealed class Processor(int code, Processor.Method process) : IRequestProcessor
{
    public delegate ValueTask<RemotingCommand?> Method(
        RemotingConnection connection, RemotingCommand request, CancellationToken cancellationToken);

    public delegate ValueTask<RemotingCommand?> Method<in THeader>(
        RemotingConnection connection, RemotingCommand request, THeader header, CancellationToken cancellationToken);

    public int Code => code;

    public bool KeepsBody { get; init; } = true;

    public static Processor Of(int code, Method process) => new(code, process);

    public static Processor Of(int code, Func<RemotingConnection, RemotingCommand, RemotingCommand> process) =>
        new(code, (connection, request, _) => new(process(connection, request)));

    public static Processor Of(int code, Func<RemotingCommand, RemotingCommand?> process) =>
        new(code, (_, request, _) => new(process(request)));

    public static Processor Of<THeader>(int code, Method<THeader> process)
        where THeader : class, IRequestHeader<THeader> =>
        new(code, (connection, request, cancellationToken) =>
            RequestHeader.TryRead<THeader>(request.ExtFields, out var header, out var problem)
                ? process(connection, request, header, cancellationToken)
                : new(request.CreateResponse(ResponseCode.SystemError, problem)));

    public static Processor Of<THeader>(int code, Func<RemotingConnection, RemotingCommand, THeader, RemotingCommand> process)
        where THeader : class, IRequestHeader<THeader> =>
        Of<THeader>(code, (connection, request, header, _) => new(process(connection, request, header)));

    public static Processor Of<THeader>(int code, Func<RemotingCommand, THeader, RemotingCommand> process)
        where THeader : class, IRequestHeader<THeader> =>
        Of<THeader>(code, (_, request, header, _) => new(process(request, header)));

    /// <summary>For a request without arguments that always succeeds.</summary>
    public static Processor OfBody(int code, Func<byte[]> body) =>
        Of(code, request => request.CreateResponse(ResponseCode.Success, body: body()));

    public ValueTask<RemotingCommand?> ProcessAsync(
        RemotingConnection connection, RemotingCommand request, CancellationToken cancellationToken) =>
        process(connection, request, cancellationToken);
}
