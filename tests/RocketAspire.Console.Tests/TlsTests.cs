using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Logging.Abstractions;
using RocketAspire.Client;
using RocketAspire.Console.Cluster;
using RocketAspire.Console.Settings;
using RocketAspire.Operations;
using RocketAspire.Testing;
using RocketAspire.TestSupport;

namespace RocketAspire.Console.Tests;

public sealed class TlsTests
{
    [Fact]
    public async Task A_certificate_is_checked_unless_its_own_cluster_skips_that()
    {
        Assert.SkipWhen(Wine.IsInUse, Wine.NoCertificates);
        await using var server = await RocketMQTestServer.StartAsync(new() { UseTls = true }, Ct);
        using var folder = new TemporaryFolder();
        File.WriteAllText(folder["settings.json"], $$"""
            { "clusters": [
              { "name": "checked", "namesrv": "{{server.ConnectionString}}", "tls": true },
              { "name": "any", "namesrv": "{{server.ConnectionString}}", "trustAny": true } ] }
            """);
        await using var settings = SettingsStore.Open(folder["settings.json"], TimeProvider.System, NullLogger.Instance);
        var clusters = new ClusterList(Read("--trust-any"), settings, TimeProvider.System, NullLoggerFactory.Instance);

        Assert.Contains("--trust-any", await WhyRefusedAsync(Read("--tls")), StringComparison.Ordinal);
        Assert.Null(await WhyRefusedAsync(Read("--trust", server.CertificatePath!)));
        Assert.Null(await WhyRefusedAsync(clusters.First.Options));
        Assert.Contains("no trusted root", await WhyRefusedAsync(clusters.Find("checked")!.Options), StringComparison.Ordinal);
        Assert.Null(await WhyRefusedAsync(clusters.Find("any")!.Options));

        ConsoleOptions Read(params string[] args) => ConsoleOptions.Read(
            new ConfigurationBuilder()
                .AddCommandLine(ConsoleSwitches.Read(["--namesrv", server.ConnectionString, "--data", "off", .. args], out _)).Build(),
            out _)!;
    }

    private static async Task<string?> WhyRefusedAsync(ConsoleOptions options)
    {
        await using var connection = ClusterTarget.Of(options).Connect(NullLoggerFactory.Instance);
        var failure = await Record.ExceptionAsync(() => new RocketMQAdmin(connection).GetClusterInfoAsync(Ct));
        return failure is null ? null : TlsTrust.Explain(failure.Message);
    }
}
