using System.Collections.Concurrent;
using RocketAspire.Protocol.Remoting;
using RocketAspire.TestSupport;
using static RocketAspire.Client.Tests.Popping.PopSetup;

namespace RocketAspire.Client.Tests.Popping;

/// <summary>What a member that pops holds, and what it leaves to the others.</summary>
public sealed class SlowHandlerTests
{
    [Theory]
    [InlineData(false, 8)]
    [InlineData(true, 1)]
    public async Task A_message_that_finds_no_worker_goes_to_another_member(bool orderly, int batchSize)
    {
        await using var cluster = await EmbeddedCluster.StartAsync();
        var (first, second) = (await cluster.TopicAsync(1), await cluster.TopicAsync(1));
        var options = cluster.Popping(first) with { Subscriptions = [first, second], Orderly = orderly, Concurrency = 1 };
        var (begun, others, end) = (new Received(), new Received(), new TaskCompletionSource<ConsumeResult>());
        var (waits, sent) = (new TaskCompletionSource(), new TaskCompletionSource<Task>());
        var brought = new TaskCompletionSource();
        var relay = await cluster.RelayAsync(async (request, forward) =>
        {
            if (request.ExtFields["topic"] != second || request.ExtFields.GetInt64("pollTime", 0) == 0) return await forward();
            waits.TrySetResult();
            await await sent.Task;
            request.ExtFields["bornTime"] = "0";
            var answer = await forward();
            brought.TrySetResult();
            return answer;
        });
        cluster.Own(await RocketMQConsumer.StartBatchAsync(
            options with { NameServers = relay, ConsumeBatchSize = batchSize, RequestTimeout = Eventually.Limit },
            (messages, _) => begun.Add(messages[0]) == default ? new(end.Task) : default, Ct));
        await waits.Task.SoonAsync();
        await cluster.SendAsync(first, "hangs");
        await begun.HasAsync(1);
        sent.SetResult(cluster.SendAsync(second, "waits"));
        await brought.Task.SoonAsync();

        await cluster.JoinAsync(options, others.HandleAsync);

        await others.HasAsync(1);
        Assert.Equal([("waits", second, 0)], others.Messages.Select(static one => (one.Tag, one.Topic, one.ReconsumeTimes)));
        end.SetResult(ConsumeResult.Success);
    }

    [Fact]
    public async Task In_order_a_batch_handler_gets_the_waiting_messages_of_a_queue_together()
    {
        await using var cluster = await EmbeddedCluster.StartAsync();
        var (topic, sizes) = (await cluster.TopicAsync(2), new ConcurrentQueue<int>());
        await cluster.SendAsync(topic, Numbers(10));

        cluster.Own(await RocketMQConsumer.StartBatchAsync(cluster.Popping(topic) with { Orderly = true, ConsumeBatchSize = 8 }, (all, _) =>
        {
            sizes.Enqueue(all.Count);
            return default;
        }, Ct));

        await Eventually.TrueAsync("ten messages", () => sizes.Sum() == 10);
        Assert.Equal([5, 5], sizes);
    }

    [Theory]
    [InlineData(null)]
    [InlineData("shop")]
    public async Task A_slow_retry_that_a_receiver_leaves_comes_again_after_a_restart_of_the_broker(string? ns)
    {
        await using var cluster = await EmbeddedCluster.StartAsync();
        var topic = await cluster.TopicAsync(1, ns is null ? "Orders" : $"{ns}%Orders");
        var (options, failed) = (cluster.Consumer("Orders") with { Namespace = ns }, new Received());
        await cluster.SendAsync(topic, "a", "b");
        var consumer = await cluster.JoinAsync(options with { StartPaused = true },
            (message, _) => new(failed.Add(message) == default ? ConsumeResult.RetryLater : default));
        consumer.PauseTopics($"%RETRY%{options.Group}");
        consumer.Resume();
        await failed.HasAsync(2);
        await consumer.DisposeAsync();
        var receiver = await cluster.JoinAsync(cluster.Receiving("Orders") with { Group = options.Group, Namespace = ns });

        var (slow, next) = (await receiver.OneAsync(), await receiver.OneAsync());
        await receiver.CompleteAsync(next, Ct);
        await receiver.RenewAsync(slow, TimeSpan.FromSeconds(2), Ct);
        await receiver.DisposeAsync();
        await cluster.StopBrokerAsync("broker-a");
        await cluster.StartBrokerAsync("broker-a");

        var again = await (await cluster.JoinAsync(cluster.Receiving("Orders") with { Group = options.Group, Namespace = ns })).OneAsync();
        Assert.Equal((slow.MessageId, "Orders"), (again.MessageId, again.Topic));
    }

    [Fact]
    public async Task A_new_receiver_ends_without_waiting_for_a_broker_that_fails()
    {
        await using var cluster = await EmbeddedCluster.StartAsync();
        var (topic, asked) = (await cluster.TopicAsync(1), 0);
        // The first answer says that the group is new, which the receiver then can't confirm.
        var relay = await cluster.RelayAsync(async (request, forward) => request.Code != RequestCode.QueryConsumerOffset ? await forward()
            : request.CreateResponse(Interlocked.Increment(ref asked) == 1 ? ResponseCode.QueryNotFound : ResponseCode.SystemBusy));
        var options = cluster.Receiving(topic) with { NameServers = relay, ConsumeFromWhere = ConsumeFromWhere.LastOffset };
        var receiver = RocketMQReceiver.Create(options);
        var joining = receiver.ReceiveAsync(1, Long, Ct).AsTask();
        await Eventually.TrueAsync("a failure", () => asked > 1);
        var receiving = receiver.ReceiveAsync(1, Long, Ct).AsTask();
        await Eventually.TrueAsync("another failure", () => asked > 2);

        await receiver.DisposeAsync().AsTask().SoonAsync();

        await Assert.ThrowsAsync<ObjectDisposedException>(() => Task.WhenAll(joining, receiving));
    }
}
