using System.Collections.Concurrent;
using System.Diagnostics;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using OpenTelemetry;
using RocketAspire.TestSupport;

namespace RocketAspire.Client.Tests.Contract;

/// <summary>The rules for every kind of consumer. Derived contracts add the rules that apply only to some kinds.</summary>
public abstract class ConsumerContract(bool isOrdered)
{
    protected bool IsOrdered => isOrdered;

    protected int MaxRetries { get; set; } = 16;

    /// <summary>The operations that a delivery adds to its producer's trace.</summary>
    protected virtual string[] Operations => ["process"];

    [Fact]
    public async Task Three_types_of_two_topics_arrive_once_as_the_registered_serializer_wrote_them()
    {
        await using var shop = await Shop.OpenAsync();
        var events = Shop.Events(1, 24);
        await shop.SendAsync(events[..12]);
        await shop.StartAsync(Add);
        await shop.SendAsync(events[12..]);
        await shop.DoneAsync(events);
        Assert.Equal(events, shop.Done.OrderBy(static one => one.OrderNumber));
        AssertOrder(shop.Done);
    }

    [Fact]
    public async Task A_new_group_gets_the_backlog_of_a_queue_that_the_broker_no_longer_has_in_memory()
    {
        await using var shop = await Shop.OpenAsync("accessMessageInMemoryMaxRatio=0");
        await shop.SendAsync(Shop.Events(1, 12));
        await shop.StartAsync(Add);
        await shop.DoneAsync(Shop.Events(1, 12));
    }

    [Fact]
    public async Task A_second_instance_takes_a_share_and_then_everything_when_the_first_stops()
    {
        await using var shop = await Shop.OpenAsync();
        var first = await shop.StartAsync(Add, static (_, _) => TestClock.DelayAsync(TimeSpan.FromMilliseconds(5)));
        await shop.DeliverAsync(Shop.Events(1, 6));
        var (sent, shared) = (6, 0);
        await shop.StartAsync(Add, (_, _) => Task.FromResult(Interlocked.Increment(ref shared)));
        await Eventually.TrueAsync("a message at the second instance", async () =>
        {
            await shop.SendAsync(Shop.Events(++sent, 1));
            return Volatile.Read(ref shared) > 0;
        });
        await Task.WhenAll(shop.SendAsync(Shop.Events(sent + 1, 30)), first.DisposeAsync().AsTask());
        await shop.DoneAsync(Shop.Events(1, sent + 30));
        Assert.Equal(sent + 30, shop.Done.Distinct().Count());
        AssertOrder(shop.Done.Distinct());
    }

    [Fact]
    public async Task A_stop_leaves_its_cancelled_message_to_the_next_instance_even_without_retries()
    {
        await using var shop = await Shop.OpenAsync();
        MaxRetries = 0;
        var first = await shop.StartAsync(Add, static (_, token) => Task.Delay(Eventually.LongestHold, token));
        await shop.BeginAsync(new Paid(2));
        await first.DisposeAsync();
        await shop.SendAsync(new Cancelled(4));
        await shop.StartAsync(Add);
        await shop.DoneAsync(new Paid(2), new Cancelled(4));
        Assert.Empty(await shop.DeadLettersAsync(0));
        AssertOrder(shop.Done);
    }

    internal async Task ResumesAfterSilenceAsync()
    {
        await using var shop = await Shop.OpenAsync();
        var relay = shop.Cluster.StartRelay();
        await shop.StartAsync(Add, address: relay.NameServers);
        await shop.DeliverAsync(Shop.Events(1, 6));
        relay.Silence();
        var silent = TestClock.Now;
        await shop.DeliverAsync(Shop.Events(7, 6));
        Assert.InRange((TestClock.Now - silent).TotalSeconds, 0, 15);
        AssertOrder(shop.Done.Distinct());
    }

    internal async Task ReadsReusedOffsetsAsync()
    {
        await using var shop = await Shop.OpenAsync();
        var relay = shop.Cluster.StartRelay();
        await shop.StartAsync(Add, address: relay.NameServers);
        await shop.DeliverAsync(Shop.Events(1, 6));
        var kept = shop.Cluster.Broker().Store.MaxPhysicalOffset;
        await shop.DeliverAsync(Shop.Events(7, 6));

        relay.Refuse(shop.Cluster.Address());
        await shop.Cluster.Broker().Store.TruncateAsync(kept);
        await shop.Cluster.StopBrokerAsync("broker-a");
        await shop.Cluster.StartBrokerAsync("broker-a");
        await shop.SendAsync(Shop.Events(13, 12));
        relay.Restore();

        await shop.DoneAsync(Shop.Events(13, 12));
        Assert.Equal(24, shop.Done.Distinct().Count());
    }

