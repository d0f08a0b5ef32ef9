using Microsoft.Extensions.Configuration;
using RocketAspire.Client;
using RocketAspire.Client.DependencyInjection;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Adds receivers to a service collection, for code that has no application builder.</summary>
public static class RocketMQReceiverServiceCollectionExtensions
{
    /// <inheritdoc cref="Hosting.AspireRocketMQReceiverExtensions.AddRocketMQReceiver"/>
    public static IServiceCollection AddRocketMQReceiver(
        this IServiceCollection services,
        IConfiguration configuration,
        string connectionName,
        Action<RocketMQReceiverSettings>? configureSettings = null,
        Func<IServiceProvider, RocketMQReceiverOptions, RocketMQReceiverOptions>? configureOptions = null
    )
    {
        ReceiverRegistration.Add(services, configuration, connectionName, null, configureSettings, configureOptions);
        return services;
    }

    /// <inheritdoc cref="Hosting.AspireRocketMQReceiverExtensions.AddKeyedRocketMQReceiver"/>
    public static IServiceCollection AddKeyedRocketMQReceiver(
        this IServiceCollection services,
        IConfiguration configuration,
        string name,
        Action<RocketMQReceiverSettings>? configureSettings = null,
        Func<IServiceProvider, RocketMQReceiverOptions, RocketMQReceiverOptions>? configureOptions = null
    )
    {
        ReceiverRegistration.Add(services, configuration, name, name, configureSettings, configureOptions);
        return services;
    }
}
