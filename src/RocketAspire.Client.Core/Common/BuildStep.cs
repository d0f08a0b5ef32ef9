using System.Net;
using System.Net.Sockets;
using System.Reflection;
using RocketAspire.Remoting;

namespace RocketAspire.Client.Common;

/// <summary>The step of a build that starts the application's host only to write its OpenAPI document.</summary>
/// <remarks>
/// <para>
/// It starts the whole host, with the developer's settings or with none. So no hosted service of the client is registered, a receiver
/// returns no messages, and a producer doesn't register for checks of transactions. The application's own code can still send or start a
/// consumer, and CAP still prepares its tables.
/// </para>
/// <para>
/// Source: https://learn.microsoft.com/aspnet/core/fundamentals/openapi/aspnetcore-openapi
/// </para>
/// </remarks>
internal static class BuildStep
{
    /// <summary>Replaces a missing connection string, so that services can inject their clients. These open no connection.</summary>
    public const string NoNameServer = "no-connection-string.invalid:9876";

    public static bool IsRunning =>
        Assembly.GetEntryAssembly()?.FullName?.StartsWith("GetDocument.Insider,", StringComparison.Ordinal) == true;

    /// <summary>Null: the name servers are real.</summary>
    public static IPeerNetwork? NetworkFor(IReadOnlyList<string> nameServers) => nameServers is [NoNameServer] ? new NoNetwork() : null;

    private sealed class NoNetwork : IPeerNetwork
    {
        public ValueTask<Stream> ConnectAsync(Socket socket, EndPoint endpoint, string? peer, CancellationToken cancellationToken) =>
            throw new SocketException((int)SocketError.HostNotFound);

        public Stream Accept(Socket socket, string? peer) => throw new NotSupportedException();

        public ValueTask IdentifyAsync(Stream stream, string peer, CancellationToken cancellationToken) => ValueTask.CompletedTask;
    }
}
