using System.Text;
using RocketAspire.Client;
using RocketAspire.TestSupport.Consoles;

namespace RocketAspire.Console.Long.Tests;

/// <summary>The search in everything.</summary>
public sealed class FindingTests
{
    [Fact]
    public async Task Keys_ids_names_and_clients_are_found_without_a_topic()
    {
        await using var data = await SampleData.StartAsync();
        await using var producer = await RocketMQProducer.StartAsync(data.Cluster.Producer("bank"), Ct);
        var paid = await producer.SendAsync(
            new RocketMQMessage("payments", Encoding.UTF8.GetBytes("paid 火箭")) { Keys = [SampleData.Key] }, Ct);
        await using var console = await ConsoleProcess.StartAsync(data.Cluster.NameServers);
        var client = (await data.Cluster.Admin.Groups.GetConnectionsAsync(SampleData.Group, Ct))!.Connections[0].ClientId;

        await ShowsAsync(console, SampleData.Key, data.MessageId, paid.MessageId, "paid 火箭");
        await ShowsAsync(console, paid.MessageId, "messages?topic=payments", "paid 火箭");
        await ShowsAsync(console, data.OffsetMessageId, data.MessageId);
        await ShowsAsync(console, "pay", "href=\"topics/payments\"");
        await ShowsAsync(console, "bill", "href=\"consumers/billing\"");
        await ShowsAsync(console, client, $"consumers/billing?tab=clients&client={Uri.EscapeDataString(client)}");
        using var answer = await console.Http.GetAsync("/messages?topic=&key=order-7&id=&hours=24", Ct);
        Assert.Equal("/search?q=order-7", answer.RequestMessage!.RequestUri!.PathAndQuery);
    }

    private static Task ShowsAsync(ConsoleProcess console, string text, params string[] expected) =>
        console.ShowsAsync("/search?q=" + Uri.EscapeDataString(text), expected);
}
