using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using RocketAspire.Client;
using RocketAspire.Hosting;

namespace RocketAspire.AppHost;

/// <summary>Adds the sample's three services: an API, a worker and a notifier. Each shows its counters at <c>/stats</c>.</summary>
internal static class OrderSample
{
    public static void Add(IResourceBuilder<RocketMQClusterResource> rocketmq, int firstPort)
    {
        // Check open transactions every 3 s, so that the counters recover quickly after a kill.
        rocketmq.WithBrokerSetting("transactionCheckInterval", "3000").WithBrokerSetting("traceTopicEnable", "true");
        var orders = rocketmq.AddTopic("orders", "Orders").WithKind(TopicKind.Fifo);
        var payments = rocketmq.AddTopic("payments", "OrderPayments").WithKind(TopicKind.Transaction);
        var notices = rocketmq.AddTopic("notices", "OrderNotices").WithKind(TopicKind.Delay);
        var workers = rocketmq.AddConsumerGroup("workers", "order-worker")
            .WithSubscription(orders).WithSubscription(payments).WithOrderedDelivery();
        var notifiers = rocketmq.AddConsumerGroup("notifiers", "order-notifier").WithSubscription(notices);

        // Without the dashboard, Aspire would log a stack for each health check of a service that is still starting.
        rocketmq.ApplicationBuilder.Services.AddLogging(
            static logging => logging.AddFilter("Microsoft.Extensions.Diagnostics.HealthChecks", LogLevel.None));
        var notifier = AddService<Notifier>(rocketmq, "order-notifier", firstPort + 2)
            .WithReference(notifiers).WaitFor(notifiers);
        var worker = AddService<Worker>(rocketmq, "order-worker", firstPort + 1)
            .WithReference(workers).WaitFor(workers).WithReference(notices).WaitFor(notices);
        AddService<Api>(rocketmq, "order-api", firstPort)
            .WithReference(orders).WaitFor(orders).WithReference(payments).WaitFor(payments)
            .WithReference(worker).WithReference(notifier)
            .WithEnvironment("Orders__PerSecond", rocketmq.ApplicationBuilder.Configuration["Orders:PerSecond"] ?? "10");
    }

    private static IResourceBuilder<ProjectResource> AddService<TProject>(
        IResourceBuilder<RocketMQClusterResource> rocketmq, string name, int port)
        where TProject : IProjectMetadata, new()
    {
        var app = rocketmq.ApplicationBuilder;
        return app.AddProject<TProject>(name)
            // The services use plain HTTP, so Aspire needn't ask for a trusted development certificate.
            .WithoutHttpsCertificate()
            // Let the console show the path of each message.
            .WithEnvironment("Aspire__RocketMQ__Client__EnableMessageTrace", "true")
            .WithHttpEndpoint(port, isProxied: false).WithHttpHealthCheck("/health")
            // To use PostgreSQL, set a connection string named after the service. The default is SQLite in the cluster's data folder.
            .WithEnvironment("ConnectionStrings__database", app.Configuration[$"ConnectionStrings:{name}"] ?? "")
            .WithEnvironment(context => context.EnvironmentVariables["Orders__Store"] = Path.Combine(rocketmq.Resource.DataPath, name));
    }

    // In your own AppHost, add a project reference, and Aspire generates such a class. This AppHost has no references to the services,
    // so that it restores EF Core only when you run the sample.
    private abstract class Project(string name) : IProjectMetadata
    {
        public string ProjectPath => Path.GetFullPath($"../samples/{name}/{name}.csproj", Projects.RocketAspire_AppHost.ProjectPath);

        // WithSample builds the services one after the other, because they share references.
        public bool SuppressBuild => true;
    }

    private sealed class Api() : Project("OrderApi");

    private sealed class Worker() : Project("OrderWorker");

    private sealed class Notifier() : Project("OrderNotifier");
}
