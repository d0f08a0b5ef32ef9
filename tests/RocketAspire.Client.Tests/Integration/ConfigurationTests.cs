using System.Globalization;
using System.Reflection;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using RocketAspire.Client.Tests.Contract;
using RocketAspire.TestSupport;

namespace RocketAspire.Client.Tests.Integration;

/// <summary>Each key of the client's sections is read or reported.</summary>
public sealed class ConfigurationTests : IAsyncLifetime
{
    private const string Section = "Aspire:RocketMQ:Client:";

    private Shop _shop = null!;
    private TestApplication _app = null!;

    private HostApplicationBuilder Builder => _app.Builder;

    private IEnumerable<string> Warnings => _app.Logs.Warnings.Where(static line => line.Contains("Aspire:", StringComparison.Ordinal));

    private IEnumerable<RocketMQConsumer> Consumers =>
        _app.Services.GetRequiredService<IRocketMQConsumers>().Running.OrderBy(static one => one.Group);

    public async ValueTask InitializeAsync()
    {
        _shop = await Shop.OpenAsync();
        _app = new(_shop.Cluster.NameServers);
    }

    public async ValueTask DisposeAsync()
    {
        await _app.DisposeAsync();
        await _shop.DisposeAsync();
    }

    [Theory]
    [InlineData(typeof(RocketMQProducerOptions))]
    [InlineData(typeof(RocketMQConsumerOptions))]
    [InlineData(typeof(RocketMQReceiverOptions))]
    [InlineData(typeof(RocketMQClientOptions))]
    public async Task Each_plain_option_is_bound(Type type)
    {
        var defaults = Activator.CreateInstance(type);
        var wanted = type.GetProperties()
            .Where(static one => one.PropertyType.IsValueType || one.PropertyType == typeof(string)
                || one.PropertyType.IsAssignableTo(typeof(IEnumerable<string>)))
            // These have the keys ConnectionString and Broadcasting, and the last one joins the options beside a checker.
            .Where(static one => one.Name is not ("NameServers" or "MessageModel" or "TransactionTopics"))
            .ToDictionary(static one => one, one => OtherThan(one.GetValue(defaults), one.PropertyType));
        foreach (var (option, value) in wanted)
            Set(value is string[] list ? $"{option.Name}:0={list[0]}" : $"{option.Name}={TextOf(value)}");
        object? seen = null;
        if (type == typeof(RocketMQProducerOptions)) Builder.AddRocketMQProducer("rocketmq", null, Capture);
        else if (type == typeof(RocketMQReceiverOptions)) Builder.AddRocketMQReceiver("rocketmq", null, Capture);
        else if (type == typeof(RocketMQConsumerOptions)) Builder.AddRocketMQConsumer<Handler>("rocketmq", configureOptions: Capture);
        else Builder.AddRocketMQAdmin("rocketmq");

        await Record.ExceptionAsync(_app.StartAsync);

        seen ??= _app.Services.GetRequiredService<RocketMQConnection>().Options;
        Assert.All(wanted, pair => Assert.Equal(pair.Value, pair.Key.GetValue(seen)));
        Assert.Empty(Warnings);

        T Capture<T>(IServiceProvider services, T options)
        {
            seen = options;
            throw new InvalidOperationException("no client can run with all options changed");
        }
    }

