using RocketAspire.Client.Tests.Scripted;
using RocketAspire.TestSupport;

namespace RocketAspire.Client.Tests;

/// <summary>Addresses, namespaces and traces as managed services want them.</summary>
public sealed class ManagedServiceTests
{
    [Theory]
    [InlineData("http://MQ_INST_123_Ab9.region.example:8080", "MQ_INST_123_Ab9.region.example:8080", "MQ_INST_123_Ab9")]
    [InlineData("MQ_INST_123_Ab9.region.example:80", "MQ_INST_123_Ab9.region.example:80", "MQ_INST_123_Ab9")]
    [InlineData(" HTTP://mq.example:9876/ ", "mq.example:9876", null)]
    [InlineData("http://MQ_INST_123.example:80", "MQ_INST_123.example:80", null)]
    public async Task An_address_is_taken_as_a_console_shows_it(string shown, string address, string? ns)
    {
        var options = new RocketMQProducerOptions { NameServers = shown, Group = "g" };
        // A client without producers and consumers opens no connection.
        await using var client = options.CreateClient();

        Assert.Equal([address], client.Connection.NameServers);
        Assert.Equal(ns, options.Namespace);
        Assert.Equal(ns, new RocketMQConsumerOptions { Client = client, Group = "g" }.Namespace);
        Assert.Equal(
            ns, new RocketMQClientSettings { ConnectionString = shown }.Apply(new RocketMQProducerOptions { Group = "g" }).Namespace);
        Assert.Equal("", (options with { Namespace = "" }).Namespace);
    }

    [Fact]
    public async Task Each_request_names_a_serverless_instance_under_its_signature()
    {
        await using var cluster = await ScriptedCluster.StartAsync(nameServers: 1, queues: 1, "broker-a");
        var account = new AclCredentials("an-account", "its secret");
        var received = new Received();
        await using var consumer = await RocketMQConsumer.StartAsync(
            cluster.Consumer() with { NameServers = $"http://{cluster.NameServers}", NamespaceV2 = "rmq-1", Credentials = account },
            received.HandleAsync, Ct);
        await using var producer = await RocketMQProducer.StartAsync(cluster.Producer() with { Client = consumer.Client }, Ct);

        await producer.SendOnewayAsync(new RocketMQMessage(ScriptedCluster.Topic, "x"u8.ToArray()), Ct);
        await received.HasAsync(1);

        Assert.All(cluster["broker-a"].Requests, request => Assert.Equal(
            ("true", "rmq-1", AclCredentials.Signature(request, account.SecretKey)),
            (request.ExtFields["nsd"], request.ExtFields["ns"], request.ExtFields["Signature"])));
        await Assert.ThrowsAsync<ArgumentException>(
            () => RocketMQProducer.StartAsync(new() { Client = consumer.Client, Group = "other", NamespaceV2 = "rmq-2" }, Ct).AsTask());
    }

    [Theory]
    [InlineData(AccessChannel.Cloud, null, "rmq_sys_TRACE_DATA_north", "\u0001Orders\u0001")]
    [InlineData(AccessChannel.Local, "Traces", "tenant%Traces", "\u0001tenant%Orders\u0001")]
    public async Task Traces_go_to_the_topic_of_the_region_or_to_the_given_one(
        AccessChannel channel, string? given, string traces, string name)
    {
        await using var cluster = await EmbeddedCluster.StartWithAsync("regionId=north");
        await cluster.TopicAsync(queues: 1, topic: "tenant%Orders");
        var options =
            cluster.Producer() with { Namespace = "tenant", EnableMessageTrace = true, AccessChannel = channel, TraceTopic = given };
        await using var producer = await RocketMQProducer.StartAsync(options, Ct);

        var sent = await producer.SendAsync(new RocketMQMessage("Orders", "x"u8.ToArray()), Ct);

        var line = Received.Text(Assert.Single(await cluster.ReadAsync(traces, 1)));
        Assert.All(["\u0001north\u0001", name, sent.MessageId], part => Assert.Contains(part, line));
    }
}
