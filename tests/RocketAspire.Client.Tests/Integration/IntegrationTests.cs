using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using RocketAspire.ServiceDefaults;
using RocketAspire.TestSupport;

namespace RocketAspire.Client.Tests.Integration;

/// <summary>The client as an application's services: settings, handlers that run with the application, health.</summary>
public sealed class IntegrationTests
{
    [Fact]
    public void Named_settings_win_over_common_ones_and_the_connection_string_and_code_over_both()
    {
        var builder = NewBuilder(
            ("Aspire:RocketMQ:Client:Group", "common"),
            ("Aspire:RocketMQ:Client:MaxRetries", "5"),
            ("Aspire:RocketMQ:Client:ConnectionString", "127.0.0.1:1"),
            ("Aspire:RocketMQ:Client:two:Group", "named"),
            ("ConnectionStrings:two", "127.0.0.1:2")
        );
        var seen = new Dictionary<string, RocketMQProducerOptions>(StringComparer.Ordinal);
        builder.AddKeyedRocketMQProducer("one", configureOptions: (_, options) => seen["one"] = options);
        builder.AddKeyedRocketMQProducer(
            "two",
            settings => settings.SendTimeout = TimeSpan.FromSeconds(7),
            (_, options) => seen["two"] = options
        );
        using var host = builder.Build();
        host.Services.GetRequiredKeyedService<RocketMQProducer>("one");
        host.Services.GetRequiredKeyedService<RocketMQProducer>("two");
        Assert.Equal(("common", 5, "127.0.0.1:1"), (seen["one"].Group, seen["one"].MaxRetries, seen["one"].NameServers));
        Assert.Equal(
            ("named", 5, "127.0.0.1:2", 7d),
            (seen["two"].Group, seen["two"].MaxRetries, seen["two"].NameServers, seen["two"].SendTimeout.TotalSeconds)
        );
    }

