using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Microsoft.Extensions.Logging.Abstractions;
using RocketAspire.NameServer;
using RocketAspire.Protocol.Config;
using RocketAspire.Testing;
using RocketAspire.TestSupport;

namespace RocketAspire.Tool.Tests;

public sealed class TlsTests : TemporaryFolderCase
{
    [Fact]
    public async Task A_certificate_needs_a_trusted_root_unless_the_check_is_skipped()
    {
        Assert.SkipWhen(Wine.IsInUse, Wine.NoCertificates);
        await using var server = await RocketMQTestServer.StartAsync(new() { UseTls = true }, Ct);

        (await ToolRun.OfAsync(server, "topic", "list")).Failed(3, "no name server answers");
        (await ToolRun.OfAsync(server, "topic", "list", "--tls")).Failed(3, "no trusted root", "--trust FILE", "--trust-any");
        (await ToolRun.OfAsync(server, "topic", "list", "--trust", WriteCertificate(), "--trust-any")).Failed(3, "no trusted root");
        var doctor = await ToolRun.OfAsync(server, "doctor", "--tls");
        Assert.Equal(1, doctor.ExitCode);
        Assert.Contains("--trust-any", doctor.Output, StringComparison.Ordinal);
        await ToolRun.DoneAsync(server, "topic", "list", "--trust", server.CertificatePath!);
        await ToolRun.DoneAsync(server, "topic", "list", "--trust-any");
    }

    [Fact]
    public async Task A_trusted_certificate_must_name_its_node_unless_the_check_is_skipped()
    {
        Assert.SkipWhen(Wine.IsInUse, Wine.NoCertificates);
        var certificate = WriteCertificate();
        var identity = new TlsIdentity(certificate, Folder["other.key"], null, Authenticate: false, null);
        var tls = new TlsSettings { Mode = TlsMode.Enforcing, TestMode = false, Server = identity };
        await using var node = await EmbeddedNameServer.StartAsync(
            new() { Listen = [new(IPAddress.Loopback, 0)], Tls = tls }, NullLoggerFactory.Instance, TimeProvider.System, Ct);
        string[] options = ["-n", $"127.0.0.1:{node.Endpoint.Port}", "--trust", certificate];

        var refused = await ToolRun.OfAsync(["topic", "list", .. options]);

        refused.Failed(3, "doesn't name 127.0.0.1", "--trust FILE", "--trust-any");
        Assert.DoesNotContain("TlsCheckName", refused.Errors, StringComparison.Ordinal);
        Assert.Equal(0, (await ToolRun.OfAsync(["name-server", "list", .. options, "--trust-any"])).ExitCode);
    }

    [Fact]
    public async Task A_context_skips_the_check_only_if_it_says_so_and_the_command_names_no_roots()
    {
        Assert.SkipWhen(Wine.IsInUse, Wine.NoCertificates);
        await using var server = await RocketMQTestServer.StartAsync(new() { UseTls = true }, Ct);
        File.WriteAllText(
            Folder["contexts.json"], $$"""{ "contexts": { "old": { "nameServers": "{{server.ConnectionString}}", "tls": true } } }""");
        await RunAsync("context", "add", "any", "-n", server.ConnectionString, "--trust-any");

        (await RunAsync("topic", "list", "-c", "old")).Failed(3, "no trusted root");
        Assert.Equal(0, (await RunAsync("topic", "list", "-c", "any")).ExitCode);
        (await RunAsync("topic", "list", "-c", "any", "--trust", WriteCertificate())).Failed(3, "no trusted root");
    }

    [Fact]
    public async Task A_command_on_a_folder_accepts_only_its_certificate_unless_the_user_names_another_trust()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "a record has the paths of Linux");
        await using var server = await RocketMQTestServer.StartAsync(new() { UseTls = true }, Ct);
        await ToolRun.DoneAsync(server, "adopt", "--output-path", Folder["out"], "--trust-any");
        var ofFolder = Path.Combine(Directory.CreateDirectory(Folder["out/127.0.0.1/tls"]).FullName, "server.cert.pem");
        Assert.Contains("no trusted root", (await VerifyAsync()).Output, StringComparison.Ordinal);

        File.Copy(server.CertificatePath!, ofFolder);
        Assert.Equal(0, (await VerifyAsync()).ExitCode);

        File.Copy(WriteCertificate(), ofFolder, overwrite: true);
        var refused = await VerifyAsync();
        Assert.Equal(1, refused.ExitCode);
        Assert.Contains("is not the one in", refused.Output, StringComparison.Ordinal);
        Assert.Equal(0, (await VerifyAsync("--trust", server.CertificatePath!)).ExitCode);
        Assert.Equal(0, (await VerifyAsync("--trust-any")).ExitCode);

        Task<ToolRun> VerifyAsync(params string[] trust) => ToolRun.OfAsync(["verify", Folder["out"], "--tls", .. trust]);
    }

    [Fact]
    public async Task A_restart_takes_no_node_with_another_certificate_for_one_that_is_down()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "the host is the program true");
        var port = FreePorts.Next();
        await using var node = await EmbeddedNameServer.StartAsync(
            new() { Listen = [new(IPAddress.Loopback, port)], Tls = new() { Mode = TlsMode.Enforcing } },
            NullLoggerFactory.Instance, TimeProvider.System, Ct);
        await ToolRun.OfAsync("publish", "hosts", "--hosts", "127.0.0.1", "--topology", "single", "--proxy", "false",
            "--port-offset", $"{port - 9876}", "--output-path", Folder["out"]);
        Directory.CreateDirectory(Folder["out/127.0.0.1/tls"]);
        File.Copy(WriteCertificate(), Folder["out/127.0.0.1/tls/server.cert.pem"]);

        var run = await ToolRun.OfAsync("restart", Folder["out"], "--tls", "--with", "true");

        run.Failed(3, "namesrv-1", "is not the one in", "--trust FILE");
        Assert.Equal("", run.Output);
    }

    private Task<ToolRun> RunAsync(params string[] args) => ToolRun.OfAsync(host => host with { SettingsFolder = Folder.Path }, args);

    private string WriteCertificate()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var certificate = new CertificateRequest("CN=other.example", key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1));
        File.WriteAllText(Folder["other.key"], key.ExportPkcs8PrivateKeyPem());
        File.WriteAllText(Folder["other.crt"], certificate.ExportCertificatePem());
        return Folder["other.crt"];
    }
}
