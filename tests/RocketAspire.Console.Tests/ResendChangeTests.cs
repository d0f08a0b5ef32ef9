using RocketAspire.Client;
using RocketAspire.Console.Changes;
using RocketAspire.Operations;
using RocketAspire.TestSupport;

namespace RocketAspire.Console.Tests;

/// <summary>A resend of one message tells beforehand when consumers would get it twice.</summary>
public sealed class ResendChangeTests
{
    [Fact]
    public async Task A_delayed_message_that_still_waits_brings_a_warning()
    {
        await using var cluster = await EmbeddedCluster.StartAsync("broker-a");
        await using var console = await ConsoleServices.StartAsync(cluster.NameServers);
        var record = await SendAsync(console, new(await cluster.TopicAsync(), "x"u8.ToArray()) { DelayLevel = 18 });

        var preview = await console.Resends.Resend(record, ResendTarget.Topic, again: true).PreviewAsync();

        Assert.Contains("get it twice", Assert.Single(preview.Warnings), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_later_of_two_operators_gets_a_new_preview()
    {
        await using var cluster = await EmbeddedCluster.StartAsync("broker-a");
        await using var console = await ConsoleServices.StartAsync(cluster.NameServers);
        var record = await SendAsync(console, new(await cluster.TopicAsync(), "x"u8.ToArray()));
        var late = console.Resends.Resend(record, ResendTarget.Topic, again: true);
        await late.PreviewAsync();

        await console.Resends.Resend(record, ResendTarget.Topic, again: true).ConfirmAsync();

        Assert.Contains("has resent this message before", await late.StopAsync(), StringComparison.Ordinal);
        await Assert.ThrowsAsync<OperationException>(console.Resends.Resend(record, ResendTarget.Topic, again: false).PreviewAsync);
        Assert.Equal(2, (await cluster.ReadAsync(record.Topic, 2)).Count);
    }

    private static async Task<MessageRecord> SendAsync(ConsoleServices console, RocketMQMessage message)
    {
        var id = "";
        await console.Messages.Send(message, sent => id = sent.OffsetMessageId).SaveAsync();
        return (await console.Gateway.Admin.Messages.GetByIdAsync(id!, Ct))!;
    }
}
