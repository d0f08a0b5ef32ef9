using Microsoft.Extensions.Logging;

namespace RocketAspire.Client.Consuming;

/// <summary>
/// Finds consumer options that have no effect in their combination. One that would change which messages arrive fails the start; the others
/// are logged.
/// </summary>
internal static class IgnoredOptions
{
    public static void CheckStart(ConsumeFromWhere? from, DateTimeOffset? time)
    {
        if (time is not null && from != ConsumeFromWhere.Timestamp)
        {
            var start = from?.ToString() ?? "the default start";
            throw new ArgumentException(
                $"ConsumeFromTime has no effect with {start}: set ConsumeFromWhere to Timestamp, or leave the time out");
        }
    }

    public static bool SkipsOnPurpose(ConsumeFromWhere? from) => from is ConsumeFromWhere.Timestamp or ConsumeFromWhere.NewOnly;

    public static void CheckStart(RocketMQConsumerOptions options)
    {
        CheckStart(options.ConsumeFromWhere, options.ConsumeFromTime);
        if (options is { Pop: true, MessageModel: MessageModel.Broadcasting })
            throw new ArgumentException("Pop gives each message to one member, and Broadcasting to all: set only one of them");
        if (options is { Pop: true } and ({ QueuesAssigned: not null } or { QueuesRevoked: not null }))
            throw new ArgumentException("a consumer that pops owns no queues: leave out Pop, or QueuesAssigned and QueuesRevoked");
    }

    public static void Report(RocketMQConsumerOptions options, bool takesBatches, ILogger logger)
    {
        if (!options.Pop && options.InvisibleTime != InvisibleTimes.Default)
            Log.OptionIgnored(logger, options.Group, nameof(options.InvisibleTime), "Only Pop hides messages from other members");
        if (options is { Pop: true, ReadPopRetries: true })
            Log.OptionIgnored(logger, options.Group, nameof(options.ReadPopRetries), "Pop reads these retries itself");
        if (options.Pop && options.AllocateStrategy != AllocateStrategies.Averagely)
            Log.OptionIgnored(logger, options.Group, nameof(options.AllocateStrategy), "With Pop, every member reads all queues");
        if (options is { Pop: true, PrefetchCount: not RocketMQConsumerOptions.DefaultPrefetchCount })
            Log.OptionIgnored(logger, options.Group, nameof(options.PrefetchCount), "With Pop, Concurrency limits the messages in flight");
        if (options.ConsumeBatchSize > 1 && !takesBatches)
            Log.OptionIgnored(logger, options.Group, nameof(options.ConsumeBatchSize), "Only StartBatchAsync passes batches to a handler");
        if (options is { MessageModel: MessageModel.Clustering, OffsetFile: not null })
            Log.OptionIgnored(logger, options.Group, nameof(options.OffsetFile), "Brokers store the progress, except with Broadcasting");
    }

    public static void Report(RocketMQEndpointOptions options, ILogger logger)
    {
        if (options.EnableMessageTrace)
            Log.OptionIgnored(logger, options.Group, nameof(options.EnableMessageTrace), "Only consumers with a handler write traces");
    }
}
