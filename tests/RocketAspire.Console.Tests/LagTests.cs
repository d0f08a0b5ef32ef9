using RocketAspire.Client;
using RocketAspire.Operations;
using RocketAspire.Operations.Lag;
using RocketAspire.Protocol.Bodies;
using RocketAspire.TestSupport;

namespace RocketAspire.Console.Tests;

/// <summary>Why a consumer group lags.</summary>
public sealed class LagTests
{
    private static readonly DateTimeOffset Now = new(2026, 1, 31, 12, 0, 0, TimeSpan.Zero);
    private static readonly ConsumerConnections Connected = new() { Connections = [new("a", "127.0.0.1:5", "JAVA", 409)] };

    [Fact]
    public void The_first_cause_that_explains_the_others_is_named()
    {
        var behind = Lag(Queue(100, 40, "a"));
        var forbidden = behind with { Settings = [new(), new() { ConsumeEnable = false }] };
        Assert.Equal(LagState.Healthy, LagCause.Of(Lag(Queue(40, 40, "a"))).State);
        Assert.Contains("anything yet", LagCause.Of(behind with { Queues = [], Clients = new() }).Text, StringComparison.Ordinal);
        var broadcast = Connected with { MessageModel = "BROADCASTING" };
        Assert.Contains("each client", LagCause.Of(behind with { Clients = broadcast }).Text, StringComparison.Ordinal);
        Assert.Equal("no client of the group is connected", LagCause.Of(behind with { Clients = new() }).Text);
        Assert.Equal("the group's settings forbid it to consume", LagCause.Of(forbidden with { Clients = new() }).Text);
        Assert.Equal("a", LagCause.Of(forbidden with { DuplicateIds = ["a"] }).Subject);
        var orphan = LagCause.Of(Lag(Queue(100, 100, "a"), Queue(100, 40, null, 1)));
        Assert.Equal(("no client holds these queues:", "orders broker-a:1"), (orphan.Text, orphan.Subject));
    }

    [Fact]
    public void What_is_unknown_is_neither_healthy_nor_a_reason()
    {
        Assert.Equal(LagState.Unclear, LagCause.Of(Lag(Queue(40, 40, "a")) with { Missing = ["broker-b"] }).State);
        Assert.Equal(LagState.Unclear, LagCause.Of(Lag(Queue(100, 40, "a")) with { Clients = null }).State);
        Assert.Null(Lag(Queue(100, 40, "a"), Queue(9, 0, "a", 1) with { WaitsSince = null }).Delay);
    }

    [Fact]
    public void An_ordered_group_waits_for_the_master_of_queues_whose_backlog_a_slave_reports()
    {
        var unordered = Lag(Queue(100, 40, "a") with { WaitsSince = null }) with { Missing = ["broker-a"] };
        var declared = unordered with { Settings = [new() { GroupName = "g", ConsumeMessageOrderly = true }] };
        var report = new ConsumerRunningInfo { Properties = new Dictionary<string, string> { ["PROP_CONSUMEORDERLY"] = "true" } };

        Assert.Equal((LagState.Stopped, "orders broker-a:0"), (LagCause.Of(declared).State, LagCause.Of(declared).Subject));
        Assert.Equal(LagCause.Of(declared), LagCause.Of(unordered with { Members = [new("a", report)] }));
        Assert.Equal(LagState.Unclear, LagCause.Of(unordered).State);
        Assert.Equal(LagState.Unclear, LagCause.Of(declared with { Missing = ["broker-b"] }).State);
    }

    [Theory]
    [InlineData("CONSUME_PASSIVELY", "true", 40, LagState.Stopped, "locks of a killed client")]
    [InlineData("CONSUME_PASSIVELY", "true", 10, LagState.Unclear, "locks of a killed client")]
    [InlineData("CONSUME_POP", "true", 40, LagState.Stopped, "invisible time")]
    [InlineData("CONSUME_PASSIVELY", "false", 40, LagState.Stopped, "paused")]
    public void An_ordered_client_without_queues_waits_for_locks(string type, string orderly, int seconds, LagState state, string advice)
    {
        var properties = new Dictionary<string, string>
        {
            ["PROP_CONSUMEORDERLY"] = orderly,
            ["PROP_CONSUME_TYPE"] = type,
            ["PROP_THREADPOOL_CORE_SIZE"] = "20",
        };
        var lag = Lag(Queue(100, 40, null) with { WaitsSince = Now.AddSeconds(-seconds) }) with
        {
            Clients = Connected with { ConsumeType = type },
            Members = [new("a", new() { Properties = properties, Subscriptions = [new() { Topic = "orders" }] })],
            ArrivalRate = 0,
            ConsumeRate = 0,
        };

        Assert.Equal(state, LagCause.Of(lag).State);
        Assert.Contains(advice, LagCause.Of(lag).Advice, StringComparison.Ordinal);
    }