    [Fact]
    public async Task The_work_continues_the_trace_and_the_baggage_of_its_sender()
    {
        var spans = new ConcurrentQueue<Activity>();
        using var listener = new ActivityListener
        {
            ShouldListenTo = static source => source.Name == ClientTelemetry.Name,
            Sample = static (ref _) => ActivitySamplingResult.AllDataAndRecorded,
            ActivityStopped = spans.Enqueue,
        };
        ActivitySource.AddActivityListener(listener);
        await using var shop = await Shop.OpenAsync();
        var seen = new ConcurrentDictionary<int, (ActivityTraceId?, string?, string?)>();
        await shop.StartAsync(Add, (received, _) => Task.FromResult(seen[received.OrderNumber] =
            (Activity.Current?.TraceId, Activity.Current?.GetBaggageItem("tenant"), Baggage.GetBaggage("plan"))));

        var request = new Activity("request").AddBaggage("tenant", "a, b=商").Start();
        Baggage.SetBaggage("plan", "gold");
        await shop.DeliverAsync(new Paid(2));
        request.Dispose();
        Baggage.ClearBaggage();
        await shop.DeliverAsync(new Paid(4));

        Assert.Equal((request.TraceId, "a, b=商", "gold"), seen[2]);
        Assert.True(seen[4] is ({ } other, null, null) && other != request.TraceId, $"the next message has {seen[4]}");
        var trace = spans.Where(span => span.TraceId == request.TraceId);
        await Eventually.TrueAsync("the spans", () => trace.Count() > Operations.Length);
        Assert.Equal(Operations.Append("send").Order(), trace.Select(static one => $"{one.GetTagItem("messaging.operation")}").Order());
        Assert.All(trace, span =>
            Assert.Equal(shop.Cluster.Address(), $"{span.GetTagItem("server.address")}:{span.GetTagItem("server.port")}"));
    }

    /// <summary>Lets the application pass each <see cref="ShopEvent"/> to its <see cref="Work"/>.</summary>
    protected abstract void Add(HostApplicationBuilder builder);

    protected void AssertOrder(IEnumerable<ShopEvent> done)
    {
        var queues = done.GroupBy(static one => (one is Refunded, one.OrderNumber % 2), static one => one.OrderNumber);
        if (isOrdered) Assert.All(queues, static numbers => Assert.Equal(numbers.Order(), numbers));
    }
}

/// <summary>For the kinds that an application registers, and that work on several messages at a time.</summary>
public abstract class HostedContract(bool isOrdered) : ConsumerContract(isOrdered)
{
    [Fact]
    public async Task Slow_work_delays_only_its_message_or_in_order_its_queue()
    {
        await using var shop = await Shop.OpenAsync();
        var open = new TaskCompletionSource();
        await shop.StartAsync(Add, (received, token) => received.OrderNumber == 2 ? open.Task.WaitAsync(token) : Task.CompletedTask);
        await shop.BeginAsync(new Paid(2));
        await shop.SendAsync(new Cancelled(4));
        await shop.DeliverAsync(new Paid(5), new Refunded(6));
        if (IsOrdered) Assert.DoesNotContain(new Cancelled(4), shop.Begun);
        else await shop.DoneAsync(new Cancelled(4));
        open.SetResult();
        await shop.DoneAsync(new Paid(2), new Cancelled(4));
        Assert.Equal(4, shop.Begun.Count);
    }

    internal async Task IsUnreadyWithoutBrokerAsync()
    {
        await using var shop = await Shop.OpenAsync();
        var relay = shop.Cluster.StartRelay();
        var app = await shop.StartAsync(Add, address: relay.NameServers);
        await app.BecomesAsync(HealthStatus.Healthy);
        relay.Refuse(shop.Cluster.Address());
        Assert.Contains("broker-a", await app.BecomesAsync(HealthStatus.Unhealthy));
        relay.Restore();
        await app.BecomesAsync(HealthStatus.Healthy);
        await shop.DeliverAsync(new Paid(1));
    }
}

/// <summary>For the kinds whose failures the brokers retry. CAP retries from its own storage.</summary>
public abstract class RetryContract(bool isOrdered) : HostedContract(isOrdered)
{
    [Fact]
    public async Task A_retry_keeps_its_type_and_the_last_failure_makes_a_dead_letter()
    {
        await using var shop = await Shop.OpenAsync();
        MaxRetries = 1;
        await shop.StartAsync(Add, (received, _) => received is Refunded || shop.Begun.Count(received.Equals) == 1
            ? throw new InvalidOperationException("no stock")
            : Task.CompletedTask);
        await shop.SendAsync(new Paid(1), new Cancelled(2), new Refunded(3));
        await shop.DoneAsync(new Paid(1), new Cancelled(2));
        var dead = Assert.Single(await shop.DeadLettersAsync(1));
        Assert.Equal(("Refunds", new Refunded(3)), (dead.OriginalTopic, dead.Read<Refunded>(Shop.SnakeCase)));
        Assert.NotNull(dead.DeadLetterReason);
        Assert.Equal([2, 2, 2], shop.Begun.CountBy(static one => one).Select(static count => count.Value));
    }

    [Fact]
    public async Task A_slow_retry_delays_no_retry_of_another_queue()
    {
        await using var shop = await Shop.OpenAsync();
        await shop.StartAsync(Add, (received, token) => shop.Begun.Count(received.Equals) == 1 ? throw new InvalidOperationException()
            : received.OrderNumber == 2 ? Task.Delay(Eventually.LongestHold, token) : Task.CompletedTask);
        await shop.SendAsync(new Paid(2));
        await Eventually.TrueAsync("the slow retry", () => shop.Begun.Count == 2);
        await shop.DeliverAsync(new Paid(3), new Refunded(4));
        Assert.Equal(2, shop.Done.Count);
    }
}
