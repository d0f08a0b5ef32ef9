using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using RocketAspire.Client.Binding;

namespace RocketAspire.Client.DependencyInjection;

internal static class AdminRegistration
{
    private static readonly CallMerge Merge =
        new("the same admin client", "add each with AddKeyedRocketMQAdmin and a name of its own");

    public static void Add(
        IServiceCollection collection, IConfiguration configuration, string name, object? key, Action<RocketMQClientSettings>? configure)
    {
        var settings = new SettingsSource<RocketMQClientSettings>(
            key is null ? "AddRocketMQAdmin" : "AddKeyedRocketMQAdmin", configuration, name, configure, static (from, to) => from.Bind(to),
            ClientKeys.Admin);
        Registration.AddObservability(collection, settings, services => Configured(services, key));
        if (!ServiceCalls.Add<RocketMQAdmin, SettingsSource<RocketMQClientSettings>>(collection, key, settings))
        {
            StartCheck.Add(collection, services => SettingsOf(services, key));
            return;
        }

        collection.AddKeyedSingleton(key, static (services, key) => Connect(services, key));
        collection.AddKeyedSingleton(
            key, static (services, key) => new RocketMQAdmin(services.GetRequiredKeyedService<RocketMQConnection>(key)));
    }

    private static RocketMQClientSettings SettingsOf(IServiceProvider services, object? key) =>
        ServiceCalls.Merge(Merge, [.. services.GetKeyedServices<SettingsSource<RocketMQClientSettings>>(key)]);

    private static RocketMQClientOptions Configured(IServiceProvider services, object? key)
    {
        var readers = services.GetKeyedServices<SettingsSource<RocketMQClientSettings>>(key).Select(static call => call.Reader);
        var blank = new RocketMQClientOptions { NameServers = [] };
        return new ConfiguredOptions<RocketMQClientOptions>(services, readers, blank).Apply(blank, blank);
    }

    private static RocketMQConnection Connect(IServiceProvider services, object? key)
    {
        var settings = SettingsOf(services, key);
        var options = Configured(services, key) with
        {
            NameServers = settings.NameServers(),
            NamespaceV2 = settings.NamespaceV2,
            Credentials = settings.Credentials(),
            CredentialsProvider = settings.CredentialsProvider,
            Tls = settings.Tls(services.GetService<ILoggerFactory>()),
        };
        return new RocketMQConnection(
            settings.RequestTimeout is { } limit ? options with { RequestTimeout = limit } : options,
            services.GetService<ILoggerFactory>()
        );
    }
}