    [Fact]
    public void A_few_failures_are_shown_as_a_share_of_the_calls()
    {
        var status = new Dictionary<string, ConsumeStatus> { ["orders"] = new(0, 0, 0, ConsumeOKTPS: 0.01, ConsumeFailedTPS: 0.03, 3) };
        var finding = LagCause.Of(Lag(Queue(40, 40, "a")) with { Members = [new("a", new() { Status = status })] });
        Assert.Equal((LagState.Failing, "75 %"), (finding.State, finding.Subject));
    }

    [Fact]
    public void Rates_tell_whether_a_group_catches_up()
    {
        var behind = Lag(Queue(100, 40, "a"));
        var catching = LagCause.Of(behind with { ArrivalRate = 2, ConsumeRate = 3 });
        Assert.Equal((LagState.CatchingUp, "1 min"), (catching.State, catching.Subject));
        var slow = LagCause.Of(behind with { ArrivalRate = 30, ConsumeRate = 3 });
        Assert.Equal((LagState.Slow, "30 / s > 3 / s"), (slow.State, slow.Subject));
        Assert.Equal(
            "the group's clients are connected and consume nothing", LagCause.Of(behind with { ArrivalRate = 30, ConsumeRate = 0 }).Text);
        // Clients that pop through Apache's proxy are connected to no broker.
        var popping = behind with { Clients = new(), Members = [], ArrivalRate = 2, ConsumeRate = 3 };
        Assert.Equal(LagState.CatchingUp, LagCause.Of(popping).State);
    }

    [Fact]
    public void A_client_that_works_on_the_same_messages_for_minutes_is_stuck()
    {
        var info = new ProcessQueueInfo { CachedMsgCount = 3, LastConsumeTimestamp = Now.AddMinutes(-12).ToUnixTimeMilliseconds() };
        var held = new HeldQueue("a", info, Now, Now, TimeSpan.Zero);
        var queue = Queue(100, 40, "a") with { Held = held };

        Assert.Equal(TimeSpan.FromMinutes(12), queue.Stuck(Now));
        Assert.Equal("a, orders broker-a:0, 12 min", LagCause.Of(Lag(queue)).Subject);
        Assert.Null((queue with { Held = held with { Info = info with { CachedMsgCount = 0 } } }).Stuck(Now));
    }

    [Theory]
    [InlineData(1, 10, 5, true)]
    [InlineData(1000, 10, 5, false)]
    [InlineData(10, 10, 8000, false)]
    [InlineData(1000, 70, 5, true)]
    public void An_offset_that_stands_still_is_stuck_unless_the_handler_is_merely_slow(int held, int seconds, int handlerMs, bool isStuck)
    {
        var info = new ProcessQueueInfo { CachedMsgCount = held, LastConsumeTimestamp = Now.ToUnixTimeMilliseconds() };
        var queue =
            Queue(5000, 40, "a") with { Held = new("a", info, Now, Now.AddSeconds(-seconds), TimeSpan.FromMilliseconds(handlerMs)) };

        Assert.Equal(isStuck ? LagState.Stuck : LagState.Slow, LagCause.Of(Lag(queue) with { ArrivalRate = 30, ConsumeRate = 20 }).State);
    }

    [Theory]
    [InlineData(10, 40, LagState.Stopped)]
    [InlineData(0, 40, LagState.Slow)]
    [InlineData(10, 30, LagState.Slow)]
    public void A_queue_that_its_holder_does_not_fetch_has_stopped(int seconds, long offsetAtReport, LagState state)
    {
        var empty = new HeldQueue("a", new(), Now, Now.AddSeconds(-seconds), TimeSpan.Zero) { Offset = offsetAtReport };
        var lag = Lag(Queue(100, 100, "a"), Queue(100, 40, "a", 1) with { HeldEmpty = empty }) with { ArrivalRate = 8, ConsumeRate = 6 };

        Assert.Equal(state, LagCause.Of(lag).State);
        Assert.Equal(state == LagState.Stopped, LagCause.Of(lag).Subject == "a, orders broker-a:1");
    }

