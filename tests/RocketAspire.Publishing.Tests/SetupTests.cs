using RocketAspire.Client;
using RocketAspire.Hosting;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Testing;

namespace RocketAspire.Publishing.Tests;

public sealed class SetupTests : SetupCase
{
    [Fact]
    public async Task Only_declared_values_change_and_a_topic_that_a_restart_has_closed_keeps_its_mark_and_its_permission()
    {
        await using var server = await RocketMQTestServer.StartAsync(new() { Masters = 2 }, Ct);
        var admin = server.Admin;
        var old = new TopicConfig { TopicName = "Orders", ReadQueueNums = 8, WriteQueueNums = 8, Perm = PermName.Read, Order = true };
        await admin.Topics.CreateOrUpdateAsync(server.Broker.Address, old, Ct);
        var closed = new TopicConfig { TopicName = "Closed", Perm = PermName.Read, TopicSysFlag = 1 << 17 };
        await admin.Topics.CreateOrUpdateAsync(server.Broker.Address, closed, Ct);
        var paused = new SubscriptionGroupConfig { GroupName = "billing", ConsumeEnable = false, RetryMaxTimes = 3, RetryQueueNums = 2 };
        await admin.Groups.CreateOrUpdateAsync(paused, ["broker-a"], Ct);
        await PublishAsync(server, static cluster =>
        {
            cluster.AddTopic("Orders").WithQueues(2).WithKind(TopicKind.Fifo);
            cluster.AddConsumerGroup("billing").WithOrderedDelivery();
            cluster.AddTopic("Closed");
        });

        await RunAsync();
        var orders = (await admin.Topics.ListAsync(Ct)).Single(static one => one.Name == "Orders").Configs;
        var wanted = old with { WriteQueueNums = 2, Attributes = new() { [TopicAttributes.MessageType] = "FIFO" } };
        Assert.Equal([wanted, wanted with { ReadQueueNums = 2 }], [orders["broker-a"], orders["broker-b"]]);
        var billing = (await admin.Groups.ListAsync(Ct)).Single(static one => one.Name == "billing").Configs.Values;
        Assert.Equal([(false, 3, 2, true), (false, 3, 2, true)],
            billing.Select(static one => (one.ConsumeEnable, one.RetryMaxTimes, one.RetryQueueNums, one.ConsumeMessageOrderly)));
        var ofClosed = (await admin.Topics.ListAsync(Ct)).Single(static one => one.Name == "Closed").Configs;
        Assert.Equal([closed, new() { TopicName = "Closed" }], [ofClosed["broker-a"], ofClosed["broker-b"]]);
    }

    [Fact]
    public async Task A_drained_group_stays_closed_and_passes_its_topics_on_as_they_were()
    {
        await using var server = await RocketMQTestServer.StartAsync(new() { Masters = 2 }, Ct);
        var closed = new TopicConfig { TopicName = "Orders", Perm = PermName.Read, TopicSysFlag = 1 << 16 };
        await server.Admin.Topics.CreateOrUpdateAsync(server.Broker.Address, closed, Ct);
        await server.Admin.Topics.CreateOrUpdateAsync(server.Broker.Address, new() { TopicName = "RocketAspireDrained" }, Ct);
        await PublishAsync(server, static cluster => _ = (cluster.AddTopic("Orders"), cluster.AddTopic("Later")));

        await RunAsync();
        var topics = (await server.Admin.Topics.ListAsync(Ct)).ToDictionary(static one => one.Name, static one => one.Configs);
        Assert.Equal([closed, new() { TopicName = "Orders" }], [topics["Orders"]["broker-a"], topics["Orders"]["broker-b"]]);
        Assert.Equal(["broker-b"], topics["Later"].Keys);
    }
}
