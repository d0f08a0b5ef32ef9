using Google.Protobuf.WellKnownTypes;
using RocketAspire.Client;
using RocketAspire.Protocol.Messages;
using RocketAspire.Proxy.V2;
using RocketAspire.TestSupport;

namespace RocketAspire.Proxy.Tests;

public sealed class ReceiveMessageTests(SharedCluster shared) : IDisposable
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    private readonly ProxyCluster _cluster = shared.Cluster;
    private readonly Caller _caller = new(shared.Cluster.Proxy);

    public void Dispose() => _caller.Dispose();

    [Fact]
    public async Task Where_nothing_comes_that_is_the_answer()
    {
        using var caller = new Caller(await _cluster.StartProxyAsync(WithShortPolls));
        var (status, messages, hasTime) = await caller.ReceiveAsync(
            Caller.Receive(await _cluster.TopicAsync(), await _cluster.GroupAsync())
        );
        Assert.Equal((Code.MessageNotFound, "no new message", true), (status.Code, status.Message, hasTime));
        Assert.Empty(messages);
    }

    [Fact]
    public async Task A_topic_that_no_message_makes_is_not_found()
    {
        var proxy = await _cluster.StartProxyAsync(static options => options with { AutoCreateTopics = false });
        using var caller = new Caller(proxy);
        var (status, _, _) = await caller.ReceiveAsync(Caller.Receive("Unborn", await _cluster.GroupAsync()));
        Assert.Equal((Code.TopicNotFound, "No topic route info in name server for the topic: Unborn"), (status.Code, status.Message));
    }

    [Fact]
    public async Task What_is_acknowledged_does_not_come_again_and_the_rest_does()
    {
        var topic = await _cluster.TopicAsync();
        var group = await _cluster.GroupAsync();
        await _caller.SentAsync(Caller.Text(topic, "done"), Caller.Text(topic, "again"));
        var got = await _caller.ReceivedAsync(topic, group, 2, Briefly);
        var done = got.Single(static m => m.Body.ToStringUtf8() == "done").SystemProperties;
        var ack = await _caller.AckAsync(topic, group, (done.MessageId, done.ReceiptHandle));
        Assert.Equal((Code.Ok, Code.Ok), (ack.Status.Code, Assert.Single(ack.Entries).Status.Code));

        var second = Assert.Single(await _caller.ReceivedAsync(topic, group, 1, Briefly));
        Assert.Equal(("again", 2, topic), (second.Body.ToStringUtf8(), second.SystemProperties.DeliveryAttempt, second.Topic.Name));
        await _caller.AckedAsync(topic, group, second.SystemProperties);

        // The first delivery's handle is over by now.
        var late = got.Single(static m => m.Body.ToStringUtf8() == "again").SystemProperties;
        var expired = await _caller.AckAsync(topic, group, (late.MessageId, late.ReceiptHandle));
        Assert.Equal((Code.InvalidReceiptHandle, "receipt handle is expired"), (expired.Status.Code, expired.Entries[0].Status.Message));
    }

    [Fact]
    public async Task Invisibility_is_changed_and_the_handle_with_it()
    {
        var topic = await _cluster.TopicAsync();
        var group = await _cluster.GroupAsync();
        await _caller.SentAsync(Caller.Text(topic, "soon"));
        var first = Assert.Single(await _caller.ReceivedAsync(topic, group, 1)).SystemProperties;
        var changed = await _caller.ChangeAsync(topic, group, first, 1);
        Assert.Equal(Code.Ok, changed.Status.Code);
        Assert.NotEqual(first.ReceiptHandle, changed.ReceiptHandle);
        var again = Assert.Single(await _caller.ReceivedAsync(topic, group, 1));
        Assert.Equal(2, again.SystemProperties.DeliveryAttempt);

        var tooLong = await _caller.ChangeAsync(topic, group, again.SystemProperties, 13 * 3600);
        Assert.Equal(
            (Code.IllegalInvisibleTime, "the invisibleTime is too large. max is 43200000"),
            (tooLong.Status.Code, tooLong.Status.Message)
        );
        var negative = await _caller.ChangeAsync(topic, group, again.SystemProperties, -1);
        Assert.Equal(
            (Code.IllegalInvisibleTime, "the invisibleTime is too small. min is 0"),
            (negative.Status.Code, negative.Status.Message)
        );
    }

    /// <summary>Apache's broker loses a message whose old and new receipt have the same millisecond.</summary>
    [Fact]
    public async Task Changes_in_a_row_get_receipts_of_different_ticks()
    {
        var topic = await _cluster.TopicAsync();
        var group = await _cluster.GroupAsync();
        await _caller.SentAsync(Caller.Text(topic, "renewed"));
        var message = Assert.Single(await _caller.ReceivedAsync(topic, group, 1)).SystemProperties;

        for (var change = 0; change < 5; change++)
        {
            var before = PopReceipt.Parse(message.ReceiptHandle)!.PopTime;
            message.ReceiptHandle = (await _caller.ChangeAsync(topic, group, message, 60)).ReceiptHandle;
            Assert.InRange(PopReceipt.Parse(message.ReceiptHandle)!.PopTime - before, 10, long.MaxValue);
        }
    }

    [Fact]
    public async Task A_message_that_is_given_up_goes_to_the_dead_letters()
    {
        var topic = await _cluster.TopicAsync();
        var group = await _cluster.GroupAsync();
        await _caller.SentAsync(Caller.Text(topic, "poison"));
        var got = Assert.Single(await _caller.ReceivedAsync(topic, group, 1)).SystemProperties;
        Assert.Equal(Code.Ok, (await _caller.GiveUpAsync(topic, group, got)).Code);
        await Eventually.TrueAsync("a dead letter", async () => await DeadLettersAsync(group) == 1);
    }

    [Fact]
    public async Task A_message_that_can_not_become_a_dead_letter_is_delivered_again_and_does_not_block_its_ordered_queue()
    {
        var topic = await _cluster.TopicAsync();
        var group = await _cluster.GroupAsync(static config => config with { RetryMaxTimes = 0, ConsumeMessageOrderly = true });
        // The broker refuses every send-back of a group whose retry topic is read-only.
        await _cluster.Admin.Topics.CreateOrUpdateAsync(
            new TopicConfig { TopicName = TopicNames.Retry(group), Perm = PermName.Read }, null, Ct);
        await _caller.SentAsync(Caller.Text(topic, "poison"));
        var got = Assert.Single(await _caller.ReceivedAsync(topic, group, 1)).SystemProperties;
        Assert.Equal(Code.Ok, (await _caller.ChangeAsync(topic, group, got, 1)).Status.Code);

        var again = Assert.Single(await _caller.ReceivedAsync(topic, group, 1)).SystemProperties;

        Assert.Equal((got.MessageId, 2), (again.MessageId, again.DeliveryAttempt));
        await _caller.AckedAsync(topic, group, again);
        await _caller.SentAsync(Caller.Text(topic, "next"));
        Assert.Equal("next", Assert.Single(await _caller.ReceivedAsync(topic, group, 1)).Body.ToStringUtf8());
    }

    [Fact]
    public async Task After_the_last_attempt_a_message_goes_to_the_dead_letters()
    {
        var topic = await _cluster.TopicAsync();
        var group = await _cluster.GroupAsync(static config => config with { RetryMaxTimes = 0 });
        await _caller.SentAsync(Caller.Text(topic, "once"));
        var got = Assert.Single(await _caller.ReceivedAsync(topic, group, 1)).SystemProperties;
        Assert.Equal(Code.Ok, (await _caller.ChangeAsync(topic, group, got, 1)).Status.Code);
        await Eventually.TrueAsync("a dead letter", async () =>
        {
            var (status, messages, _) = await _caller.ReceiveAsync(Caller.Receive(topic, group));
            Assert.Equal((Code.MessageNotFound, 0), (status.Code, messages.Count));
            return await DeadLettersAsync(group) == 1;
        });
    }

    [Fact]
    public async Task An_ordered_group_gets_the_next_only_when_those_before_are_done()
    {
        using var caller = new Caller(await _cluster.StartProxyAsync(WithShortPolls));
        var topic = await _cluster.TopicAsync("FIFO");
        var group = await _cluster.GroupAsync(static config => config with { ConsumeMessageOrderly = true });
        for (var i = 0; i < 3; i++) await caller.SentAsync(Caller.Text(topic, $"m{i}", static system => system.MessageGroup = "g"));
        for (var i = 0; i < 3; i++)
        {
            var got = Assert.Single(await caller.ReceivedAsync(topic, group, 1, static request => request.BatchSize = 1));
            Assert.Equal(
                ($"m{i}", MessageType.Fifo, "g"),
                (got.Body.ToStringUtf8(), got.SystemProperties.MessageType, got.SystemProperties.MessageGroup)
            );
            if (i == 0) Assert.Equal(Code.MessageNotFound, (await caller.ReceiveAsync(Caller.Receive(topic, group))).Status.Code);
            await caller.AckedAsync(topic, group, got.SystemProperties);
        }
    }

    [Fact]
    public async Task Filters_choose_by_tag_and_by_property()
    {
        var topic = await _cluster.TopicAsync();
        var red = Caller.Text(topic, "red", static system => system.Tag = "red");
        red.UserProperties["size"] = "7";
        await _caller.SentAsync(Caller.Text(topic, "blue", static system => system.Tag = "blue"), red);
        Assert.Equal(
            "red",
            Assert
                .Single(
                    await _caller.ReceivedAsync(topic, await _cluster.GroupAsync(), 1, static r =>
                        r.FilterExpression.Expression = "red || green"
                    )
                )
                .Body.ToStringUtf8()
        );
        Assert.Equal(
            "red",
            Assert
                .Single(
                    await _caller.ReceivedAsync(topic, await _cluster.GroupAsync(), 1, static r =>
                        r.FilterExpression = new() { Type = FilterType.Sql, Expression = "size > 5" }
                    )
                )
                .Body.ToStringUtf8()
        );
    }

    [Fact]
    public async Task What_can_t_be_received_is_refused()
    {
        var topic = await _cluster.TopicAsync();
        var group = await _cluster.GroupAsync();
        await RefusedAsync(Code.IllegalConsumerGroup, "the specified group is blank", static r => r.Group = null);
        await RefusedAsync(Code.IllegalTopic, "The specified topic is blank", static r => r.MessageQueue = null);
        await RefusedAsync(Code.IllegalFilterExpression, "subString split error", static r => r.FilterExpression.Expression = "||");

        async Task RefusedAsync(Code code, string message, Action<ReceiveMessageRequest> spoil)
        {
            var (status, messages, _) = await _caller.ReceiveAsync(Caller.Receive(topic, group, spoil));
            Assert.Equal((code, message), (status.Code, status.Message));
            Assert.Empty(messages);
        }
    }

    [Fact]
    public async Task A_forged_handle_is_told_from_a_good_one()
    {
        var topic = await _cluster.TopicAsync();
        var group = await _cluster.GroupAsync();
        await _caller.SentAsync(Caller.Text(topic, "one"));
        var got = Assert.Single(await _caller.ReceivedAsync(topic, group, 1)).SystemProperties;
        var foreign = string.Join(' ', got.ReceiptHandle.Split(' ').Select(static (part, index) => index == 5 ? "broker-z" : part));
        var response = await _caller.AckAsync(topic, group, ("x", "nonsense"), ("y", foreign), (got.MessageId, got.ReceiptHandle));
        Assert.Equal(Code.MultipleResults, response.Status.Code);
        Assert.Equal(
            [Code.InvalidReceiptHandle, Code.InvalidReceiptHandle, Code.Ok],
            response.Entries.Select(static entry => entry.Status.Code)
        );
        Assert.Equal("cannot find broker broker-z", response.Entries[1].Status.Message);
        Assert.Equal((Code.InternalServerError, "ack message result is empty"), await EmptyAsync());

        async Task<(Code, string)> EmptyAsync()
        {
            var status = (await _caller.AckAsync(topic, group)).Status;
            return (status.Code, status.Message);
        }
    }

    [Fact]
    public async Task A_waiting_consumer_gets_a_new_message()
    {
        using var caller = new Caller(shared.Cluster.Proxy);
        var topic = await shared.Cluster.TopicAsync();
        var waiting = caller.ReceiveAsync(
            Caller.Receive(topic, await shared.Cluster.GroupAsync(), static request =>
                request.LongPollingTimeout = Duration.FromTimeSpan(TimeSpan.FromSeconds(15))
            )
        );
        await Task.WhenAny(waiting, Task.Delay(300, Ct));
        Assert.False(waiting.IsCompleted);
        await caller.SentAsync(Caller.Text(topic, "now"));
        var (status, messages, hasTime) = await waiting;
        Assert.Equal((Code.Ok, true, "now"), (status.Code, hasTime, Assert.Single(messages).Body.ToStringUtf8()));
    }

    private async Task<long> DeadLettersAsync(string group) =>
        (await _cluster.Admin.Topics.GetStatusAsync(TopicNames.Dlq(group), Ct)).Sum(static queue => queue.Value.MaxOffset);

    private static ProxyOptions WithShortPolls(ProxyOptions options) =>
        options with { Limits = new() { MinPollingTime = Second, MaxPollingTime = Second } };

    private static void Briefly(ReceiveMessageRequest request) =>
        request.InvisibleDuration = Duration.FromTimeSpan(TimeSpan.FromSeconds(10));
}
