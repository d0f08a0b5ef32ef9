using RocketAspire.Hosting;

namespace RocketAspire.Docs.Tests;

/// <summary>This project only compiles them.</summary>
internal static class ProductionSnippets
{
    public static void Describe(IDistributedApplicationBuilder builder)
    {
        var rocketmq = builder.AddRocketMQ("rocketmq").WithTopology("2m-2s-sync").WithRelease("5.5.0");
        var orders = rocketmq.AddTopic("orders", "Orders");
        rocketmq.AddConsumerGroup("parcels").WithSubscription(orders);
        builder.AddProject<Projects.Shop>("shop").WithReference(rocketmq).WaitFor(rocketmq);
    }

    // These need Aspire.Hosting.Docker and Aspire.Hosting.Kubernetes, which the repository doesn't reference.
    // AspireEnvironmentsTests compiles this file into an AppHost with both packages and this symbol, and runs them.
#if ASPIRE_ENVIRONMENTS
    public static void OnDocker(IDistributedApplicationBuilder builder, IResourceBuilder<RocketMQClusterResource> rocketmq)
    {
        var stage = builder.Environment.EnvironmentName.ToLowerInvariant();
        builder.AddDockerComposeEnvironment(stage == "production" ? "env" : stage).ConfigureComposeFile(file =>
        {
            foreach (var service in file.Services.Values) service.Restart = "unless-stopped";
            file.Services["api"].Ports = [stage == "production" ? "5080:8080" : "5180:8080"];
        });
        rocketmq.WithAuthentication();
    }

    public static void OnKubernetes(IDistributedApplicationBuilder builder, IResourceBuilder<RocketMQClusterResource> rocketmq)
    {
        var stage = builder.Environment.EnvironmentName.ToLowerInvariant();
        builder.AddKubernetesEnvironment("env").WithHelm(helm => helm.WithNamespace($"shop-{stage}"));
#pragma warning disable ASPIRECOMPUTE003
        builder.AddContainerRegistry("registry", "registry.example.com", "shop");
    }
#endif
}
