using RocketAspire.Client.Tests.Popping;
using RocketAspire.Protocol.Remoting;
using RocketAspire.TestSupport;

namespace RocketAspire.Client.Tests;

/// <summary>Connections that stop carrying data without being closed. Tests with a limit of 15 s use the default options.</summary>
public sealed class DeadConnectionTests
{
    private static readonly TimeSpan Recovery = TimeSpan.FromSeconds(15);

    [Fact]
    public Task Sends_resume_after_each_loss_also_through_a_proxy() => DirectAndByProxyAsync(static async (cluster, relay) =>
    {
        var topic = await cluster.TopicAsync();
        await using var producer = await RocketMQProducer.StartAsync(new() { NameServers = relay.NameServers, Group = "shop" }, Ct);
        await producer.SendAsync(Message(topic), Ct);

        relay.Silence();
        await SucceedsAsync(async () => await producer.SendAsync(Message(topic), Ct));

        relay.Silence();
        await Eventually.TrueAsync("a one-way message", async () =>
        {
            await producer.SendOnewayAsync(Message(topic), Ct);
            return (await cluster.ReadAsync(topic)).Count > 2;
        }, Recovery);
    });

    [Fact]
    public Task An_idle_producer_gets_checks_again_while_the_node_keeps_its_old_connection() =>
        DirectAndByProxyAsync(static async (cluster, relay) =>
        {
            var (topic, state) = (await cluster.TopicAsync(type: "TRANSACTION"), TransactionState.Unknown);
            var options = new RocketMQProducerOptions { NameServers = relay.NameServers, Group = "shop", TransactionTopics = [topic] };
            await using var producer = await RocketMQProducer.StartAsync(options with { TransactionChecker = (_, _) => new(state) }, Ct);
            await producer.SendInTransactionAsync(Message(topic), static (_, _) => new(TransactionState.Unknown), Ct);

            relay.Silence();
            state = TransactionState.Commit;

            await Eventually.TrueAsync("the commit", async () => (await cluster.ReadAsync(topic)).Count > 0, Recovery);
        });

    [Fact]
    public async Task Admin_calls_reach_name_server_and_broker_again()
    {
        await using var cluster = await EmbeddedCluster.StartAsync();
        var (topic, relay) = (await cluster.TopicAsync(), cluster.StartRelay());
        await using var connection = RocketMQConnection.Create(relay.NameServers);
        var admin = new RocketMQAdmin(connection);
        await admin.Topics.GetStatusAsync(topic, Ct);

        relay.Silence(cluster.Address());
        await SucceedsAsync(() => admin.Topics.GetStatusAsync(topic, Ct));

        relay.Silence(cluster.NameServers);
        await SucceedsAsync(() => admin.GetClusterInfoAsync(Ct));
    }

    [Fact]
    public async Task An_ordered_pop_whose_answer_is_lost_does_not_block_its_queue()
    {
        await using var cluster = await EmbeddedCluster.StartAsync();
        var (topic, received, answers) = (await cluster.TopicAsync(), new Received(), 0);
        await cluster.SendAsync(topic, "a", "b", "c", "d");
        var nameServer = await cluster.RelayAsync(async (request, forward) =>
        {
            var answer = await forward();
            var hasMessages = request.Code == RequestCode.PopMessage && answer.Code == ResponseCode.Success;
            return hasMessages && Interlocked.Increment(ref answers) == 1 ? null! : answer;
        });

        await cluster.JoinAsync(
            cluster.Consumer(topic) with { NameServers = nameServer, Pop = true, Orderly = true, InvisibleTime = TimeSpan.FromMinutes(10) },
            received.HandleAsync);

        await received.HasAsync(4);
        Assert.Equal(["a", "b", "c", "d"], received.Messages.Select(static message => message.Tag).Order());
    }

    [Fact]
    public async Task A_node_that_is_slow_on_every_connection_keeps_its_connection()
    {
        await using var cluster = new StubCluster();
        await using var relay = new NetworkRelay(await cluster.ServeRouteAsync("Orders"));
        var connection =
            cluster.Connect(new RocketMQClientOptions { NameServers = [relay.NameServers], RequestTimeout = TimeSpan.FromSeconds(1) });
        relay.Freeze();
        var patient = connection.AskAsync(relay.NameServers, RouteCache.RouteRequest("Orders"), Ct, Eventually.LongestHold).AsTask();
        await Eventually.TrueAsync("the connection", () => relay.Accepted() > 0);

        await Assert.ThrowsAsync<RemotingTimeoutException>(async () =>
            await connection.AskAsync(relay.NameServers, RouteCache.RouteRequest("Orders"), Ct));
        await Eventually.TrueAsync("two spare connections", () => relay.Accepted() > 2);
        relay.Restore();

        Assert.Equal(ResponseCode.Success, (await patient).Code);
    }

    private static Task DirectAndByProxyAsync(Func<EmbeddedCluster, NetworkRelay, Task> test)
    {
        return Task.WhenAll(RunAsync(byProxy: false), RunAsync(byProxy: true));

        async Task RunAsync(bool byProxy)
        {
            await using var cluster = await EmbeddedCluster.StartWithAsync("transactionCheckMax=1000");
            await test(
                cluster,
                byProxy ? cluster.Own(new NetworkRelay($"{(await cluster.StartProxyAsync()).RemotingEndpoint}")) : cluster.StartRelay());
        }
    }

    private static Task SucceedsAsync(Func<Task> call) =>
        Eventually.TrueAsync("a call that succeeds", async () => await Record.ExceptionAsync(call) is null)
            .WaitAsync(Recovery, TestClock.Current, Ct);

    private static RocketMQMessage Message(string topic) => new(topic, "order"u8.ToArray());
}
