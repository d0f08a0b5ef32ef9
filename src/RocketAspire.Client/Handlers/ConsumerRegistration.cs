using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Logging;
using RocketAspire.Client.Binding;
using RocketAspire.Client.Common;
using RocketAspire.Client.DependencyInjection;

namespace RocketAspire.Client.Handlers;

/// <summary>One call that adds a handler to an application's services.</summary>
internal sealed record ConsumerRegistration(
    HandlerType Type, SettingsSource<RocketMQConsumerSettings> Settings,
    Func<IServiceProvider, RocketMQConsumerOptions, RocketMQConsumerOptions>? Configure)
{
    public static void Add(
        IServiceCollection collection, IConfiguration configuration, string name, Action<RocketMQConsumerSettings>? configureSettings,
        Func<IServiceProvider, RocketMQConsumerOptions, RocketMQConsumerOptions>? configureOptions, HandlerType type)
    {
        var call = new ConsumerRegistration(
            type, new(type.Method, configuration, name, configureSettings, static (from, to) => from.Bind(to), ClientKeys.Consumer),
            configureOptions);
        Registration.AddObservability(collection, call.Settings);
        Registration.AddMemberServices(collection);
        collection.TryAddSingleton(static services => new RunningConsumers(services.GetService<ILogger<RocketMQConsumer>>()));
        collection.TryAddSingleton<IRocketMQConsumers>(static services => services.GetRequiredService<RunningConsumers>());
        collection.TryAddSingleton<MemberPlan>();
        collection.TryAddSingleton(new ScopedTypes(collection));
        call.Settings.AtRegistration.AddMiddlewareServices?.Invoke(collection);
        MemberStarter.AddTo(collection, (services, isLast) => new ConsumerService(
            services.GetRequiredService<MemberPlan>().Add(call), services.GetRequiredService<RunningConsumers>(),
            services.GetRequiredService<ILogger<RocketMQConsumer>>(), WaitClock.Of(services.GetService<TimeProvider>()), isLast));
    }

    public static RocketMQConsumerOptions Make(IServiceProvider services, RocketMQConsumerSettings settings)
    {
        var made = settings.Apply(
            new RocketMQConsumerOptions { Group = settings.Group!, LoggerFactory = services.GetService<ILoggerFactory>() }
        );
        return made with
        {
            Subscriptions = [.. settings.Subscriptions.Select(static s => s.ToSubscription())],
            Serializer = RegisteredSerializer.Of(services),
            Orderly = settings.Orderly,
            Pop = settings.Pop,
            InvisibleTime = settings.InvisibleTime ?? made.InvisibleTime,
            ReadPopRetries = settings.ReadPopRetries,
            MessageModel = settings.Broadcasting ? MessageModel.Broadcasting : MessageModel.Clustering,
            ConsumeFromWhere = settings.ConsumeFromWhere,
            Concurrency = settings.Concurrency ?? made.Concurrency,
            SynchronousHandlers = settings.SynchronousHandlers,
            PrefetchCount = settings.PrefetchCount ?? made.PrefetchCount,
            MaxReconsumeTimes = settings.MaxReconsumeTimes ?? made.MaxReconsumeTimes,
            ConsumeTimeout = settings.ConsumeTimeout ?? made.ConsumeTimeout,
        };
    }
}
