using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Logging;
using RocketAspire.Client.Binding;

namespace RocketAspire.Client.DependencyInjection;

internal static class Registration
{
    public const string Section = ClientKeys.Section;

    /// <param name="bind">Binds a section. The callers do it, because the generator of binding code needs the settings' type.</param>
    public static void Fill<T>(T settings, IConfiguration configuration, string name, Action<IConfiguration, T> bind)
        where T : RocketMQClientSettings
    {
        ArgumentNullException.ThrowIfNull(configuration);
        ArgumentException.ThrowIfNullOrWhiteSpace(name);
        settings.ConfigurationHint =
            $"set the connection string ConnectionStrings:{name}, or ConnectionString in {Section} or {Section}:{name}";
        var section = configuration.GetSection(Section);
        PlainValues.Bind(section, ClientKeys.AllSettings, () => bind(section, settings));
        var named = section.GetSection(name);
        // Binding appends to lists, but the named section must replace them.
        if (settings is IGroupSettings consumer && named.GetSection(nameof(IGroupSettings.Subscriptions)).Exists())
            consumer.Subscriptions.Clear();
        if (settings is RocketMQProducerSettings producer && named.GetSection(nameof(RocketMQProducerSettings.TransactionTopics)).Exists())
            producer.TransactionTopics.Clear();
        PlainValues.Bind(named, ClientKeys.AllSettings, () => bind(named, settings));
        if (configuration.GetConnectionString(name) is { Length: > 0 } connectionString) settings.ConnectionString = connectionString;
        settings.OtherNames = [.. configuration.GetSection("ConnectionStrings").GetChildren().Select(static other => other.Key)];
        settings.Assigned.Clear();
        if (settings is not RocketMQConsumerSettings withHandler) return;
        foreach (var subscription in withHandler.Subscriptions) subscription.IsDeclared = true;
    }

    public static void AddObservability<T>(
        IServiceCollection collection, SettingsSource<T> source, Action<IServiceProvider>? preview = null)
        where T : RocketMQClientSettings, new()
    {
        var (settings, name) = (source.AtRegistration, source.Name);
        collection.AddSingleton(source.Reader with { Preview = preview });
        SettingsReportService.AddTo(collection);
        OpenTelemetryBaggage.Enable();
        collection.TryAddSingleton(static services => new SharedClients(services.GetService<ILoggerFactory>()));
        if (!settings.DisableTracing) collection.AddOpenTelemetry().WithTracing(static tracing => tracing.AddSource(ClientTelemetry.Name));
        if (!settings.DisableMetrics) collection.AddOpenTelemetry().WithMetrics(static metrics => metrics.AddMeter(ClientTelemetry.Name));
        if (settings.DisableHealthChecks) return;
        // One check per connection covers its producers and consumers.
        var check = $"RocketMQ_{name}";
        if (ServiceCalls.Has<RocketMQHealthCheck>(collection, check)) return;
        collection.AddKeyedSingleton(check, (services, _) => new RocketMQHealthCheck(
            ClientOfCheck(services, source), name, services.GetService<RunningConsumers>(), services.GetService<RunningProducers>()));
        collection.AddHealthChecks().Add(new HealthCheckRegistration(
            check, services => services.GetRequiredKeyedService<RocketMQHealthCheck>(check), null, null));
        collection.Configure<HealthCheckServiceOptions>(options =>
        {
            if (source.Final.DisableHealthChecks) options.Registrations.Remove(options.Registrations.First(added => added.Name == check));
        });
    }

    public static void AddMemberServices(IServiceCollection collection)
    {
        collection.TryAddSingleton<MemberConflicts>();
        collection.TryAddSingleton(services => new RegisteredSerializer(services, collection));
    }

    /// <summary>The check connects with the same configured options as producers and consumers, and so shares their client.</summary>
    private static Func<RocketMQClient> ClientOfCheck<T>(IServiceProvider services, SettingsSource<T> source)
        where T : RocketMQClientSettings, new()
    {
        var reader = source.Reader with { Keys = ClientKeys.Producer };
        var options = new ConfiguredOptions<RocketMQProducerOptions>(services, [reader], SharedClients.Blank).Overlay(SharedClients.Blank);
        return () => services.GetRequiredService<SharedClients>().Get(source.Merged ?? source.Final, options);
    }
}
