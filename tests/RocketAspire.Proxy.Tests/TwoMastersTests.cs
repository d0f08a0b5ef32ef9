using RocketAspire.Client;
using RocketAspire.Proxy.V2;
using RocketAspire.TestSupport;

namespace RocketAspire.Proxy.Tests;

public sealed class TwoMastersTests
{
    [Fact]
    public async Task A_simple_consumer_gets_what_either_master_has_wherever_it_asks()
    {
        await using var cluster = await ProxyCluster.StartAsync(brokers: 2);
        using var caller = new Caller(cluster.Proxy, "simple");
        var topic = await cluster.TopicAsync();
        var group = await cluster.GroupAsync();
        var (stream, _) = await caller.TellAsync(Caller.Consumer(group, topic));
        using var told = stream;
        var request = Caller.Receive(topic, group, static request =>
        {
            request.MessageQueue.Broker = new() { Name = "broker-a" };
            request.LongPollingTimeout = new() { Seconds = 15 };
        });

        // One goes to each master; the second is sent while the consumer waits.
        await caller.SentAsync(Caller.Text(topic, "1"));
        var first = await caller.ReceiveAsync(request);
        var waiting = caller.ReceiveAsync(request);
        await caller.SentAsync(Caller.Text(topic, "2"));
        var second = await waiting;
        Assert.Equal(["1", "2"], first.Messages.Concat(second.Messages).Select(static message => message.Body.ToStringUtf8()));
        Assert.Equal(
            ["broker-a", "broker-b"],
            first.Messages.Concat(second.Messages).Select(static message => message.SystemProperties.ReceiptHandle.Split(' ')[5]).Order()
        );
    }

    [Fact]
    public async Task A_push_consumer_that_asks_a_dead_broker_is_not_given_another_ones_messages()
    {
        await using var cluster = await ProxyCluster.StartAsync(brokers: 2);
        var poll = TimeSpan.FromSeconds(1);
        using var caller = new Caller(
            await cluster.StartProxyAsync(options => options with { Limits = new() { MinPollingTime = poll, MaxPollingTime = poll } }));
        var topic = await cluster.TopicAsync();
        var group = await cluster.GroupAsync();
        ReceiveMessageRequest Ask(string broker) =>
            Caller.Receive(topic, group, request => (request.AutoRenew, request.MessageQueue.Broker) = (true, new() { Name = broker }));
        await cluster.StopBrokerAsync("broker-a");
        await caller.SentAsync(Caller.Text(topic, "1"));
        Assert.Equal(Code.MessageNotFound, (await caller.ReceiveAsync(Ask("broker-a"))).Status.Code);
        await Eventually.TrueAsync("the message", async () => (await caller.ReceiveAsync(Ask("broker-b"))).Messages.Count == 1);
    }

    [Fact]
    public async Task A_topic_that_its_first_message_makes_is_on_each_master_for_messages_of_that_kind()
    {
        await using var cluster = await ProxyCluster.StartAsync(brokers: 2);
        using var caller = new Caller(cluster.Proxy);
        await caller.SentAsync(
            Caller.Text("Born", "1", static system => (system.MessageType, system.MessageGroup) = (MessageType.Fifo, "g"))
        );
        IReadOnlyDictionary<string, TopicConfig>? configs = null;
        await Eventually.TrueAsync("the topic on both masters", async () =>
            (
                configs = (await cluster.Admin.Topics.ListAsync(Ct))
                    .FirstOrDefault(static topic => topic.Name == "Born")
                    ?.Configs
            )?.Count == 2
        );
        Assert.All(configs!.Values, config =>
            Assert.Equal((4, "FIFO"), (config.WriteQueueNums, config.Attributes?.GetValueOrDefault("message.type")))
        );
    }

    [Fact]
    public async Task Of_many_that_wait_each_message_finds_one()
    {
        const int Many = 10;
        await using var cluster = await ProxyCluster.StartAsync(brokers: 2);
        using var caller = new Caller(cluster.Proxy, "simple");
        var topic = await cluster.TopicAsync();
        var group = await cluster.GroupAsync();
        var (stream, _) = await caller.TellAsync(Caller.Consumer(group, topic));
        using var told = stream;
        var waiting = Enumerable
            .Range(0, Many)
            .Select(_ =>
                caller.ReceiveAsync(
                    Caller.Receive(topic, group, static request => request.LongPollingTimeout = new() { Seconds = 20 }),
                    seconds: 40
                )
            )
            .ToList();
        var got = new List<string>();
        while (waiting.Count > 0)
        {
            await caller.SentAsync(Caller.Text(topic, $"{got.Count}"));
            var served = await Task.WhenAny(waiting);
            waiting.Remove(served);
            got.AddRange((await served).Messages.Select(static message => message.Body.ToStringUtf8()));
        }

        Assert.Equal(Enumerable.Range(0, Many).Select(static i => $"{i}"), got);
    }
}
