using RocketAspire.Client;
using RocketAspire.Console.Cluster;
using RocketAspire.Operations;
using RocketAspire.TestSupport;

namespace RocketAspire.Console.Tests;

/// <summary>Clusters with users and policies (ACL 2.0).</summary>
public sealed class AclUserTests
{
    internal const string Settings = """
        authenticationEnabled=true
        authorizationEnabled=true
        initAuthenticationUser={"username":"root","password":"roots-own-secret"}
        """;

    internal static readonly string[] Account = ["--access-key", "root", "--secret-key", "roots-own-secret"];

    [Fact]
    public async Task An_edit_removes_a_permission_on_the_running_brokers_although_a_group_is_missing()
    {
        await using var cluster = await EmbeddedCluster.StartWithAsync(Settings);
        await using var connection = new RocketMQConnection(
            new() { NameServers = [cluster.NameServers], Credentials = new(Account[1], Account[3]), RequestTimeout = Eventually.Limit });
        var admin = new RocketMQAdmin(connection, new() { Expected = static () => [new("broker-b")] });
        var call = new OperationContext(connection, admin, admin, "tests", Ct);
        PolicyEntryInfo[] rules = [new("Topic:kept", ["Pub"], [], AclInfo.Allow), new("Topic:removed", ["Pub"], [], AclInfo.Allow)];
        await using var console = await ConsoleServices.StartAsync(cluster.NameServers, account: new(Account[1], Account[3]));
        var user = new UserRow("shop", false, false, rules, [], []);
        var creation = await console.Users.PlanAsync(call, new(null, user, "the-shops-secret"));
        await Assert.ThrowsAsync<RocketMQPartialChangeException>(creation.ApplyAsync);
        var edit = await console.Users.PlanAsync(call, new(user, user with { Custom = [rules[0]] }));

        await Assert.ThrowsAsync<RocketMQPartialChangeException>(edit.ApplyAsync);

        Assert.Equal("Topic:kept", Assert.Single(await AccountOps.RulesAsync(call, cluster.Address(), "shop", null)).Resource);
    }

    [Theory]
    [InlineData("Topic:orders*=pub | sub", "Topic:orders*=Pub|Sub")]
    [InlineData("Topic:ledger = Deny", "Topic:ledger=Deny")]
    [InlineData("Topic:ledger=deny All", "Topic:ledger=Deny")]
    [InlineData("Group:a=Deny Sub|Get @ 10.0.0.0/8, ::1", "Group:a=Deny Sub|Get @10.0.0.0/8,::1")]
    [InlineData("*=All", "*=All")]
    [InlineData("orders=Pub", null)]
    [InlineData("Topic:=Pub", null)]
    [InlineData("Topic:a=Publish", null)]
    [InlineData("Topic:a=", null)]
    [InlineData("Topic:a=Pub @", null)]
    public void A_policy_is_a_line(string line, string? expected)
    {
        var read = PolicyLine.Parse(line);
        Assert.Equal(expected, read is null ? null : PolicyLine.Text(read));
        if (line.Contains("eny", StringComparison.Ordinal)) Assert.Equal(AclInfo.Deny, read!.Decision);
    }
}
