using Microsoft.Extensions.Diagnostics.HealthChecks;
using RocketAspire.Hosting;
using RocketAspire.TestSupport.AppHosts;

namespace RocketAspire.AppHost.Long.Tests;

public sealed class DashboardTests
{
    private readonly CancellationToken _limit = Limited(TimeSpan.FromMinutes(2));

    [Fact]
    public async Task A_broker_shows_its_role_and_whether_it_was_isolated_paused_or_killed()
    {
        await using var builder = DistributedApplicationTestingBuilder.Create(
            "--port-offset", "auto", "--console", "false", "--proxy", "false");
        builder.AddRocketMQ("rocketmq").WithNameServers(1).WithMasterSlave(1, 1, Replication.Async);
        await using var app = await builder.StartAsync(_limit);
        await HealthyAsync();
        await ShownAsync(KnownResourceStates.Running, null);

        // A master that lacks only its slave still takes messages.
        await RunAsync("isolate", new InteractionInput { Name = "from", InputType = InputType.Text, Value = "broker-a-s" });
        Assert.True(app.ResourceNotifications.TryGetCurrentState("rocketmq", out var cluster));
        Assert.Equal(HealthStatus.Degraded, cluster.Snapshot.HealthStatus);
        Assert.Equal("broker-a", (await app.GetRocketMQ("rocketmq").GetLeaderAsync("broker-a", _limit)).Name);
        await RunAsync("heal");

        await RunAsync("isolate");
        await ShownAsync("Isolated", "isolated from its group; isolated from the name servers (Heal ends it)");
        await RunAsync("heal");
        await HealthyAsync();

        await RunAsync("pause");
        await ShownAsync("Paused", "paused: its connections stay open and fall silent (Resume ends it)");
        await app.ResourceNotifications.WaitForResourceAsync(
            "rocketmq",
            static e => e.Snapshot.HealthReports.Any(static r =>
                r.Description?.Contains("broker-a: paused", StringComparison.Ordinal) is true),
            _limit
        );
        await RunAsync("resume");
        await HealthyAsync();

        await RunAsync("kill");
        await ShownAsync(KnownResourceStates.Exited, "killed by the command Kill");
        await RunAsync(KnownResourceCommands.StartCommand);
        await HealthyAsync();
        await ShownAsync(KnownResourceStates.Running, null);

        Task HealthyAsync() => Task.WhenAll(
            ((string[])["broker-a", "rocketmq"]).Select(name => app.ResourceNotifications.WaitForResourceHealthyAsync(name, _limit))
        );

        async Task RunAsync(string command, params InteractionInput[] arguments)
        {
            var result = await app.ResourceCommands.ExecuteCommandAsync("broker-a", command, new(arguments), _limit);
            Assert.True(result.Success, result.Message);
        }

        Task ShownAsync(string state, string? fault) => app.ResourceNotifications.WaitForResourceAsync(
            "broker-a",
            e => e.Snapshot.State?.Text == state && Property(e, "rocketmq.fault") == fault
                && Property(e, "rocketmq.role") == "ASYNC_MASTER",
            _limit
        );
    }

    private static string? Property(ResourceEvent e, string name) =>
        e.Snapshot.Properties.FirstOrDefault(p => p.Name == name)?.Value as string;
}
