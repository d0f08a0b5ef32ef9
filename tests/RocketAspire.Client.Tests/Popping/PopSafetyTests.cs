using System.Collections.Concurrent;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;
using RocketAspire.TestSupport;
using static RocketAspire.Client.Tests.Popping.PopSetup;

namespace RocketAspire.Client.Tests.Popping;

/// <summary>No message is lost, overtaken or given up without a failure, also where Apache's brokers differ from the engine.</summary>
public sealed class PopSafetyTests : OnEmbeddedCluster
{
    /// <summary>A checkpoint of this topic ends the redelivery at Apache's broker, for all groups.</summary>
    [Fact]
    public async Task The_retry_topic_is_popped_in_order_and_a_retry_in_it_holds_back_no_other_message()
    {
        var options = Cluster.Receiving(await Cluster.TopicAsync(1));
        var (retry, orders) = ($"%RETRY%{options.Group}", new ConcurrentBag<string?>());
        var relay = await Cluster.RelayAsync((request, forward) =>
        {
            if (request.Code == RequestCode.PopMessage && request.ExtFields["topic"] == retry) orders.Add(request.ExtFields["order"]);
            return forward();
        });
        var receiver = await Cluster.JoinAsync(options with { NameServers = relay });
        await Cluster.Admin.CreateTopicAsync(Cluster.Address(), new() { TopicName = retry, ReadQueueNums = 1, WriteQueueNums = 1 }, Ct);
        await Cluster.SendAsync(retry, "later", "soon", "done");

        await receiver.RetryAfterAsync(await receiver.OneAsync(), Long, Ct);
        await receiver.RetryAfterAsync(await receiver.OneAsync(), TimeSpan.FromMilliseconds(1), Ct);
        var done = await receiver.OneAsync();
        await receiver.CompleteAsync(done, Ct);
        var again = await receiver.OneAsync();

        Assert.Equal(("done", "soon", 1), (done.Tag, again.Tag, again.ReconsumeTimes));
        Assert.Equal(["true"], orders.Distinct());

        // A broker ignores the timer of a message that still shows an earlier one.
        await receiver.RetryAfterAsync(again, Long, Ct);
        await Cluster.SendAsync(retry, "last");
        Assert.Equal("last", (await receiver.OneAsync()).Tag);
    }

    [Fact]
    public async Task A_message_that_no_call_has_returned_keeps_its_last_attempt_at_a_broker_that_counts_each_return()
    {
        var topic = await Cluster.TopicAsync(1);
        await Cluster.SendAsync(topic, "a");
        var options = Cluster.Receiving(topic) with { MaxReconsumeTimes = 0 };
        await AbandonCallAsync(Cluster, options, maxMessages: 1);

        var message = await (await Cluster.JoinAsync(options)).OneAsync();

        Assert.Equal(("a", topic, 0), (message.Tag, message.Topic, message.ReconsumeTimes));
        Assert.Empty(await Cluster.ReadAsync($"%DLQ%{options.Group}"));
    }

    [Fact]
    public async Task A_retry_whose_answer_crosses_a_stop_reaches_the_next_member_with_its_count()
    {
        var options = Cluster.Receiving(await Cluster.TopicAsync(1));
        var retry = $"%RETRY%{options.Group}";
        await Cluster.Admin.CreateTopicAsync(Cluster.Address(), new() { TopicName = retry, ReadQueueNums = 1, WriteQueueNums = 1 }, Ct);
        TaskCompletionSource waiting = new(), popped = new(), released = new();
        var relay = await Cluster.RelayAsync(async (request, forward) =>
        {
            if (request.ExtFields["topic"] == retry && request.ExtFields.GetInt64("pollTime", 0) > 0) waiting.TrySetResult();
            var answer = await forward();
            if (request.Code != RequestCode.PopMessage || answer.Code != ResponseCode.Success) return answer;
            popped.TrySetResult();
            await released.Task;
            return answer;
        });
        var stopping = await Cluster.JoinAsync(options with { NameServers = relay });
        var call = stopping.OneAsync();
        await waiting.Task.SoonAsync();
        await Cluster.SendAsync(retry, "a");
        await popped.Task.SoonAsync();

        var stop = stopping.DisposeAsync().AsTask();
        await Assert.ThrowsAsync<ObjectDisposedException>(() => call);
        // A stop that doesn't wait for the answer closes its connection within this time.
        await Task.WhenAny(stop, TestClock.DelayAsync(TimeSpan.FromSeconds(1)));
        released.SetResult();
        await stop;

        var message = await (await Cluster.JoinAsync(options)).OneAsync();
        Assert.Equal(("a", 0), (message.Tag, message.ReconsumeTimes));
    }

