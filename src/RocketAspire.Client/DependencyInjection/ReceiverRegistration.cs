using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Logging;
using RocketAspire.Client.Binding;
using RocketAspire.Client.Common;

namespace RocketAspire.Client.DependencyInjection;

internal static class ReceiverRegistration
{
    public static void Add(
        IServiceCollection collection, IConfiguration configuration, string name, object? key,
        Action<RocketMQReceiverSettings>? configureSettings,
        Func<IServiceProvider, RocketMQReceiverOptions, RocketMQReceiverOptions>? configureOptions)
    {
        var settings = new SettingsSource<RocketMQReceiverSettings>(
            key is null ? "AddRocketMQReceiver" : "AddKeyedRocketMQReceiver", configuration, name, configureSettings,
            static (from, to) => from.Bind(to), ClientKeys.Receiver);
        if (!ServiceCalls.Add<RocketMQReceiver, SettingsSource<RocketMQReceiverSettings>>(collection, key, settings))
        {
            // The second would hide the first, whose group would then have a member that receives nothing.
            var earlier = collection.First(service => service.ServiceType == settings.GetType() && Equals(service.ServiceKey, key));
            var first = key is null ? (SettingsSource<RocketMQReceiverSettings>)earlier.ImplementationInstance! : settings;
            throw new InvalidOperationException(
                $"{settings.Text} fails, because the application already has a receiver from {first.Text}: "
                + "add each with AddKeyedRocketMQReceiver and a name of its own");
        }

        Registration.AddMemberServices(collection);
        Registration.AddObservability(collection, settings);
        collection.TryAddSingleton(static services => new RunningConsumers(services.GetService<ILogger<RocketMQConsumer>>()));
        collection.AddKeyedSingleton(key, (services, _) => RocketMQReceiver.Create(ToOptions(services, settings, configureOptions)));
        collection.TryAddKeyedSingleton<IRocketMQReceiver>(key, (services, _) => services.GetRequiredKeyedService<RocketMQReceiver>(key));
        MemberStarter.AddTo(collection, (services, isLast) => new ReceiverStarter(services, name, key, isLast));
    }

    /// <summary>A hosted service of the application injects the receiver, and a missing connection string would contain these.</summary>
    private static void FillGaps(RocketMQReceiverSettings settings)
    {
        settings.Group ??= $"build-{Guid.NewGuid():N}";
        if (settings is { Subscriptions.Count: 0, LiteParent: null }) settings.Subscriptions.Add(new() { Topic = "none" });
    }

    private static RocketMQReceiverOptions ToOptions(
        IServiceProvider services, SettingsSource<RocketMQReceiverSettings> source,
        Func<IServiceProvider, RocketMQReceiverOptions, RocketMQReceiverOptions>? configure)
    {
        var settings = source.Final;
        if (BuildStep.IsRunning) FillGaps(settings);
        if (string.IsNullOrWhiteSpace(settings.Group))
            throw new InvalidOperationException($"a receiver needs a Group ({settings.ConfigurationHint})");
        var made = settings.Apply(
            new RocketMQReceiverOptions { Group = settings.Group, LoggerFactory = services.GetService<ILoggerFactory>() });
        made = made with
        {
            Subscriptions =
                [.. settings.Subscriptions.Where(one => one.Topic != settings.LiteParent).Select(static one => one.ToSubscription())],
            Serializer = RegisteredSerializer.Of(services),
            LiteParent = settings.LiteParent,
            Orderly = settings.Orderly,
            ConsumeFromWhere = settings.ConsumeFromWhere,
            InvisibleTime = settings.InvisibleTime ?? made.InvisibleTime,
            MaxReconsumeTimes = settings.MaxReconsumeTimes,
        };
        var configured = new ConfiguredOptions<RocketMQReceiverOptions>(services, [source.Reader], made);
        var options = configured.Apply(made, configured.RunCode(made, shown => configure?.Invoke(services, shown)));
        services.GetRequiredService<MemberConflicts>().Add(source.Text, options);
        return services.GetRequiredService<SharedClients>().Share(settings, configured.Overlay(made), options);
    }
}
