using RocketAspire.Protocol.Remoting;
using RocketAspire.TestSupport;
using static RocketAspire.Client.Tests.Popping.PopSetup;

namespace RocketAspire.Client.Tests.Popping;

/// <summary>What a member that pops holds, and what it leaves to the others.</summary>
public sealed class SlowHandlerTests : OnEmbeddedCluster
{
    [Theory]
    [InlineData(false, 8)]
    [InlineData(true, 1)]
    public async Task A_message_that_finds_no_worker_goes_to_another_member(bool orderly, int batchSize)
    {
        var (first, second) = (await Cluster.TopicAsync(1), await Cluster.TopicAsync(1));
        var options = Cluster.Popping(first) with { Subscriptions = [first, second], Orderly = orderly, Concurrency = 1 };
        var (begun, others, end) = (new Received(), new Received(), new TaskCompletionSource<ConsumeResult>());
        var (waits, sent) = (new TaskCompletionSource(), new TaskCompletionSource<Task>());
        var brought = new TaskCompletionSource();
        var relay = await Cluster.RelayAsync(async (request, forward) =>
        {
            if (request.ExtFields["topic"] != second || request.ExtFields.GetInt64("pollTime", 0) == 0) return await forward();
            waits.TrySetResult();
            await await sent.Task;
            request.ExtFields["bornTime"] = "0";
            var answer = await forward();
            brought.TrySetResult();
            return answer;
        });
        Cluster.Own(await RocketMQConsumer.StartBatchAsync(
            options with { NameServers = relay, ConsumeBatchSize = batchSize, RequestTimeout = Eventually.Limit },
            (messages, _) => begun.Add(messages[0]) == default ? new(end.Task) : default, Ct));
        await waits.Task.SoonAsync();
        await Cluster.SendAsync(first, "hangs");
        await begun.HasAsync(1);
        sent.SetResult(Cluster.SendAsync(second, "waits"));
        await brought.Task.SoonAsync();

        await Cluster.JoinAsync(options, others.HandleAsync);

        await others.HasAsync(1);
        Assert.Equal([("waits", second, 0)], others.Messages.Select(static one => (one.Tag, one.Topic, one.ReconsumeTimes)));
        end.SetResult(ConsumeResult.Success);
    }

    [Theory]
    [InlineData(null)]
    [InlineData("shop")]
    public async Task A_slow_retry_that_a_receiver_leaves_comes_again_after_a_restart_of_the_broker(string? ns)
    {
        var topic = await Cluster.TopicAsync(1, ns is null ? "Orders" : $"{ns}%Orders");
        var (options, failed) = (Cluster.Consumer("Orders") with { Namespace = ns }, new Received());
        await Cluster.SendAsync(topic, "a", "b");
        var consumer = await Cluster.JoinAsync(options with { StartPaused = true },
            (message, _) => new(failed.Add(message) == default ? ConsumeResult.RetryLater : default));
        consumer.PauseTopics($"%RETRY%{options.Group}");
        consumer.Resume();
        await failed.HasAsync(2);
        await consumer.DisposeAsync();
        var receiver = await Cluster.JoinAsync(Cluster.Receiving("Orders") with { Group = options.Group, Namespace = ns });

        var (slow, next) = (await receiver.OneAsync(), await receiver.OneAsync());
        await receiver.CompleteAsync(next, Ct);
        await receiver.RenewAsync(slow, TimeSpan.FromSeconds(2), Ct);
        await receiver.DisposeAsync();
        await Cluster.StopBrokerAsync("broker-a");
        await Cluster.StartBrokerAsync("broker-a");

        var again = await (await Cluster.JoinAsync(Cluster.Receiving("Orders") with { Group = options.Group, Namespace = ns })).OneAsync();
        Assert.Equal((slow.MessageId, "Orders"), (again.MessageId, again.Topic));
    }

    [Fact]
    public async Task A_new_receiver_ends_without_waiting_for_a_broker_that_fails()
    {
        var (topic, asked) = (await Cluster.TopicAsync(1), 0);
        // The first answer says that the group is new, which the receiver then can't confirm.
        var relay = await Cluster.RelayAsync(async (request, forward) => request.Code != RequestCode.QueryConsumerOffset ? await forward()
            : request.CreateResponse(Interlocked.Increment(ref asked) == 1 ? ResponseCode.QueryNotFound : ResponseCode.SystemBusy));
        var options = Cluster.Receiving(topic) with { NameServers = relay, ConsumeFromWhere = ConsumeFromWhere.LastOffset };
        var receiver = RocketMQReceiver.Create(options);
        var joining = receiver.ReceiveAsync(1, Long, Ct).AsTask();
        await Eventually.TrueAsync("a failure", () => asked > 1);
        var receiving = receiver.ReceiveAsync(1, Long, Ct).AsTask();
        await Eventually.TrueAsync("another failure", () => asked > 2);

        await receiver.DisposeAsync().AsTask().SoonAsync();

        await Assert.ThrowsAsync<ObjectDisposedException>(() => Task.WhenAll(joining, receiving));
    }
}
