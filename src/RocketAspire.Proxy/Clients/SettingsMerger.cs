using Google.Protobuf.WellKnownTypes;
using RocketAspire.Client;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Messages;
using RocketAspire.Proxy.V2;

namespace RocketAspire.Proxy.Clients;

/// <summary>
/// Computes a client's effective settings: the proxy's limits and the group's settings override what the client asks for.
/// </summary>
/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-5.3.3/proxy/src/main/java/org/apache/rocketmq/proxy/grpc/v2/common/GrpcClientSettingsManager.java
/// </remarks>
internal static class SettingsMerger
{
    /// <param name="group">Its group's; null for a producer, and for a group that isn't there yet.</param>
    public static Settings Merge(Settings wanted, SubscriptionGroupConfig? group, ProxyOptions options)
    {
        var settings = wanted.Clone();
        if (settings.PubSubCase == Settings.PubSubOneofCase.Publishing) ForProducer(settings, options);
        else if (settings.PubSubCase == Settings.PubSubOneofCase.Subscription && group is not null) ForConsumer(settings, group, options);
        settings.Metric = new Metric { On = false };
        return settings;
    }

    /// <summary>A consumer's settings over the defaults: what it leaves out is there.</summary>
    public static Settings WithDefaults(Settings wanted, ProxyOptions options)
    {
        if (wanted.PubSubCase != Settings.PubSubOneofCase.Subscription) return wanted;
        var settings = new Settings { Subscription = new Subscription() };
        ForConsumer(settings, new SubscriptionGroupConfig(), options);
        settings.MergeFrom(wanted);
        return settings;
    }

    private static void ForProducer(Settings settings, ProxyOptions options)
    {
        settings.BackoffPolicy = new RetryPolicy
        {
            MaxAttempts = FixedLimits.ProducerMaxAttempts,
            ExponentialBackoff = new ExponentialBackoff
            {
                Initial = Ms(FixedLimits.ProducerBackoffInitialMs),
                Max = Ms(FixedLimits.ProducerBackoffMaxMs),
                Multiplier = FixedLimits.ProducerBackoffMultiplier,
            },
        };
        settings.Publishing.ValidateMessageType = options.ChecksMessageType;
        settings.Publishing.MaxBodySize = options.MaxMessageBytes;
    }

    private static void ForConsumer(Settings settings, SubscriptionGroupConfig group, ProxyOptions options)
    {
        settings.Subscription.ReceiveBatchSize = FixedLimits.ReceiveBatchSize;
        settings.Subscription.LongPollingTimeout = Duration.FromTimeSpan(options.Limits.MaxPollingTime);
        settings.Subscription.Fifo = group.ConsumeMessageOrderly;
        if (LiteSession.IsLite(settings.ClientType))
        {
            settings.Subscription.LiteSubscriptionQuota = GroupAttributes.LiteQuotaOf(group) is >= 0 and var quota ? quota : int.MaxValue;
            settings.Subscription.MaxLiteTopicSize = LiteTopics.MaxLength;
        }

        settings.BackoffPolicy ??= new RetryPolicy();
        settings.BackoffPolicy.MaxAttempts = group.RetryMaxTimes + 1;
        var policy = group.GroupRetryPolicy;
        if (policy.IsExponential)
        {
            var exponential = policy.Exponential ?? new ExponentialRetryPolicy();
            settings.BackoffPolicy.ExponentialBackoff = new ExponentialBackoff
            {
                Initial = Ms(exponential.InitialMs),
                Max = Ms(exponential.MaxMs),
                Multiplier = exponential.Multiplier,
            };
            return;
        }

        var waits = new CustomizedBackoff();
        waits.Next.Add((policy.Customized ?? new CustomizedRetryPolicy()).NextMs.Select(Ms));
        settings.BackoffPolicy.CustomizedBackoff = waits;
    }

    private static Duration Ms(long ms) => Duration.FromTimeSpan(TimeSpan.FromMilliseconds(ms));
}
