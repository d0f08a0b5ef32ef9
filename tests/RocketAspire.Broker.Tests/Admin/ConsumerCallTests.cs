using System.Text;
using RocketAspire.Client;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;
using RocketAspire.TestSupport;

namespace RocketAspire.Broker.Tests.Admin;

public sealed class ConsumerCallTests
{
    private const string Group = "consumers";

    [Fact]
    public async Task Running_info_is_the_consumers_own_answer()
    {
        await using var broker = await TestBroker.StartAsync();
        var consumer = new AnsweringProcessor(RequestCode.GetConsumerRunningInfo, static request =>
            request.CreateResponse(0, body: Encoding.UTF8.GetBytes("info for " + request.ExtFields["clientId"]))
        );
        await JoinAsync(broker, consumer, "c1");
        var response = await broker.InvokeAsync(
            RequestCode.GetConsumerRunningInfo,
            new GetConsumerRunningInfoRequestHeader(Group, "c1").ToExtFields()
        );
        Assert.Equal((0, "info for c1"), (response.Code, Encoding.UTF8.GetString(response.Body.Span)));
        response = await broker.InvokeAsync(
            RequestCode.GetConsumerRunningInfo,
            new GetConsumerRunningInfoRequestHeader(Group, "c2").ToExtFields()
        );
        Assert.Equal((ResponseCode.SystemError, "The Consumer <consumers> <c2> not online"), (response.Code, response.Remark));
    }

    [Fact]
    public async Task A_message_is_consumed_directly_by_the_consumer_that_is_named()
    {
        await using var broker = await TestBroker.StartAsync();
        RemotingCommand? seen = null;
        var consumer = new AnsweringProcessor(RequestCode.ConsumeMessageDirectly, request =>
        {
            seen = request;
            return request.CreateResponse(0, "done", "{}"u8.ToArray());
        });
        await JoinAsync(broker, consumer, "c1");
        var sent = await broker.SentAsync("orders", "a");
        var response = await broker.InvokeAsync(
            RequestCode.ConsumeMessageDirectly,
            new ConsumeMessageDirectlyRequestHeader(Group, "c1", sent.MsgId, null).ToExtFields()
        );
        Assert.Equal((0, "done"), (response.Code, response.Remark));
        Assert.Equal(
            ("broker-a", "a"),
            (seen!.ExtFields["brokerName"], TestBroker.Text(Assert.Single(MessageRecordCodec.DecodeAll(seen.Body))))
        );
        foreach (var id in new[] { "nonsense", MessageId.Create(broker.Node.Address.Host, 3) })
        {
            response = await broker.InvokeAsync(
                RequestCode.ConsumeMessageDirectly,
                new ConsumeMessageDirectlyRequestHeader(Group, "c1", id, null).ToExtFields()
            );
            Assert.Equal(ResponseCode.SystemError, response.Code);
        }
    }

    [Fact]
    public async Task A_consumer_that_hangs_up_is_told_of()
    {
        await using var broker = await TestBroker.StartAsync();
        RemotingClient? client = null;
        var consumer = new AnsweringProcessor(RequestCode.GetConsumerRunningInfo, _ =>
        {
            client!.CloseConnection(broker.Address);
            return null;
        });
        client = await JoinAsync(broker, consumer, "c1");
        var response = await broker.InvokeAsync(
            RequestCode.GetConsumerRunningInfo,
            new GetConsumerRunningInfoRequestHeader(Group, "c1").ToExtFields()
        );
        Assert.Equal(ResponseCode.SystemError, response.Code);
        Assert.StartsWith("invoke consumer <consumers> <c1> Exception: ", response.Remark);
    }