    [Fact]
    public async Task In_order_a_call_gets_no_message_behind_one_that_another_call_has_in_hand()
    {
        var topic = await Cluster.TopicAsync(1);
        await Cluster.SendAsync(topic, "a", "b", "c");
        var receiver = await AbandonCallAsync(Cluster, Cluster.Receiving(topic) with { Orderly = true }, maxMessages: 3);
        var first = await receiver.OneAsync();

        Assert.Empty(await receiver.ReceiveAsync(1, TimeSpan.Zero, Ct));

        await receiver.CompleteAsync(first, Ct);
        Assert.Equal(("a", "b"), (first.Tag, (await receiver.OneAsync()).Tag));
    }

    [Fact]
    public async Task In_order_the_messages_behind_a_failing_one_do_not_become_dead_letters_with_it()
    {
        var topic = await Cluster.TopicAsync(1);
        await Cluster.SendAsync(topic, "poison", "b", "c");
        var receiver = await Cluster.JoinAsync(Cluster.Receiving(topic) with { Orderly = true, MaxReconsumeTimes = 0 });
        var all = await receiver.ReceiveAsync(3, Eventually.Limit, Ct);
        Assert.Equal(3, all.Count);

        foreach (var message in all) await receiver.RetryAfterAsync(message, TimeSpan.Zero, Ct);

        var completed = new List<string?>();
        await Eventually.TrueAsync("the later messages", async () =>
        {
            foreach (var message in await receiver.ReceiveAsync(3, TimeSpan.Zero, Ct))
            {
                await receiver.CompleteAsync(message, Ct);
                completed.Add(message.Tag);
            }

            return completed.Count >= 2;
        });
        Assert.Equal(["b", "c"], completed);
        Assert.Equal("poison", Assert.Single(await Cluster.ReadAsync($"%DLQ%{receiver.Group}", 1)).Tag);
    }

    /// <summary>Apache's broker loses a message whose old and new receipt have the same millisecond.</summary>
    [Fact]
    public async Task No_change_reaches_the_broker_in_the_tick_of_its_receipt()
    {
        var topic = await Cluster.TopicAsync(1);
        await Cluster.SendAsync(topic, "a");
        var (receiptAt, ages) = (0L, new ConcurrentBag<TimeSpan>());
        var relay = await Cluster.RelayAsync(async (request, forward) =>
        {
            var isChange = request.Code == RequestCode.ChangeMessageInvisibletime;
            if (isChange) ages.Add(TestClock.Current.GetElapsedTime(receiptAt));
            var answer = await forward();
            if (isChange || (request.Code == RequestCode.PopMessage && !answer.Body.IsEmpty)) receiptAt = TestClock.Current.GetTimestamp();
            return answer;
        });
        var receiver = await Cluster.JoinAsync(Cluster.Receiving(topic) with { NameServers = relay });

        var message = await receiver.OneAsync();
        await receiver.RenewAsync(message, null, Ct);
        await receiver.RenewAsync(message, null, Ct);
        await receiver.RetryAfterAsync(message, Long, Ct);

        Assert.Equal(3, ages.Count);
        Assert.All(ages, static age => Assert.InRange(age.TotalMilliseconds, 10, double.MaxValue));
    }

    [Fact]
    public async Task A_renewal_that_the_broker_answers_with_a_receipt_of_zeros_ends_the_lease()
    {
        var topic = await Cluster.TopicAsync(1);
        await Cluster.SendAsync(topic, "a");
        var relay = await Cluster.RelayAsync(static async (request, forward) =>
        {
            if (request.Code != RequestCode.ChangeMessageInvisibletime) return await forward();
            var answer = request.CreateResponse(ResponseCode.Success);
            new ChangeInvisibleTimeResponseHeader(0, 0, 0).AddTo(answer.ExtFields);
            return answer;
        });
        var receiver = await Cluster.JoinAsync(Cluster.Receiving(topic) with { NameServers = relay, Orderly = true });
        var message = await receiver.OneAsync();

        await Assert.ThrowsAsync<RocketMQReceiptExpiredException>(() => receiver.RenewAsync(message, null, Ct).AsTask());

        await Assert.ThrowsAsync<RocketMQReceiptExpiredException>(() => receiver.CompleteAsync(message, Ct).AsTask());
    }

