using RocketAspire.Client.Tests.Scripted;
using RocketAspire.TestSupport;

namespace RocketAspire.Client.Tests;

/// <summary>Handlers that never end, as many as may run at once and more.</summary>
public sealed class HungHandlerTests
{
    [Fact]
    public async Task A_member_whose_handlers_all_hang_leaves_its_queues_to_others_until_some_end()
    {
        await using var cluster = await ScriptedCluster.StartAsync(nameServers: 1, queues: 1, "broker-a");
        var (received, open) = (new Received(), new TaskCompletionSource());
        var options = cluster.Consumer() with { Concurrency = 1, ConsumeTimeout = TimeSpan.FromMilliseconds(20) };
        await using var consumer = await RocketMQConsumer.StartAsync(options, async (message, _) =>
        {
            await open.Task.WaitAsync(Eventually.LongestHold, CancellationToken.None);
            return received.Add(message);
        }, Ct);

        cluster["broker-a"].Content.Store(0, [.. Enumerable.Range(0, 15).Select(static i => $"{i}")]);

        // Ten gave their places to others, and the next one kept the last.
        await Eventually.TrueAsync("an end of its membership", () => consumer.HungHandlers == 11 && consumer.Assignment.Count == 0);
        open.SetResult();
        await Eventually.TrueAsync("all messages", () => received.Texts.Distinct().Count() == 15);
        await Eventually.TrueAsync("both of its queues", () => consumer.Assignment.Count == 2);
    }

    [Fact]
    public async Task Consuming_in_order_the_other_queues_go_on()
    {
        await using var cluster = await ScriptedCluster.StartAsync(nameServers: 1, queues: 3, "broker-a");
        var (received, never) = (new Received(), new TaskCompletionSource());
        var options = cluster.Consumer() with { Orderly = true, Concurrency = 2, ConsumeTimeout = TimeSpan.FromMilliseconds(200) };
        await using var consumer = await RocketMQConsumer.StartAsync(options, async (message, _) =>
        {
            if (Received.Text(message) == "hang") await never.Task;
            return received.Add(message);
        }, Ct);

        cluster["broker-a"].Content.Store(0, "hang", "behind");
        cluster["broker-a"].Content.Store(1, "hang", "behind");
        cluster["broker-a"].Content.Store(2, "a", "b", "c");

        await received.HasAsync(3);
        Assert.Equal(["a", "b", "c"], received.Texts);
        never.SetResult();
        await received.HasAsync(7);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_consumer_goes_on_with_everything_else(bool blocking)
    {
        await using var cluster = await ScriptedCluster.StartAsync(nameServers: 1, queues: 1, "broker-a");
        using var never = new ManualResetEventSlim();
        var (received, hung) = (new Received(), 0);
        // A handler that doesn't hang must end in this time on a busy machine too, or its message comes twice.
        var options = cluster.Consumer() with { Concurrency = 2, ConsumeTimeout = TimeSpan.FromSeconds(1) };
        await using var consumer = await RocketMQConsumer.StartAsync(options, async (message, _) =>
        {
            if (Received.Text(message) == "hang" && Interlocked.Increment(ref hung) <= 5)
            {
                if (blocking) never.Wait(Eventually.LongestHold, Ct);
                else await Task.Delay(Timeout.Infinite, Ct);
            }

            return received.Add(message);
        }, Ct);

        cluster["broker-a"].Content.Store(0, "hang", "hang", "hang", "a", "b", "c");

        await received.HasAsync(6);
        Assert.Equal(["a", "b", "c", "hang", "hang", "hang"], received.Texts.Order());
        await Eventually.TrueAsync("progress at the end", () => cluster["broker-a"].Content.Progress("consumers", 0) == 6);
        never.Set();
    }
}
