using System.Text;
using RocketAspire.Client;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;
using RocketAspire.TestSupport;

namespace RocketAspire.Broker.Tests.Admin;

public sealed class ConsumerCallTests : BrokerTest
{
    private const string Group = "consumers";

    [Fact]
    public async Task Running_info_is_the_consumers_own_answer()
    {
        var consumer = Processor.Of(RequestCode.GetConsumerRunningInfo, static request =>
            request.CreateResponse(0, body: Encoding.UTF8.GetBytes("info for " + request.ExtFields["clientId"]))
        );
        await JoinAsync(Broker, consumer, "c1");
        var response = await Broker.InvokeAsync(RequestCode.GetConsumerRunningInfo, new GetConsumerRunningInfoRequestHeader(Group, "c1"));
        Assert.Equal((0, "info for c1"), (response.Code, Encoding.UTF8.GetString(response.Body.Span)));
        response = await Broker.InvokeAsync(RequestCode.GetConsumerRunningInfo, new GetConsumerRunningInfoRequestHeader(Group, "c2"));
        Assert.Equal((ResponseCode.SystemError, "The Consumer <consumers> <c2> not online"), response.Outcome());
    }

    [Fact]
    public async Task A_message_is_consumed_directly_by_the_consumer_that_is_named()
    {
        RemotingCommand? seen = null;
        var consumer = Processor.Of(RequestCode.ConsumeMessageDirectly, request =>
        {
            seen = request;
            return request.CreateResponse(0, "done", "{}"u8.ToArray());
        });
        await JoinAsync(Broker, consumer, "c1");
        var sent = await Broker.SentAsync("orders", "a");
        var response = await Broker.InvokeAsync(
            RequestCode.ConsumeMessageDirectly,
            new ConsumeMessageDirectlyRequestHeader(Group, "c1", sent.MsgId, null)
        );
        Assert.Equal((0, "done"), response.Outcome());
        Assert.Equal(
            ("broker-a", "a"),
            (seen!.ExtFields["brokerName"], TestBroker.Text(Assert.Single(MessageRecordCodec.DecodeAll(seen.Body))))
        );
        foreach (var id in new[] { "nonsense", MessageId.Create(Broker.Node.Address.Host, 3) })
        {
            response = await Broker.InvokeAsync(
                RequestCode.ConsumeMessageDirectly,
                new ConsumeMessageDirectlyRequestHeader(Group, "c1", id, null)
            );
            Assert.Equal(ResponseCode.SystemError, response.Code);
        }
    }

    [Fact]
    public async Task A_consumer_that_hangs_up_is_told_of()
    {
        RemotingClient? client = null;
        var consumer = Processor.Of(RequestCode.GetConsumerRunningInfo, _ =>
        {
            client!.CloseConnection(Broker.Address);
            return null;
        });
        client = await JoinAsync(Broker, consumer, "c1");
        var response = await Broker.InvokeAsync(RequestCode.GetConsumerRunningInfo, new GetConsumerRunningInfoRequestHeader(Group, "c1"));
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
        QueueOffsetsBody? told = null;
        await JoinAsync(Broker, Processor.Of(RequestCode.ResetConsumerClientOffset, request =>
        {
            told = QueueOffsetsBody.Decode(request.Body.Span);
            return null;
        }), "c1");
        await Broker.CreateTopicAsync("orders", queues: 2);
        for (var i = 0; i < 20; i++) await Broker.SentAsync("orders", $"m{i}", queueId: i % 2);
        Broker.Node.Tables.ConsumerOffsets.Commit(Group, "orders", 0, 4);
        Broker.Node.Tables.ConsumerOffsets.Commit(Group, "orders", 1, 0);
        var response = await Broker.InvokeAsync(
            RequestCode.InvokeBrokerToResetOffset,
            new ResetOffsetRequestHeader("orders", Group, timestamp, force)
        ).SucceedsAsync();
        KeyValuePair<MessageQueue, long>[] expected = [new(new("orders", "broker-a", 0), first), new(new("orders", "broker-a", 1), second)];
        Assert.Equal(expected, QueueOffsetsBody.Decode(response.Body.Span).Offsets);
        await Eventually.TrueAsync("the consumer to be told", () => told is not null);
        Assert.Equal(expected, told!.Offsets);
    }

