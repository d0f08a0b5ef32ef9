using System.Collections.Concurrent;
using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using RocketAspire.Client;

namespace RocketAspire.Testing.Long.Tests;

/// <summary>Chaos tests of a web service whose handler sends a second type to its own topic, with generated ids in each body.</summary>
public sealed class ChaosFlowTests
{
    private static readonly RocketMQChaosOptions Duplicates = new() { Seeds = 1, Faults = RocketMQFaults.LostAnswer };

    [Fact]
    public async Task A_seed_hits_the_same_messages_in_each_run()
    {
        var hits = new List<string>();
        for (var trial = 0; trial < 4; trial++)
        {
            var shop = new Shop();
            await RocketMQChaos.RunAsync(
                Duplicates with { Faults = RocketMQFaults.LateDuplicate }, run => (shop = new Shop()).RunAsync(run));
            hits.Add(string.Join(
                ' ', shop.Handled.CountBy(static one => one).Where(static one => one.Value > 1).Select(static one => one.Key).Order()));
        }

        Assert.Contains("paid", Assert.Single(hits.Distinct()), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_failure_prints_faults_that_repeat_it_and_pass_after_the_cure()
    {
        var verdict = await Assert.ThrowsAsync<RocketMQChaosException>(() => RocketMQChaos.RunAsync(Duplicates, CountAsync));

        Assert.Contains($"  Replay = [\"{Assert.Single(verdict.Replay)}\"],", verdict.Message, StringComparison.Ordinal);
        Assert.Contains("shop, instance ", verdict.Message, StringComparison.Ordinal);
        var replay = new RocketMQChaosOptions { Replay = verdict.Replay };
        Assert.Equal(
            verdict.Replay, (await Assert.ThrowsAsync<RocketMQChaosException>(() => RocketMQChaos.RunAsync(replay, CountAsync))).Replay);
        Assert.Equal(1, (await RocketMQChaos.RunAsync(replay, static run => new Shop().RunAsync(run))).Planned);
        var unknown = await Assert.ThrowsAsync<RocketMQChaosException>(
            () => RocketMQChaos.RunAsync(new() { Replay = ["LostAnswer of Orders:paid #99"] }, CountAsync));
        Assert.Contains("\"LostAnswer of Orders:paid #1\"", unknown.Message, StringComparison.Ordinal);

        static async Task CountAsync(RocketMQChaosRun run)
        {
            var shop = new Shop();
            await shop.RunAsync(run);
            run.SameAsWithoutFaults(shop.Handled.Order());
        }
    }

    [Theory]
    [InlineData("CrashBeforeSend of Orders:placed #2", 1)]
    [InlineData("CrashAfterSend of Orders:placed #2", 2)]
    [InlineData("RefusedSend of Orders:placed #2", 1)]
    [InlineData("CrashAtMark of POST /orders/* #2 in shop at accepted 1", 2)]
    public async Task A_request_is_repeated_after_a_crash_or_a_500(string fault, int copies)
    {
        var shop = new Shop();

        await RocketMQChaos.RunAsync(new() { Replay = [fault] }, run => (shop = new Shop()).RunAsync(run));

        // A crash and its replacement each move queues, so several instances may handle a copy, but each of them only once.
        var deliveries = shop.Deliveries.Where(static one => one.Payload.Id == 2).ToList();
        Assert.Distinct(deliveries);
        Assert.Equal(copies, deliveries.DistinctBy(static one => one.Payload).Count());
        Assert.Equal(copies, shop.Stored.Count(static id => id == 2));
    }

    [Fact]
    public async Task A_late_duplicate_has_the_same_id_and_follows_all_other_messages()
    {
        var shop = new Shop();

        var report = await RocketMQChaos.RunAsync(new() { Replay = ["LateDuplicate of Orders:paid #1"] }, async run =>
        {
            await (shop = new Shop()).RunAsync(run);
            var messages = await run.Server.GetMessagesAsync("Orders");
            Assert.Equal(2 * Shop.Orders, messages.DistinctBy(static message => message.MessageId).Count());
        });

        Assert.Equal(("paid 1", (2 * Shop.Orders) + 1), (shop.Handled.Last(), shop.Handled.Count));
        Assert.Equal(new("shop", "Orders:paid", RocketMQFaults.LateDuplicate, 1), Assert.Single(report.Reached));
        Assert.Contains(report.NeverTried, static line =>
            line.StartsWith("shop, Orders:placed: no seed hit it with LostAnswer", StringComparison.Ordinal));
        Assert.Contains("shop, Orders:refunded: group shop subscribes to it, but the test causes no such message.", report.NeverTried);
        Assert.Contains("LostTransactionEnd needs a matching message that is sent in a transaction.", report.NeverTried);
    }

    [Fact]
    public async Task A_new_dead_letter_fails_the_run_unless_it_is_allowed()
    {
        var options = new RocketMQChaosOptions { Replay = ["LateDuplicate of Orders:paid #1"] };

        var verdict = await Assert.ThrowsAsync<RocketMQChaosException>(() => RocketMQChaos.RunAsync(options, RefuseAsync));

        Assert.Contains("1 message is a dead letter only in this run. Group shop has given up", verdict.Message, StringComparison.Ordinal);
        Assert.Equal(1, (await RocketMQChaos.RunAsync(options with { AllowDeadLetters = true }, RefuseAsync)).Seeds);

        static Task RefuseAsync(RocketMQChaosRun run) => new Shop { RefusesRepeats = true }.RunAsync(run);
    }

    [Fact]
    public async Task A_dead_letter_passes_when_a_fault_alone_has_used_up_the_retries()
    {
        var letters = 0;

        await RocketMQChaos.RunAsync(new() { Replay = ["RefusedSend of Orders:paid #1"] }, async run =>
        {
            await new Shop { MaxRetries = 0 }.RunAsync(run);
            letters = (await run.Server.GetDeadLettersAsync("shop")).Count;
        });

        Assert.Equal(1, letters);
    }

    [Fact]
    public async Task Cleanups_follow_the_end_of_the_hosts_and_an_intended_500_reaches_the_test()
    {
        var ends = new List<string>();

        await RocketMQChaos.RunAsync(Duplicates, async run =>
        {
            var shop = new Shop();
            run.OnCleanup(() => Task.Run(() => ends.Add($"{shop.Stopped} stopped")));
            var service = await shop.RunAsync(run);
            Assert.Equal(HttpStatusCode.InternalServerError, (await service.HttpClient.GetAsync("/broken")).StatusCode);
            var lifetime = await service.QueryAsync(static (services, _) => Task.FromResult(services.GetRequiredService<IHostLifetime>()));
            Assert.NotEqual("ConsoleLifetime", lifetime.GetType().Name);
            run.SameAsWithoutFaults(shop.Stored.Distinct().Order());
        });

        Assert.Equal(["2 stopped", "2 stopped"], ends);
    }

    [RocketMQTopic("Orders", "placed")]
    private sealed record Placed(int Id, Guid Event);

    [RocketMQTopic("Orders", "paid")]
    private sealed record Paid(int Id, Guid Event);

    [RocketMQTopic("Orders", "refunded")]
    private sealed record Refunded(int Id);

    private sealed class Shop
    {
        public const int Orders = 6;

        private readonly ConcurrentDictionary<int, bool> _paid = new();
        private int _stopped;

        public bool RefusesRepeats { get; init; }

        public int MaxRetries { get; init; } = 16;

        public ConcurrentQueue<string> Handled { get; } = new();

        /// <summary>The handled orders, each with the producer of the instance that handled it.</summary>
        public ConcurrentQueue<(Placed Payload, IRocketMQProducer Instance)> Deliveries { get; } = new();

        public List<int> Stored { get; private set; } = [];

        public int Stopped => Volatile.Read(ref _stopped);

        public async Task<RocketMQChaosService> RunAsync(RocketMQChaosRun run)
        {
            var service = await run.StartServiceAsync("shop", 2, CreateHost);
            var requests = Enumerable.Range(1, Orders).Select(id => service.HttpClient.PostAsync($"/orders/{id}", null));
            foreach (var response in await Task.WhenAll(requests)) response.EnsureSuccessStatusCode();
            await run.SettleAsync(static async () => await Task.FromResult(true));
            var messages = await run.Server.GetMessagesAsync("Orders");
            Stored = [.. messages.Where(static message => message.Tag == "placed").Select(static message => message.Read<Placed>().Id)];
            return service;
        }

        public bool IsFirstPayment(int id) => _paid.TryAdd(id, true);

        private WebApplication CreateHost(string connectionString)
        {
            var group = $"NameServers={connectionString};Group=shop;MaxRetries={MaxRetries}";
            var builder = WebApplication.CreateSlimBuilder(["--urls=http://127.0.0.1:0", $"--ConnectionStrings:shop={group}"]);
            builder.Logging.ClearProviders();
            builder.Services.AddSingleton(this);
            builder.AddRocketMQProducer("shop");
            builder.AddRocketMQConsumer<Handler, Placed>("shop");
            builder.AddRocketMQConsumer<Handler, Paid>("shop");
            builder.AddRocketMQConsumer<Handler, Refunded>("shop");
            var app = builder.Build();
            app.Lifetime.ApplicationStopped.Register(() => Interlocked.Increment(ref _stopped));
            app.MapGet("/broken", static () => Results.InternalServerError());
            app.MapPost("/orders/{id:int}", static async (int id, IRocketMQProducer producer) =>
            {
                await producer.SendAsync(new Placed(id, Guid.NewGuid()));
                RocketMQCrashPoint.Mark("accepted");
            });
            return app;
        }
    }

    private sealed class Handler(Shop shop, IRocketMQProducer producer)
        : IRocketMQMessageHandler<Placed>, IRocketMQMessageHandler<Paid>, IRocketMQMessageHandler<Refunded>
    {
        public async ValueTask<ConsumeResult> HandleAsync(
            Placed payload, RocketMQReceivedMessage message, CancellationToken cancellationToken)
        {
            // The second type arrives in another order in each run.
            await Task.Delay(Random.Shared.Next(20), cancellationToken);
            if (!shop.Handled.Contains($"placed {payload.Id}"))
                await producer.SendAsync(new Paid(payload.Id, Guid.NewGuid()), cancellationToken);
            shop.Handled.Enqueue($"placed {payload.Id}");
            shop.Deliveries.Enqueue((payload, producer));
            return ConsumeResult.Success;
        }

        public ValueTask<ConsumeResult> HandleAsync(Paid payload, RocketMQReceivedMessage message, CancellationToken cancellationToken)
        {
            shop.Handled.Enqueue($"paid {payload.Id}");
            return new(shop.IsFirstPayment(payload.Id) || !shop.RefusesRepeats ? ConsumeResult.Success : ConsumeResult.RetryLater);
        }

        public ValueTask<ConsumeResult> HandleAsync(
            Refunded payload, RocketMQReceivedMessage message, CancellationToken cancellationToken) =>
            new(ConsumeResult.Success);
    }
}
