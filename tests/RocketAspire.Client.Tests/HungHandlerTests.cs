using RocketAspire.Client.Tests.Scripted;
using RocketAspire.TestSupport;

namespace RocketAspire.Client.Tests;

/// <summary>Handlers that never end, as many as may run at once and more.</summary>
public sealed class HungHandlerTests : OnScriptedCluster
{
    [Fact]
    public async Task A_member_whose_handlers_all_hang_leaves_its_queues_to_others_until_some_end()
    {
        var handler = new HeldHandler(Received);
        var options = Cluster.Consumer() with { Concurrency = 1, ConsumeTimeout = TimeSpan.FromMilliseconds(20) };
        await using var consumer = await RocketMQConsumer.StartAsync(options, handler.HandleAsync, Ct);

        Broker.Content.Store(0, [.. Enumerable.Range(0, 15).Select(static i => $"{i}")]);

        // Ten gave their places to others, and the next one kept the last.
        await Eventually.TrueAsync("an end of its membership", () => consumer.HungHandlers == 11 && consumer.Assignment.Count == 0);
        handler.Release();
        await Eventually.TrueAsync("all messages", () => Received.Texts.Distinct().Count() == 15);
        await Eventually.TrueAsync("both of its queues", () => consumer.Assignment.Count == 2);
    }

    [Fact]
    public async Task Consuming_in_order_the_other_queues_go_on()
    {
        await using var cluster = await ScriptedCluster.StartAsync(nameServers: 1, queues: 3, "broker-a");
        var never = new TaskCompletionSource();
        var options = cluster.Consumer() with { Orderly = true, Concurrency = 2, ConsumeTimeout = TimeSpan.FromMilliseconds(200) };
        await using var consumer = await RocketMQConsumer.StartAsync(options, async (message, _) =>
        {
            if (Received.Text(message) == "hang") await never.Task;
            return Received.Add(message);
        }, Ct);

        cluster["broker-a"].Content.Store(0, "hang", "behind");
        cluster["broker-a"].Content.Store(1, "hang", "behind");
        cluster["broker-a"].Content.Store(2, "a", "b", "c");

        await Received.HasAsync(3);
        Assert.Equal(["a", "b", "c"], Received.Texts);
        never.SetResult();
        await Received.HasAsync(7);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_consumer_goes_on_with_everything_else(bool blocking)
    {
        using var never = new ManualResetEventSlim();
        var hung = 0;
        // A handler that doesn't hang must end in this time on a busy machine too, or its message comes twice.
        var options = Cluster.Consumer() with { Concurrency = 2, ConsumeTimeout = TimeSpan.FromSeconds(1) };
        await using var consumer = await RocketMQConsumer.StartAsync(options, async (message, _) =>
        {
            if (Received.Text(message) == "hang" && Interlocked.Increment(ref hung) <= 5)
            {
                if (blocking) never.Wait(Eventually.LongestHold, Ct);
                else await Task.Delay(Timeout.Infinite, Ct);
            }

            return Received.Add(message);
        }, Ct);

        Broker.Content.Store(0, "hang", "hang", "hang", "a", "b", "c");

        await Received.HasAsync(6);
        Assert.Equal(["a", "b", "c", "hang", "hang", "hang"], Received.Texts.Order());
        await Eventually.TrueAsync("progress at the end", () => Broker.Content.Progress("consumers", 0) == 6);
        never.Set();
    }
}