    [Theory]
    [InlineData("UseSsl=hush", "name is UseTls")]
    [InlineData("Ordered=true", "name is Orderly")]
    [InlineData("MessageModel=Broadcasting", "name is Broadcasting")]
    [InlineData("rocketmq:SecertKey=hush", "name is SecretKey")]
    [InlineData("SendTimeoutMilliseconds=4711", "name is SendTimeout")]
    [InlineData("rocketmq:Subscriptions:0:Tags=hush", "name is Expression")]
    [InlineData("Subscriptions=hush", "Subscriptions:0:Topic")]
    [InlineData("rocketmqq:SecretKey=hush", "name is Aspire:RocketMQ:Client:rocketmq")]
    [InlineData("Credentials:SecretKey=hush", "name is AccessKey")]
    [InlineData("AllocateStrategy=hush", "only code")]
    [InlineData("RequestTimeout=5", "probably wrong: .NET reads its first number as days")]
    [InlineData("ConnectTimeout=5", "left out: .NET reads its first number as days")]
    [InlineData("PersistInterval=00:00:00.0001", "left out")]
    [InlineData("HeartbeatInterval=00:30:00", "left out")]
    [InlineData("RouteInterval=00:30", "left out: .NET reads its two numbers as hours and minutes")]
    [InlineData("CombineSends=hush", "true or false")]
    [InlineData("Compression=77", "Zlib")]
    [InlineData("MaxInFlight=0", "range")]
    [InlineData("MaxMessageBytes=4", "counts bytes")]
    [InlineData("ConsumeFromTime=01/02/2026", "write a date")]
    [InlineData("ConsumeFromTime=2026-01-02T00:00:00Z", "needs ConsumeFromWhere")]
    [InlineData("LiteTopics:0=hush", "needs a LiteParent")]
    [InlineData("OffsetFile=hush", "needs Broadcasting")]
    [InlineData("ConsumeBatchSize=7", "AddRocketMQBatchConsumer")]
    public async Task A_slip_causes_one_warning_without_its_value_and_stops_no_client(string setting, string advice)
    {
        Set(setting, "rocketmq:Subscriptions:0:Topic=Orders");
        Builder.AddRocketMQProducer("rocketmq");
        Builder.AddRocketMQAdmin("rocketmq");
        Builder.AddRocketMQConsumer<Handler>("rocketmq", static one => one.Group = "parcels");
        Builder.AddRocketMQReceiver("rocketmq", static one => one.Group = "audit");
        await StartAsync(members: 1);

        var warning = Assert.Single(Warnings);
        Assert.Contains(advice, warning, StringComparison.Ordinal);
        Assert.DoesNotContain(setting.Split('=')[1], warning.Replace(advice, "", StringComparison.Ordinal), StringComparison.Ordinal);
        Assert.Null(OptionsOf(Assert.Single(Consumers)).Orderly);
        Assert.Equal(TimeSpan.FromSeconds(3), OptionsOf(_app.Producer).ConnectTimeout);
        Assert.Single(Warnings);
    }

