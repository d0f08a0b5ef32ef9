using Microsoft.Extensions.DependencyInjection;
using RocketAspire.Client;
using RocketAspire.Client.Binding;

namespace RocketAspire.Cap;

internal static class CapKeys
{
    public static readonly ClientKeys Transport = new(typeof(RocketMQClientSettings), typeof(RocketMQCapOptions));

    // QueuesPerBroker stands for NewTopicQueues. CAP opens several clients, which must not have one id.
    public static readonly ClientKeys Producer = new(
        typeof(RocketMQClientSettings), typeof(RocketMQProducerOptions), nameof(RocketMQProducerOptions.Group),
        nameof(RocketMQProducerOptions.TransactionTopics), nameof(RocketMQProducerOptions.NewTopicQueues),
        nameof(RocketMQProducerOptions.InstanceName));

    // CAP decides how its groups consume, and the section may describe another consumer of the application. Its consumer settings could
    // also change how an existing group consumes after an upgrade.
    public static readonly ClientKeys Consumer = new(
        typeof(RocketMQClientSettings), typeof(RocketMQConsumerOptions),
        [
            .. ClientKeys.Consumer.Settings.Select(static setting => setting.Name), nameof(RocketMQConsumerOptions.InstanceName),
            nameof(RocketMQConsumerOptions.StartPaused), nameof(RocketMQConsumerOptions.ConsumeBatchSize),
            nameof(RocketMQConsumerOptions.OffsetFile),
        ]);

    public static ConfiguredOptions<T> Read<T>(IServiceProvider services, ClientKeys keys, T sample)
        where T : class => new(services, services.GetServices<SectionReader>().Where(reader => reader.Keys == keys), sample);

    /// <summary>Returns the options with the configured values and the changes of the application's code.</summary>
    public static T Configure<T>(IServiceProvider services, ClientKeys keys, T made, Func<T, T>? code)
        where T : RocketMQEndpointOptions
    {
        var configured = Read(services, keys, made);
        return configured.Apply(made, configured.RunCode(made, shown => code?.Invoke(shown)));
    }
}
