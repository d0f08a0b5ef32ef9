using System.Text;
using RocketAspire.Broker.Clients;
using RocketAspire.Broker.Settings;
using RocketAspire.Client;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Config;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;
using RocketAspire.TestSupport;

namespace RocketAspire.Broker.Tests;

public sealed class LimitTests
{
    [Fact]
    public async Task A_topic_beyond_the_limit_is_refused_until_another_is_deleted()
    {
        await using var broker = await StartAsync(new() { MaxTopicNum = 2 });
        await broker.CreateTopicAsync("one");
        await broker.SentAsync("two", "creates its topic");

        AssertRefused(ResponseCode.SystemError, "maxTopicNum", await CreateTopicAsync(broker, "three"));
        AssertRefused(ResponseCode.TopicNotExist, "maxTopicNum", await broker.SendAsync("three", "refused"));
        await broker.CreateTopicAsync("one", queues: 8);

        await broker.DeleteTopicAsync("one");
        var both = """{"topicConfigList":[{"topicName":"three"},{"topicName":"four"}]}"""u8.ToArray();
        AssertRefused(ResponseCode.SystemError, "maxTopicNum", await broker.InvokeAsync(RequestCode.UpdateAndCreateTopicList, null, both));
        Assert.Null(broker.Node.Tables.Topics.Find("three"));
        await broker.CreateTopicAsync("four");
    }

    [Fact]
    public async Task Concurrent_creations_stay_within_the_limit()
    {
        await using var broker = await StartAsync(new() { MaxTopicNum = 5 });
        var clients = Enumerable.Range(0, 20).Select(_ => broker.NewClient()).ToList();
        var answers = await Task.WhenAll(clients.Select((client, i) => CreateTopicAsync(broker, $"topic-{i}", client)));
        Assert.Equal(5, answers.Count(static answer => answer.Code == ResponseCode.Success));
    }

    [Fact]
    public async Task Each_request_of_a_group_beyond_the_limit_is_refused_until_the_limit_is_raised()
    {
        const string Setting = "maxSubscriptionGroupNum";
        const int Code = ResponseCode.SubscriptionGroupNotExist;
        await using var broker = await StartAsync(new() { MaxSubscriptionGroupNum = 1 });
        await broker.SentAsync("Orders", "one");
        Assert.Equal(ResponseCode.Success, (await broker.PutGroupAsync(new() { GroupName = "first" })).Code);

        AssertRefused(ResponseCode.SystemError, Setting, await broker.PutGroupAsync(new() { GroupName = "consumers" }));
        AssertRefused(Code, Setting, await broker.PullAsync(TestBroker.PullHeader("Orders")));
        var pop = new PopMessageRequestHeader { ConsumerGroup = "consumers", Topic = "Orders", MaxMsgNums = 1, InvisibleTime = 60_000 };
        AssertRefused(Code, Setting, await broker.InvokeAsync(RequestCode.PopMessage, pop));
        var offset = new UpdateConsumerOffsetRequestHeader("consumers", "Orders", 0, 1);
        AssertRefused(Code, Setting, await broker.InvokeAsync(RequestCode.UpdateConsumerOffset, offset));
        ConsumerData[] both = [new() { GroupName = "consumers" }, new() { GroupName = "first" }];
        var heartbeat = new HeartbeatData { ClientId = "c", Consumers = both };
        AssertRefused(Code, Setting, await broker.InvokeAsync(RequestCode.HeartBeat, null, heartbeat.Encode()));
        Assert.Equal(["c"], broker.Node.Consumers.ClientIds("first"));
        Assert.Empty(broker.Node.Consumers.ClientIds("consumers"));
        Assert.Equal(ResponseCode.Success, (await broker.PutGroupAsync(new() { GroupName = "first" })).Code);

        await broker.InvokeAsync(RequestCode.UpdateBrokerConfig, null, Encoding.UTF8.GetBytes(Setting + "=2"));
        Assert.Single(await broker.PulledAsync("Orders"));
    }

