using RocketAspire.EntityFrameworkCore.Long.Tests.Crashes;
using RocketAspire.Testing;
using RocketAspire.TestSupport;

namespace RocketAspire.Journeys.Tests;

/// <summary>The outbox and the inbox on PostgreSQL, while services, the broker and the database crash.</summary>
public sealed class OutboxJourney(PostgreSqlServer server) : IClassFixture<PostgreSqlServer>
{
    [Fact]
    public async Task Each_committed_order_takes_effect_once_although_its_services_are_killed()
    {
        var database = await server.CreateDatabaseAsync();
        await using var rocketmq = await RocketMQTestServer.StartAsync(cancellationToken: Ct);
        // So few orders may see no duplicate by chance.
        RocketMQFaults[] repeats = [RocketMQFaults.LostAnswer, RocketMQFaults.Redelivery];
        var faults = repeats.Zip(["Sales", "Packings"], (fault, topic) => rocketmq.AddFault(fault, topic)).ToList();
        var run = new CrashRun(server) { Orders = 300, Rounds = 1, PauseMs = 450 };

        await run.RunAsync(database, rocketmq.ConnectionString, async () =>
        {
            await rocketmq.Broker.KillAsync();
            await rocketmq.Broker.StartAsync(Ct);
        });

        Assert.All(faults, static fault => Assert.True(fault.HasFired));
    }
}