    [Fact]
    public async Task The_invisible_time_counts_from_the_pop_and_not_from_its_late_answer()
    {
        var topic = await Cluster.TopicAsync(1);
        await Cluster.SendAsync(topic, "a");
        var poppedAt = DateTimeOffset.MinValue;
        var relay = await Cluster.RelayAsync(async (request, forward) =>
        {
            var answer = await forward();
            if (request.Code != RequestCode.PopMessage || answer.Body.IsEmpty) return answer;
            poppedAt = TestClock.Now;
            await TestClock.DelayAsync(TimeSpan.FromMilliseconds(300));
            return answer;
        });
        var receiver = await Cluster.JoinAsync(Cluster.Receiving(topic) with { NameServers = relay });

        var message = await receiver.OneAsync();

        Assert.InRange(message.InvisibleUntil!.Value, poppedAt + Long - Eventually.Limit, poppedAt + Long + TimeSpan.FromMilliseconds(100));
    }

    [Fact]
    public async Task A_dead_letter_that_the_broker_would_discard_fails_and_leaves_the_message_in_hand()
    {
        var topic = await Cluster.TopicAsync(1);
        var options = Cluster.Receiving(topic);
        await Cluster.Admin.Groups.CreateOrUpdateAsync(new() { GroupName = options.Group, RetryQueueNums = 0 }, cancellationToken: Ct);
        var receiver = await Cluster.JoinAsync(options);
        await Cluster.SendAsync(topic, "a");
        var message = await receiver.OneAsync();

        var refusal = await Assert.ThrowsAsync<RocketMQNotSupportedException>(() => receiver.DeadLetterAsync(message, "why", Ct).AsTask());

        Assert.Contains("no retry queues", refusal.Message);
        await receiver.CompleteAsync(message, Ct);
    }

    [Fact]
    public async Task Short_pauses_keep_the_order()
    {
        var topic = await Cluster.TopicAsync(1);
        await Cluster.SendAsync(topic, Numbers(100));
        var consumer = await Cluster.JoinAsync(Cluster.Popping(topic) with { Orderly = true, StartPaused = true }, Received.HandleAsync);

        void Toggle()
        {
            for (var i = 0; i < 100_000 && Received.Count < 100; i++)
            {
                consumer.Pause();
                consumer.Resume();
            }
        }

        await Task.WhenAll(Task.Run(Toggle, Ct), Task.Run(Toggle, Ct));
        consumer.Resume();

        await Received.HasAsync(100);
        Assert.Equal(Numbers(100), Received.Texts);
    }

    /// <summary>
    /// Returns a receiver whose pop brings its messages after the call was cancelled. Its broker counts a message that is given back, as
    /// Apache 5.3 does.
    /// </summary>
    private static async Task<RocketMQReceiver> AbandonCallAsync(EmbeddedCluster cluster, RocketMQReceiverOptions options, int maxMessages)
    {
        using var cancel = new CancellationTokenSource();
        var (popped, ended) = (new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously), new TaskCompletionSource());
        var relay = await cluster.RelayAsync(async (request, forward) =>
        {
            if (request.Code == RequestCode.ChangeMessageInvisibletime) request.ExtFields["suspend"] = "false";
            var answer = await forward();
            if (request.Code == RequestCode.PopMessage && !answer.Body.IsEmpty && popped.TrySetResult()) await ended.Task;
            return answer;
        });
        var receiver = await cluster.JoinAsync(options with { NameServers = relay });
        var call = receiver.ReceiveAsync(maxMessages, Eventually.Limit, cancel.Token).AsTask();
        await popped.Task.SoonAsync();
        await cancel.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => call);
        ended.SetResult();
        return receiver;
    }
}
