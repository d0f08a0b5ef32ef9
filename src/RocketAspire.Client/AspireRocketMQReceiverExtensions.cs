using Microsoft.Extensions.DependencyInjection;
using RocketAspire.Client;

namespace Microsoft.Extensions.Hosting;

/// <summary>Adds receivers to an application, with health checks, traces and metrics.</summary>
/// <remarks>For the sources of the settings, see <see cref="AspireRocketMQExtensions"/>.</remarks>
public static class AspireRocketMQReceiverExtensions
{
    /// <summary>
    /// Registers a singleton <see cref="RocketMQReceiver"/>, also as <see cref="IRocketMQReceiver"/>. It joins its consumer group when the
    /// application starts. Your code then asks it for messages and completes each one.
    /// </summary>
    /// <param name="connectionName">
    /// The name of the connection string. In an AppHost, this is the name of the cluster or consumer group resource.
    /// </param>
    /// <param name="configureSettings">Changes the settings after they are read from the configuration.</param>
    /// <param name="configureOptions">Returns a changed copy of the options. Use it for options without a setting.</param>
    /// <exception cref="ArgumentException">The connection name is null or blank.</exception>
    /// <exception cref="InvalidOperationException">A receiver is already registered with the same key, or both have no key.</exception>
    public static void AddRocketMQReceiver(
        this IHostApplicationBuilder builder,
        string connectionName,
        Action<RocketMQReceiverSettings>? configureSettings = null,
        Func<IServiceProvider, RocketMQReceiverOptions, RocketMQReceiverOptions>? configureOptions = null
    ) => AspireRocketMQExtensions.ServicesOf(builder)
        .AddRocketMQReceiver(builder.Configuration, connectionName, configureSettings, configureOptions);

    /// <summary>
    /// Registers a <see cref="RocketMQReceiver"/> as a keyed singleton, so that an application can have several receivers.
    /// </summary>
    /// <param name="name">The service key, which is also the name of the connection string.</param>
    /// <inheritdoc cref="AddRocketMQReceiver"/>
    public static void AddKeyedRocketMQReceiver(
        this IHostApplicationBuilder builder,
        string name,
        Action<RocketMQReceiverSettings>? configureSettings = null,
        Func<IServiceProvider, RocketMQReceiverOptions, RocketMQReceiverOptions>? configureOptions = null
    ) => AspireRocketMQExtensions.ServicesOf(builder)
        .AddKeyedRocketMQReceiver(builder.Configuration, name, configureSettings, configureOptions);
}
