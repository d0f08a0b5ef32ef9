using System.Text.RegularExpressions;
using RocketAspire.Testing;
using RocketAspire.TestSupport;

namespace RocketAspire.Tool.Tests;

/// <summary><c>apply</c>, <c>diff</c> and <c>doctor</c> on a cluster that was published.</summary>
public sealed class PublishedFolderTests : TemporaryFolderCase
{
    [Theory]
    [InlineData("secrets.env")]
    [InlineData(".env")]
    public async Task The_secrets_beside_the_file_sign_in_and_give_new_accounts_their_secrets(string secrets)
    {
        await using var server = await RocketMQTestServer.StartAsync(
            new() { AclVersion = 2, Accounts = [new("nodes-1234", "secret-of-nodes")] }, Ct);
        await server.Admin.Users.UpdateAsync(new("nodes-1234", UserType: "Super"), Ct);
        await File.WriteAllTextAsync(Folder["topics.yml"],
            "topics:\n  - name: Orders\naccounts:\n  - {name: administrator, administrator: true}\n  - name: service-administrator\n", Ct);
        Assert.Equal(5, (await ToolRun.OfAsync(server, "diff", Folder["topics.yml"])).ExitCode);
        await File.WriteAllLinesAsync(Folder[secrets],
        [
            "ROCKETMQ_NODES_KEY=nodes-1234", "ROCKETMQ_NODES_SECRET=secret-of-nodes", "MY_MQ_SERVICE_ADMINISTRATOR_SECRET=of-service",
            "MY_MQ_ADMINISTRATOR_SECRET='of-administrator'",
        ], Ct);

        await ToolRun.DoneAsync(server, "apply", Folder["topics.yml"]);
        await ToolRun.DoneAsync(server, "diff", Folder["topics.yml"], "--access-key", "administrator", "--secret-key", "of-administrator");
        var given = await ToolRun.OfAsync(server, "diff", Folder["topics.yml"], "--access-key", "other", "--secret-key", "x");
        Assert.Equal(5, given.ExitCode);
    }

    [Fact]
    public async Task An_expected_group_must_be_there_with_one_master()
    {
        await using var whole = await RocketMQTestServer.StartAsync(new() { Masters = 2 }, Ct);
        await using var half = await RocketMQTestServer.StartAsync(new(), Ct);
        await File.WriteAllTextAsync(Folder["topics.yml"], "topics: []\n", Ct);
        var same = await ToolRun.DoneAsync(half, "diff", Folder["topics.yml"], "--output", "json");
        Assert.Equal("broker-a", Assert.Single(same.Json.GetProperty("brokers").EnumerateArray()).GetString());
        (await ToolRun.OfAsync(half, "diff", Folder["topics.yml"], "--expect", "broker-b")).Failed(3, "broker-b");
        var doctor = await ToolRun.OfAsync(half, "doctor", "--expect", "broker-b");
        Assert.Equal(1, doctor.ExitCode);
        Assert.Contains("no node of broker-b is registered", doctor.Output, StringComparison.Ordinal);

        var both = await ToolRun.OfAsync("diff", Folder["topics.yml"], "-n", $"{half.ConnectionString};{whole.ConnectionString}");
        both.Failed(3, "broker-a has two masters", "belong to one cluster");
    }

    [Fact]
    public async Task The_groups_of_a_published_folder_must_run_in_its_own_cluster_and_in_no_other()
    {
        await using var server = await RocketMQTestServer.StartAsync(new(), Ct);
        var publish = await ToolRun.OfAsync("publish", "compose", "--topology", "2m-noslave", "--output-path", Folder.Path);
        Assert.True(publish.ExitCode == 0, publish.Errors);
        await File.WriteAllTextAsync(Folder["topics.yml"], "topics: []\n", Ct);
        var elsewhere = await ToolRun.DoneAsync(server, "apply", Folder["topics.yml"]);
        Assert.Contains("also has broker-b", elsewhere.Errors, StringComparison.Ordinal);

        var record = await File.ReadAllTextAsync(Folder["rocketmq-record.yml"], Ct);
        await File.WriteAllTextAsync(
            Folder["rocketmq-record.yml"], Regex.Replace(record, @"(?<=namesrvAddr\W+)\w[\w:;.-]+", server.ConnectionString), Ct);

        (await ToolRun.OfAsync(server, "apply", Folder["topics.yml"])).Failed(3, "broker-b", "rocketmq-record.yml");

        await File.WriteAllTextAsync(Folder["rocketmq-record.yml"], "nodes: [", Ct);
        var damaged = await ToolRun.DoneAsync(server, "apply", Folder["topics.yml"]);
        Assert.Contains("the record can't be read", damaged.Errors, StringComparison.Ordinal);
    }
}
