using System.Collections.Concurrent;
using System.Diagnostics;
using RocketAspire.TestSupport;

namespace RocketAspire.Client.Tests;

public sealed class SynchronousHandlerTests : OnEmbeddedCluster
{
    [Fact]
    public async Task Handlers_that_block_run_side_by_side_and_leave_the_thread_pool_alone()
    {
        var topic = await Cluster.TopicAsync(queues: 4);
        var threads = new ConcurrentDictionary<int, bool>();
        using var release = new ManualResetEventSlim();
        var options = Cluster.Consumer(topic) with { SynchronousHandlers = true, Concurrency = 12 };
        await using var consumer = await RocketMQConsumer.StartAsync(options, (_, _) =>
        {
            threads[Environment.CurrentManagedThreadId] = Thread.CurrentThread.IsThreadPoolThread;
            release.Wait(Eventually.LongestHold, Ct);
            return ValueTask.FromResult(ConsumeResult.Success);
        }, Ct);
        for (var i = 0; i < 24; i++) await Producer.SendAsync(new RocketMQMessage(topic, "x"u8.ToArray()), Ct);
        await Eventually.TrueAsync("12 handlers to block", () => threads.Count == 12);
        release.Set();
        await Eventually.TrueAsync(
            "all to be handled", async () => (await Cluster.Admin.Groups.GetProgressAsync(options.Group, topic, Ct)).Backlog == 0);

        Assert.DoesNotContain(true, threads.Values);
        Assert.InRange(threads.Count, 12, 13);
    }

    [Fact]
    public async Task Results_exceptions_and_spans_are_those_of_other_handlers()
    {
        var topic = await Cluster.TopicAsync(queues: 1);
        using var listener = new ActivityListener
        {
            ShouldListenTo = static source => source.Name == ClientTelemetry.Name,
            Sample = static (ref ActivityCreationOptions<ActivityContext> _) => ActivitySamplingResult.AllData,
        };
        ActivitySource.AddActivityListener(listener);
        var seen = new ConcurrentQueue<(int Times, string? Span)>();
        await using var consumer = await RocketMQConsumer.StartAsync(
            Cluster.Consumer(topic) with { SynchronousHandlers = true },
            (message, _) =>
            {
                seen.Enqueue((message.ReconsumeTimes, Activity.Current?.Source.Name));
                return message.ReconsumeTimes == 0
                    ? throw new InvalidOperationException("once")
                    : ValueTask.FromResult(ConsumeResult.Success);
            },
            Ct);
        await Producer.SendAsync(new RocketMQMessage(topic, "x"u8.ToArray()), Ct);
        await Eventually.TrueAsync("the second delivery", () => seen.Count == 2);

        Assert.Equal([(0, ClientTelemetry.Name), (1, ClientTelemetry.Name)], seen);
    }
}
