using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using RocketAspire.Production.Targets;
using RocketAspire.TestSupport;

namespace RocketAspire.Tool.Tests.Deployments;

/// <summary>An open port is no proxy.</summary>
public sealed class ProxyProbeTests : IDisposable
{
    private readonly TcpListener _port = new(IPAddress.Loopback, 0);

    public ProxyProbeTests() => _port.Start();

    public void Dispose() => _port.Dispose();

    [Fact]
    public async Task A_server_that_sends_its_settings_passes()
    {
        var probe = ProbeAsync();
        using var client = await _port.AcceptTcpClientAsync(Ct);
        await client.GetStream().WriteAsync(new byte[] { 0, 0, 0, 4, 0, 0, 0, 0, 0 }, Ct);

        Assert.Null(await probe);
    }

    [Fact]
    public async Task A_server_that_enforces_tls_passes()
    {
        Assert.SkipWhen(Wine.IsInUse, Wine.NoCertificates);
        using var key = RSA.Create(2048);
        using var made = new CertificateRequest("CN=proxy", key, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1)
            .CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1));
        using var certificate = X509CertificateLoader.LoadPkcs12(made.Export(X509ContentType.Pkcs12), null);
        var probe = ProbeAsync();
        (await _port.AcceptTcpClientAsync(Ct)).Dispose();
        using var client = await _port.AcceptTcpClientAsync(Ct);
        await using var stream = new SslStream(client.GetStream());

        var refusal = await Record.ExceptionAsync(() => stream.AuthenticateAsServerAsync(certificate));

        Assert.True(refusal is null or AuthenticationException or IOException, $"{refusal}");
        Assert.Null(await probe);
    }

    [Fact]
    public async Task The_published_port_of_a_crashed_proxy_fails()
    {
        var probe = ProbeAsync();
        (await _port.AcceptTcpClientAsync(Ct)).Dispose();
        (await _port.AcceptTcpClientAsync(Ct)).Dispose();

        Assert.Contains("no gRPC server answers", await probe, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_frozen_proxy_fails() =>
        Assert.Contains("silent for 1 s", await ProxyProbe.WhyNotAsync($"{_port.LocalEndpoint}", TimeSpan.FromSeconds(1), Ct));

    [Fact]
    public async Task A_closed_port_fails() => Assert.NotNull(await ProxyProbe.WhyNotAsync(StubCluster.UnusedAddress(), Ct));

    private Task<string?> ProbeAsync() => ProxyProbe.WhyNotAsync(_port.LocalEndpoint.ToString()!, Eventually.Limit, Ct);
}
