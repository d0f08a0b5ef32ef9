using RocketAspire.Production.Publishing.Records;
using RocketAspire.Testing;
using RocketAspire.TestSupport;

namespace RocketAspire.Tool.Tests.Deployments;

/// <summary><c>adopt</c> on a running cluster of the engine.</summary>
public sealed class AdoptTests(SharedCluster cluster) : TemporaryFolderCase
{
    [Theory]
    [InlineData(1, 0)]
    [InlineData(0, 3)]
    public async Task A_running_cluster_needs_no_files_and_passes_verify(int slaves, int peers)
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "a record has the paths of Linux");
        await using var server = await RocketMQTestServer.StartAsync(new() { SlavesPerMaster = slaves, DLedgerNodes = peers }, Ct);

        var run = await ToolRun.OfAsync(server, "adopt", "--output-path", Folder.Path);

        Assert.Equal((0, ""), (run.ExitCode, run.Errors));
        Assert.Contains("can't see stopped nodes", run.Output, StringComparison.Ordinal);
        Assert.Contains("--heap", run.Output, StringComparison.Ordinal);
        var record = FormerFolder.Open(Folder.Path).Record!;
        Assert.Equal(server.Brokers.Count, record.Nodes.Count(static node => !node.IsNameServer));
        Assert.All(record.Nodes, static node => Assert.Null(node.Settings.Get("transactionCheckMax")));
        var verify = await ToolRun.OfAsync("verify", Folder.Path);
        Assert.True(verify.ExitCode == 0, verify.Output);
    }

    [Fact]
    public async Task A_second_call_drops_no_broker_that_has_stopped()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "a record has the paths of Linux");
        await using var server = await RocketMQTestServer.StartAsync(new() { Masters = 2 }, Ct);
        string[] adopt = ["adopt", "--output-path", Folder.Path];
        Assert.Equal(0, (await ToolRun.OfAsync(server, adopt)).ExitCode);
        Assert.Equal(0, (await ToolRun.OfAsync(server, adopt)).ExitCode);
        await server.Brokers.Single(static one => one.Name == "broker-b").StopAsync();
        await Eventually.TrueAsync("one broker is left", async () => (await server.Admin.Brokers.ListAsync(Ct)).Count == 1);

        (await ToolRun.OfAsync(server, adopt)).Failed(1, "has broker-b");

        Assert.NotNull(FormerFolder.Open(Folder.Path).Record!.Find("broker-b"));
    }

    [Theory]
    [InlineData("--release", "5.3.3", "the brokers run 4.9.8")]
    [InlineData("--cluster", "other", "there is no cluster other")]
    [InlineData("--heap", "8g", "-Xmx8g")]
    [InlineData("--", "files", "leave one out")]
    public async Task What_contradicts_the_cluster_is_refused_and_writes_nothing(string option, string value, string words)
    {
        var run = await ToolRun.OfAsync("adopt", "-n", cluster.Server.ConnectionString, "--output-path", Folder["out"], option, value);

        Assert.NotEqual(0, run.ExitCode);
        Assert.Contains(words, run.Errors, StringComparison.Ordinal);
        Assert.False(Directory.Exists(Folder["out"]));
    }
}
