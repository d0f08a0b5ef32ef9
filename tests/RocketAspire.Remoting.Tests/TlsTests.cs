using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Microsoft.Extensions.Logging.Abstractions;
using RocketAspire.Client;
using RocketAspire.Protocol.Config;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting.Tls;
using RocketAspire.TestSupport;

namespace RocketAspire.Remoting.Tests;

public sealed class TlsTests : IAsyncDisposable
{
    private static readonly TimeSpan Long = TimeSpan.FromSeconds(20);
    private static readonly DateTimeOffset Now = DateTimeOffset.UtcNow;

    private readonly TemporaryFolder _folder = new();
    private readonly List<IAsyncDisposable> _started = [];

    public async ValueTask DisposeAsync()
    {
        foreach (var part in Enumerable.Reverse(_started)) await part.DisposeAsync();
        _folder.Dispose();
    }

    [Fact]
    public async Task A_permissive_port_serves_both_with_a_certificate_of_its_own_making()
    {
        Assert.SkipWhen(Wine.IsInUse, Wine.NoCertificates);
        var address = await ServeAsync(new TlsSettings());
        Assert.Equal("plain", await EchoAsync(address, null, "plain"));
        Assert.Equal("secret", await EchoAsync(address, TlsClient.TrustingAll, "secret"));
        // Many frames and large ones at once, both ways.
        var client = Client(TlsClient.TrustingAll);
        var bodies = Enumerable.Range(0, 200).Select(i => RandomNumberGenerator.GetBytes(i % 10 == 0 ? 300_000 : i)).ToArray();
        var answers = await Task.WhenAll(
            bodies.Select(body => client.InvokeAsync(address, RemotingCommand.CreateRequest(1, body: body), Long, Ct).AsTask())
        );
        for (var i = 0; i < bodies.Length; i++) Assert.Equal(bodies[i], answers[i].Body.ToArray());
    }

    [Fact]
    public async Task An_enforcing_port_closes_plain_connections_and_a_plain_one_those_that_want_TLS()
    {
        Assert.SkipWhen(Wine.IsInUse, Wine.NoCertificates);
        var enforcing = await ServeAsync(new TlsSettings { Mode = TlsMode.Enforcing });
        Assert.Equal("secret", await EchoAsync(enforcing, TlsClient.TrustingAll, "secret"));
        await Assert.ThrowsAsync<RemotingSendException>(() => EchoAsync(enforcing, null, "plain"));

        var disabled = await ServeAsync(new TlsSettings { Mode = TlsMode.Disabled });
        Assert.Equal("plain", await EchoAsync(disabled, null, "plain"));
        await Assert.ThrowsAsync<RemotingConnectException>(() => EchoAsync(disabled, TlsClient.TrustingAll, "secret"));
    }

