using RocketAspire.Hosting.Lifetime;
using RocketAspire.TestSupport;

namespace RocketAspire.Hosting.Tests;

public sealed class ServiceStopTests
{
    [Fact]
    public void Only_services_that_depend_on_kept_data_and_end_with_the_AppHost_stop_first()
    {
        using var folder = new TemporaryFolder();
        var builder = DistributedApplicationTestingBuilder.Create();
        var kept = builder.AddRocketMQ("kept").WithDataPath(folder.Path);
        var alias = builder.AddConnectionString("alias", ReferenceExpression.Create($"{kept}"));
        Service("consumer").WithReference(kept.AddConsumerGroup("parcels").WithSubscription(kept.AddTopic("orders", "Orders")));
        Service("waiter").WaitFor(kept);
        Service("indirect").WithReference(alias);
        Service("of-proxy").WithEnvironment("PROXY", kept.Resource.Proxy!);
        Service("persistent").WithReference(kept).WithLifetime(ContainerLifetime.Persistent);
        Service("of-temporary").WithReference(builder.AddRocketMQ("temporary"));
        Service("database");
        using var app = builder.Build();

        var names = ServiceStop.ServicesOf(builder.Resources).Select(static service => service.Name);

        Assert.Equal(["consumer", "indirect", "of-proxy", "waiter"], names.Order(StringComparer.Ordinal));

        IResourceBuilder<ContainerResource> Service(string name) => builder.AddContainer(name, "image");
    }
}
