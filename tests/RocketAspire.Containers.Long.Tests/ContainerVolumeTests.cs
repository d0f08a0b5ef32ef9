using RocketAspire.Client;
using RocketAspire.Hosting;
using RocketAspire.TestSupport.AppHosts;

namespace RocketAspire.Containers.Long.Tests;

/// <summary>Volumes that the AppHost names.</summary>
public sealed class ContainerVolumeTests
{
    private const string Topic = "Kept";

    [Fact]
    public async Task What_brokers_store_in_a_named_volume_is_there_in_the_next_run()
    {
        OurImage.Need();
        var limit = Limited(TimeSpan.FromMinutes(4));
        var volume = "rocketaspire-test-" + Guid.NewGuid().ToString("N");
        var folder = "";
        try
        {
            await RunAsync((admin, broker) =>
                admin.CreateTopicAsync(broker, new TopicConfig { TopicName = Topic, ReadQueueNums = 1, WriteQueueNums = 1 }, limit)
            );
            Assert.Equal([volume + "-broker-a", volume + "-namesrv-1"], (await OurImage.LeftAsync(volume)).Order(StringComparer.Ordinal));
            await RunAsync(async (admin, _) => Assert.NotNull(await admin.GetRouteAsync(Topic, limit)));
        }
        finally
        {
            await OurImage.RunAsync("volume", "rm", "--force", volume + "-broker-a", volume + "-namesrv-1");
            if (folder.Length > 0) Directory.Delete(folder, recursive: true);
        }

        async Task RunAsync(Func<RocketMQAdmin, string, Task> use)
        {
            await using var builder = DistributedApplicationTestingBuilder.Create(
                ["--engine", "container", "--image", OurImage.Name, "--topology", "single", "--port-offset", "auto"]
            );
            var cluster = builder.AddRocketMQ("rocketmq").WithDataVolume(volume).Resource;
            folder = cluster.DataPath;
            await using var app = await builder.StartAsync(limit);
            await app.ResourceNotifications.WaitForResourceHealthyAsync("rocketmq", limit);
            await using var connection = RocketMQConnection.Create(cluster.Topology!.NameServerList);
            await use(new RocketMQAdmin(connection), cluster.Topology.Brokers.Single().Address);
        }
    }
}
