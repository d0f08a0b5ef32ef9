using RocketAspire.Hosting;

namespace RocketAspire.Docs.Tests;

/// <summary>Compiled, never run.</summary>
internal static class ProductionSnippets
{
    public static void Describe(IDistributedApplicationBuilder builder)
    {
        var rocketmq = builder.AddRocketMQ("rocketmq")
            .WithNameServers(3)
            .WithController("broker-a", nodes: 3)
            .WithRelease("5.3.3")
            .WithAuthentication();
        var orders = rocketmq.AddTopic("orders", "Orders");
        rocketmq.AddConsumerGroup("parcels").WithSubscription(orders);
        builder.AddProject<Projects.Shop>("shop").WithReference(rocketmq).WaitFor(rocketmq);
    }
}
