using System.Collections.Concurrent;
using RocketAspire.Faults;
using RocketAspire.TestSupport;
using static RocketAspire.Client.Tests.Popping.PopSetup;

namespace RocketAspire.Client.Tests.Popping;

/// <summary>Pauses, stops, timeouts and changes of a consumer that pops. The scenarios cover its deliveries.</summary>
public sealed class PopConsumerTests : OnEmbeddedCluster
{
    [Fact]
    public async Task A_member_takes_no_more_messages_than_its_handlers_can_begin()
    {
        var topic = await Cluster.TopicAsync();
        await Cluster.SendAsync(topic, Numbers(20));
        var (options, begun, others, end) =
            (Cluster.Popping(topic), new Received(), new Received(), new TaskCompletionSource<ConsumeResult>());
        await Cluster.JoinAsync(options with { Concurrency = 3 }, (message, _) => begun.Add(message) == default ? new(end.Task) : default);
        await begun.HasAsync(3);

        await Cluster.JoinAsync(options, others.HandleAsync);

        await others.HasAsync(17);
        end.SetResult(ConsumeResult.Success);
        Assert.Equal(Numbers(20), begun.Texts.Concat(others.Texts).Order());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_stop_finishes_running_handlers_and_leaves_the_rest_to_the_group_at_once(bool orderly)
    {
        var topic = await Cluster.TopicAsync(1);
        await Cluster.SendAsync(topic, Numbers(10));
        var options = Cluster.Popping(topic) with { Orderly = orderly, Concurrency = 1 };
        var (first, second, end) = (new Received(), new Received(), new TaskCompletionSource<ConsumeResult>());
        var stopping = await Cluster.JoinAsync(options, (message, _) => first.Add(message) == default ? new(end.Task) : default);
        await first.HasAsync(1);

        var stopped = stopping.DisposeAsync();
        end.SetResult(ConsumeResult.Success);
        await stopped;
        await Cluster.JoinAsync(options, second.HandleAsync);

        await second.HasAsync(10 - first.Count);
        Assert.Equal(Numbers(10), first.Texts.Concat(second.Texts));
        Assert.All(second.Messages, static message => Assert.Equal(0, message.ReconsumeTimes));
    }

    [Fact]
    public async Task A_waiting_pop_of_a_stopped_consumer_on_a_shared_client_keeps_no_message()
    {
        var topic = await Cluster.TopicAsync(1);
        var (options, first, second) = (Cluster.Popping(topic), new Received(), new Received());
        var stopping = await Cluster.JoinAsync(options with { Client = Cluster.Own(options.CreateClient()) }, first.HandleAsync);
        await Cluster.SendAsync(topic, "before");
        await first.HasAsync(1);
        await stopping.DisposeAsync();

        await Cluster.SendAsync(topic, "after");
        await Cluster.JoinAsync(options, second.HandleAsync);

        await second.HasAsync(1);
        Assert.Equal(["before", "after"], first.Texts.Concat(second.Texts));
    }

    [Fact]
    public async Task Paused_topics_and_queues_wait_with_their_retries_while_the_others_go_on()
    {
        var (orders, refunds) = (await Cluster.TopicAsync(1), await Cluster.TopicAsync(2));
        RocketMQConsumer consumer = null!;
        consumer = await Cluster.JoinAsync(Cluster.Popping(orders) with { Subscriptions = [orders, refunds] }, (message, _) =>
        {
            if (message.ReconsumeTimes > 0) return new(Received.Add(message));
            if (message.Topic == orders) consumer.PauseTopics(orders);
            return new(ConsumeResult.RetryLater);
        });
        var paused = new MessageQueue(refunds, "broker-a", 0);
        consumer.PauseQueues(paused);

        await Cluster.SendAsync(orders, "order");
        await Eventually.TrueAsync("the retry of the order", async () => (await Cluster.ReadAsync($"%RETRY%{consumer.Group}")).Count == 1);
        await Cluster.SendAsync(refunds, "paused refund", "refund");

        await Received.HasAsync(1);
        Assert.Equal(["refund"], Received.Texts);
        Assert.Equal(new[] { new MessageQueue(orders, "broker-a", 0), paused }.Order(), consumer.PausedQueues);
        consumer.ResumeTopics(orders);
        consumer.ResumeQueues(paused);
        await Received.HasAsync(3);
        Assert.Equal(["order", "paused refund", "refund"], Received.Texts.Order());
    }

    [Fact]
    public async Task The_message_of_a_hung_handler_comes_again_and_the_others_pass_it()
    {
        var topic = await Cluster.TopicAsync(1);
        var end = new TaskCompletionSource<ConsumeResult>();
        var options = Cluster.Popping(topic) with { Concurrency = 1, ConsumeTimeout = TimeSpan.FromSeconds(1) };
        var consumer = await Cluster.JoinAsync(
            options, (message, token) => message is { Tag: "hangs", ReconsumeTimes: 0 } ? new(end.Task)
                : Received.HandleAsync(message, token));

        await Cluster.SendAsync(topic, "hangs", "next");

        await Received.HasAsync(2);
        Assert.Equal(["hangs", "next"], Received.Texts.Order());
        Assert.Equal(1, consumer.HungHandlers);
        end.SetResult(ConsumeResult.Success);
    }

    [Fact]
    public async Task A_failing_ordered_queue_holds_back_only_itself_until_its_message_is_a_dead_letter()
    {
        var topic = await Cluster.TopicAsync(2);
        var tries = new ConcurrentQueue<int>();
        var options = Cluster.Popping(topic) with { Orderly = true, Concurrency = 1, SuspendTime = TimeSpan.FromMilliseconds(10) };
        var consumer = await Cluster.JoinAsync(options, (message, token) =>
        {
            if (message.Tag != "poison") return Received.HandleAsync(message, token);
            tries.Enqueue(message.ReconsumeTimes);
            return new(Received.Count > 0 && tries.Count > 2 ? ConsumeResult.DeadLetter : ConsumeResult.Suspend);
        });

        await Cluster.SendAsync(topic, "poison", "other queue", "behind");

        await Received.HasAsync(2);
        Assert.Equal(["other queue", "behind"], Received.Texts);
        Assert.Equal(Enumerable.Range(0, tries.Count), tries);
        Assert.Equal("poison", Assert.Single(await Cluster.ReadAsync($"%DLQ%{consumer.Group}", 1)).Tag);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_batch_handler_gets_the_popped_messages_of_one_queue_together(bool orderly)
    {
        var topic = await Cluster.TopicAsync(2);
        await Cluster.SendAsync(topic, Numbers(10));
        var batches = new ConcurrentQueue<IReadOnlyList<RocketMQReceivedMessage>>();

        var options = Cluster.Popping(topic) with { Orderly = orderly, ConsumeBatchSize = 8 };
        await using var consumer = await RocketMQConsumer.StartBatchAsync(options, (some, _) =>
        {
            batches.Enqueue(some);
            return new(ConsumeResult.Success);
        }, Ct);

        await Eventually.TrueAsync("ten messages", () => batches.Sum(static batch => batch.Count) == 10);
        Assert.All(batches, static batch => Assert.Equal(5, Assert.Single(batch.CountBy(static message => message.Queue)).Value));
    }

    [Fact]
    public async Task Subscriptions_change_while_the_consumer_runs_and_a_topic_may_come_later()
    {
        var topic = await Cluster.TopicAsync(1);
        var consumer = await Cluster.JoinAsync(
            Cluster.Popping(topic) with { Subscriptions = [TopicSubscription.Tags(topic, "old")], Concurrency = 1 }, Received.HandleAsync);

        await consumer.SubscribeAsync(TopicSubscription.Tags(topic, "new"), Ct);
        await consumer.SubscribeAsync("Later", Ct);
        await consumer.WaitUntilAssignedAsync(Ct);
        await Cluster.SendAsync(topic, "new", "old");
        await Received.HasAsync(1);
        Assert.True(await consumer.UnsubscribeAsync(topic, Ct));
        await Cluster.SendAsync(topic, "new");
        await Cluster.SendAsync(await Cluster.TopicAsync(1, "Later"), "later");

        await Received.HasAsync(2);
        Assert.Equal(["new", "later"], Received.Texts);
    }

    [Fact]
    public async Task A_reset_of_the_offsets_delivers_the_messages_again()
    {
        var topic = await Cluster.TopicAsync(1);
        var consumer = await Cluster.JoinAsync(Cluster.Popping(topic), Received.HandleAsync);
        await Cluster.SendAsync(topic, Numbers(3));
        await Eventually.TrueAsync("the progress", async () => await Cluster.ProgressAsync(consumer.Group, new(topic, "broker-a", 0)) == 3);

        await Cluster.Admin.Groups.ResetOffsetsAsync(topic, consumer.Group, TestClock.Now.AddHours(-1), cancellationToken: Ct);

        await Eventually.TrueAsync("each message again", () =>
            Received.Texts.CountBy(static text => text).All(static one => one.Value > 1));
        Assert.Equal(Numbers(3), Received.Texts.Distinct().Order());
    }

    [Fact]
    public async Task A_retry_whose_member_stops_comes_again_for_the_next_member()
    {
        var topic = await Cluster.TopicAsync(1);
        var options = Cluster.Popping(topic) with { StopGrace = TimeSpan.Zero };
        var (first, second, end) = (new Received(), new Received(), new TaskCompletionSource<ConsumeResult>());
        var stopping = await Cluster.JoinAsync(
            options, (message, _) => first.Add(message) == default && first.Count > 1 ? new(end.Task) : new(ConsumeResult.RetryLater));
        await Cluster.SendAsync(topic, "a");
        await first.HasAsync(2);

        await stopping.DisposeAsync();
        await Cluster.JoinAsync(options, second.HandleAsync);

        await second.HasAsync(1);
        Assert.Equal(("a", topic), (second.Messages.Single().Tag, second.Messages.Single().Topic));
        end.SetResult(ConsumeResult.Success);
    }

    [Fact]
    public async Task The_consumer_goes_on_at_one_master_while_the_other_is_away_and_finds_it_again()
    {
        await using var cluster = await EmbeddedCluster.StartAsync("broker-a", "broker-b");
        var topic = await cluster.TopicAsync(1);
        await cluster.JoinAsync(cluster.Popping(topic) with { Concurrency = 1 }, Received.HandleAsync);
        await cluster.StopBrokerAsync("broker-b");
        await Eventually.TrueAsync("a route without it", async () =>
            (await cluster.Admin.GetRouteAsync(topic, Ct))!.BrokerDatas.Count == 1);
        await cluster.SendAsync(topic, Numbers(4));
        await Received.HasAsync(4);

        await cluster.StartBrokerAsync("broker-b");
        await cluster.SendAsync(topic, "at a", "at b");

        await Received.HasAsync(6);
        Assert.Equal("broker-b", Received.Messages.Single(static message => message.Tag == "at b").Queue.BrokerName);
    }

    [Theory]
    [InlineData(-600)]
    [InlineData(600)]
    public async Task A_machine_with_a_wrong_clock_receives_its_messages(int seconds)
    {
        var topic = await Cluster.TopicAsync(1);
        var wrong = new ShiftedTimeProvider(TestClock.Current) { Offset = TimeSpan.FromSeconds(seconds) };
        await Cluster.JoinAsync(Cluster.Popping(topic) with { Time = wrong }, Received.HandleAsync);

        foreach (var count in (int[])[1, 2, 3])
        {
            await Cluster.SendAsync(topic, $"{count}");
            await Received.HasAsync(count);
        }

        Assert.Equal(["1", "2", "3"], Received.Texts);
    }

    [Fact]
    public async Task Options_that_pop_cannot_honour_fail_the_start()
    {
        var options = new RocketMQConsumerOptions { NameServers = "127.0.0.1:1", Group = "g", Subscriptions = ["t"], Pop = true };

        Assert.Throws<ArgumentOutOfRangeException>(() => options with { InvisibleTime = TimeSpan.FromMilliseconds(999) });
        var broadcasting = options with { MessageModel = MessageModel.Broadcasting };
        foreach (var wrong in new[] { broadcasting, options with { QueuesRevoked = (_, _) => default } })
            await Assert.ThrowsAsync<ArgumentException>(() => RocketMQConsumer.StartAsync(wrong, new Received().HandleAsync, Ct).AsTask());
    }
}
