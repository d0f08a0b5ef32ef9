using System.Net;
using Grpc.Core;
using Microsoft.AspNetCore.Http;

namespace RocketAspire.Proxy;

/// <summary>The caller and the deadline of a gRPC call. Values are read on demand, because most calls need few of them.</summary>
internal sealed class CallContext(ServerCallContext call, CancellationToken stopping, CancellationToken ended)
{
    private static readonly Version KindsSince = new(5, 2, 1);

    private readonly HttpContext _http = call.GetHttpContext();
    private readonly DateTime _deadline = call.Deadline;

    /// <summary>Empty when the client sent none.</summary>
    public string ClientId { get; } = Header(call.GetHttpContext(), "x-mq-client-id") ?? "";

    /// <summary>Null when the client sent none.</summary>
    public string? ClientVersion => Header(_http, "x-mq-client-version");

    public string Language => Header(_http, "x-mq-language") ?? "OTHER";

    /// <summary>
    /// False for Java and .NET clients before 5.2.1, whose sends fail when a route names a message type that was added later.
    /// </summary>
    public bool KnowsLaterKinds =>
        Language is not ("JAVA" or "DOTNET" or "DOT_NET")
        || (Version.TryParse(ClientVersion?.Split('-', '+')[0], out var version) && version >= KindsSince);

    /// <summary><c>ip:port</c>.</summary>
    public string RemoteAddress => $"{_http.Connection.RemoteIpAddress}:{_http.Connection.RemotePort}";

    /// <summary>The <c>host:port</c> that the client connected to.</summary>
    public string Came => _http.Request.Host is { HasValue: true, Port: not null } host
        ? host.Value!
        : new IPEndPoint(_http.Connection.LocalIpAddress ?? IPAddress.Loopback, _http.Connection.LocalPort).ToString();

    /// <summary>The client's address; an IPv4 address is not mapped to IPv6.</summary>
    public IPAddress Remote =>
        _http.Connection.RemoteIpAddress is not { } remote ? IPAddress.Loopback
        : remote.IsIPv4MappedToIPv6 ? remote.MapToIPv4()
        : remote;

    /// <summary>The header by which it says who it is; null: none.</summary>
    public string? Authorization => Header(_http, "authorization");

    /// <summary>The header that is signed; null: none.</summary>
    public string? DateTime => Header(_http, "x-mq-date-time");

    /// <summary>Cancelled when the client is gone or its deadline is over, so that no answer is needed.</summary>
    public CancellationToken Gone { get; } = call.CancellationToken;

    public CancellationToken Stopping { get; } = stopping;

    /// <summary>Cancelled with either.</summary>
    public CancellationToken Ended { get; } = ended;

    /// <summary>The proxy stops, and the client still waits for its answer.</summary>
    public bool IsLeftByProxy => Stopping.IsCancellationRequested && !Gone.IsCancellationRequested;

    /// <summary>Milliseconds until the deadline; null: there is none.</summary>
    /// <remarks>gRPC computes the deadline by the system's clock, also when a test has set the proxy's clock ahead.</remarks>
    public long? RemainingMs => _deadline == System.DateTime.MaxValue ? null : (long)(_deadline - System.DateTime.UtcNow).TotalMilliseconds;

    /// <summary>The last one counts, as in gRPC.</summary>
    private static string? Header(HttpContext http, string name) =>
        http.Request.Headers.TryGetValue(name, out var values) && values.Count > 0 ? values[^1] : null;
}
