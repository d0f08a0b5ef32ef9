using System.Collections.Concurrent;
using System.Diagnostics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RocketAspire.Client;
using RocketAspire.Testing;

namespace RocketAspire.Released.Tests.Programs.Release020;

public sealed class TestServerChaosTests
{
    private static readonly RocketMQTestServerOptions Patient = new() { WaitTimeout = TimeSpan.FromMinutes(1) };

    private static CancellationToken Ct => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_service_that_ignores_duplicates_passes()
    {
        var options = new RocketMQChaosOptions { Seeds = 2, Faults = RocketMQFaults.Redelivery, Server = Patient, CancellationToken = Ct };

        var report = await RocketMQChaos.RunAsync(options, static async run =>
        {
            var shipped = new ConcurrentDictionary<int, bool>();
            await run.StartServiceAsync(instances: 1, connectionString =>
            {
                var builder = Host.CreateEmptyApplicationBuilder(null);
                builder.Configuration["ConnectionStrings:rocketmq"] = connectionString;
                builder.Services.AddSingleton(shipped);
                builder.AddRocketMQConsumer<Shipping>("rocketmq", group: "parcels", topic: "Orders");
                return builder.Build();
            });
            for (var order = 1; order <= 3; order++) await run.SendAsync(RocketMQMessage.Of("Orders", order));
            await run.SettleAsync();
            Assert.Equal([1, 2, 3], shipped.Keys.Order());
        });

        Assert.Equal(2, report.Seeds);
    }

    [Fact]
    [Trait("Run", "Medium")]
    public async Task A_service_whose_circuit_breaker_stays_open_for_six_seconds_passes()
    {
        var options = new RocketMQChaosOptions { Replay = ["CrashAtMark of call #1 in shop at saved 1"], CancellationToken = Ct };

        await RocketMQChaos.RunAsync(options, static async run =>
        {
            var open = new Stopwatch();
            var attempts = 0;
            var shop = await run.StartServiceAsync("shop", 1, static _ => Host.CreateEmptyApplicationBuilder(null).Build());
            await shop.CallAsync((_, _) =>
            {
                attempts++;
                if (attempts > 1) open.Start();
                if (open is { IsRunning: true, Elapsed.TotalSeconds: < 6 }) throw new HttpRequestException("the circuit is open");
                RocketMQCrashPoint.Mark("saved");
                return Task.CompletedTask;
            });
            await run.SettleAsync();
        });
    }

    private sealed class Shipping(ConcurrentDictionary<int, bool> shipped) : IRocketMQMessageHandler
    {
        public ValueTask<ConsumeResult> HandleAsync(RocketMQReceivedMessage message, CancellationToken cancellationToken)
        {
            shipped[message.Read<int>()] = true;
            return new(ConsumeResult.Success);
        }
    }
}
