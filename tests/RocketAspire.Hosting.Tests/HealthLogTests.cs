using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Logging;
using RocketAspire.Hosting.Workarounds;
using RocketAspire.TestSupport;

namespace RocketAspire.Hosting.Tests;

public sealed class HealthLogTests
{
    [Fact]
    public async Task Without_a_dashboard_only_the_users_checks_log_their_failures()
    {
        using var logs = new CollectedLogs();
        var builder = DistributedApplication.CreateBuilder(new DistributedApplicationOptions { Args = [], DisableDashboard = true });
        builder.Services.AddSingleton<ILoggerFactory>(logs);
        foreach (var name in (string[])["shop", "bank"])
        {
            var checks = builder.AddRocketMQ(name).Resource.HealthChecks;
            var check = new CurrentHealth(static () => HealthCheckResult.Degraded("a node is down"), static () => false);
            builder.Services.Configure<HealthCheckServiceOptions>(all => checks.Add(all, new ContainerResource($"my-{name}"), check));
        }

        builder.Services.AddHealthChecks().AddCheck("my-database", static () => HealthCheckResult.Unhealthy("no database"), ["rocketmq"]);
        await using var app = builder.Build();
        logs.Clear();

        var report = await app.Services.GetRequiredService<HealthCheckService>()
            .CheckHealthAsync(static one => one.Name.StartsWith("my-", StringComparison.Ordinal), TestContext.Current.CancellationToken);

        Assert.Equal(
            ["a node is down", "a node is down", "no database"], report.Entries.Select(static one => one.Value.Description).Order());
        Assert.Contains("no database", Assert.Single(logs.Warnings), StringComparison.Ordinal);
    }
}