    [Fact]
    public void More_clients_than_queues_get_a_hint_unless_they_pop()
    {
        var two = new ConsumerConnections { Connections = [.. Connected.Connections, new("b", "127.0.0.1:6", "JAVA", 409)] };
        var lag = Lag(Queue(40, 40, "a")) with { Clients = two };

        Assert.Equal(LagState.Healthy, LagCause.Of(lag).State);
        Assert.Contains("more clients than queues", LagCause.Of(lag).Advice, StringComparison.Ordinal);
        Assert.Null(LagCause.Of(lag with { Queues = [.. lag.Queues, Queue(40, 40, "b", 1)] }).Advice);
        Assert.Null(LagCause.Of(lag with { Members = [new("a", new()), new("b", new())] }).Advice);
    }

    [Fact]
    public async Task An_end_that_was_read_before_the_offset_is_no_trouble()
    {
        await using var cluster = await EmbeddedCluster.StartAsync();
        var topic = await cluster.TopicAsync(queues: 1);
        await using var producer = await RocketMQProducer.StartAsync(cluster.Producer(), Ct);
        await producer.SendAsync(new RocketMQMessage(topic, "x"u8.ToArray()), Ct);
        await cluster.ReadAsync(topic, 1);
        var source = new LagSource(new Dictionary<string, string> { ["broker-a"] = cluster.Address() }, [], [], null);

        foreach (var (offset, isTrouble) in ((long, bool)[])[(1, false), (2, true)])
        {
            var reader = new LagReader("busy", TimeProvider.System);
            reader.Observe(new([new(new(topic, "broker-a", 0), new(0, offset, 0))], 0));
            await reader.AskAsync(new OperationContext(cluster.Connection, cluster.Admin, cluster.Admin, "tests", Ct), source);
            Assert.Equal(isTrouble, LagCause.Of(reader.Explain(source)).IsTrouble);
        }
    }

    [Fact]
    public async Task The_list_of_groups_remembers_the_only_client_that_ignores_the_order_until_it_leaves()
    {
        await using var cluster = await EmbeddedCluster.StartAsync();
        var options = cluster.Consumer(await cluster.TopicAsync(queues: 1), "parcels");
        await using var consumer = await RocketMQConsumer.StartAsync(options, static (_, _) => new(ConsumeResult.Success), Ct);
        var masters = new Dictionary<string, string> { ["broker-a"] = cluster.Address() };
        var source = new LagSource(masters, [], [new() { ConsumeMessageOrderly = true }], null);
        var call = new OperationContext(cluster.Connection, cluster.Admin, cluster.Admin, "tests", Ct);
        var reader = new LagReader("parcels", TimeProvider.System);

        var first = await reader.AskAsync(call, source);
        Assert.Equal(first - 1, await reader.AskAsync(call, source));
        Assert.Equal(LagState.Unordered, LagCause.Of(reader.Explain(source)).State);

        await consumer.DisposeAsync();
        await reader.AskAsync(call, source);
        Assert.Empty(reader.Explain(source).UnorderedClients);
    }

    [Fact]
    public async Task A_handler_that_hangs_on_one_message_of_a_busy_topic_is_stuck()
    {
        await using var cluster = await EmbeddedCluster.StartAsync();
        var topic = await cluster.TopicAsync(queues: 1);
        await using var producer = await RocketMQProducer.StartAsync(cluster.Producer(), Ct);
        for (var i = 0; i < 20; i++) await producer.SendAsync(new RocketMQMessage(topic, "x"u8.ToArray()), Ct);
        var (release, done) = (new TaskCompletionSource(), 0);
        await using var consumer = await RocketMQConsumer.StartAsync(cluster.Consumer(topic, "busy"), async (message, stop) =>
        {
            if (message.QueueOffset == 0) await release.Task.WaitAsync(stop);
            Interlocked.Increment(ref done);
            return ConsumeResult.Success;
        }, Ct);
        await Eventually.TrueAsync("all other messages are consumed", () => Volatile.Read(ref done) == 19);
        var time = new ManualTimeProvider(TimeProvider.System.GetUtcNow());
        var reader = new LagReader("busy", time) { IsDetailed = true };

        Assert.False(LagCause.Of(await ReadAsync(cluster, reader)).IsTrouble);
        time.Advance(TimeSpan.FromSeconds(35));
        var lag = await ReadAsync(cluster, reader);

        release.SetResult();
        Assert.Equal((LagState.Stuck, 20), (LagCause.Of(lag).State, lag.Backlog));
    }

