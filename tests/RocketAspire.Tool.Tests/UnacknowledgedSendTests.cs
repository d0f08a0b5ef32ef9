using RocketAspire.Client;
using RocketAspire.Protocol.Messages;
using RocketAspire.Testing;
using RocketAspire.TestSupport;

namespace RocketAspire.Tool.Tests;

/// <summary>A synchronous master that has lost its slave.</summary>
public sealed class UnacknowledgedSendTests : IAsyncLifetime
{
    private const string Warning = "may still be delivered";

    private RocketMQTestServer _server = null!;

    public async ValueTask InitializeAsync()
    {
        _server = await RocketMQTestServer.StartAsync(new() { SlavesPerMaster = 1 }, Ct);
        await _server.CreateTopicAsync("Orders", queues: 1, cancellationToken: Ct);
        await _server.CreateTopicAsync("Copies", queues: 1, cancellationToken: Ct);
    }

    public ValueTask DisposeAsync() => _server.DisposeAsync();

    [Fact]
    public async Task Each_command_that_sends_fails_at_its_first_message_and_offers_no_position_behind_it()
    {
        var first = await _server.SendAsync(new RocketMQMessage("Orders", "first"u8.ToArray()), Ct);
        await StopSlaveAsync();

        var copy = await ToolRun.OfAsync(_server, "message", "copy", "Orders", "--to-topic", "Copies");
        var import = await ToolRun.PipedAsync(_server, "{\"body\":\"one\"}\n"u8.ToArray(), "message", "import", "Copies");
        ToolRun[] sends =
        [
            await ToolRun.OfAsync(_server, "message", "send", "Orders", "x"),
            await ToolRun.OfAsync(_server, "message", "send", "Orders", "x", "--count", "3", "-o", "json"),
            await ToolRun.OfAsync(_server, "message", "resend", first.MessageId, "--topic", "Orders"),
        ];

        Assert.All([copy, import, .. sends], static run => run.Failed(1, "didn't acknowledge", Warning));
        Assert.All([copy, import, .. sends], static run => Assert.Empty(run.Output));
        Assert.All([copy, import], static run => run.Failed(1, "0 messages are stored", "up to 1 messages twice"));
        Assert.DoesNotContain("--skip 1", import.Errors, StringComparison.Ordinal);
        Assert.Equal(4, (await _server.GetMessagesAsync("Orders", Ct)).Count);
        Assert.Equal(2, (await _server.GetMessagesAsync("Copies", Ct)).Count);
    }

    [Fact]
    public async Task A_dead_letter_stays_unmarked_until_the_slave_of_its_copy_is_back()
    {
        var options = new RocketMQConsumerOptions
        {
            NameServers = _server.ConnectionString,
            Group = "parcels",
            Subscriptions = ["Orders"],
        };
        await using (await RocketMQConsumer.StartAsync(
            options, static (_, _) => ValueTask.FromResult(ConsumeResult.DeadLetter), cancellationToken: Ct))
        {
            await _server.SendAsync(new RocketMQMessage("Orders", "x"u8.ToArray()), Ct);
            await _server.WaitForDeadLettersAsync("parcels", cancellationToken: Ct);
        }

        await Eventually.TrueAsync("the letter's route", async () => await _server.Admin.GetRouteAsync("%DLQ%parcels", Ct) is not null);
        await StopSlaveAsync();
        string[] resend = ["message", "resend", "--all", "--group", "parcels", "--to-topic"];

        (await ToolRun.OfAsync(_server, resend)).Failed(1, Warning);
        await Eventually.TrueAsync("the copy in the index", async () =>
            (await ToolRun.DoneAsync(_server, [.. resend, "--dry-run"])).Output.Contains("resend 0", StringComparison.Ordinal));
        await ToolRun.DoneAsync(_server, resend);
        Assert.Equal(0, await MarkAsync());

        await _server.Brokers[1].StartAsync(Ct);
        await Eventually.TrueAsync("the slave", async () => await _server.Admin.Brokers.ListAsync(Ct) is [_, _]);
        await ToolRun.DoneAsync(_server, resend);
        Assert.Equal(1, await MarkAsync());

        async Task<long> MarkAsync() =>
            await _server.Admin.Groups.GetOffsetAsync(_server.Broker.Address, "%DLQ%parcels", 0, GroupNames.Tools, Ct) ?? 0;
    }

    private async Task StopSlaveAsync()
    {
        await _server.Brokers[1].StopAsync();
        await Eventually.TrueAsync("the end of the slave", async () => await _server.Admin.Brokers.ListAsync(Ct) is [_]);
    }
}
