using RocketAspire.TestSupport;

namespace RocketAspire.EntityFrameworkCore.Long.Tests.Crashes;

/// <summary>Outbox and inbox through crashes, on Apache RocketMQ. A journey does the same on the embedded engine.</summary>
public sealed class ApacheCrashTests(PostgreSqlServer server) : IClassFixture<PostgreSqlServer>
{
    [Fact(Explicit = true)]
    public async Task Each_of_20000_committed_orders_takes_effect_once_on_Apache_RocketMQ()
    {
        var distribution = Environment.GetEnvironmentVariable("ROCKETMQ_HOME");
        Assert.SkipWhen(string.IsNullOrEmpty(distribution), "ROCKETMQ_HOME names no unpacked RocketMQ");
        var database = await server.CreateDatabaseAsync();
        await using var apache = new ApacheNodes(distribution);
        await apache.StartAsync();
        var run = new CrashRun(server) { Orders = 20_000, Rounds = 3, PauseMs = 50 };
        await run.RunAsync(database, apache.NameServer, apache.RestartBrokerAsync);
    }
}