    [Fact]
    public async Task The_delay_is_the_wait_of_the_first_message_that_is_not_consumed()
    {
        await using var cluster = await EmbeddedCluster.StartAsync();
        var topic = await cluster.TopicAsync(queues: 1);
        await using var producer = await RocketMQProducer.StartAsync(cluster.Producer(), Ct);
        await cluster.Admin.Groups.CreateOrUpdateAsync(new() { GroupName = "late" }, cancellationToken: Ct);
        await producer.SendAsync(new RocketMQMessage(topic, "x"u8.ToArray()), Ct);
        var first = (await cluster.ReadAsync(topic, 1))[0].StoredAt;
        await Eventually.TrueAsync("a pause", () => TimeProvider.System.GetUtcNow() - first > TimeSpan.FromSeconds(1));
        await producer.SendAsync(new RocketMQMessage(topic, "y"u8.ToArray()), Ct);
        var stored = await cluster.ReadAsync(topic, 2);

        foreach (var offset in (int[])[0, 1])
        {
            await cluster.Admin.Groups.SetOffsetAsync(cluster.Address(), topic, 0, "late", offset, Ct);
            var before = TimeProvider.System.GetUtcNow();
            var lag = await ReadAsync(cluster, new("late", TimeProvider.System));
            // The answer's way from the broker blurs the time.
            var blur = lag.At - before + TimeSpan.FromMilliseconds(5);
            Assert.InRange(Assert.Single(lag.Queues).WaitsSince ?? default, stored[offset].StoredAt - blur, stored[offset].StoredAt + blur);
        }
    }

    [Fact]
    public void Only_threads_inside_a_handler_are_shown_and_equal_stacks_once()
    {
        static string Thread(string name, params string[] frames) =>
            $"{name,-40}TID: 7 STATE: WAITING\n{string.Concat(frames.Select(frame => $"{name,-40}{frame}\n"))}\n";
        string[] handler = ["java.lang.Thread.sleep(Native Method)", "shop.Billing.consumeMessage(Billing.java:31)"];
        var report = Thread("ConsumeMessageThread_billing_1", handler)
            + Thread("ConsumeMessageThread_billing_2", handler)
            + Thread("ConsumeMessageThread_billing_3", "sun.misc.Unsafe.park(Native Method)",
                "java.util.concurrent.ThreadPoolExecutor.getTask(ThreadPoolExecutor.java:1)")
            + Thread("main", "shop.Main.consume(Main.java:1)");

        var thread = Assert.Single(ThreadStack.FindHandlers(report));
        Assert.Equal(("ConsumeMessageThread_billing_1", "WAITING", 1), (thread.Name, thread.State, thread.Twins));
        Assert.Equal(handler, thread.Frames);
    }

    [Fact]
    public void Different_subscriptions_are_listed_by_client()
    {
        static GroupClient Member(string id, params string[] tags) =>
            new(id, new() { Subscriptions = [new() { Topic = "orders", SubString = string.Join("||", tags), Tags = tags }] });

        Assert.Empty(LagReader.DifferencesOf([Member("a", "x", "y"), Member("b", "y", "x")]));
        var difference = Assert.Single(LagReader.DifferencesOf([Member("a", "x"), Member("b", "y")]));
        Assert.Equal([KeyValuePair.Create("a", (string?)"x"), KeyValuePair.Create("b", (string?)"y")], difference.ByClient);
    }

    internal static async Task<GroupLag> ReadAsync(EmbeddedCluster cluster, LagReader reader, double? deliveries = null)
    {
        var source = new LagSource(new Dictionary<string, string> { ["broker-a"] = cluster.Address() }, [], [], null);
        var progress = await cluster.Admin.Groups.GetProgressAsync(reader.Group, null, Ct);
        reader.Observe(progress with { ConsumeTps = deliveries ?? progress.ConsumeTps });
        await reader.AskAsync(new OperationContext(cluster.Connection, cluster.Admin, cluster.Admin, "tests", Ct), source);
        return reader.Explain(source);
    }

    private static GroupLag Lag(params QueueLag[] queues) =>
        new() { At = Now, Clients = Connected, Queues = queues, Members = [new("a", new() { Queues = [new(queues[0].Queue, new())] })] };

    private static QueueLag Queue(long stored, long consumed, string? holder, int id = 0) =>
        new(new MessageQueue("orders", "broker-a", id), new(stored, consumed, Now.AddMinutes(-9).ToUnixTimeMilliseconds()))
        {
            WaitsSince = Now.AddMinutes(-9),
            Holders = holder is null ? [] : [holder],
        };
}