    /// <summary>
    /// Ten messages a queue, the group at 4 of queue 0 and 0 of queue 1; times are before, at the end, and far in the future.
    /// </summary>
    [Theory]
    [InlineData(0, false, 0, 0)]
    [InlineData(0, true, 0, 0)]
    [InlineData(-1, false, 4, 0)]
    [InlineData(-1, true, 10, 10)]
    [InlineData(long.MaxValue, true, 10, 10)]
    public async Task Consumers_are_told_where_to_go_on(long timestamp, bool force, long first, long second)
    {
        await using var broker = await TestBroker.StartAsync();
        QueueOffsetsBody? told = null;
        await JoinAsync(broker, new AnsweringProcessor(RequestCode.ResetConsumerClientOffset, request =>
        {
            told = QueueOffsetsBody.Decode(request.Body.Span);
            return null;
        }), "c1");
        await broker.CreateTopicAsync("orders", queues: 2);
        for (var i = 0; i < 20; i++) await broker.SentAsync("orders", $"m{i}", queueId: i % 2);
        broker.Node.Tables.ConsumerOffsets.Commit(Group, "orders", 0, 4);
        broker.Node.Tables.ConsumerOffsets.Commit(Group, "orders", 1, 0);
        var response = await broker.InvokeAsync(
            RequestCode.InvokeBrokerToResetOffset,
            new ResetOffsetRequestHeader("orders", Group, timestamp, force).ToExtFields()
        );
        Assert.Equal((0, null), (response.Code, response.Remark));
        KeyValuePair<MessageQueue, long>[] expected = [new(new("orders", "broker-a", 0), first), new(new("orders", "broker-a", 1), second)];
        Assert.Equal(expected, QueueOffsetsBody.Decode(response.Body.Span).Offsets);
        await Eventually.TrueAsync("the consumer to be told", () => told is not null);
        Assert.Equal(expected, told!.Offsets);
    }

    [Fact]
    public async Task A_reset_needs_a_topic_progress_and_a_connected_consumer()
    {
        await using var broker = await TestBroker.StartAsync();
        var header = new ResetOffsetRequestHeader("orders", Group, 5, true);
        Assert.Equal((1, "[reset-offset] reset offset failed, no topic in this broker. topic=orders"), await ResetAsync());
        await broker.CreateTopicAsync("orders", queues: 1);
        Assert.Equal((1, "THe consumer group <consumers> not exist"), await ResetAsync());
        var notOnline = (
            ResponseCode.ConsumerNotOnline,
            "Consumer not online, so can not reset offset, Group: consumers Topic: orders Timestamp: 5"
        );
        broker.Node.Tables.ConsumerOffsets.Commit(Group, "orders", 0, 0);
        Assert.Equal(notOnline, await ResetAsync());

        // mqadmin sets the offsets itself when it hears this, and a group that is made before its consumers start can be reset.
        broker.Node.Tables.ConsumerOffsets.RemoveGroup(Group);
        broker.Node.Tables.Groups.Put(new SubscriptionGroupConfig { GroupName = Group });
        Assert.Equal(notOnline, await ResetAsync());

        async Task<(int, string?)> ResetAsync()
        {
            var response = await broker.InvokeAsync(RequestCode.InvokeBrokerToResetOffset, header.ToExtFields());
            return (response.Code, response.Remark);
        }
    }

    [Fact]
    public async Task Consumers_tell_where_they_stand_and_who_is_silent_is_left_out()
    {
        await using var broker = await TestBroker.StartAsync();
        KeyValuePair<MessageQueue, long> place = new(new("orders", "broker-a", 0), 7);
        await JoinAsync(
            broker,
            new AnsweringProcessor(RequestCode.GetConsumerStatusFromClient, request =>
                request.CreateResponse(0, body: new ConsumerStatusBody([], [place]).Encode(false))
            ),
            "c1"
        );
        await JoinAsync(
            broker,
            new AnsweringProcessor(RequestCode.GetConsumerStatusFromClient, static request => request.CreateResponse(1, "no")),
            "c2"
        );
        var response = await broker.InvokeAsync(
            RequestCode.InvokeBrokerToGetConsumerStatus,
            new GetConsumerStatusRequestHeader("orders", Group, null).ToExtFields()
        );
        var (clientId, offsets) = Assert.Single(ConsumerStatusBody.Decode(response.Body.Span).Clients);
        Assert.Equal(("c1", place), (clientId, Assert.Single(offsets)));
        response = await broker.InvokeAsync(
            RequestCode.InvokeBrokerToGetConsumerStatus,
            new GetConsumerStatusRequestHeader("orders", Group, "c2").ToExtFields()
        );
        Assert.Empty(ConsumerStatusBody.Decode(response.Body.Span).Clients);
        response = await broker.InvokeAsync(
            RequestCode.InvokeBrokerToGetConsumerStatus,
            new GetConsumerStatusRequestHeader("orders", "absent", null).ToExtFields()
        );
        Assert.Equal((1, "No Any Consumer online in the consumer group: [absent]"), (response.Code, response.Remark));
    }

