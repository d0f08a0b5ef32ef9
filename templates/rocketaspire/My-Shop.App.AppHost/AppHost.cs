using My_Shop.App.AppHost;

var builder = DistributedApplication.CreateBuilder(args);

// Two masters copy each message to their slaves. As in production, they refuse topics and groups that aren't declared here.
// Production runs Apache RocketMQ 5.5.0, so the local engine uses the defaults and limits of that release.
var rocketmq = builder.AddRocketMQ("rocketmq").WithTopology("2m-2s-sync").WithoutAutoCreation()
    .WithRelease("5.5.0").BehaveLike("5.5")
    .WithBrokerSetting("traceTopicEnable", "true");
var orders = rocketmq.AddTopic("orders", "Orders");
var shipments = rocketmq.AddTopic("shipments", "Shipments");

// Here a failing message becomes a dead letter after 40 s. Production keeps RocketMQ's 16 retries, which take almost five hours.
var retries = builder.ExecutionContext.IsRunMode ? 2 : 16;
var shipping = rocketmq.AddConsumerGroup("shipping").WithSubscription(orders).WithMaxRetries(retries);
var tracking = rocketmq.AddConsumerGroup("tracking").WithSubscription(shipments).WithMaxRetries(retries);

builder.AddService<Projects.My_Shop_App_Api>("api").WithDatabase(rocketmq)
    .WithReference(orders).WaitFor(orders)
    .WithReference(tracking).WaitFor(tracking)
    .WithHttpHealthCheck("/health").WithExternalHttpEndpoints().WithNextStep();

builder.AddService<Projects.My_Shop_App_Worker>("worker").WithDatabase(rocketmq)
    .WithReference(shipping).WaitFor(shipping)
    .WithReference(shipments).WaitFor(shipments);

builder.Build().Run();
