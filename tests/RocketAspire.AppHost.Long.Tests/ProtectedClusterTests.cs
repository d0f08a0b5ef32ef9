using RocketAspire.Client;
using RocketAspire.Hosting;
using RocketAspire.TestSupport;
using RocketAspire.TestSupport.AppHosts;

namespace RocketAspire.AppHost.Long.Tests;

/// <summary>Clusters that ask for accounts, or speak TLS only: the AppHost's own probes get in, or tell why they don't.</summary>
public sealed class ProtectedClusterTests : TemporaryFolderCase
{
    private const string TlsMode = "tls.server.mode";

    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(1);
    private static readonly AclCredentials Tools = new("the-tools", "a secret of the tools");

    private string ToolsFile => Folder[Path.Combine("conf", "tools.yml")];

    [Fact]
    public async Task Brokers_that_ask_for_accounts_become_healthy_by_that_of_the_tools()
    {
        var ct = Limited(Limit);
        WriteAccounts(Tools);
        await using var builder = await ClusterAsync(ct, ("aclEnable", "true"), ("rocketmqHome", Folder.Path));
        await using var app = await builder.StartAsync(ct);
        await app.ResourceNotifications.WaitForResourceHealthyAsync("rocketmq", ct);
    }

    [Fact]
    public async Task A_wrong_account_of_the_tools_is_told_with_its_file()
    {
        var ct = Limited(Limit);
        WriteAccounts(Tools with { SecretKey = "another secret" });
        await using var builder = await ClusterAsync(ct, ("aclEnable", "true"), ("rocketmqHome", Folder.Path));
        await using var app = await builder.StartAsync(ct);
        await ReportedAsync(app, $"Check signature failed for accessKey=the-tools (the AppHost asks with the account in {ToolsFile})", ct);
        // The slave signs with the same account, and its log says what its master answers.
        var slave = Cluster(builder).Nodes.Single(static n => n.Name == "broker-a-s");
        await app.LogsAsync(slave, "Check signature failed for accessKey=the-tools", ct);
    }

    [Fact]
    public async Task Brokers_that_speak_TLS_only_become_healthy()
    {
        var ct = Limited(Limit);
        await using var builder = await ClusterAsync(ct, (TlsMode, "enforcing"));
        await using var app = await builder.StartAsync(ct);
        await app.ResourceNotifications.WaitForResourceHealthyAsync("rocketmq", ct);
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
        var builder = await DistributedApplicationTestingBuilder.CreateAsync<Projects.RocketAspire_AppHost>(
            ["--port-offset", "auto", "--name-servers", "1", "--console", "false"], ct);
        var cluster = builder.CreateResourceBuilder(Cluster(builder));
        foreach (var (key, value) in settings) cluster.WithBrokerSetting(key, value);
        return builder;
    }

    private static RocketMQClusterResource Cluster(IDistributedApplicationTestingBuilder builder) =>
        builder.Resources.OfType<RocketMQClusterResource>().Single();

    /// <summary>The brokers' files, with the tools' account as they know it, and the tools' own.</summary>
    private void WriteAccounts(AclCredentials own)
    {
        var conf = Directory.CreateDirectory(Folder["conf"]).FullName;
        File.WriteAllText(
            Path.Combine(conf, "plain_acl.yml"),
            $"accounts:\n  - accessKey: {Tools.AccessKey}\n    secretKey: {Tools.SecretKey}\n    admin: true\n"
        );
        File.WriteAllText(ToolsFile, $"accessKey: {own.AccessKey}\nsecretKey: {own.SecretKey}\n");
    }
}
