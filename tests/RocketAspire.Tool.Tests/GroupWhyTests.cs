using RocketAspire.Client;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Testing;

namespace RocketAspire.Tool.Tests;

public sealed class GroupWhyTests(SharedCluster cluster)
{
    [Fact]
    public async Task A_group_is_not_idle_while_its_retries_or_a_broker_cannot_be_read()
    {
        await using var server = await RocketMQTestServer.StartAsync(new() { Masters = 2 }, Ct);
        await ToolRun.DoneAsync(server, "topic", "create", "Quiet", "--queues", "1");
        await ToolRun.DoneAsync(server, "group", "create", "resting");
        await ToolRun.DoneAsync(server, "offset", "set", "resting", "Quiet", "--broker", "broker-a", "--queue", "0", "--offset", "0");
        Assert.Equal((0, "idle"), await WhyAsync());

        server.Brokers[1].Requests.Refuse(ResponseCode.NoPermission, null, RequestCode.GetBrokerConfig);
        Assert.Equal((0, "unclear"), await WhyAsync());

        server.Brokers[1].Requests.Heal();
        server.Brokers[1].Requests.Refuse(ResponseCode.SystemBusy, null, RequestCode.GetAllSubscriptiongroupConfig);
        Assert.Equal((3, "unclear"), await WhyAsync());
        var partial = await ToolRun.OfAsync(server, "group", "why", "resting", "-o", "json");
        Assert.True(partial.Json.GetProperty("inTrouble").GetBoolean());

        async Task<(int, string?)> WhyAsync()
        {
            var why = await ToolRun.OfAsync(server, "group", "why", "resting", "-o", "json");
            return (why.ExitCode, why.Json.GetProperty("state").GetString());
        }
    }

    [Theory]
    [InlineData(true, false, true)]
    [InlineData(true, true, false)]
    [InlineData(false, false, false)]
    [InlineData(false, true, false)]
    public async Task A_client_that_ignores_the_declared_order_is_named_without_a_backlog(bool isDeclared, bool isOrderly, bool isNamed)
    {
        await using var server = await RocketMQTestServer.StartAsync(cancellationToken: Ct);
        await server.CreateTopicAsync("Orders", cancellationToken: Ct);
        if (isDeclared) await server.CreateGroupAsync("parcels", isOrdered: true, cancellationToken: Ct);
        await using var consumer = await RocketMQConsumer.StartAsync(
            new() { NameServers = server.ConnectionString, Group = "parcels", Subscriptions = ["Orders"], Orderly = isOrderly },
            static (_, _) => new(ConsumeResult.Success), Ct);
        await consumer.WaitUntilAssignedAsync(Ct);

        var why = (await ToolRun.DoneAsync(server, "group", "why", "parcels", "-o", "json")).Json;

        Assert.Equal(isNamed ? "unordered" : "healthy", why.GetProperty("state").GetString());
        Assert.Equal(isNamed, why.GetProperty("message").GetString()!.EndsWith(consumer.Client.ClientId, StringComparison.Ordinal));
        Assert.Equal(isNamed, why.TryGetProperty("unorderedClients", out _));
    }

    [Fact]
    public async Task An_offset_beyond_the_end_is_trouble_for_group_why_and_the_doctor()
    {
        await using var server = await RocketMQTestServer.StartAsync(cancellationToken: Ct);
        await ToolRun.DoneAsync(server, "topic", "create", "Lost", "--queues", "1");
        await ToolRun.DoneAsync(server, "group", "create", "ahead");
        await ToolRun.DoneAsync(server, "message", "send", "Lost", "hello");
        await server.Admin.Groups.SetOffsetAsync(server.Brokers[0].Address, "Lost", 0, "ahead", 30, Ct);

        var why = (await ToolRun.DoneAsync(server, "group", "why", "ahead", "-o", "json")).Json;
        var doctor = await ToolRun.OfAsync(server, "doctor");

        Assert.Equal(("losing", true), (why.GetProperty("state").GetString(), why.GetProperty("inTrouble").GetBoolean()));
        Assert.EndsWith("skips new messages: Lost broker-a:0", why.GetProperty("message").GetString(), StringComparison.Ordinal);
        Assert.Equal(1, doctor.ExitCode);
        Assert.Contains("(ahead in Lost) beyond", doctor.Output, StringComparison.Ordinal);
        await server.Admin.Groups.SetOffsetAsync(server.Brokers[0].Address, "Lost", 0, "ahead", 1, Ct);
        Assert.DoesNotContain("beyond", (await ToolRun.OfAsync(server, "doctor")).Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_unknown_group_is_not_idle() =>
        (await ToolRun.OfAsync(cluster.Server, "group", "why", "no-such-group")).Failed(4, "no-such-group");
}
