using System.Text.Json;
using RocketAspire.Client;
using RocketAspire.Containers.Long.Tests.Publishing.Life;
using RocketAspire.Hosting;
using RocketAspire.Hosting.Publishing;
using RocketAspire.Production.Publishing;
using RocketAspire.Production.Publishing.Records;
using RocketAspire.Protocol.Remoting;
using RocketAspire.TestSupport;

namespace RocketAspire.Containers.Long.Tests.Publishing.Recovery;

/// <summary>Takes the steps of docs/recovery.md on a cluster with accounts and small log files.</summary>
/// <param name="switches">Those of each publish.</param>
internal sealed class Operator(Site site, params string[] switches)
{
    public string NameServers => site is ComposeSite
        ? site.NameServers
        : string.Join(';', site.Record.Active.Where(static node => node.IsNameServer).Select(static node => node.Address));

    public void Publish(params string[] more)
    {
        string[] usual = ["--output-path", site.Output, "--heap", ClusterLife.Heap, "--proxy", "false"];
        var builder = DistributedApplicationTestingBuilder.Create([.. switches, .. usual, .. more]);
        builder.AddRocketMQ("rocketmq").WithAuthentication().WithoutAutoCreation()
            .WithBrokerSetting("maxMessageSize", "65536").WithBrokerSetting("mappedFileSizeCommitLog", "1048576");
        Assert.True(PublishCommand.Run(builder, static path => path, TextWriter.Null));
    }

    public async Task StartOnAsync(IEnumerable<string> hosts)
    {
        Publish("--hosts", string.Join(',', hosts));
        await site.InstallAsync();
        Demand(await TryAsync("restart"));
        await site.SetUpAsync();
    }

    /// <summary>Runs a command for the published folder.</summary>
    public Task<(int Code, string Output)> TryAsync(string command, params string[] arguments) =>
        site.ToolAsync([command, site.Output, .. arguments, .. site.RestartOptions, "--route-poll", "1s", "--wait", "5m"]);

    public async Task<string> RecoverAsync(params string[] arguments) => Demand(await TryAsync("recover", [.. arguments, "--yes"]));

    public async Task RestartElectedMasterAsync()
    {
        using var rows = JsonDocument.Parse(await AdministerAsync("controller replicas -o json"));
        var master = rows.RootElement.EnumerateArray().Single(static row => row.GetProperty("role").GetString() == "master");
        var node = site.Record.Active.Single(one => one.Address == master.GetProperty("address").GetString());
        Assert.Contains("has handed the lead", Demand(await TryAsync("restart", node.Name)));
    }

    public async Task VerifyAsync() => Demand(await site.ToolAsync(["verify", site.Output, .. site.RestartOptions]));

    /// <summary>Runs a command of the tool with the nodes' account.</summary>
    public async Task<string> AdministerAsync(string command)
    {
        var secrets = FormerFolder.Open(site.Output).Secrets;
        string[] account =
            ["--access-key", secrets[PublishedSecrets.KeyVariable], "--secret-key", secrets[PublishedSecrets.SecretVariable]];
        return Demand(await site.ToolAsync([.. command.Split(' '), "-n", NameServers, "--timeout", "30", .. account]));
    }

    /// <summary>Gives only one broker an account, and checks that a recovery of its group copies it.</summary>
    public async Task AssertRecoversLoneAccountAsync()
    {
        var group = site.Record.Active.Where(static node => node.Group == "broker-a").ToList();
        var secrets = FormerFolder.Open(site.Output).Secrets;
        await using var connection = new RocketMQConnection(new RocketMQClientOptions
        {
            NameServers = NameServers.Split(';'),
            Credentials = new(secrets[PublishedSecrets.KeyVariable], secrets[PublishedSecrets.SecretVariable]),
            RequestTimeout = Eventually.Limit,
        });
        var user = """{"username":"lone","password":"secret-of-the-test","userType":"Normal"}"""u8.ToArray();
        var request = RemotingCommand.CreateRequest(RequestCode.AuthCreateUser, new() { { "username", "lone" } }, user);
        await connection.DemandAsync(group[0].Address, request, Ct);

        Assert.Contains("copied the account lone", await RecoverAsync([.. group.Select(static node => node.Name)]));
        foreach (var node in group)
            Assert.Equal("secret-of-the-test", (await new RocketMQAdmin(connection).Users.GetAsync(node.Address, "lone"))?.Password);
    }

    private static string Demand((int Code, string Output) run)
    {
        Assert.True(run.Code == 0, run.Output);
        return run.Output;
    }
}