    [Fact]
    public async Task Certificates_of_files_are_checked_against_the_roots_that_are_named()
    {
        Assert.SkipWhen(Wine.IsInUse, Wine.NoCertificates);
        var (root, other) = (new TestRoot("root"), new TestRoot("other"));
        root.Write(_folder["root.pem"]);
        other.Write(_folder["other.pem"]);
        root.Issue(_folder["server.pem"], _folder["server.key"], "a password");
        var address = await ServeAsync(
            new TlsSettings
            {
                TestMode = false,
                Mode = TlsMode.Enforcing,
                Server = new(_folder["server.pem"], _folder["server.key"], "a password", false, null),
            }
        );

        Assert.Equal("x", await EchoAsync(address, Trusting("root.pem"), "x"));
        Assert.Equal("x", await EchoAsync(address, TlsClient.TrustingAll, "x"));
        var refused = await Assert.ThrowsAsync<RemotingConnectException>(() => EchoAsync(address, Trusting("other.pem"), "x"));
        Assert.Contains("TLS", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_client_that_checks_refuses_a_certificate_of_the_nodes_own_making_and_believes_the_roots_it_was_given()
    {
        Assert.SkipWhen(Wine.IsInUse, Wine.NoCertificates);
        var made = await ServeAsync(new TlsSettings());
        await RefusedAsync(made, TlsClient.CheckingRoots(null));

        var root = new TestRoot("root");
        root.Write(_folder["root.pem"]);
        root.Issue(_folder["server.pem"], _folder["server.key"]);
        var issued = await ServeAsync(
            new TlsSettings { TestMode = false, Server = new(_folder["server.pem"], _folder["server.key"], null, false, null) }
        );
        await RefusedAsync(issued, TlsClient.CheckingRoots(null));
        Assert.Equal("x", await EchoAsync(issued, TlsClient.CheckingRoots(_folder["root.pem"]), "x"));
        await RefusedAsync(made, TlsClient.CheckingRoots(_folder["root.pem"]));
    }

    [Fact]
    public async Task Clients_without_a_good_certificate_are_closed_when_one_is_required()
    {
        Assert.SkipWhen(Wine.IsInUse, Wine.NoCertificates);
        var (root, other) = (new TestRoot("root"), new TestRoot("other"));
        root.Write(_folder["root.pem"]);
        root.Issue(_folder["server.pem"], _folder["server.key"]);
        root.Issue(_folder["client.pem"], _folder["client.key"]);
        other.Issue(_folder["stranger.pem"], _folder["stranger.key"]);
        TlsSettings Settings(TlsClientAuth auth) =>
            new()
            {
                TestMode = false,
                ClientAuth = auth,
                Server = new(_folder["server.pem"], _folder["server.key"], null, true, _folder["root.pem"]),
            };

        var required = await ServeAsync(Settings(TlsClientAuth.Require));
        Assert.Equal("x", await EchoAsync(required, Showing("client"), "x"));
        await RefusedAsync(required, Showing("stranger"));
        await RefusedAsync(required, TlsClient.TrustingAll);

        var optional = await ServeAsync(Settings(TlsClientAuth.Optional));
        Assert.Equal("x", await EchoAsync(optional, TlsClient.TrustingAll, "x"));
        Assert.Equal("x", await EchoAsync(optional, Showing("client"), "x"));
        await RefusedAsync(optional, Showing("stranger"));
    }

    [Fact]
    public async Task A_new_certificate_counts_for_new_connections_and_half_of_one_changes_nothing()
    {
        Assert.SkipWhen(Wine.IsInUse, Wine.NoCertificates);
        var (first, second) = (new TestRoot("first"), new TestRoot("second"));
        first.Write(_folder["first.pem"]);
        second.Write(_folder["second.pem"]);
        first.Issue(_folder["server.pem"], _folder["server.key"]);
        var address = await ServeAsync(
            new TlsSettings { TestMode = false, Server = new(_folder["server.pem"], _folder["server.key"], null, false, null) }
        );
        var old = Client(Trusting("first.pem"));
        Assert.Equal("x", await EchoByAsync(old, address, "x"));

        second.Issue(_folder["new.pem"], _folder["new.key"]);
        await ReplaceAsync("new.pem", "server.pem");
        Assert.Equal("x", await EchoAsync(address, Trusting("first.pem"), "x"));
        await ReplaceAsync("new.key", "server.key");
        await Eventually.TrueAsync("the new certificate to be shown", () => IsTrustedAsync(address, "second.pem"));
        Assert.Equal("still there", await EchoByAsync(old, address, "still there"));

        // Windows refuses it while the server reads the file.
        Task ReplaceAsync(string from, string to) => Eventually.TrueAsync(
            $"the new {to}", () => Record.Exception(() => File.Move(_folder[from], _folder[to], overwrite: true)) is null);
    }

    [Fact]
    public async Task A_certificate_that_was_locked_when_it_changed_is_loaded_afterwards()
    {
        Assert.SkipWhen(Wine.IsInUse, Wine.NoCertificates);
        var (certificate, key) = (_folder["server.pem"], _folder["server.key"]);
        new TestRoot("root").Issue(certificate, key);
        var (clock, logs) = (new ManualTimeProvider(), new CollectedLogs());
        var settings = new TlsSettings { TestMode = false, Server = new(certificate, key, null, false, null) };
        await using var server = TlsServer.Create(settings, clock, logs);

        File.AppendAllText(certificate, "\n");
        using (File.Open(certificate, FileMode.Open, FileAccess.ReadWrite, FileShare.None)) clock.Advance(TimeSpan.FromSeconds(1));
        Assert.True(logs.Contains("can't be used"));
        clock.Advance(TimeSpan.FromSeconds(1));

        Assert.True(logs.Contains($"{certificate} is in force"));
    }

    [Fact]
    public async Task A_timeout_that_fires_as_its_handshake_ends_throws_nothing_on_the_timers_thread()
    {
        Assert.SkipWhen(Wine.IsInUse, Wine.NoCertificates);
        var clock = new LateTimers();
        await using var server = TlsServer.Create(new TlsSettings(), clock, new CollectedLogs())!;
        await Assert.ThrowsAnyAsync<IOException>(async () => await server.SecureAsync(0x16, new MemoryStream(), Ct));

        Assert.Null(Record.Exception(Assert.Single(clock.Callbacks)));
    }

    [Fact]
    public async Task Half_a_handshake_delays_no_other_client_and_ends_with_the_server()
    {
        Assert.SkipWhen(Wine.IsInUse, Wine.NoCertificates);
        var address = await ServeAsync(new TlsSettings());
        using var half = new TcpClient();
        await half.ConnectAsync(IPEndPoint.Parse(address), Ct);
        await half.GetStream().WriteAsync(new byte[] { 0x16, 3, 1 }, Ct);
        using var silent = new TcpClient();
        await silent.ConnectAsync(IPEndPoint.Parse(address), Ct);
        using var wrong = new TcpClient();
        await wrong.ConnectAsync(IPEndPoint.Parse(address), Ct);
        await wrong.GetStream().WriteAsync(new byte[200].Select((_, i) => (byte)(0x16 + i)).ToArray(), Ct);
        // Closed, perhaps after an alert.
        await wrong.GetStream().CopyToAsync(Stream.Null, Ct).WaitAsync(Long, Ct);

        Assert.Equal("x", await EchoAsync(address, TlsClient.TrustingAll, "x"));
        await _started[0].DisposeAsync().AsTask().WaitAsync(Long, Ct);
    }

    [Theory]
    [InlineData("tls.server.mode=maybe", "tls.server.mode: must be disabled, permissive or enforcing")]
    [InlineData("tls.server.mode=1", "tls.server.mode: must be disabled, permissive or enforcing")]
    [InlineData("tls.server.need.client.auth=all", "tls.server.need.client.auth: must be none, optional or require")]
    [InlineData("tls.test.mode.enable=no", "tls.test.mode.enable: 'no' is not true or false")]
    [InlineData("tls.test.mode.enable=false", "tls.server.certPath: is needed when tls.test.mode.enable is false")]
    public void Wrong_settings_are_told_by_name(string line, string expected)
    {
        var file = PropertiesFile.Parse(line);
        Assert.Null(TlsSettings.Read(file.Get, out var problem));
        Assert.Equal(expected, problem);
    }

    [Fact]
    public void Settings_are_Apaches_where_nothing_is_said()
    {
        Assert.Equal(
            new TlsSettings
            {
                Mode = TlsMode.Permissive,
                TestMode = true,
                UseTls = false,
            },
            TlsSettings.Read(static _ => null, out _)
        );
        Assert.True(TlsSettings.Read(static name => name == "tls.server.mode" ? "ENFORCING" : null, out _)!.UseTls);
        Assert.False(
            TlsSettings
                .Read(
                    static name =>
                        name switch
                        {
                            "tls.server.mode" => "enforcing",
                            "useTLS" => "false",
                            _ => null,
                        },
                    out _
                )!
                .UseTls
        );
    }

    [Fact]
    public void A_certificate_that_cannot_be_used_is_told_by_its_file()
    {
        File.WriteAllText(_folder["server.pem"], "nothing");
        File.WriteAllText(_folder["server.key"], "nothing");
        var settings = new TlsSettings { TestMode = false, Server = new(_folder["server.pem"], _folder["server.key"], null, false, null) };
        var error = Assert.Throws<InvalidDataException>(() => TlsServer.Create(settings, TimeProvider.System, NullLoggerFactory.Instance));
        Assert.StartsWith(_folder["server.pem"], error.Message, StringComparison.Ordinal);
        Assert.DoesNotContain('\n', error.Message);
    }

    private TlsClient Trusting(string root) =>
        TlsClient.Create(new TlsSettings { UseTls = true, TestMode = false, Client = new(null, null, null, true, _folder[root]) })!;

    private TlsClient Showing(string name) =>
        TlsClient.Create(
            new TlsSettings
            {
                UseTls = true,
                TestMode = false,
                Client = new(_folder[name + ".pem"], _folder[name + ".key"], null, false, null),
            }
        )!;

    /// <summary>With TLS 1.3 a client learns only after its handshake that its certificate is not wanted.</summary>
    private async Task RefusedAsync(string address, TlsClient tls)
    {
        var error = await Assert.ThrowsAnyAsync<Exception>(() => EchoAsync(address, tls, "x"));
        Assert.True(error is RemotingConnectException or RemotingSendException, error.ToString());
    }

    private async Task<bool> IsTrustedAsync(string address, string root)
    {
        try
        {
            return await EchoAsync(address, Trusting(root), "x") == "x";
        }
        catch (RemotingConnectException)
        {
            return false;
        }
    }

    private Task<string> EchoAsync(string address, TlsClient? tls, string text) => EchoByAsync(Client(tls), address, text);

    private static async Task<string> EchoByAsync(RemotingClient client, string address, string text)
    {
        var answer = await client.InvokeAsync(
            address,
            RemotingCommand.CreateRequest(1, body: System.Text.Encoding.UTF8.GetBytes(text)),
            Long,
            Ct
        );
        return System.Text.Encoding.UTF8.GetString(answer.Body.Span);
    }

    private RemotingClient Client(TlsClient? tls)
    {
        var client = new RemotingClient(new RemotingClientOptions { Tls = tls, ConnectTimeout = Long }, NullLoggerFactory.Instance);
        _started.Add(client);
        return client;
    }

    private async Task<string> ServeAsync(TlsSettings settings)
    {
        var tls = TlsServer.Create(settings, TimeProvider.System, NullLoggerFactory.Instance, TimeSpan.FromMilliseconds(20));
        var server = await RemotingServer.StartAsync(
            [new(IPAddress.Loopback, 0)],
            new RequestDispatcher([Echo], NullLogger.Instance),
            new RemotingServerOptions { Tls = tls },
            NullLoggerFactory.Instance,
            Ct
        );
        _started.Add(server);
        if (tls is not null) _started.Add(tls);
        return server.BoundEndpoints[0].ToString();
    }

    private static Processor Echo => Processor.Of(1, static request => request.CreateResponse(ResponseCode.Success, body: request.Body));

    private sealed class TestRoot
    {
        private readonly X509Certificate2 _certificate;

        public TestRoot(string name)
        {
            var request = new CertificateRequest($"CN={name}", ECDsa.Create(ECCurve.NamedCurves.nistP256), HashAlgorithmName.SHA256);
            request.CertificateExtensions.Add(new X509BasicConstraintsExtension(certificateAuthority: true, false, 0, critical: true));
            _certificate = request.CreateSelfSigned(Now.AddDays(-1), Now.AddDays(1));
        }

        public void Write(string path) => File.WriteAllText(path, _certificate.ExportCertificatePem());

        public void Issue(string path, string keyPath, string? password = null)
        {
            using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
            var request = new CertificateRequest("CN=node", key, HashAlgorithmName.SHA256);
            using var issued = request.Create(_certificate, Now.AddHours(-1), Now.AddHours(1), RandomNumberGenerator.GetBytes(8));
            File.WriteAllText(
                keyPath,
                password is null
                    ? key.ExportPkcs8PrivateKeyPem()
                    : key.ExportEncryptedPkcs8PrivateKeyPem(
                        password,
                        new PbeParameters(PbeEncryptionAlgorithm.Aes128Cbc, HashAlgorithmName.SHA256, 1000)
                    )
            );
            // On Windows, .NET adds the rest of a server's chain to the system's store, where each run would leave its roots.
            var rest = OperatingSystem.IsWindows() ? "" : _certificate.ExportCertificatePem();
            File.WriteAllText(path, issued.ExportCertificatePem() + "\n" + rest);
        }
    }
}
