using RocketAspire.Hosting;
using RocketAspire.TestSupport.AppHosts;

namespace RocketAspire.AppHost.Long.Tests;

public sealed class ClusterTests
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(1);

    [Fact]
    public async Task A_folder_that_cannot_be_used_is_reported_and_does_not_end_the_process_of_a_test()
    {
        await using var builder = await DistributedApplicationTestingBuilder.CreateAsync<Projects.RocketAspire_AppHost>(
            ["--data-path", typeof(ClusterTests).Assembly.Location, "--port-offset", "auto"], Limited(Limit));
        await using var app = await builder.StartAsync(Limited(Limit));
        await app.ResourceNotifications.WaitForResourceAsync("rocketmq", KnownResourceStates.FailedToStart, Limited(Limit));
        var cluster = builder.Resources.OfType<RocketMQClusterResource>().Single();
        var log = await app.LogsAsync(cluster, "can't start", Limited(Limit));
        var report = log.First(static line => line.Contains("can't start", StringComparison.Ordinal));
        Assert.Contains($"{typeof(ClusterTests).Assembly.Location}: can't be used", report, StringComparison.Ordinal);
        Assert.True(cluster.IsDataTemporary);
    }
}
