using System.Collections.Concurrent;
using RocketAspire.Broker.Clients;
using RocketAspire.Client;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;
using RocketAspire.TestSupport;

namespace RocketAspire.Broker.Tests;

public sealed class ClientTests : BrokerTest
{
    private static readonly SubscriptionData Orders = new() { Topic = "orders", SubVersion = 1 };

    [Fact]
    public async Task Members_of_a_group_are_listed_and_told_when_one_joins_or_leaves()
    {
        var notices = new ConcurrentQueue<string>();
        var first = Broker.NewClient(Collecting(notices));
        var second = Broker.NewClient();
        await Broker.HeartbeatAsync(first, "c1", "consumers", Orders);
        await Eventually.TrueAsync("a notice of the own joining", () => notices.Count == 1);
        await Broker.HeartbeatAsync(first, "c1", "consumers", Orders);
        await Broker.HeartbeatAsync(second, "c2", "consumers", Orders);
        await Eventually.TrueAsync("a notice of the second's joining", () => notices.Count == 2);
        Assert.Equal(["c1", "c2"], (await ListAsync(Broker)).Order());

        await Broker.InvokeAsync(RequestCode.UnregisterClient, new UnregisterClientRequestHeader("c2", "producers", "consumers"), second);
        await Eventually.TrueAsync("a notice of the second's leaving", () => notices.Count == 3);
        Assert.Equal(["c1"], await ListAsync(Broker));
        Assert.All(notices, static group => Assert.Equal("consumers", group));
    }

    [Fact]
    public async Task Two_processes_with_one_client_id_are_listed_both()
    {
        await Broker.HeartbeatAsync(Broker.NewClient(), "same", "consumers", Orders);
        await Broker.HeartbeatAsync(Broker.NewClient(), "same", "consumers", Orders);
        var response = await Broker.InvokeAsync(RequestCode.GetConsumerConnectionList, new ConsumerGroupRequestHeader("consumers"));
        var connections = ConsumerConnections.Decode(response.Body.Span).Connections;
        Assert.Equal(["same", "same"], connections.Select(static connection => connection.ClientId));
        Assert.Equal(2, connections.Select(static connection => connection.ClientAddr).Distinct().Count());
        Assert.Equal(["same"], await ListAsync(Broker));
    }

    [Fact]
    public async Task A_group_that_wants_no_notices_gets_none()
    {
        await Broker.PutGroupAsync(new() { GroupName = "consumers", NotifyConsumerIdsChangedEnable = false });
        var notices = new ConcurrentQueue<string>();
        var client = Broker.NewClient(Collecting(notices));
        await Broker.HeartbeatAsync(client, "c1", "consumers", Orders);
        await Broker.HeartbeatAsync(client, "c1", "others", Orders);
        await Eventually.TrueAsync("the other group's notice", () => notices.Contains("others"));
        Assert.DoesNotContain("consumers", notices);
    }

    [Fact]
    public async Task A_heartbeat_creates_the_retry_topic()
    {
        Assert.Equal(0, (await Broker.HeartbeatAsync(Broker.Client, "c1", "consumers", Orders)).Code);
        var topic = Broker.Node.Tables.Topics.Find("%RETRY%consumers")!;
        Assert.Equal((1, 1, 6), (topic.ReadQueueNums, topic.WriteQueueNums, topic.Perm));
    }

    [Fact]
    public async Task A_group_with_an_impossible_name_is_refused()
    {
        Assert.Equal(ResponseCode.SystemError, (await Broker.HeartbeatAsync(Broker.Client, "c1", "bad name", Orders)).Code);
    }

    [Fact]
    public async Task An_absent_group_has_no_clients_to_list()
    {
        var response = await Broker.InvokeAsync(RequestCode.GetConsumerListByGroup, new ConsumerGroupRequestHeader("consumers"));
        Assert.Equal((ResponseCode.SystemError, "no consumer for this group, consumers"), response.Outcome());
        response = await Broker.InvokeAsync(RequestCode.GetConsumerConnectionList, new ConsumerGroupRequestHeader("consumers"));
        Assert.Equal(ResponseCode.ConsumerNotOnline, response.Code);
        response = await Broker.InvokeAsync(RequestCode.GetProducerConnectionList, new GetProducerConnectionListRequestHeader("producers"));
        Assert.Equal(ResponseCode.SystemError, response.Code);
    }

    [Fact]
    public async Task Connections_are_described_for_admin_tools()
    {
        await Broker.HeartbeatAsync(Broker.Client, "c1", "consumers", Orders);
        var response = await Broker.InvokeAsync(RequestCode.GetConsumerConnectionList, new ConsumerGroupRequestHeader("consumers"));
        var consumers = ConsumerConnections.Decode(response.Body.Span);
        var connection = Assert.Single(consumers.Connections);
        Assert.Equal(("c1", "DOTNET"), (connection.ClientId, connection.Language));
        Assert.Equal(
            ("orders", "CLUSTERING", "CONSUME_PASSIVELY"),
            (Assert.Single(consumers.Subscriptions).Topic, consumers.MessageModel, consumers.ConsumeType)
        );

        response = await Broker.InvokeAsync(RequestCode.GetProducerConnectionList, new GetProducerConnectionListRequestHeader("producers"));
        Assert.Equal("c1", Assert.Single(FastJson.Parse(response.Body.Span)["connectionSet"].AsList(ClientConnection.Read)).ClientId);
    }

    [Fact]
    public async Task Silent_clients_are_forgotten()
    {
        var clock = new ManualTimeProvider();
        var timed = new ConsumerGroupTable(clock);
        var connection = await Broker.NewClient().ConnectAsync(Broker.Address, TestBroker.Long, Ct);
        timed.Register(new ConsumerData { GroupName = "g" }, connection, "c1", LanguageCode.Java, 1);
        clock.Advance(TimeSpan.FromSeconds(120));
        timed.RemoveSilent(TimeSpan.FromSeconds(120));
        Assert.Equal(["c1"], timed.ClientIds("g"));
        clock.Advance(TimeSpan.FromSeconds(1));
        timed.RemoveSilent(TimeSpan.FromSeconds(120));
        Assert.Empty(timed.ClientIds("g"));
        Assert.False(connection.IsOpen);
    }

    [Fact]
    public async Task A_tag_subscription_passes_the_check_and_a_property_filter_does_not()
    {
        var tag = new CheckClientBody("c1", "consumers", Orders).Encode();
        Assert.Equal(0, (await Broker.InvokeAsync(RequestCode.CheckClientConfig, null, tag)).Code);
        var sql = new CheckClientBody("c1", "consumers", Orders with { ExpressionType = "SQL92", SubString = "a > 1" }).Encode();
        Assert.Equal(ResponseCode.SystemError, (await Broker.InvokeAsync(RequestCode.CheckClientConfig, null, sql)).Code);
        Assert.Equal(0, (await Broker.InvokeAsync(RequestCode.CheckClientConfig)).Code);
    }

    private static Processor Collecting(ConcurrentQueue<string> notices) => Processor.Of(RequestCode.NotifyConsumerIdsChanged, request =>
    {
        notices.Enqueue(request.ExtFields["consumerGroup"]!);
        return null;
    });

    private static async Task<IReadOnlyCollection<string>> ListAsync(TestBroker broker)
    {
        var response = await broker.InvokeAsync(RequestCode.GetConsumerListByGroup, new ConsumerGroupRequestHeader("consumers"));
        return ConsumerIdList.Decode(response.Body.Span).ClientIds;
    }
}