    [Theory]
    [InlineData("RequestTimeout=5s", "RequestTimeout is invalid: write a time as hours:minutes:seconds")]
    [InlineData("rocketmq:ConsumeFromWhere=CONSUME_FROM_FIRST_OFFSET", "FirstOffset")]
    [InlineData("UseTls=yes", "UseTls is invalid: write true or false")]
    public void An_invalid_setting_is_refused_with_the_allowed_forms(string key, string advice)
    {
        Set(key);

        var refusal = Assert.Throws<InvalidOperationException>(() => Builder.AddRocketMQReceiver("rocketmq"));

        Assert.Contains(advice, refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_configuration_can_make_unacknowledged_sends_return()
    {
        Set("ThrowIfUnacknowledged=false");
        Builder.AddRocketMQProducer("rocketmq");
        await _app.StartAsync();

        Assert.False(OptionsOf(_app.Producer).ThrowIfUnacknowledged);
        Assert.Empty(Warnings);
    }

    [Fact]
    public async Task Code_wins_also_with_the_default_and_no_key_makes_two_calls_contradict_each_other()
    {
        Set("CombineSends=false", "MaxInFlight=10", "LatencyFaultTolerance=false");
        Builder.AddRocketMQProducer("rocketmq", null, static (_, options) => options with { CombineSends = true, MaxInFlight = 4096 });
        Builder.AddRocketMQProducer("rocketmq", null, static (_, options) => options with { MaxInFlight = 100 });
        await _app.StartAsync();

        Assert.True(OptionsOf(_app.Producer) is { CombineSends: true, MaxInFlight: 100, LatencyFaultTolerance: false });
        Assert.True(_app.Logs.Contains("CombineSends is overridden") && !_app.Logs.Contains("CombineSends applies"));
        Assert.Empty(Warnings);
    }

    [Fact]
    public async Task Late_variables_reach_each_connection_and_the_start_names_them_before_the_first_send()
    {
        Builder.AddKeyedRocketMQProducer("rocketmq");
        Builder.AddKeyedRocketMQProducer("audit");
        Set("MaxInFlight=10", "Concurrency=3", $"audit:ConnectionString={_shop.Cluster.NameServers}");
        var prefix = $"T{Guid.NewGuid():N}_";
        Environment.SetEnvironmentVariable(prefix + "ASPIRE__ROCKETMQ__CLIENT__AUDIT__MAXINFLIGHT", "20");
        Builder.Configuration.AddEnvironmentVariables(prefix);
        Environment.SetEnvironmentVariable(prefix + "ASPIRE__ROCKETMQ__CLIENT__AUDIT__MAXINFLIGHT", null);
        await _app.StartAsync();

        Assert.True(_app.Logs.Contains("Client:MaxInFlight applies") && _app.Logs.Contains("audit:MaxInFlight applies"));
        Assert.True(_app.Logs.Contains("Concurrency is read by none"));
        Assert.Equal(10, OptionsOf(_app.Services.GetRequiredKeyedService<RocketMQProducer>("rocketmq")).MaxInFlight);
        Assert.Equal(20, OptionsOf(_app.Services.GetRequiredKeyedService<RocketMQProducer>("audit")).MaxInFlight);
        Assert.Empty(Warnings);
    }

    [Fact]
    public async Task A_key_that_suits_only_one_consumer_of_its_section_causes_no_warning()
    {
        Set("ConsumeFromTime=2026-01-02T00:00:00Z", "ConsumeBatchSize=7");
        _app.AddConsumer("audit", "Orders");
        Builder.AddRocketMQBatchConsumer<Handler>("rocketmq", "parcels", "Orders",
            configureOptions: static (_, options) => options with { ConsumeFromWhere = ConsumeFromWhere.Timestamp });
        await StartAsync(members: 2);

        var found = Consumers.Select(OptionsOf).Select(static one => (one.ConsumeFromTime?.Year, one.ConsumeBatchSize));
        Assert.Equal([(null, 1), (2026, 7)], found);
        Assert.Empty(Warnings);
    }

    [Fact]
    public async Task Of_two_sections_that_differ_for_one_member_the_first_applies()
    {
        Set("rocketmq:PullBatchSize=5", "refunds:PullBatchSize=6", $"refunds:ConnectionString={_shop.Cluster.NameServers}");
        _app.AddConsumer("parcels", "Orders");
        Builder.AddRocketMQConsumer<Handler>("refunds", "parcels", "Refunds");
        await StartAsync(members: 1);

        Assert.Equal(5, OptionsOf(Assert.Single(Consumers)).PullBatchSize);
        Assert.Contains("refunds:PullBatchSize is left out", Assert.Single(Warnings), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Clients_still_share_their_connections_but_two_members_share_neither_id_nor_file()
    {
        using var folder = new TemporaryFolder();
        Set("InstanceName=till", "SerializeType=Json", "Broadcasting=true", $"OffsetFile={folder["offsets.json"]}");
        Builder.AddRocketMQProducer("rocketmq");
        _app.AddConsumer("parcels", "Orders");
        _app.AddConsumer("parcels", "Orders");
        await StartAsync(members: 2);
        await _app.BecomesAsync(HealthStatus.Healthy);

        Assert.Equal(["till", "till#2"], Consumers.Select(static one => one.Client.Connection.Options.InstanceName).Order());
        Assert.Single(Consumers, one => one.Client == _app.Producer.Client);
        Assert.Single(Consumers, static one => OptionsOf(one).OffsetFile is not null);
        Assert.Contains("only the first consumer", Assert.Single(Warnings), StringComparison.Ordinal);
        await _app.DisposeAsync();
    }

    [Fact]
    public async Task A_configured_name_belongs_to_one_instance_of_a_group_at_a_time()
    {
        await using TestApplication second = new(_shop.Cluster.NameServers), other = new(_shop.Cluster.NameServers);
        await using TestApplication restarted = new(_shop.Cluster.NameServers);

        Assert.Equal("till", await NameAsync(_app, "parcels"));
        Assert.Null(await NameAsync(second, "parcels"));
        Assert.Equal("till", await NameAsync(other, "refunds"));
        await _app.DisposeAsync();
        Assert.Equal("till", await NameAsync(restarted, "parcels"));

        static async Task<string?> NameAsync(TestApplication app, string group)
        {
            app.Builder.Configuration[Section + "InstanceName"] = "till";
            app.AddConsumer(group, "Orders");
            await app.StartAsync();
            await app.BecomesAsync(HealthStatus.Healthy);
            return app.Services.GetRequiredService<IRocketMQConsumers>().Running.Single().Client.Connection.Options.InstanceName;
        }
    }

    [Fact]
    public async Task The_warning_precedes_the_failure_that_a_misspelt_section_causes()
    {
        Builder.Configuration["Aspire:RocketMQ:Clients:Group"] = "parcels";
        Builder.AddRocketMQConsumer<Handler>("rocketmq");

        await Assert.ThrowsAsync<InvalidOperationException>(_app.StartAsync);
        Assert.EndsWith("name is Client", Assert.Single(Warnings), StringComparison.Ordinal);
    }

    [Fact]
    public void An_invalid_value_of_a_settings_class_still_fails()
    {
        Set("MaxRetries=many");
        Assert.Throws<InvalidOperationException>(() => Builder.AddRocketMQProducer("rocketmq"));
    }

    private static RocketMQProducerOptions OptionsOf(RocketMQProducer producer) => (RocketMQProducerOptions)Held(producer);

    private static RocketMQConsumerOptions OptionsOf(RocketMQConsumer consumer) => (RocketMQConsumerOptions)Held(consumer);

    private static object Held(object client) =>
        client.GetType().GetField("_options", BindingFlags.Instance | BindingFlags.NonPublic)!.GetValue(client)!;

    private static string? TextOf(object value) =>
        value is DateTimeOffset time ? time.ToString("O") : Convert.ToString(value, CultureInfo.InvariantCulture);

    private static object OtherThan(object? usual, Type type) =>
        (usual ?? (Nullable.GetUnderlyingType(type) is { } inner ? Activator.CreateInstance(inner) : "")) switch
        {
            bool flag => !flag,
            int number => number + 1,
            long number => number + 1,
            string => "other",
            TimeSpan time => time + TimeSpan.FromSeconds(1),
            DateTimeOffset => DateTimeOffset.UnixEpoch,
            Enum choice => Enum.GetValues(choice.GetType()).Cast<object>().First(one => !one.Equals(choice)),
            IEnumerable<string> => (string[])["other"],
            _ => throw new NotSupportedException($"add {type} to PlainValues and to this test"),
        };

    private async Task StartAsync(int members)
    {
        await _app.StartAsync();
        await Eventually.TrueAsync("the members to join", () => Consumers.Count() == members);
    }

    private void Set(params string[] settings)
    {
        foreach (var parts in settings.Select(static one => one.Split('=', 2))) Builder.Configuration[Section + parts[0]] = parts[1];
    }

    private sealed class Handler : IRocketMQMessageHandler, IRocketMQBatchHandler
    {
        public ValueTask<ConsumeResult> HandleAsync(RocketMQReceivedMessage message, CancellationToken cancellationToken) =>
            new(ConsumeResult.Success);

        public ValueTask<ConsumeResult> HandleAsync(IReadOnlyList<RocketMQReceivedMessage> messages, CancellationToken cancellationToken) =>
            new(ConsumeResult.Success);
    }
}