    [Fact]
    public async Task A_reset_needs_a_topic_progress_and_a_connected_consumer()
    {
        var header = new ResetOffsetRequestHeader("orders", Group, 5, true);
        Assert.Equal((1, "[reset-offset] reset offset failed, no topic in this broker. topic=orders"), await ResetAsync());
        await Broker.CreateTopicAsync("orders", queues: 1);
        Assert.Equal((1, "THe consumer group <consumers> not exist"), await ResetAsync());
        var notOnline = (
            ResponseCode.ConsumerNotOnline,
            "Consumer not online, so can not reset offset, Group: consumers Topic: orders Timestamp: 5"
        );
        Broker.Node.Tables.ConsumerOffsets.Commit(Group, "orders", 0, 0);
        Assert.Equal(notOnline, await ResetAsync());

        // mqadmin sets the offsets itself when it hears this, and a group that is made before its consumers start can be reset.
        Broker.Node.Tables.ConsumerOffsets.RemoveGroup(Group);
        Broker.Node.Tables.Groups.Put(new SubscriptionGroupConfig { GroupName = Group });
        Assert.Equal(notOnline, await ResetAsync());

        async Task<(int, string?)> ResetAsync()
        {
            return await Broker.InvokeAsync(RequestCode.InvokeBrokerToResetOffset, header).OutcomeAsync();
        }
    }

    [Fact]
    public async Task Consumers_tell_where_they_stand_and_who_is_silent_is_left_out()
    {
        KeyValuePair<MessageQueue, long> place = new(new("orders", "broker-a", 0), 7);
        await JoinAsync(
            Broker,
            Processor.Of(RequestCode.GetConsumerStatusFromClient, request =>
                request.CreateResponse(0, body: new ConsumerStatusBody([], [place]).Encode(false))
            ),
            "c1"
        );
        await JoinAsync(
            Broker,
            Processor.Of(RequestCode.GetConsumerStatusFromClient, static request => request.CreateResponse(1, "no")),
            "c2"
        );
        var response = await Broker.InvokeAsync(
            RequestCode.InvokeBrokerToGetConsumerStatus,
            new GetConsumerStatusRequestHeader("orders", Group, null)
        );
        var (clientId, offsets) = Assert.Single(ConsumerStatusBody.Decode(response.Body.Span).Clients);
        Assert.Equal(("c1", place), (clientId, Assert.Single(offsets)));
        response = await Broker.InvokeAsync(
            RequestCode.InvokeBrokerToGetConsumerStatus,
            new GetConsumerStatusRequestHeader("orders", Group, "c2")
        );
        Assert.Empty(ConsumerStatusBody.Decode(response.Body.Span).Clients);
        response = await Broker.InvokeAsync(
            RequestCode.InvokeBrokerToGetConsumerStatus,
            new GetConsumerStatusRequestHeader("orders", "absent", null)
        );
        Assert.Equal((1, "No Any Consumer online in the consumer group: [absent]"), response.Outcome());
    }

    /// <summary>As after a broker's restart: its clients pull at once, their heartbeats come up to 30 s later.</summary>
    [Fact]
    public async Task A_consumer_that_pulls_before_its_first_heartbeat_is_asked_for_its_subscriptions()
    {
        foreach (var tag in (string[])["a", "b"]) await Broker.SentAsync("orders", tag, properties: TestBroker.Properties(("TAGS", tag)));
        Assert.True(SubscriptionData.TryBuild("orders", "b", null, out var wanted));
        var asked = 0;
        var client = Broker.NewClient(Processor.Of(RequestCode.GetConsumerRunningInfo, request =>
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
                Broker.PullAsync(pull, client),
                Broker.PullAsync(pull, client),
                Broker.PullAsync(pull, client)
            )
        )
        {
            Assert.Equal(
                (ResponseCode.Success, "b"),
                (response.Code, TestBroker.Text(Assert.Single(MessageRecordCodec.DecodeAll(response.Body))))
            );
        }

        Assert.Equal(1, asked);
        Assert.Equal(ResponseCode.SubscriptionNotLatest, (await Broker.PullAsync(pull with { SubVersion = 6 }, client)).Code);

        // The answer of another client doesn't count.
        Assert.Equal(ResponseCode.SubscriptionNotExist, (await Broker.PullAsync(pull)).Code);
    }

    /// <summary>
    /// As after consumers were shared out anew: Java's clients then pull by a newer version than their last heartbeat told.
    /// </summary>
    [Fact]
    public async Task Who_pulls_by_a_newer_subscription_than_its_heartbeat_told_is_asked_for_it()
    {
        foreach (var tag in (string[])["a", "b"]) await Broker.SentAsync("orders", tag, properties: TestBroker.Properties(("TAGS", tag)));
        Assert.True(SubscriptionData.TryBuild("orders", "b", null, out var wanted));
        var client = await JoinAsync(
            Broker,
            Processor.Of(RequestCode.GetConsumerRunningInfo, request =>
                request.CreateResponse(
                    0,
                    body: new ConsumerRunningInfo { Subscriptions = [wanted with { SubVersion = long.MaxValue }] }.Encode(false)
                )
            ),
            "c1"
        );
        var response = await Broker.PullAsync(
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

    private static async Task<RemotingClient> JoinAsync(TestBroker broker, Processor consumer, string clientId)
    {
        var client = broker.NewClient(consumer);
        Assert.Equal(
            0,
            (await broker.HeartbeatAsync(client, clientId, Group, new SubscriptionData { Topic = "orders", SubVersion = 1 })).Code
        );
        return client;
    }
}
