using Microsoft.Extensions.DependencyInjection;
using RocketAspire.Hosting;

namespace RocketAspire.AppHost.Long.Tests;

/// <summary>The AppHost end to end, as a test of one's own application would use it.</summary>
public sealed class ClusterTests
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(1);

    [Fact]
    public async Task A_folder_that_cannot_be_used_is_reported_and_does_not_end_the_process_of_a_test()
    {
        await using var builder = await DistributedApplicationTestingBuilder.CreateAsync<Projects.RocketAspire_AppHost>(
            ["--data-path", typeof(ClusterTests).Assembly.Location, "--port-offset", "auto"], Limited());
        await using var app = await builder.BuildAsync(Limited());
        await app.StartAsync(Limited());
        await app.ResourceNotifications.WaitForResourceAsync("rocketmq", KnownResourceStates.FailedToStart, Limited());
        var cluster = builder.Resources.OfType<RocketMQClusterResource>().Single();
        var log = app.Services.GetRequiredService<ResourceLoggerService>().WatchAsync(cluster).SelectMany(static lines => lines);
        var report = await log.FirstAsync(static line => line.Content.Contains("can't start", StringComparison.Ordinal), Limited());
        Assert.Contains($"{typeof(ClusterTests).Assembly.Location}: can't be used", report.Content, StringComparison.Ordinal);
        Assert.True(cluster.IsDataTemporary);
    }

    private static CancellationToken Limited()
    {
        var source = CancellationTokenSource.CreateLinkedTokenSource(TestContext.Current.CancellationToken);
        source.CancelAfter(Limit);
        return source.Token;
    }
}
