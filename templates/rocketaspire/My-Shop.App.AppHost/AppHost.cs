var builder = DistributedApplication.CreateBuilder(args);

// Three brokers elect a leader. As in production, they refuse topics and groups that aren't declared here.
// Production runs Apache RocketMQ 5.3.3, so the local engine uses the defaults and limits of that release.
var rocketmq = builder.AddRocketMQ("rocketmq").WithDLedger("broker-a", nodes: 3).WithoutAutoCreation()
    .WithRelease("5.3.3").BehaveLike("5.3");
var orders = rocketmq.AddTopic("orders", "Orders");
var shipments = rocketmq.AddTopic("shipments", "Shipments");
var shipping = rocketmq.AddConsumerGroup("shipping").WithSubscription(orders);
var tracking = rocketmq.AddConsumerGroup("tracking").WithSubscription(shipments);

builder.AddProject<Projects.My_Shop_App_Api>("api")
    .WithEnvironment(Database("api"))
    .WithReference(orders).WaitFor(orders)
    .WithReference(tracking).WaitFor(tracking)
    .WithHttpHealthCheck("/health")
    .OnResourceReady((api, _, _) => Console.Out.WriteLineAsync(NextStep(api.GetEndpoint("http").Url)));

builder.AddProject<Projects.My_Shop_App_Worker>("worker")
    .WithEnvironment(Database("worker"))
    .WithReference(shipping).WaitFor(shipping)
    .WithReference(shipments).WaitFor(shipments);

builder.Build().Run();

// To use PostgreSQL, set ConnectionStrings:api and ConnectionStrings:worker. The default is a SQLite file in the cluster's data folder.
// A published service gets its connection string as a parameter, because a file would be lost with its container.
Action<EnvironmentCallbackContext> Database(string service)
{
    var published = builder.ExecutionContext.IsPublishMode ? builder.AddParameter($"{service}-database", secret: true).Resource : null;
    return context => context.EnvironmentVariables["ConnectionStrings__database"] = (object?)published
        ?? builder.Configuration[$"ConnectionStrings:{service}"]
        ?? $"Data Source=\"{Path.Combine(rocketmq.Resource.DataPath, service)}.db\"";
}

static string NextStep(string api) => $$"""

    next: place an order in another terminal, with bash or with PowerShell:
              curl {{api}}/orders -H 'Content-Type: application/json' -d '{"id":1,"item":"lamp"}'
              Invoke-RestMethod {{api}}/orders -Method Post -ContentType application/json -Body '{"id":1,"item":"lamp"}'
          see its state at {{api}}/orders/1, and its trace in the dashboard; Ctrl+C stops everything

    """;
