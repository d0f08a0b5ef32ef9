using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using RocketAspire.Client;
using RocketAspire.TestSupport;

namespace RocketAspire.Cap.Tests;

public sealed class ConfigurationTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task The_transport_reads_the_sections_except_what_code_sets_and_how_a_group_consumes(int calls)
    {
        using var logs = new CollectedLogs();
        string[] keys =
        [
            "ConnectionString=127.0.0.1:9", "QueuesPerBroker=2", "CreateTopics=false", "rocketmq:CombineSends=false", "SendTimeout=0:0:7",
            "PullBatchSize=5", "MaxReconsumeTimes=1", "Group=parcels", "CreateTopic=false",
        ];
        var configuration = new ConfigurationBuilder().AddCommandLine([.. keys.Select(static key => "Aspire:RocketMQ:Client:" + key)]);
        var collection = new ServiceCollection().AddSingleton<ILoggerFactory>(logs).AddSingleton<IConfiguration>(configuration.Build());
        collection.AddCap(cap =>
        {
            cap.UseRocketMQ("rocketmq", static transport => transport.CreateTopics = true);
            if (calls > 1) cap.UseRocketMQ("rocketmq");
        });
        await using var services = collection.BuildServiceProvider();

        Assert.True(services.GetRequiredService<IOptions<RocketMQCapOptions>>().Value is { QueuesPerBroker: 2, CreateTopics: true });
        var producer = services.GetRequiredService<SharedProducer>().Options;
        Assert.True(producer is { CombineSends: false, SendTimeout.Seconds: 7, NewTopicQueues: 2, Group: not "parcels" });
        var consumer = CapKeys.Configure(services, CapKeys.Consumer, new RocketMQConsumerOptions { Group = "cap" }, null);
        Assert.True(consumer is { PullBatchSize: 5, MaxReconsumeTimes: null, Group: "cap" });
        Assert.EndsWith("name is CreateTopics", Assert.Single(logs.Warnings), StringComparison.Ordinal);
    }
}
