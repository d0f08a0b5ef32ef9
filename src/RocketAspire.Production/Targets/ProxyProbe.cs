using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;

namespace RocketAspire.Production.Targets;

/// <summary>
/// Asks whether a proxy answers on its gRPC port. A connection proves nothing: the system accepts it for a frozen process, and a container
/// runtime for a crashed one.
/// </summary>
internal static class ProxyProbe
{
    private const int FrameTypeAt = 3;
    private const byte SettingsFrame = 4;

    private static readonly TimeSpan DefaultTimeout = TimeSpan.FromSeconds(5);

    /// <summary>The preface of an HTTP/2 client, with empty settings (RFC 9113, section 3.4).</summary>
    public static readonly byte[] Preface = [.. "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"u8, 0, 0, 0, SettingsFrame, 0, 0, 0, 0, 0];

    /// <returns>Null when it answers; otherwise the reason.</returns>
    public static Task<string?> WhyNotAsync(string address, CancellationToken token) => WhyNotAsync(address, DefaultTimeout, token);

    public static async Task<string?> WhyNotAsync(string address, TimeSpan timeout, CancellationToken token)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(token);
        limit.CancelAfter(timeout);
        try
        {
            var answers = await SpeaksHttp2Async(address, limit.Token)
                || await SpeaksTlsAsync(address, limit.Token);
            return answers ? null : "its port accepts a connection, but no gRPC server answers there";
        }
        catch (SocketException e)
        {
            return e.Message;
        }
        catch (OperationCanceledException) when (!token.IsCancellationRequested)
        {
            return $"it is silent for {timeout.TotalSeconds:0} s";
        }
    }

    private static async Task<bool> SpeaksHttp2Async(string address, CancellationToken token)
    {
        using var client = new TcpClient();
        await ConnectAsync(client, address, token);
        try
        {
            var header = new byte[FrameTypeAt + 1];
            await client.GetStream().WriteAsync(Preface, token);
            await client.GetStream().ReadExactlyAsync(header, token);
            return header[FrameTypeAt] == SettingsFrame;
        }
        catch (IOException)
        {
            return false;
        }
    }

    /// <summary>The server's certificate shows that it runs. The probe trusts none, and sends nothing after it.</summary>
    private static async Task<bool> SpeaksTlsAsync(string address, CancellationToken token)
    {
        using var client = new TcpClient();
        await ConnectAsync(client, address, token);
        var hasCertificate = false;
        var options = new SslClientAuthenticationOptions
        {
            TargetHost = address.Split(':')[0],
            ApplicationProtocols = [SslApplicationProtocol.Http2],
            RemoteCertificateValidationCallback = (_, certificate, _, _) =>
            {
                hasCertificate = certificate is not null;
                return false;
            },
        };
        try
        {
            using var stream = new SslStream(client.GetStream());
            await stream.AuthenticateAsClientAsync(options, token);
        }
        catch (Exception e) when (e is AuthenticationException or IOException)
        {
            // The handshake always ends here, because the callback refuses each certificate.
        }

        return hasCertificate;
    }

    private static ValueTask ConnectAsync(TcpClient client, string address, CancellationToken token)
    {
        var parts = new Uri("tcp://" + address);
        return client.ConnectAsync(parts.Host, parts.Port, token);
    }
}
