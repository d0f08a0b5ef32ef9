using System.Collections.Concurrent;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;

namespace RocketAspire.Console.Tests;

/// <summary>A mail server at a free local port, without accounts. It keeps what it gets, and knows no receiver "nobody".</summary>
internal sealed class LocalMailServer : IAsyncDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly Task _running;

    /// <param name="hasTls">Demands TLS from the first byte, with a self-signed certificate.</param>
    public LocalMailServer(bool hasTls = false)
    {
        if (hasTls)
        {
            using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
            using var created = new CertificateRequest("CN=relay", key, HashAlgorithmName.SHA256)
                .CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1));
            // Windows serves TLS only with a key that was loaded.
            Certificate = X509CertificateLoader.LoadPkcs12(created.Export(X509ContentType.Pkcs12), null);
        }

        _listener.Start();
        _running = RunAsync();
    }

    public X509Certificate2? Certificate { get; }

    public string Url => $"{(Certificate is null ? "smtp" : "smtps")}://127.0.0.1:{((IPEndPoint)_listener.LocalEndpoint).Port}";

    /// <summary>The commands of each mail, and its lines behind DATA.</summary>
    public ConcurrentQueue<string> Mails { get; } = new();

    public async ValueTask DisposeAsync()
    {
        _listener.Dispose();
        await _running;
        Certificate?.Dispose();
    }

    private async Task RunAsync()
    {
        try
        {
            while (true)
            {
                using var client = await _listener.AcceptTcpClientAsync();
                try
                {
                    await using Stream stream = Certificate is null ? client.GetStream() : new SslStream(client.GetStream());
                    if (stream is SslStream tls) await tls.AuthenticateAsServerAsync(Certificate!);
                    await ServeAsync(stream);
                }
                catch (Exception e) when (e is IOException or AuthenticationException)
                {
                    // The client has refused the certificate.
                }
            }
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException or InvalidOperationException)
        {
            // The test has ended.
        }
    }

    private async Task ServeAsync(Stream stream)
    {
        using var reader = new StreamReader(stream, Encoding.UTF8);
        await using var writer = new StreamWriter(stream, new UTF8Encoding(false)) { NewLine = "\r\n", AutoFlush = true };
        await writer.WriteLineAsync("220 local");
        var mail = new StringBuilder();
        var isData = false;
        while (await reader.ReadLineAsync() is { } line)
        {
            mail.AppendLine(line);
            if (isData && line != ".") continue;
            if (line == ".") Mails.Enqueue(mail.ToString());
            isData = line == "DATA";
            var isUnknown = line.StartsWith("RCPT TO:<nobody@", StringComparison.Ordinal);
            await writer.WriteLineAsync(isData ? "354 go on" : isUnknown ? "550 no such user" : line == "QUIT" ? "221 bye" : "250 ok");
            if (line == "QUIT") return;
        }
    }
}