    [Fact]
    public void A_missing_or_wrong_connection_string_is_told_when_the_client_is_needed_with_where_to_set_it()
    {
        var builder = NewBuilder(
            ("ConnectionStrings:wrong", "no-port"),
            ("Aspire:RocketMQ:Client:half:AccessKey", "a"),
            ("ConnectionStrings:half", "127.0.0.1:1")
        );
        builder.AddRocketMQProducer("missing");
        builder.AddKeyedRocketMQProducer("wrong");
        builder.AddKeyedRocketMQProducer("half");
        using var host = builder.Build();
        var missing = Assert.Throws<InvalidOperationException>(() => host.Services.GetRequiredService<RocketMQProducer>());
        Assert.Contains("ConnectionStrings:missing", missing.Message, StringComparison.Ordinal);
        Assert.Contains("that exist are half, wrong", missing.Message, StringComparison.Ordinal);
        var wrong = Assert.Throws<InvalidOperationException>(() => host.Services.GetRequiredKeyedService<RocketMQProducer>("wrong"));
        Assert.Contains("no-port", wrong.Message, StringComparison.Ordinal);
        var half = Assert.Throws<InvalidOperationException>(() => host.Services.GetRequiredKeyedService<RocketMQProducer>("half"));
        Assert.Contains("SecretKey", half.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void TLS_from_settings_checks_certificates_unless_told_to_believe_any()
    {
        var builder = NewBuilder(
            ("Aspire:RocketMQ:Client:ConnectionString", "127.0.0.1:1"), ("Aspire:RocketMQ:Client:UseTls", "true"),
            ("Aspire:RocketMQ:Client:any:TlsTrustAny", "true"), ("Aspire:RocketMQ:Client:lost:TlsTrustCertPath", "/no/such/roots.pem"),
            ("Aspire:RocketMQ:Client:both:TlsTrustAny", "true"), ("Aspire:RocketMQ:Client:both:TlsTrustCertPath", "roots.pem"));
        var seen = new Dictionary<string, RocketMQProducerOptions>(StringComparer.Ordinal);
        foreach (var name in (string[])["checked", "any", "lost", "both"])
            builder.AddKeyedRocketMQProducer(name, configureOptions: (_, options) => seen[name] = options);
        using var host = builder.Build();
        host.Services.GetRequiredKeyedService<RocketMQProducer>("checked");
        host.Services.GetRequiredKeyedService<RocketMQProducer>("any");
        Assert.Same(TlsClient.TrustingAll, seen["any"].Tls);
        Assert.NotNull(seen["checked"].Tls);
        Assert.NotSame(TlsClient.TrustingAll, seen["checked"].Tls);
        var lost = Assert.Throws<InvalidOperationException>(() => host.Services.GetRequiredKeyedService<RocketMQProducer>("lost"));
        Assert.Contains("/no/such/roots.pem", lost.Message, StringComparison.Ordinal);
        var both = Assert.Throws<InvalidOperationException>(() => host.Services.GetRequiredKeyedService<RocketMQProducer>("both"));
        Assert.Contains("one of them", both.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Health_tells_of_handlers_that_hang()
    {
        await using var cluster = await EmbeddedCluster.StartAsync();
        var topic = await cluster.TopicAsync(queues: 1);
        var builder = NewBuilder(("ConnectionStrings:rocketmq", cluster.NameServers));
        var never = new TaskCompletionSource();
        builder.Services.AddSingleton(never);
        builder.AddRocketMQProducer("rocketmq");
        builder.AddRocketMQConsumer<HangingHandler>("rocketmq", settings =>
        {
            settings.Group = "hangs";
            settings.Concurrency = 2;
            settings.ConsumeFromWhere = ConsumeFromWhere.FirstOffset;
            settings.ConsumeTimeout = TimeSpan.FromMilliseconds(100);
            settings.MaxReconsumeTimes = 0;
            settings.Subscriptions.Add(new() { Topic = topic });
        });
        using var host = builder.Build();
        await host.StartAsync(Ct);
        var health = host.Services.GetRequiredService<HealthCheckService>();
        var producer = host.Services.GetRequiredService<RocketMQProducer>();

        var sent = await producer.SendAsync(new RocketMQMessage(topic, "1"u8.ToArray()), Ct);
        await Eventually.TrueAsync("degraded health", async () => (await health.CheckHealthAsync(Ct)).Status == HealthStatus.Degraded);
        Assert.Contains(sent.MessageId, (await health.CheckHealthAsync(Ct)).Entries["RocketMQ_rocketmq"].Description);
        await producer.SendAsync(new RocketMQMessage(topic, "2"u8.ToArray()), Ct);
        await Eventually.TrueAsync("ill health", async () => (await health.CheckHealthAsync(Ct)).Status == HealthStatus.Unhealthy);

        never.SetResult();
        await Eventually.TrueAsync("health", async () => (await health.CheckHealthAsync(Ct)).Status == HealthStatus.Healthy);
        await host.StopAsync(Ct);
    }

    [Fact]
    public async Task What_is_switched_off_is_not_there()
    {
        var builder = NewBuilder(
            ("ConnectionStrings:rocketmq", "127.0.0.1:1"),
            ("Aspire:RocketMQ:Client:DisableHealthChecks", "true"),
            ("Aspire:RocketMQ:Client:DisableTracing", "true")
        );
        RocketMQProducerOptions? seen = null;
        builder.Services.AddHealthChecks();
        builder.AddRocketMQProducer("rocketmq", configureOptions: (_, options) => seen = options);
        using var host = builder.Build();
        Assert.Empty((await host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync(Ct)).Entries);
        host.Services.GetRequiredService<RocketMQProducer>();
        Assert.Equal((true, false), (seen!.DisableTracing, seen.DisableMetrics));
    }

    [Fact]
    public async Task A_consumer_waits_for_a_cluster_that_is_not_there_yet_and_stops_while_it_waits()
    {
        var app = new TestApplication(StubCluster.UnusedAddress());
        app.Builder.Configuration["Aspire:RocketMQ:Client:RequestTimeout"] = "00:00:01";
        app.AddConsumer("early", "Orders");
        await app.StartAsync();

        await app.DisposeAsync().AsTask().SoonAsync();
    }

    [Fact]
    public async Task A_consumer_without_group_or_subscription_ends_the_application_with_the_reason()
    {
        var builder = NewBuilder(("ConnectionStrings:rocketmq", "127.0.0.1:1"));
        builder.Services.AddSingleton(new TaskCompletionSource());
        builder.AddRocketMQConsumer<HangingHandler>("rocketmq", settings => settings.Group = "lost");
        using var host = builder.Build();
        var e = await Assert.ThrowsAsync<InvalidOperationException>(() => host.StartAsync(Ct));
        Assert.Contains("needs a subscription", e.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Service_defaults_give_producers_their_pipelines_by_key()
    {
        var builder = NewBuilder(("ConnectionStrings:rocketmq", "127.0.0.1:1"));
        RocketMQProducerOptions? seen = null;
        builder.AddServiceDefaults();
        builder.AddRocketMQProducer("rocketmq", configureOptions: (_, options) => seen = options);
        using var host = builder.Build();
        host.Services.GetRequiredService<RocketMQProducer>();
        Assert.NotNull(seen!.SendPipeline);
        Assert.Same(seen.BrokerPipeline!("broker-a"), seen.BrokerPipeline("broker-a"));
        Assert.NotSame(seen.BrokerPipeline("broker-a"), seen.BrokerPipeline("broker-b"));
    }

    [Fact]
    public async Task With_the_pipelines_a_send_outlives_a_restart_of_the_only_broker()
    {
        await using var cluster = await EmbeddedCluster.StartAsync();
        var topic = await cluster.TopicAsync();
        var builder = NewBuilder(
            ("ConnectionStrings:rocketmq", cluster.NameServers),
            ("Aspire:RocketMQ:Client:MaxRetries", "0"),
            ("ServiceDefaults:RocketMQ:MaxRetries", "20"),
            ("ServiceDefaults:RocketMQ:BreakDuration", "00:00:01")
        );
        builder.AddServiceDefaults();
        builder.AddRocketMQProducer("rocketmq");
        using var host = builder.Build();
        var producer = host.Services.GetRequiredService<RocketMQProducer>();
        await producer.SendAsync(new RocketMQMessage(topic, "before"u8.ToArray()), Ct);
        await cluster.StopBrokerAsync("broker-a");
        var sending = producer.SendAsync(new RocketMQMessage(topic, "meanwhile"u8.ToArray()), Ct).AsTask();
        await cluster.StartBrokerAsync("broker-a");
        Assert.True((await sending).IsAcknowledged);
    }

    private static HostApplicationBuilder NewBuilder(params (string Key, string Value)[] settings)
    {
        var builder = Host.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings { ApplicationName = "Shop.Tests" });
        builder.Configuration.AddInMemoryCollection(settings.Select(static s => KeyValuePair.Create(s.Key, (string?)s.Value)));
        builder.Services.AddLogging();
        return builder;
    }

    private sealed class HangingHandler(TaskCompletionSource never) : IRocketMQMessageHandler
    {
        public async ValueTask<ConsumeResult> HandleAsync(RocketMQReceivedMessage message, CancellationToken cancellationToken)
        {
            await never.Task;
            return ConsumeResult.Success;
        }
    }
}