    [Fact]
    public async Task Retries_and_dead_letters_are_stored_beyond_both_limits()
    {
        await using var broker = await StartAsync(new() { MaxTopicNum = 1, MaxSubscriptionGroupNum = 0 });
        await broker.SentAsync(TopicNames.Retry("deleted"), "again");
        await broker.SentAsync("Orders", "the retry topic took no place");
        var dead = TestBroker.Header(TopicNames.Retry("other")) with { ReconsumeTimes = 99 };
        Assert.Equal(ResponseCode.Success, (await broker.SendAsync(dead, [1])).Code);
        Assert.Equal(1, broker.Store.QueueBounds(TopicNames.Dlq("other"), 0).Max);
    }

    [Fact]
    public async Task A_store_and_a_master_with_more_than_the_limits_are_taken_over_completely()
    {
        var small = new LimitOptions { MaxTopicNum = 1, MaxSubscriptionGroupNum = 1, MaxConnectionNum = 1 };
        string[] names = ["a", "b", "c"];
        using var folder = new TemporaryFolder();
        await using (var before = await TestBroker.StartAsync(folder: folder))
        {
            foreach (var name in names) await before.CommittedAsync(name, name, 0, 1);
        }

        await using var master = await TestBroker.StartAsync(options => options with { Limits = small }, folder);
        foreach (var name in names) await master.SentAsync(name, "still works");
        AssertRefused(ResponseCode.SystemError, "maxTopicNum", await CreateTopicAsync(master, "d"));
        await using var slave = await TestBroker.StartAsync(options =>
            options with { Limits = small, Role = BrokerRole.Slave, BrokerId = 1 });
        slave.Follow(master);
        var copy = slave.Node.Tables;
        await Eventually.TrueAsync("the slave to have everything", () => names.All(name =>
            copy.Topics.Find(name) is not null && copy.Groups.Peek(name) is not null && slave.Store.QueueBounds(name, 0).Max == 1));
    }

    [Fact]
    public async Task A_connection_beyond_the_limit_is_told_why_and_closed_and_gets_the_place_of_one_that_ends()
    {
        var time = new ManualTimeProvider();
        await using var broker = await TestBroker.StartAsync(
            options => options with { Limits = new() { MaxConnectionNum = 1 } }, time: time);
        var (first, second, tool) = (broker.NewClient(), broker.NewClient(), broker.NewClient());
        var closed = false;
        second.ConnectionClosed += (_, _) => Volatile.Write(ref closed, true);
        Assert.Equal(ResponseCode.Success, (await SendAsync(first)).Code);

        AssertRefused(ResponseCode.SystemBusy, "maxConnectionNum", await SendAsync(second));
        Assert.Equal(ResponseCode.Success, (await broker.InvokeAsync(RequestCode.GetBrokerConfig, client: tool)).Code);
        time.Advance(ConnectionLimit.CloseAfter);
        await Eventually.TrueAsync("the refused connection to end", () => Volatile.Read(ref closed));
        Assert.Equal(ResponseCode.Success, (await SendAsync(first)).Code);

        await first.DisposeAsync();
        await Eventually.TrueAsync("a free place", async () => (await SendAsync(second)).Code == ResponseCode.Success);

        Task<RemotingCommand> SendAsync(RemotingClient client) => broker.SendAsync(TestBroker.Header("Orders"), [1], client);
    }

    private static Task<TestBroker> StartAsync(LimitOptions limits) => TestBroker.StartAsync(options => options with { Limits = limits });

    private static Task<RemotingCommand> CreateTopicAsync(TestBroker broker, string topic, RemotingClient? client = null) =>
        broker.InvokeAsync(RequestCode.UpdateAndCreateTopic, TestBroker.TopicHeader(topic, queues: 1), client);

    private static void AssertRefused(int code, string setting, RemotingCommand answer)
    {
        Assert.Equal(code, answer.Code);
        Assert.Contains(setting, answer.Remark, StringComparison.Ordinal);
    }
}
