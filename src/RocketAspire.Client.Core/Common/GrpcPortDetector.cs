using System.Collections.Concurrent;
using System.Globalization;
using System.Net.Sockets;

namespace RocketAspire.Client.Common;

/// <summary>
/// Recognizes a proxy's gRPC port that was given in place of a name server. Such a port accepts connections and answers nothing.
/// </summary>
internal sealed class GrpcPortDetector
{
    private const string Reason = "this port speaks gRPC, and this client speaks the remoting protocol: use the address of a name server "
        + "(port 9876 by default) or the remoting port of the proxy (8080 by default)";

    private const int FrameHeaderBytes = 9;
    private const byte SettingsFrame = 4;
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(1);

    private readonly ConcurrentDictionary<string, bool> _known = new(StringComparer.Ordinal);

    /// <summary>The greeting of HTTP/2 and an empty SETTINGS frame: RFC 9113, section 3.4.</summary>
    private static ReadOnlySpan<byte> Preface => "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\u0004\0\0\0\0\0"u8;

    /// <summary>The node speaks the remoting protocol, so it is never tested.</summary>
    public void Answered(string address) => _known[address] = false;

    /// <summary>Returns the failure of a request, or one that names the wrong port as its cause.</summary>
    public async ValueTask<Exception> ExplainAsync(string address, Exception failure, CancellationToken cancellationToken) =>
        failure is RemotingSendException or RemotingTimeoutException && await IsGrpcAsync(address, cancellationToken).ConfigureAwait(false)
            ? new RemotingConnectException(address, Reason, failure)
            : failure;

    /// <summary>Greets the port as an HTTP/2 client does. Tests each address once.</summary>
    private async ValueTask<bool> IsGrpcAsync(string address, CancellationToken cancellationToken)
    {
        if (_known.TryGetValue(address, out var known)) return known;
        using var timeout = new CancellationTokenSource(Limit, SystemClock.Current);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, timeout.Token);
        try
        {
            var colon = address.LastIndexOf(':');
            using var client = new TcpClient();
            var port = int.Parse(address.AsSpan(colon + 1), CultureInfo.InvariantCulture);
            await client.ConnectAsync(address[..colon].Trim('[', ']'), port, limit.Token).ConfigureAwait(false);
            await client.GetStream().WriteAsync(Preface.ToArray(), limit.Token).ConfigureAwait(false);
            var header = new byte[FrameHeaderBytes];
            await client.GetStream().ReadExactlyAsync(header, limit.Token).ConfigureAwait(false);
            // Length (3 bytes), type, flags, stream 0.
            return _known[address] = header is [0, _, _, SettingsFrame, _, 0, 0, 0, 0];
        }
        catch (Exception e) when (e is IOException or SocketException or OperationCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return _known[address] = false;
        }
    }
}
