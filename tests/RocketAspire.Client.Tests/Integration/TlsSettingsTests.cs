using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Microsoft.Extensions.Logging.Abstractions;
using RocketAspire.Client.DependencyInjection;
using RocketAspire.Protocol.Config;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;
using RocketAspire.Remoting.Tls;
using RocketAspire.TestSupport;

namespace RocketAspire.Client.Tests.Integration;

public sealed class TlsSettingsTests
{
    [Fact]
    public async Task The_client_presents_its_certificate_and_refuses_a_wrong_name_by_default()
    {
        Assert.SkipWhen(Wine.IsInUse, Wine.NoCertificates);
        using var folder = new TemporaryFolder();
        using var logs = new CollectedLogs();
        var (cert, key) = (folder["node.pem"], folder["node.key"]);
        WriteCertificate("localhost", cert, key);
        var demanding = new TlsSettings { TestMode = false, ClientAuth = TlsClientAuth.Require, Server = new(cert, key, null, true, cert) };
        await using var tls = TlsServer.Create(demanding, TimeProvider.System, NullLoggerFactory.Instance);
        await using var server = await RemotingServer.StartAsync(
            [new(IPAddress.Loopback, 0)], new([], NullLogger.Instance), new() { Tls = tls }, NullLoggerFactory.Instance, Ct);
        await using var clients = new SharedClients(logs);

        await AskAsync("localhost");
        await AskAsync("127.0.0.1", skipsName: true);
        Assert.Empty(logs.Warnings);
        var wrong = await Assert.ThrowsAsync<RemotingConnectException>(() => AskAsync("127.0.0.1"));
        Assert.Contains("doesn't name 127.0.0.1", wrong.Message, StringComparison.Ordinal);
        var anonymous = await Record.ExceptionAsync(() => AskAsync("localhost", presents: false));
        Assert.True(anonymous is RemotingConnectException or RemotingSendException, $"{anonymous}");

        async Task AskAsync(string host, bool skipsName = false, bool presents = true)
        {
            var address = $"{host}:{server.BoundEndpoints[0].Port}";
            var settings = new RocketMQClientSettings
            {
                ConnectionString = $"NameServers={address};UseTls=true;TlsTrustCertPath={cert}" + (skipsName ? ";TlsCheckName=false" : ""),
            };
            KeyedConnection.Apply(settings);
            if (presents) (settings.TlsCertPath, settings.TlsKeyPath) = (cert, key);
            await clients.Get(settings).Connection.AskAsync(address, RemotingCommand.CreateRequest(1), Ct, Eventually.Limit);
        }
    }

    [Fact]
    public void Settings_without_effect_cause_one_warning_and_contradicting_ones_are_refused()
    {
        using var logs = new CollectedLogs();
        var options = new RocketMQProducerOptions { Group = "shop", LoggerFactory = logs };
        var plain = new RocketMQClientSettings { ConnectionString = StubCluster.UnusedAddress(), TlsTrustCertPath = "roots.pem" };

        Assert.Null(plain.Apply(plain.Apply(options)).Tls);
        Assert.StartsWith("TlsTrustCertPath has no effect", Assert.Single(logs.Warnings), StringComparison.Ordinal);
        Assert.Throws<InvalidOperationException>(() => new RocketMQClientSettings { TlsTrustAny = true, TlsCheckName = true }.Tls(logs));
        Assert.Throws<InvalidOperationException>(() => new RocketMQClientSettings { UseTls = true, TlsCertPath = "a.pem" }.Tls(logs));
    }

    private static void WriteCertificate(string host, string certPath, string keyPath)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=node", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddDnsName(host);
        request.CertificateExtensions.Add(names.Build());
        using var certificate = request.CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1));
        File.WriteAllText(certPath, certificate.ExportCertificatePem());
        File.WriteAllText(keyPath, key.ExportPkcs8PrivateKeyPem());
    }
}
