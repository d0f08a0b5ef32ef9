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

        var notifier = AddService(rocketmq, "order-notifier", "OrderNotifier", firstPort + 2)
            .WithReference(notifiers).WaitFor(notifiers);
        var worker = AddService(rocketmq, "order-worker", "OrderWorker", firstPort + 1)
            .WithReference(workers).WaitFor(workers).WithReference(notices).WaitFor(notices);
        AddService(rocketmq, "order-api", "OrderApi", firstPort)
            .WithReference(orders).WaitFor(orders).WithReference(payments).WaitFor(payments)
            .WithReference(worker).WithReference(notifier)
            .WithEnvironment("Orders__PerSecond", rocketmq.ApplicationBuilder.Configuration["Orders:PerSecond"] ?? "10");
    }

    private static IResourceBuilder<ProjectResource> AddService(
        IResourceBuilder<RocketMQClusterResource> rocketmq, string name, string project, int port)
    {
        var app = rocketmq.ApplicationBuilder;
        // In your own AppHost, use a project reference. This one uses a path, so that it restores EF Core only when you run the sample.
        return app.AddProject(name, $"../samples/{project}/{project}.csproj")
            // Let the console show the path of each message.
            .WithEnvironment("Aspire__RocketMQ__Client__EnableMessageTrace", "true")
            .WithHttpEndpoint(port, isProxied: false).WithHttpHealthCheck("/health")
            // To use PostgreSQL, set a connection string named after the service. The default is SQLite in the cluster's data folder.
            .WithEnvironment("ConnectionStrings__database", app.Configuration[$"ConnectionStrings:{name}"] ?? "")
            .WithEnvironment(context => context.EnvironmentVariables["Orders__Store"] = Path.Combine(rocketmq.Resource.DataPath, name));
    }
}