    /// <summary>As after a broker's restart: its clients pull at once, their heartbeats come up to 30 s later.</summary>
    [Fact]
    public async Task A_consumer_that_pulls_before_its_first_heartbeat_is_asked_for_its_subscriptions()
    {
        await using var broker = await TestBroker.StartAsync();
        foreach (var tag in (string[])["a", "b"]) await broker.SentAsync("orders", tag, properties: TestBroker.Properties(("TAGS", tag)));
        Assert.True(SubscriptionData.TryBuild("orders", "b", null, out var wanted));
        var asked = 0;
        var client = broker.NewClient(new AnsweringProcessor(RequestCode.GetConsumerRunningInfo, request =>
            {
                Interlocked.Increment(ref asked);
                return request.CreateResponse(
                    0,
                    body: new ConsumerRunningInfo { Subscriptions = [wanted with { SubVersion = 5 }] }.Encode(false)
                );
            }));
        var pull = TestBroker.PullHeader("orders") with { SysFlag = 0, Subscription = null, SubVersion = 5 };
        foreach (
            var response in await Task.WhenAll(
                broker.PullAsync(pull, client),
                broker.PullAsync(pull, client),
                broker.PullAsync(pull, client)
            )
        )
        {
            Assert.Equal(
                (ResponseCode.Success, "b"),
                (response.Code, TestBroker.Text(Assert.Single(MessageRecordCodec.DecodeAll(response.Body))))
            );
        }

        Assert.Equal(1, asked);
        Assert.Equal(ResponseCode.SubscriptionNotLatest, (await broker.PullAsync(pull with { SubVersion = 6 }, client)).Code);

        // The answer of another client doesn't count.
        Assert.Equal(ResponseCode.SubscriptionNotExist, (await broker.PullAsync(pull)).Code);
    }

    /// <summary>
    /// As after consumers were shared out anew: Java's clients then pull by a newer version than their last heartbeat told.
    /// </summary>
    [Fact]
    public async Task Who_pulls_by_a_newer_subscription_than_its_heartbeat_told_is_asked_for_it()
    {
        await using var broker = await TestBroker.StartAsync();
        foreach (var tag in (string[])["a", "b"]) await broker.SentAsync("orders", tag, properties: TestBroker.Properties(("TAGS", tag)));
        Assert.True(SubscriptionData.TryBuild("orders", "b", null, out var wanted));
        var client = await JoinAsync(
            broker,
            new AnsweringProcessor(RequestCode.GetConsumerRunningInfo, request =>
                request.CreateResponse(
                    0,
                    body: new ConsumerRunningInfo { Subscriptions = [wanted with { SubVersion = long.MaxValue }] }.Encode(false)
                )
            ),
            "c1"
        );
        var response = await broker.PullAsync(
            TestBroker.PullHeader("orders") with
            {
                SysFlag = 0,
                Subscription = null,
                SubVersion = long.MaxValue,
            },
            client
        );
        Assert.Equal(
            (ResponseCode.Success, "b"),
            (response.Code, TestBroker.Text(Assert.Single(MessageRecordCodec.DecodeAll(response.Body))))
        );
    }

    private static async Task<RemotingClient> JoinAsync(TestBroker broker, AnsweringProcessor consumer, string clientId)
    {
        var client = broker.NewClient(consumer);
        Assert.Equal(
            0,
            (await broker.HeartbeatAsync(client, clientId, Group, new SubscriptionData { Topic = "orders", SubVersion = 1 })).Code
        );
        return client;
    }
}
