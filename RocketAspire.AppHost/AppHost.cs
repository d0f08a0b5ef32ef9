using RocketAspire.AppHost;
using RocketAspire.Hosting;

// Exit here after a command such as --help or --lint, or if a setting is invalid. To list all switches, use dotnet run -- --help.
if (!RocketMQAppHost.TryPrepare(args, out var options)) return Environment.ExitCode;

var builder = DistributedApplication.CreateBuilder(options);

// Add the cluster. By default, it has two name servers and two masters, and each master replicates synchronously to one slave.
// Configure it here (WithMasterSlave, WithNameServers, WithBrokerSetting, WithDataPath) or with command-line switches.
var rocketmq = builder.AddRocketMQ("rocketmq");

// With --sample, also start the order services. OrderSample.cs shows how to connect your own services.
rocketmq.WithSample(OrderSample.Add);

builder.Build().Run();
return Environment.ExitCode;
