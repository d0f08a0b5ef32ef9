using RocketAspire.Client;
using RocketAspire.TestSupport;
using RocketAspire.TestSupport.Consoles;

namespace RocketAspire.Console.Long.Tests;

/// <summary>A page says when its list is cut.</summary>
public sealed class CutPageTests
{
    [Fact]
    public async Task Pages_say_that_messages_may_be_missing_only_at_their_limit()
    {
        await using var cluster = await EmbeddedCluster.StartAsync();
        var topic = await cluster.TopicAsync();
        await using var producer = await RocketMQProducer.StartAsync(cluster.Producer(), Ct);
        var body = "m"u8.ToArray();
        for (var i = 0; i < 100; i++) await producer.SendAsync(new RocketMQMessage(topic, body) { Keys = ["many", $"one{i}"] }, Ct);
        for (var i = 0; i < 301; i++)
            await producer.SendAsync(new RocketMQMessage(topic, body) { DeliverAfter = TimeSpan.FromHours(5) }, Ct);
        await using var console = await ConsoleProcess.StartAsync(cluster.NameServers);

        foreach (var page in (string[])[$"/messages?topic={topic}&key=", "/search?q=", $"/messages/trace?topic={topic}&id="])
        {
            await console.ShowsAsync(page + "many", "may be missing");
            Assert.DoesNotContain("may be missing", await console.Http.GetStringAsync(page + "one7", Ct));
        }

        await console.ShowsAsync("/messages/waiting?kind=timed", "In all: 301");
    }
}
