using RocketAspire.Client;
using RocketAspire.TestSupport;

namespace RocketAspire.Console.Tests;

/// <summary>Name servers forget a stopped broker group, and the console doesn't.</summary>
public sealed class StoppedGroupTests
{
    [Fact]
    public async Task A_restarted_console_refuses_changes_without_a_group_until_a_user_forgets_it()
    {
        await using var cluster = await EmbeddedCluster.StartAsync("broker-a", "broker-b");
        using var data = new TemporaryFolder();
        var topic = await cluster.TopicAsync();
        await SeeAndStopAsync(cluster, data.Path);
        await using var console = await ConsoleServices.StartAsync(cluster.NameServers, data.Path);

        var refusal = await Assert.ThrowsAsync<RocketMQBrokerNotFoundException>(() => console.Topics.Delete(topic).ConfirmAsync());
        Assert.Equal("broker-b", refusal.BrokerName);
        await Eventually.TrueAsync("the gap in the figures", () => console.Poller.Current.Unread is ["broker-b"]);
        Assert.True(console.Poller.Current is { LeastNodes: 2, LacksNodes: true });

        console.Actions.ForgetGroup("broker-b");
        await console.Topics.Delete(topic).ConfirmAsync();
        await Eventually.TrueAsync("whole figures", () => console.Poller.Current is { Groups: [_], Unread: [] });
    }

    internal static async Task SeeAndStopAsync(EmbeddedCluster cluster, string data)
    {
        await (await ConsoleServices.StartAsync(cluster.NameServers, data)).DisposeAsync();
        await cluster.StopBrokerAsync("broker-b");
        await Eventually.TrueAsync("the end of broker-b", async () => await cluster.Admin.Brokers.ListAsync() is [_]);
    }
}
