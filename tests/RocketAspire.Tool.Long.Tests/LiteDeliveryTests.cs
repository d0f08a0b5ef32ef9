using System.Text;
using RocketAspire.Client;
using RocketAspire.Testing;
using RocketAspire.TestSupport;

namespace RocketAspire.Tool.Long.Tests;

/// <summary>Lite topics and long group names on brokers that behave like RocketMQ 5.5.</summary>
public sealed class LiteDeliveryTests
{
    [Theory]
    [InlineData(null)]
    [InlineData("5.5")]
    public async Task An_applied_Lite_topic_delivers_and_its_backlog_falls_to_zero(string? release)
    {
        await using var server = await RocketMQTestServer.StartAsync(new() { BehaveLike = release }, Ct);
        Assert.Equal(0, (await ToolRun.PipedAsync(server, Encoding.UTF8.GetBytes(LiteTopicTests.Declarations), "apply", "-")).ExitCode);
        var options = new RocketMQReceiverOptions { NameServers = server.ConnectionString, Group = "gateways", LiteParent = "Chats" };
        await using var receiver = await RocketMQReceiver.StartAsync(options with { LiteTopics = ["a"] }, Ct);
        for (var i = 0; i < 3; i++) await server.SendAsync(new("Chats", "x"u8.ToArray()) { LiteTopic = "a" }, Ct);

        await CompleteAsync();
        Assert.Equal(2, await BacklogAsync("show"));
        await Assert.ThrowsAsync<TimeoutException>(() => server.WaitUntilConsumedAsync("Chats", "gateways", TimeSpan.FromSeconds(0.2), Ct));
        await CompleteAsync();
        await CompleteAsync();
        await server.WaitUntilConsumedAsync("Chats", "gateways", Eventually.Limit, Ct);
        Assert.Equal((0, 0), (await BacklogAsync("show"), await BacklogAsync("why")));
        await receiver.DisposeAsync();
        Assert.Equal((0, 0), (await BacklogAsync("show"), await BacklogAsync("why")));
        Assert.DoesNotContain("Lite", (await ToolRun.OfAsync(server, "doctor")).Output, StringComparison.Ordinal);

        async Task CompleteAsync() => await receiver.CompleteAsync(Assert.Single(await receiver.ReceiveAsync(1, Eventually.Limit, Ct)), Ct);

        async Task<long> BacklogAsync(string verb) =>
            (await ToolRun.DoneAsync(server, "group", verb, "gateways", "-o", "json")).Json.GetProperty("backlog").GetInt64();
    }

    [Fact]
    public async Task A_long_group_name_is_refused_with_the_limit_and_works_on_the_embedded_engine()
    {
        var name = new string('g', 121);
        await using var apache = await RocketMQTestServer.StartAsync(new() { BehaveLike = "5.5" }, Ct);
        await using var engine = await RocketMQTestServer.StartAsync(cancellationToken: Ct);

        var run = await ToolRun.OfAsync(apache, "group", "create", name);

        Assert.True(run.ExitCode != 0 && run.Errors.Contains("longer than 120 characters", StringComparison.Ordinal), run.Errors);
        await Assert.ThrowsAsync<RocketMQTestServerException>(() => apache.CreateGroupAsync(name, cancellationToken: Ct));
        await ToolRun.DoneAsync(engine, "group", "create", name);
    }
}
