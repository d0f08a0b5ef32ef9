using System.Diagnostics.Metrics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using RocketAspire.Client.Tests.Integration;
using RocketAspire.TestSupport;
using static RocketAspire.Client.Tests.Popping.PopSetup;

namespace RocketAspire.Client.Tests.Popping;

public sealed class PopApplicationTests : OnEmbeddedCluster
{
    [Theory]
    [InlineData("behaveLike=4.9", false, true, "older than RocketMQ 5.0")]
    [InlineData("", true, true, "is a proxy")]
    [InlineData("", true, false, "is a proxy")]
    public async Task The_host_does_not_start_on_a_cluster_without_pop(string settings, bool behindProxy, bool hasTopic, string reason)
    {
        await using var cluster = await EmbeddedCluster.StartWithAsync(settings);
        var topic = hasTopic ? await cluster.TopicAsync(1) : "Missing";
        var address = behindProxy ? $"{(await cluster.StartProxyAsync()).RemotingEndpoint}" : cluster.NameServers;
        await using var handling = new TestApplication($"NameServers={address};Pop=true");
        handling.AddConsumer("parcels", topic);
        await using var receiving = new TestApplication($"NameServers={address};Group=audit;Subscriptions={topic}");
        receiving.Builder.AddRocketMQReceiver("rocketmq");

        Assert.Contains(reason, (await Assert.ThrowsAsync<RocketMQNotSupportedException>(handling.StartAsync)).Message);
        Assert.Contains(reason, (await Assert.ThrowsAsync<RocketMQNotSupportedException>(receiving.StartAsync)).Message);
    }

    [Fact]
    public async Task Each_receiver_is_also_a_service_under_its_interface()
    {
        await using var application = new TestApplication($"NameServers={Cluster.NameServers};Subscriptions={await Cluster.TopicAsync(1)}");
        application.Builder.AddRocketMQReceiver("rocketmq", static settings => settings.Group = "audit");
        application.Builder.AddKeyedRocketMQReceiver("rocketmq", static settings => settings.Group = "parcels");
        await application.StartAsync();

        Assert.Same(application.Services.GetRequiredService<RocketMQReceiver>(), application.Services.GetService<IRocketMQReceiver>());
        Assert.Equal("parcels", application.Services.GetRequiredKeyedService<IRocketMQReceiver>("rocketmq").Group);
    }

    [Fact]
    public async Task An_application_starts_before_its_cluster_and_then_receives()
    {
        var topic = await Cluster.TopicAsync(1);
        await Cluster.StopBrokerAsync("broker-a");
        await using var application = new TestApplication($"NameServers={Cluster.NameServers};Subscriptions={topic};Group=audit;Pop=true");
        application.Builder.AddRocketMQReceiver("rocketmq");
        await application.StartAsync();

        await Cluster.StartBrokerAsync("broker-a");
        await Cluster.SendAsync(topic, "a");

        Assert.Equal("a", (await application.Services.GetRequiredService<RocketMQReceiver>().OneAsync()).Tag);
        Assert.Throws<InvalidOperationException>(() => application.Builder.AddRocketMQReceiver("other"));
    }

    [Fact]
    public async Task The_health_check_reports_a_popping_group_that_the_broker_refuses_until_it_may_consume_again()
    {
        await using var application = new TestApplication($"NameServers={Cluster.NameServers};Pop=true");
        application.AddConsumer("parcels", await Cluster.TopicAsync(1));
        await Cluster.Admin.Groups.CreateOrUpdateAsync(new() { GroupName = "parcels", ConsumeEnable = false }, cancellationToken: Ct);
        await application.StartAsync();

        Assert.Contains("consumer parcels is refused", await application.BecomesAsync(HealthStatus.Unhealthy));

        await Cluster.Admin.Groups.CreateOrUpdateAsync(new() { GroupName = "parcels" }, cancellationToken: Ct);
        await application.BecomesAsync(HealthStatus.Healthy);
    }

    [Fact]
    public async Task Interceptors_and_gauges_see_popped_messages()
    {
        var topic = await Cluster.TopicAsync(1);
        await Cluster.SendAsync(topic, Numbers(5));
        var (seen, end, gauges) = (new Seeing(), new TaskCompletionSource<ConsumeResult>(), new Dictionary<string, long>());
        await Cluster.JoinAsync(Cluster.Popping(topic) with { Concurrency = 2, Interceptors = [seen] }, (_, _) => new(end.Task));
        await seen.Received.HasAsync(2);

        using var listener = new MeterListener();
        listener.InstrumentPublished = static (instrument, to) =>
        {
            if (instrument is ObservableGauge<long> { Meter.Name: ClientTelemetry.Name }) to.EnableMeasurementEvents(instrument);
        };
        listener.SetMeasurementEventCallback<long>((instrument, value, tags, _) =>
        {
            if (tags.ToArray().Any(tag => topic.Equals(tag.Value))) gauges[instrument.Name] = value;
        });
        listener.Start();
        listener.RecordObservableInstruments();

        end.SetResult(ConsumeResult.Success);
        Assert.Equal((2, 5), (gauges["rocketmq.client.consumer.pending"], gauges["rocketmq.client.consumer.lag"]));
    }

    private sealed class Seeing : IDeliveryInterceptor
    {
        public Received Received { get; } = new();

        public void BeforeDelivery(DeliveryContext delivery) => Received.Add(delivery.Messages[0]);
    }
}
