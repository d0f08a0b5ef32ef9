using Microsoft.Extensions.DependencyInjection;
using RocketAspire.Hosting;
using RocketAspire.Protocol.Remoting;
using RocketAspire.TestSupport;

namespace RocketAspire.AppHost.Long.Tests;

/// <summary>Clusters that ask for accounts, or speak TLS only: the AppHost's own probes get in, or tell why they don't.</summary>
public sealed class ProtectedClusterTests : IDisposable
{
    private const string TlsMode = "tls.server.mode";

    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(1);
    private static readonly AclCredentials Tools = new("the-tools", "a secret of the tools");

    private readonly TemporaryFolder _home = new();

    private string ToolsFile => _home[Path.Combine("conf", "tools.yml")];

    public void Dispose()
    {
        Environment.SetEnvironmentVariable(TlsMode, null);
        _home.Dispose();
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task Brokers_that_ask_for_accounts_become_healthy_by_that_of_the_tools()
    {
        var ct = Limited();
        WriteAccounts(Tools);
        await using var builder = await ClusterAsync(ct, ("aclEnable", "true"), ("rocketmqHome", _home.Path));
        await using var app = await StartAsync(builder, ct);
        await app.ResourceNotifications.WaitForResourceHealthyAsync("rocketmq", ct);
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task Brokers_that_keep_users_become_healthy_by_the_account_between_them()
    {
        var ct = Limited();
        var nodes = $$"""{"accessKey":"{{Tools.AccessKey}}","secretKey":"{{Tools.SecretKey}}"}""";
        await using var builder = await ClusterAsync(
            ct,
            ("authenticationEnabled", "true"),
            ("authorizationEnabled", "true"),
            ("innerClientAuthenticationCredentials", nodes)
        );
        await using var app = await StartAsync(builder, ct);
        await app.ResourceNotifications.WaitForResourceHealthyAsync("rocketmq", ct);
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task A_wrong_account_of_the_tools_is_told_with_its_file()
    {
        var ct = Limited();
        WriteAccounts(Tools with { SecretKey = "another secret" });
        await using var builder = await ClusterAsync(ct, ("aclEnable", "true"), ("rocketmqHome", _home.Path));
        await using var app = await StartAsync(builder, ct);
        await ReportedAsync(app, $"Check signature failed for accessKey=the-tools (the AppHost asks with the account in {ToolsFile})", ct);
        // The slave signs with the same account, and its log says what its master answers.
        await foreach (
            var lines in app
                .Services.GetRequiredService<ResourceLoggerService>()
                .WatchAsync(Cluster(builder).Nodes.Single(static n => n.Name == "broker-a-s"))
                .WithCancellation(ct)
        )
        {
            if (lines.Any(static line => line.Content.Contains("Check signature failed for accessKey=the-tools", StringComparison.Ordinal)))
                break;
        }
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task Brokers_that_speak_TLS_only_become_healthy()
    {
        var ct = Limited();
        await using var builder = await ClusterAsync(ct, (TlsMode, "enforcing"));
        await using var app = await StartAsync(builder, ct);
        await app.ResourceNotifications.WaitForResourceHealthyAsync("rocketmq", ct);
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task A_cluster_that_speaks_TLS_only_becomes_healthy()
    {
        var ct = Limited();
        Environment.SetEnvironmentVariable(TlsMode, "enforcing");
        await using var builder = await ClusterAsync(ct);
        await using var app = await StartAsync(builder, ct);
        await app.ResourceNotifications.WaitForResourceHealthyAsync("rocketmq", ct);
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task A_missing_account_of_the_tools_is_told_with_the_file_that_it_should_be_in()
    {
        var ct = Limited();
        WriteAccounts(Tools);
        File.Delete(ToolsFile);
        await using var builder = await ClusterAsync(ct, ("aclEnable", "true"), ("rocketmqHome", _home.Path));
        await using var app = await StartAsync(builder, ct);
        await ReportedAsync(app, $"No accessKey is configured (there is no account in {ToolsFile} for the AppHost to ask with)", ct);
    }

    private static async Task ReportedAsync(DistributedApplication app, string text, CancellationToken ct)
    {
        foreach (var node in (string[])["broker-a", "broker-a-s", "rocketmq"])
        {
            await app.ResourceNotifications.WaitForResourceAsync(
                node,
                e => e.Snapshot.HealthReports.Any(r => r.Description?.Contains(text, StringComparison.Ordinal) is true),
                ct
            );
        }
    }

    private static async Task<IDistributedApplicationTestingBuilder> ClusterAsync(
        CancellationToken ct,
        params (string Key, string Value)[] settings
    )
    {
        var builder = await DistributedApplicationTestingBuilder.CreateAsync<Projects.RocketAspire_AppHost>(["--port-offset", "auto"], ct);
        var cluster = builder.CreateResourceBuilder(Cluster(builder));
        foreach (var (key, value) in settings) cluster.WithBrokerSetting(key, value);
        return builder;
    }

    private static async Task<DistributedApplication> StartAsync(IDistributedApplicationTestingBuilder builder, CancellationToken ct)
    {
        var app = await builder.BuildAsync(ct);
        await app.StartAsync(ct);
        return app;
    }

    private static RocketMQClusterResource Cluster(IDistributedApplicationTestingBuilder builder) =>
        builder.Resources.OfType<RocketMQClusterResource>().Single();

    /// <summary>The brokers' files, with the tools' account as they know it, and the tools' own.</summary>
    private void WriteAccounts(AclCredentials own)
    {
        var conf = Directory.CreateDirectory(_home["conf"]).FullName;
        File.WriteAllText(
            Path.Combine(conf, "plain_acl.yml"),
            $"accounts:\n  - accessKey: {Tools.AccessKey}\n    secretKey: {Tools.SecretKey}\n    admin: true\n"
        );
        File.WriteAllText(ToolsFile, $"accessKey: {own.AccessKey}\nsecretKey: {own.SecretKey}\n");
    }

    private static CancellationToken Limited()
    {
        var source = CancellationTokenSource.CreateLinkedTokenSource(TestContext.Current.CancellationToken);
        source.CancelAfter(Limit);
        return source.Token;
    }
}
