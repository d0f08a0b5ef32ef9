using RocketAspire.Client;
using RocketAspire.TestSupport;
using RocketAspire.TestSupport.Consoles;

namespace RocketAspire.Console.Long.Tests;

/// <summary>Why a consumer group lags.</summary>
public sealed class LagPageTests
{
    [Fact]
    public async Task The_page_of_a_group_shows_who_holds_each_queue_and_why_the_group_lags()
    {
        await using var data = await SampleData.StartAsync();
        await using var console = await ConsoleProcess.StartAsync(data.Cluster.NameServers);
        using var end = new CancellationTokenSource();
        var waiting = 0;
        await using var consumer = await RocketMQConsumer.StartAsync(
            data.Cluster.Consumer(SampleData.Topic, "hanging") with { ConsumeFromWhere = ConsumeFromWhere.FirstOffset, Concurrency = 1 },
            async (_, stop) =>
            {
                Interlocked.Increment(ref waiting);
                using var both = CancellationTokenSource.CreateLinkedTokenSource(stop, end.Token);
                await Task.Delay(Timeout.Infinite, both.Token).ContinueWith(static _ => { }, TaskScheduler.Default);
                return ConsumeResult.Success;
            },
            Ct
        );
        await Eventually.TrueAsync("the handler hangs", () => Volatile.Read(ref waiting) > 0);

        var page = await console.ShowsAsync(
            "/consumers/hanging", "id=\"lag-cause\"", "the group consumes messages soon after they arrive");
        var holder = (await data.Cluster.Admin.Groups.GetConnectionsAsync("hanging", Ct))!.Connections.Single().ClientId;
        Assert.Contains(holder, page, StringComparison.Ordinal);
        Assert.Contains("The first message that the group has not consumed", page, StringComparison.Ordinal);
        Assert.Contains("No broker knows a group of this name.",
            await console.Http.GetStringAsync("/consumers/nobody", Ct), StringComparison.Ordinal);
        await end.CancelAsync();
    }
}
