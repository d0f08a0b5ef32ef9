using RocketAspire.AppHost.Tests;
using RocketAspire.Client;
using RocketAspire.Hosting;
using RocketAspire.TestSupport;

namespace RocketAspire.AppHost.Long.Tests;

/// <summary>The handle's assertions on messages. <c>RocketMQ__Engine</c> runs them on Apache RocketMQ.</summary>
public sealed class MessageWaitTests(MessageWaitTests.Cluster cluster) : IClassFixture<MessageWaitTests.Cluster>
{
    private readonly RocketMQClusterHandle _rocketmq = cluster.App.RocketMQ;

    [Fact]
    public async Task A_broadcast_is_consumed_when_its_members_say_so_and_has_no_offsets_to_replicate()
    {
        using var folder = new TemporaryFolder();
        var received = 0;
        await using var consumer = await cluster.Shop.ConsumeAsync(
            "everyone", options => options with { MessageModel = MessageModel.Broadcasting, OffsetFile = folder["offsets"] }, _ =>
            {
                Interlocked.Increment(ref received);
                return ConsumeResult.Success;
            });

        await _rocketmq.WaitUntilConsumedAsync("Orders", "everyone", cancellationToken: Ct);

        Assert.Equal(8, received);
        await Assert.ThrowsAsync<InvalidOperationException>(() =>
            _rocketmq.WaitUntilOffsetsReplicatedAsync("Orders", "everyone", null, Ct));
    }

    [Fact]
    public async Task A_failed_wait_names_consumers_retries_and_dead_letters()
    {
        await using var consumer = await cluster.Shop.ConsumeAsync("failing", static options => options, static order =>
            Shop.NumberOf(order) switch
            {
                2 => ConsumeResult.DeadLetterBecause("no stock"),
                3 => ConsumeResult.RetryAtLevel(17),
                _ => ConsumeResult.Success,
            });
        Assert.Equal([2], (await _rocketmq.WaitForDeadLettersAsync("failing", cancellationToken: Ct)).Select(Shop.NumberOf));

        var report = "";
        await Eventually.TrueAsync("the other orders to be consumed", async () =>
        {
            report = await FailureAsync(_rocketmq.WaitUntilConsumedAsync("Orders", "failing", TimeSpan.Zero, Ct));
            return report.Contains("backlog 0,", StringComparison.Ordinal);
        }, _rocketmq.WaitTimeout);

        Says(report, "has the consumers", "waiting for a retry 1.", "Dead letters of group failing: [2: no stock]", "The time line of");
    }

    [Fact]
    public async Task A_failed_or_cancelled_wait_names_the_missing_ids_and_the_group_without_consumers()
    {
        Says(
            await FailureAsync(_rocketmq.WaitForMessagesAsync("Orders", [7, 8, 9, 11], Shop.NumberOf, TimeSpan.Zero, Ct)),
            "there is no message for 9, 11.");

        var cancelled = await Assert.ThrowsAsync<TaskCanceledException>(() =>
            _rocketmq.WaitUntilConsumedAsync("Orders", "stopped", cancellationToken: new(canceled: true)));
        Says(cancelled.Message, "Group stopped has no consumer.", "Group stopped in topic Orders: backlog 8,");
    }

    private static async Task<string> FailureAsync(Task wait) => (await Assert.ThrowsAsync<TimeoutException>(() => wait)).Message;

    private static void Says(string report, params string[] parts) =>
        Assert.All(parts, part => Assert.True(report.Contains(part, StringComparison.Ordinal), report));

    /// <summary>Two masters without slaves that hold the orders 1 to 8.</summary>
    public sealed class Cluster : IAsyncLifetime
    {
        internal RunningApplication App { get; private set; } = null!;

        internal Shop Shop { get; private set; } = null!;

        public async ValueTask InitializeAsync()
        {
            App = await RunningApplication.StartAsync(static cluster =>
            {
                var orders = cluster.WithTopology("2m-noslave").WithNameServers(1).AddTopic("orders", "Orders");
                cluster.AddConsumerGroup("stopped").WithSubscription(orders);
            });
            Shop = await App.OpenShopAsync();
            await Shop.PlaceAsync(Enumerable.Range(1, 8));
            await App.RocketMQ.WaitForMessagesAsync("Orders", 8, cancellationToken: Ct);
        }

        public async ValueTask DisposeAsync()
        {
            await Shop.DisposeAsync();
            await App.DisposeAsync();
        }
    }
}
