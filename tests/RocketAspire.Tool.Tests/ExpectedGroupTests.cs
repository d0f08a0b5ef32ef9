using RocketAspire.Testing;
using RocketAspire.TestSupport;

namespace RocketAspire.Tool.Tests;

/// <summary>Name servers forget a stopped broker group, and a saved context doesn't.</summary>
public sealed class ExpectedGroupTests : ContextCase
{
    [Fact]
    public async Task A_context_misses_a_stopped_group_until_the_printed_command_forgets_it()
    {
        await StopBAsync();
        // Saving the context again, as for a new secret, keeps its groups.
        await DoneAsync("context add shop -n " + Server.ConnectionString);

        (await RunAsync("topic delete Orders")).Failed(3, "rocketmq context forget shop broker-b");
        var list = await RunAsync("topic list");
        list.Failed(3, "broker-b");
        Assert.Contains("Orders", list.Output, StringComparison.Ordinal);
        Assert.Contains("rocketmq context forget shop broker-b", (await RunAsync("doctor")).Output, StringComparison.Ordinal);

        await DoneAsync("context forget shop broker-b");
        (await RunAsync("context forget shop broker-b")).Failed(4, "broker-b");
        await DoneAsync("topic delete Orders");
    }

    [Fact]
    public async Task Not_found_needs_an_answer_from_each_group()
    {
        string[] lines = ["topic show Absent", "group show absent", "message show absent --topic Orders", "message trace absent"];
        foreach (var line in lines) Assert.Equal((line, 4), (line, (await RunAsync(line)).ExitCode));
        await StopBAsync();

        foreach (var line in lines.Append("broker show broker-b")) Assert.Equal((line, 3), (line, (await RunAsync(line)).ExitCode));
        (await RunAsync("broker show broker-x")).Failed(4, "broker-x");
    }

    [Fact]
    public async Task What_needs_only_the_running_group_still_works()
    {
        await StopBAsync();
        string[] lines =
        [
            "message send Orders x", "topic update Orders --queues 2 --broker broker-a", "topic create Spare --broker broker-a",
            "offset set parcels Orders --broker broker-a --queue 0 --offset 0", "group update parcels --consume off --broker broker-a",
            "broker set broker-a fileReservedTime=24", "broker show broker-a", "broker writable broker-a on",
        ];

        foreach (var line in lines) await DoneAsync(line);

        Assert.Single(await Server.Admin.Topics.GetStatusAsync("Orders", Ct), static queue => queue.Value.MaxOffset == 1);
    }

    [Fact]
    public async Task Each_context_has_its_own_groups()
    {
        await using var staging = await RocketMQTestServer.StartAsync(new(), Ct);
        await DoneAsync("context add staging -n " + staging.ConnectionString);
        await DoneAsync("topic list --context staging");

        await DoneAsync("context add shop -n " + staging.ConnectionString);
        await DoneAsync("topic list");

        await DoneAsync("context add shop --expect broker-c -n " + staging.ConnectionString);
        (await RunAsync("topic list")).Failed(3, "broker-c");
    }

    [Fact]
    public async Task A_drained_group_is_not_remembered()
    {
        await DoneAsync("broker drain broker-b --quiet 1s --wait 1m");
        await StopBAsync();

        Assert.Equal("", (await DoneAsync("topic list")).Errors);
    }

    [Theory]
    [InlineData("account delete leaked-one")]
    [InlineData("account revoke leaked-one Topic:Granted")]
    public async Task Closing_an_account_succeeds_only_when_it_has_reached_a_stopped_slave_too(string line)
    {
        await using var guarded = await GuardedServer.StartAsync(
            new() { SlavesPerMaster = 1, AclVersion = 2, Accounts = [new("service", "service-secret")] });
        await DoneAsync("context add shop --access-key root-account --secret-key root-secret -n " + guarded.ConnectionString);
        await DoneAsync("account create leaked-one --secret leaked-secret");
        await DoneAsync("account allow leaked-one Topic:Granted");
        await guarded.Brokers[1].StopAsync();
        await Eventually.TrueAsync("the slave's end", async () => await guarded.Admin.Brokers.ListAsync(Ct) is [_]);

        (await RunAsync(line)).Failed(3, "has 2 nodes", "done on " + guarded.Broker.Address);
        await DoneAsync("topic list");
        await guarded.Brokers[1].StartAsync(Ct);
        await DoneAsync(line);

        Assert.Empty(await guarded.Admin.Users.ListPoliciesAsync(guarded.Brokers[1].Address, "leaked-one", "Granted", Ct));
    }
}
