using RocketAspire.Production.Publishing;
using RocketAspire.Testing;
using RocketAspire.TestSupport;

namespace RocketAspire.Tool.Tests.Deployments;

/// <summary>What the commands say while a recorded broker is gone.</summary>
public sealed class MissingNodeTests : TemporaryFolderCase
{
    [Fact]
    public async Task No_command_advises_the_start_of_a_master_without_its_store()
    {
        await using var server = await RocketMQTestServer.StartAsync(new() { SlavesPerMaster = 1 }, Ct);
        await EngineDeployment.RecordAsync(server, Folder);
        await StopAsync(server, isMaster: true);

        var runs = await Task.WhenAll(
            ToolRun.OfAsync("verify", Folder.Path),
            ToolRun.OfAsync(server, "doctor"),
            ToolRun.OfAsync(server, "broker", "drain", "broker-a"));

        Assert.All(runs.Select(static run => run.Output + run.Errors), static text =>
        {
            Assert.Contains("rocketmq recover", text, StringComparison.Ordinal);
            Assert.DoesNotContain("FOLDER", text, StringComparison.Ordinal);
            Assert.DoesNotMatch(@"\bstart (it|the master)(?! only if)", text);
        });
    }

    [Theory]
    [InlineData("", ToolExit.Success)]
    [InlineData("accounts: [{name: shop-api}]", ToolExit.Unreachable)]
    public async Task Apply_serves_the_other_nodes_and_fails_when_an_unregistered_one_misses_accounts(string accounts, int exitCode)
    {
        await using var server = await GuardedServer.StartAsync(
            new() { SlavesPerMaster = 1, AclVersion = 2, Accounts = [new("shop-api", "shopwords")] });
        await EngineDeployment.RecordAsync(server, Folder, hasUsers: true);
        var file = Folder[Publication.TopicsName];
        await File.WriteAllTextAsync(file, "topics: [{name: Parcels}]\n" + accounts, Ct);
        await StopAsync(server, isMaster: false);

        var run = await ToolRun.OfAsync(server, "apply", file, "--access-key", "root-account", "--secret-key", "root-secret");

        Assert.Equal(exitCode, run.ExitCode);
        Assert.Contains("Parcels", run.Output, StringComparison.Ordinal);
        Assert.Equal(exitCode != ToolExit.Success, run.Errors.Contains("has 2 nodes and 1 registered", StringComparison.Ordinal));
    }

    private static async Task StopAsync(RocketMQTestServer server, bool isMaster)
    {
        await server.Brokers.Single(broker => broker.IsMaster == isMaster).StopAsync();
        await Eventually.TrueAsync("one registered node", async () => (await server.Admin.Brokers.ListAsync(Ct)).Count == 1);
    }
}
