using RocketAspire.Client;
using RocketAspire.Scenarios.Tests.Harness;
using RocketAspire.TestSupport;
using static RocketAspire.Scenarios.Tests.Harness.Clients;

namespace RocketAspire.Scenarios.Tests.Applications;

/// <summary>Addresses, namespaces, encryption and shared connections.</summary>
internal static class ConnectionScenarios
{
    [Scenario]
    public static async Task A_namespace_is_on_the_wire_and_not_in_the_application(Scenario scenario)
    {
        var (topic, group) = (Scenario.NewName(), Scenario.NewName());
        await scenario.TopicAsync(name: $"north%{topic}");
        await scenario.GroupAsync(name: $"north%{group}");
        var producer = await scenario.ProducerAsync(static options => options with { Namespace = "north" });
        var sent = await AtOnceAsync(40, i => producer.SendAsync(Message(topic, i), scenario.Ct));
        await scenario.StoredAsync($"north%{topic}", 40);
        var options = scenario.Connect(new RocketMQConsumerOptions
        {
            Group = group,
            Subscriptions = [topic],
            Namespace = "north",
            RouteInterval = TimeSpan.FromSeconds(1),
        });
        var inbox = await scenario.ConsumeAsync(options, static (message, _) =>
            new(message.Number() == 0 && message.ReconsumeTimes == 0 ? ConsumeResult.RetryAtLevel(1) : ConsumeResult.Success));
        await scenario.UntilAsync("the retry", () => inbox.All.Any(static message => message.ReconsumeTimes == 1));
        await inbox.NumbersAsync(0, 40);
        Assert.All(inbox.All, message =>
            Assert.Equal((topic, sent[message.Number()].MessageId, 0), (message.Topic, message.MessageId, message.UserProperties.Count)));
    }

    /// <summary>Only managed services read the instance. Apache's nodes must serve the requests nevertheless, also signed ones.</summary>
    [Scenario(Setup.Switched)]
    public static Task<string> Requests_name_an_instance_with_NamespaceV2(Scenario scenario)
    {
        var client = scenario.Keep(
            new RocketMQClient(scenario.Cluster.Options with { NameServers = [scenario.NameServers], NamespaceV2 = "one" }));
        return RoundTripAsync(scenario, options =>
            options is RocketMQProducerOptions ? options with { NamespaceV2 = "one" } : options with { Client = client });
    }

    [Scenario]
    public static Task<string> Requests_have_JSON_headers(Scenario scenario) =>
        RoundTripAsync(scenario, static options => options with { SerializeType = SerializeType.Json, Time = TimeProvider.System });

    [Scenario]
    public static Task<string> An_address_begins_with_http(Scenario scenario) =>
        RoundTripAsync(scenario, static options => options with { NameServers = "http://" + options.NameServers.Split(';')[0] });

    [Scenario]
    public static Task<string> The_first_name_server_is_down(Scenario scenario) =>
        RoundTripAsync(scenario, static options => options with { NameServers = $"127.0.0.1:{FreePorts.Next()};{options.NameServers}" });

    /// <summary>The client gives the port one second to show its protocol, so a busy machine may need several attempts.</summary>
    [Scenario]
    public static async Task The_gRPC_port_as_address_is_named_as_the_mistake(Scenario scenario)
    {
        Scenario.Require(!scenario.IsDirect && scenario.Cluster.ProxyGrpc is not null, "needs the proxy");
        await scenario.UntilAsync("a failure that names gRPC", async () =>
        {
            await using var producer = await scenario.ProducerAsync(options => options with
            {
                NameServers = scenario.Cluster.ProxyGrpc!,
                RequestTimeout = TimeSpan.FromSeconds(3),
            });
            var failure = await Assert.ThrowsAnyAsync<RocketMQException>(async () => await producer.GetQueuesAsync("any", scenario.Ct));
            return failure.Message.Contains("gRPC", StringComparison.Ordinal);
        });
    }

    [Scenario]
    public static Task<string> TLS_trusts_any_certificate(Scenario scenario) =>
        RoundTripAsync(scenario, static options => options with { Tls = TlsClient.TrustingAll });

    [Scenario]
    public static async Task<string> TLS_refuses_a_certificate_that_it_does_not_trust(Scenario scenario)
    {
        Scenario.Require(scenario.Cluster.Certificate is not null, "the cluster's certificate is unknown");
        var topic = await scenario.TopicAsync();
        var producer = await scenario.ProducerAsync(options => options with { Tls = TlsClient.CheckingName(scenario.Cluster.Certificate) });
        return await RefusalAsync(async () => await producer.GetQueuesAsync(topic, scenario.Ct));
    }

    [Scenario(Setup.Switched)]
    public static Task<string> TLS_checks_the_certificate_of_the_cluster(Scenario scenario) =>
        RoundTripAsync(scenario, options => options with { Tls = TlsClient.CheckingName(scenario.Cluster.Certificate) });

    [Scenario]
    public static async Task<string> A_producer_and_a_consumer_share_a_client(Scenario scenario)
    {
        var client = scenario.Keep(scenario.Connect(new RocketMQProducerOptions { Group = "unused" }).CreateClient());
        return await RoundTripAsync(scenario, options => options with { Client = client });
    }

    [Scenario(DirectOnly = true)]
    public static async Task<string> A_shared_client_uses_the_VIP_port(Scenario scenario)
    {
        var name = Scenario.NewName();
        var client = scenario.Keep(new RocketMQClient(
            scenario.Cluster.Options with
            {
                VipChannel = true,
                InstanceName = name,
                ConnectTimeout = Cluster.RequestTimeout,
                RouteMaxAge = TimeSpan.FromSeconds(1),
                HeartbeatInterval = TimeSpan.FromSeconds(1),
                MaxMessageBytes = 1000,
                SerializeType = SerializeType.Json,
                Time = TimeProvider.System,
            },
            scenario.Log));
        Assert.EndsWith(name, client.ClientId, StringComparison.Ordinal);
        return await RoundTripAsync(scenario, options => options with { Client = client });
    }

    /// <summary>Sends 40 messages at once and receives them, with the same change to the options of producer and consumer.</summary>
    public static async Task<string> RoundTripAsync(Scenario scenario, Func<RocketMQEndpointOptions, RocketMQEndpointOptions> change)
    {
        var topic = await scenario.TopicAsync(queues: 2);
        var producer = await scenario.ProducerAsync(options => (RocketMQProducerOptions)change(options));
        var sent = await AtOnceAsync(40, i => producer.SendAsync(Message(topic, i), scenario.Ct));
        var inbox = await scenario.ConsumeAsync((RocketMQConsumerOptions)change(await scenario.MemberAsync(topic)));
        var received = await inbox.NumbersAsync(0, 40);
        Assert.Equal(
            sent.Select(static result => (result.MessageId, 0)), received.Select(static m => (m.MessageId, m.UserProperties.Count)));
        return "40 ids";
    }
}
