using System.Collections.Concurrent;
using Microsoft.Extensions.Hosting;
using RocketAspire.Testing.Chaos;

namespace RocketAspire.Testing.Tests;

/// <summary>What a chaos test reports. The sample CommonBugs.Tests shows which bugs it finds.</summary>
public sealed class VerdictTests
{
    internal static readonly RocketMQChaosOptions Two = new() { Seeds = 2, Faults = RocketMQFaults.LostAnswer };

    [Fact]
    public async Task A_failure_names_the_seed_one_fault_the_history_and_how_to_repeat_it()
    {
        var verdict = await Assert.ThrowsAsync<RocketMQChaosException>(() => RocketMQChaos.RunAsync(Two, CountAsync));

        Assert.Equal((1, RocketMQFaults.LostAnswer), (verdict.Seed, verdict.Faults));
        string[] parts =
        [
            "Seed 1 fails: received.Order() differs from the run without faults: it has 6 items instead of 5; extra: ",
            "A smallest set of faults that still fails has 1 of the ", "History of message ", "FAULT: the broker stores it",
            "instance 1: the handler returns Success", "ROCKETASPIRE_CHAOS_SEED=1",
        ];
        Assert.All(parts, part => Assert.True(verdict.Message.Contains(part, StringComparison.Ordinal), verdict.Message));
        var again = await Assert.ThrowsAsync<RocketMQChaosException>(() => RocketMQChaos.RunAsync(Two with { Seeds = 1 }, CountAsync));
        Assert.Equal(verdict.Message.Split(Environment.NewLine)[..4], again.Message.Split(Environment.NewLine)[..4]);
    }

    [Fact]
    public async Task A_cleanup_that_fails_hides_no_failure_and_isIdle_may_call_the_service() =>
        await Assert.ThrowsAsync<ArithmeticException>(() => RocketMQChaos.RunAsync(Two, static async run =>
        {
            run.OnCleanup(static () => throw new IOException("the file is locked"));
            var shop = await run.StartServiceAsync(1, static connectionString => CreateHost(connectionString, new()));
            await run.SettleAsync(isIdle: async () =>
            {
                await shop.CallAsync(static (_, _) => Task.CompletedTask);
                return true;
            });
            throw new ArithmeticException();
        }));

    [Fact]
    public async Task A_test_in_which_no_fault_fired_does_not_pass()
    {
        var idle = await Assert.ThrowsAsync<RocketMQChaosException>(() => RocketMQChaos.RunAsync(2, static run => run.SettleAsync()));
        var unfit = await Assert.ThrowsAsync<RocketMQChaosException>(
            () => RocketMQChaos.RunAsync(Two with { Faults = RocketMQFaults.TwoInstances }, CountAsync));

        Assert.StartsWith(
            "No fault fired, so the test proves nothing. The run without faults had 0 messages", idle.Message, StringComparison.Ordinal);
        Assert.Contains("TwoInstances needs a matching message for a group that has two members", unfit.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_topic_without_a_consumer_fails_the_first_run()
    {
        var options = Two with { Timeout = TimeSpan.FromSeconds(3) };

        var failure = await Assert.ThrowsAsync<TimeoutException>(
            () => RocketMQChaos.RunAsync(options, static run => RunShopAsync(run, "ordres")));

        Assert.Contains("no group subscribes to topic ordres", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_test_must_settle_before_it_compares_and_before_it_ends()
    {
        await Assert.ThrowsAsync<InvalidOperationException>(() => RocketMQChaos.RunAsync(Two, static async run =>
        {
            await RunShopAsync(run);
            await run.SendAsync(Clients.Message("orders", "late"));
        }));
        await Assert.ThrowsAsync<InvalidOperationException>(() => RocketMQChaos.RunAsync(Two, static run =>
        {
            run.SameAsWithoutFaults(1);
            return run.SettleAsync();
        }));
    }

    [Fact]
    public async Task A_run_waits_for_a_group_that_its_crashed_broker_has_forgotten()
    {
        var report = await RocketMQChaos.RunAsync(Two with { Seeds = 1, Faults = RocketMQFaults.Failover }, static async run =>
        {
            var received = new ConcurrentQueue<string>();
            var shop = await run.StartServiceAsync(1, connectionString => CreateHost(connectionString, received));
            await shop.CallAsync(async (_, token) =>
            {
                await using var producer = await Clients.ProducerAsync(run.Server);
                await producer.SendAsync(Clients.Message("orders", "only"), token);
            });
            await run.SettleAsync();
            Assert.Contains("only", received);
        });

        Assert.Equal(1, report.Fired[RocketMQFaults.Failover]);
    }

    [Fact]
    public async Task The_clock_stands_still_while_the_service_has_background_work()
    {
        var report = await RocketMQChaos.RunAsync(Two with { Seeds = 1 }, static async run =>
        {
            var received = await RunShopAsync(run);
            await run.SendAsync(Clients.Message("orders", "cancel") with { DeliverAfter = TimeSpan.FromMinutes(30) });
            var looks = 0;
            await run.SettleAsync(isIdle: () =>
            {
                if (looks == 0) Assert.True(run.Server.Time.GetUtcNow() < DateTimeOffset.UtcNow.AddMinutes(1));
                return ++looks > 1;
            });
            Assert.Contains("cancel", received);
        });

        Assert.Equal(1, report.Seeds);
    }

    [Fact]
    public void Values_are_compared_by_their_content()
    {
        int[] numbers = [1, 2];
        Assert.Null(Difference(new Dictionary<int, int> { [1] = 1, [2] = 2 }, new Dictionary<int, int> { [2] = 2, [1] = 1 }));
        Assert.Equal("at Item2, it is 3 instead of 2", Difference((1, 2), (1, 3)));
        Assert.Equal("the order is [2,1] instead of [1,2]", Difference(numbers, numbers.Reverse()));
        Assert.Equal("extra: 3; missing: 1", Difference(numbers, numbers.Select(static number => number + 1)));
        Assert.Throws<ArgumentException>(() => ValueComparison.ToJson(new Opaque[] { new() }, "value"));
        Assert.Throws<ArgumentException>(() => ValueComparison.ToJson(new ShopEvent[] { new Charged(1, 100) }, "value"));
        Assert.Equal("at Cents, it is 200 instead of 100", Difference(new Charged(1, 100), new Charged(1, 200)));
        Assert.Throws<ArgumentException>(() => ValueComparison.ToJson(Task.FromResult(1), "value"));

        static string? Difference(object one, object other) =>
            ValueComparison.Difference(ValueComparison.ToJson(one, "one"), ValueComparison.ToJson(other, "other"));
    }

    private static async Task CountAsync(RocketMQChaosRun run)
    {
        var received = await RunShopAsync(run);
        run.SameAsWithoutFaults(received.Order());
    }

    internal static async Task<ConcurrentQueue<string>> RunShopAsync(RocketMQChaosRun run, string topic = "orders")
    {
        var received = new ConcurrentQueue<string>();
        await run.StartServiceAsync(1, connectionString => CreateHost(connectionString, received));
        for (var number = 0; number < 5; number++) await run.SendAsync(Clients.Message(topic, $"order {number}"));
        await run.SettleAsync();
        return received;
    }

    private static IHost CreateHost(string connectionString, ConcurrentQueue<string> received) =>
        SmallService.Worker(connectionString, "workers", (_, message) =>
        {
            received.Enqueue(Clients.Text(message));
            return Task.CompletedTask;
        }).Build();

    private sealed class Opaque;

    private record ShopEvent(int Id);

    private sealed record Charged(int Id, int Cents) : ShopEvent(Id);
}
