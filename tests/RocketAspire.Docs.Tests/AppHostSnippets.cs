using RocketAspire.Client;
using RocketAspire.Hosting;
using RocketAspire.Hosting.Publishing;

namespace RocketAspire.Docs.Tests
{
    /// <summary>Compiled, never run.</summary>
    internal static class AppHostSnippets
    {
        public static void Compose(IDistributedApplicationBuilder builder)
        {
            var rocketmq = builder.AddRocketMQ("rocketmq").WithMasterSlave(groups: 2, slavesPerMaster: 1, Replication.Sync);
            builder.AddProject<Projects.Shop>("shop").WithReference(rocketmq).WaitFor(rocketmq);
        }

        public static void Production(IDistributedApplicationBuilder builder)
        {
            builder.AddRocketMQ("rocketmq").WithNameServers(3).WithController("broker-a", nodes: 3).WithController("broker-b", nodes: 3);
        }

        public static void Declare(IDistributedApplicationBuilder builder)
        {
            var rocketmq = builder.AddRocketMQ("rocketmq").WithoutAutoCreation();
            var orders = rocketmq.AddTopic("orders", "Orders").WithQueues(8).WithKind(TopicKind.Fifo);
            var parcels = rocketmq.AddConsumerGroup("parcels").WithSubscription(orders, "paid").WithOrderedDelivery().WithMaxRetries(5);
            builder.AddProject<Projects.Shop>("shop").WithReference(orders).WaitFor(orders).WithReference(parcels).WaitFor(parcels);
        }

        public static void Protect(IDistributedApplicationBuilder builder)
        {
            var rocketmq = builder.AddRocketMQ("rocketmq").WithAuthentication();
        }

        public static void Choose(IDistributedApplicationBuilder builder)
        {
            builder.AddRocketMQ("rocketmq").RunAsContainer(tag: "5.3.3").WithProxy().WithApacheDashboard();
            builder.AddRocketMQ("rocketmq").AsExisting(
                builder.AddParameter("name-servers"), builder.AddParameter("access-key"), builder.AddParameter("secret-key", secret: true));
        }

        public static void Publish(IResourceBuilder<RocketMQClusterResource> rocketmq)
        {
            rocketmq.WithRelease("5.5.0").PublishAs(PublishTarget.Hosts, "10.0.0.1", "10.0.0.2");
        }

        public static void Adopt(IDistributedApplicationBuilder builder)
        {
            var rocketmq = builder.AddRocketMQ("rocketmq")
                .WithNameServers(2)
                .WithMasterSlaveGroup("broker-a", slaves: 1, Replication.Sync)
                .WithMasterSlaveGroup("broker-b", slaves: 1, Replication.Sync)
                .WithBrokerSetting("maxMessageSize", "65536")
                .WithRelease("5.3.3")
                .PublishWithResources(heap: "-Xms8g -Xmx8g -XX:MaxDirectMemorySize=15g")
                .PublishAs(PublishTarget.Hosts, "10.0.0.1", "10.0.0.2");

            rocketmq.WithBrokerSetting("fileReservedTime", "168"); // keep messages for seven days

            rocketmq.WithMasterSlave(groups: 3, slavesPerMaster: 1, Replication.Sync); // was 2

            rocketmq.WithDLedger("broker-c", nodes: 3).PublishAs(PublishTarget.Hosts, "10.0.0.1", "10.0.0.2", "10.0.0.3");

            rocketmq.WithRelease("5.5.0")
                .PublishOnHost("broker-a-s", "10.0.0.2")
                .PublishWithResources(heap: "-Xms4g -Xmx4g", brokerCpus: 4);

            rocketmq.WithBrokerSetting("tls.server.mode", "enforcing")
                .WithBrokerSetting("tls.server.certPath", "certificates/server.crt")
                .WithBrokerSetting("tls.server.keyPath", "certificates/server.key");
        }

        public static void Run(string[] args)
        {
            var builder = DistributedApplication.CreateBuilder(args);
            builder.AddRocketMQ("rocketmq");
            builder.Build().Run();
        }

        public static async Task<int> RunAsync(string[] args)
        {
            return await RocketMQAppHost.RunAsync(args, builder => builder.AddRocketMQ("rocketmq"));
        }

        public static int OwnHost(string[] args)
        {
            if (!RocketMQAppHost.TryPrepare(args, out var options)) return Environment.ExitCode;
            var builder = DistributedApplication.CreateBuilder(options);
            builder.AddRocketMQ("rocketmq");
            builder.Build().Run();
            return Environment.ExitCode;
        }

        public static async Task BreakAsync(DistributedApplication app, RocketMQClusterResource cluster)
        {
            await app.ResourceCommands.ExecuteCommandAsync("broker-a", "kill");
            await cluster.Nodes.Single(n => n.Name == "broker-b").Faults!.SlowDiskAsync(TimeSpan.FromMilliseconds(50));
        }
    }
}

namespace Projects
{
    /// <summary>What the SDK makes of a referenced project.</summary>
    internal sealed class Shop : IProjectMetadata
    {
        public string ProjectPath => "Shop.csproj";
    }
}
