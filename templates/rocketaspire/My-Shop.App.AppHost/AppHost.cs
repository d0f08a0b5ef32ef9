var builder = DistributedApplication.CreateBuilder(args);

// Two masters copy each message to their slaves. As in production, they refuse topics and groups that aren't declared here.
// Production runs Apache RocketMQ 5.5.0, so the local engine uses the defaults and limits of that release.
// Its slaves copy consumer offsets only with the repair that OffsetsRepair in appsettings.json turns on, here and in production.
var rocketmq = builder.AddRocketMQ("rocketmq").WithTopology("2m-2s-sync").WithoutAutoCreation()
    .WithRelease("5.5.0").BehaveLike("5.5")
    .WithBrokerSetting("traceTopicEnable", "true");
var orders = rocketmq.AddTopic("orders", "Orders");
var shipments = rocketmq.AddTopic("shipments", "Shipments");

// Here a failing message becomes a dead letter after 40 s. Production keeps RocketMQ's 16 retries, which take almost five hours.
var retries = builder.ExecutionContext.IsRunMode ? 2 : 16;
var shipping = rocketmq.AddConsumerGroup("shipping").WithSubscription(orders).WithMaxRetries(retries);
var tracking = rocketmq.AddConsumerGroup("tracking").WithSubscription(shipments).WithMaxRetries(retries);

// With this setting, the page Trace of the console shows the path of each message.
const string Trace = "Aspire__RocketMQ__Client__EnableMessageTrace";

// The services use plain HTTP here, so Aspire needn't ask for a trusted development certificate.
builder.AddProject<Projects.My_Shop_App_Api>("api").WithoutHttpsCertificate()
    .WithEnvironment(Database("api")).WithEnvironment(Trace, "true")
    .WithReference(orders).WaitFor(orders)
    .WithReference(tracking).WaitFor(tracking)
    .WithHttpHealthCheck("/health").WithExternalHttpEndpoints()
    .OnResourceReady((api, _, _) => Console.Out.WriteLineAsync(NextStep(api.GetEndpoint("http").Url)));

builder.AddProject<Projects.My_Shop_App_Worker>("worker").WithoutHttpsCertificate()
    .WithEnvironment(Database("worker")).WithEnvironment(Trace, "true")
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
