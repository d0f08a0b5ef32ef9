using RocketAspire.Client;
using RocketAspire.Clusters.Topology;
using RocketAspire.TestSupport;
using RocketAspire.TestSupport.Load;

namespace RocketAspire.NodeProcesses.Long.Tests;

/// <summary>Clusters that ask for accounts, or speak TLS only: nodes replicate, and only clients with the right means get in.</summary>
public sealed class ProtectedClusterTests(ClusterPool pool) : ClusterTests(pool, TimeSpan.FromMinutes(3))
{
    private const string Topic = "Protected";
    private const string TlsMode = "tls.server.mode";
    private const string Enforcing = "enforcing";

    private static readonly AclCredentials Tools = new("the-tools", "a secret of the tools");

    [Fact]
    public async Task Brokers_that_ask_for_accounts_replicate_by_that_of_the_tools_and_refuse_other_clients()
    {
        using var home = new TemporaryFolder();
        var conf = Directory.CreateDirectory(home["conf"]).FullName;
        var accounts = $"accounts:\n  - accessKey: {Tools.AccessKey}\n    secretKey: {Tools.SecretKey}\n    admin: true\n";
        await File.WriteAllTextAsync(Path.Combine(conf, "plain_acl.yml"), accounts, Ct);
        await File.WriteAllTextAsync(Path.Combine(conf, "tools.yml"), $"accessKey: {Tools.AccessKey}\nsecretKey: {Tools.SecretKey}\n", Ct);
        var cluster = await StartAsync(new ClusterSetup("2m-2s-sync")
        {
            Settings = [Set("aclEnable", "true"), Set("rocketmqHome", home.Path)],
            Credentials = Tools,
        });
        await ReplicatesAsync(cluster);
        await RefusesStrangersAsync(cluster, "No accessKey is configured");
    }

    [Fact]
    public async Task Brokers_that_keep_users_replicate_by_the_account_between_them_and_refuse_other_clients()
    {
        var nodes = $$"""{"accessKey":"{{Tools.AccessKey}}","secretKey":"{{Tools.SecretKey}}"}""";
        var cluster = await StartAsync(new ClusterSetup("dledger")
        {
            Settings =
            [
                Set("authenticationEnabled", "true"), Set("authorizationEnabled", "true"),
                Set("innerClientAuthenticationCredentials", nodes),
            ],
            Credentials = Tools,
        });
        await ReplicatesAsync(cluster);
        await RefusesStrangersAsync(cluster, "username cannot be null");
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Brokers_that_speak_TLS_only_replicate_and_close_plain_connections(bool nameServersToo)
    {
        var cluster = await StartAsync(new ClusterSetup("2m-2s-sync")
        {
            Settings = [Set(TlsMode, Enforcing)],
            NameServerSettings = nameServersToo ? [new(TlsMode, Enforcing)] : [],
            Tls = TlsClient.TrustingAll,
        });
        await ReplicatesAsync(cluster);

        await using var plain = new RocketMQConnection(cluster.Client with { Tls = null });
        var master = cluster.Broker("broker-a").Address;
        // Closed at its first byte.
        await Assert.ThrowsAnyAsync<RemotingSendException>(() => new RocketMQAdmin(plain).GetBrokerRuntimeInfoAsync(master, Ct));

        var message = new RocketMQMessage(Topic, "by a producer"u8.ToArray());
        var producers = new RocketMQProducerOptions { NameServers = cluster.Topology.NameServerList, Group = "protected" };
        await using var producer = await RocketMQProducer.StartAsync(producers with { Tls = TlsClient.TrustingAll }, Ct);
        Assert.True((await producer.SendAsync(message, Ct)).IsAcknowledged);
        await using var plainProducer = await RocketMQProducer.StartAsync(producers, Ct);
        var refused = await Assert.ThrowsAnyAsync<RocketMQException>(() => plainProducer.SendAsync(message, Ct).AsTask());
        Assert.Contains("TLS", refused.Advice);
    }

    private static BrokerSetting Set(string key, string value) => new(null, key, value);

    /// <summary>A message to each group is acknowledged, and comes to each of the group's nodes with its topic.</summary>
    private async Task ReplicatesAsync(TestCluster cluster)
    {
        await cluster.Admin.CreateOnMastersAsync(Topic, 1, Ct);
        foreach (var (group, data) in (await cluster.Admin.GetClusterInfoAsync(Ct)).BrokerAddrTable)
        {
            var message = new RocketMQMessage { Topic = Topic, Body = "hello"u8.ToArray() };
            var queue = new MessageQueue(Topic, group, 0);
            var sent = await new MessageSender(cluster.Connection).SendAsync(data.BrokerAddrs[0], queue, message, Ct);
            Assert.Equal(SendStatus.Ok, sent.Status);
        }

        foreach (var node in cluster.Topology.Brokers)
            await Eventually.TrueAsync($"{node.Name} to have the message", async () => await MaxOffsetAsync(cluster, node.Address) == 1);
    }

    /// <summary>-1 while the broker doesn't know the topic.</summary>
    private async Task<long> MaxOffsetAsync(TestCluster cluster, string address)
    {
        try
        {
            return await cluster.Admin.GetMaxOffsetAsync(address, Topic, 0, Ct);
        }
        catch (RocketMQException)
        {
            return -1;
        }
    }

    private async Task RefusesStrangersAsync(TestCluster cluster, string why)
    {
        await using var stranger = new RocketMQConnection(cluster.Client with { Credentials = null });
        var (admin, sender) = (new RocketMQAdmin(stranger), new MessageSender(stranger));
        var topic = new TopicConfig { TopicName = "Strange", ReadQueueNums = 1, WriteQueueNums = 1, Perm = PermName.ReadWrite };
        var message = new RocketMQMessage { Topic = Topic, Body = "strange"u8.ToArray() };
        foreach (var broker in cluster.Topology.Brokers)
        {
            var refused = await Assert.ThrowsAnyAsync<RocketMQException>(() => admin.CreateTopicAsync(broker.Address, topic, Ct));
            Assert.Contains(why, refused.Message, StringComparison.Ordinal);
            var queue = new MessageQueue(Topic, broker.BrokerName, 0);
            refused = await Assert.ThrowsAnyAsync<RocketMQException>(() => sender.SendAsync(broker.Address, queue, message, Ct).AsTask());
            Assert.Contains(why, refused.Message, StringComparison.Ordinal);
        }
    }
}
