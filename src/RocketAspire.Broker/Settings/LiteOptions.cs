using RocketAspire.Protocol.Config;

namespace RocketAspire.Broker.Settings;

/// <summary>Settings of lite topics. Defaults are those of Apache 5.5; each property is named after its key in broker.conf.</summary>
internal sealed record LiteOptions
{
    /// <summary>Subscriptions to lite topics that all clients may have together.</summary>
    public long MaxLiteSubscriptionCount { get; init; } = 100_000;

    /// <summary>A client that didn't tell its subscriptions for so long has none any more.</summary>
    public TimeSpan LiteSubscriptionCheckTimeout { get; init; } = TimeSpan.FromMinutes(3);

    /// <summary>A lite topic lives at least so long after its last message.</summary>
    public TimeSpan MinLiteTtl { get; init; } = TimeSpan.FromMinutes(15);

    /// <summary>Lite topics that one parent may have.</summary>
    public int MaxLmqConsumeQueueNum { get; init; } = 20_000;

    /// <summary>Whether <c>enableLmq</c> and <c>enableMultiDispatch</c> are on: see <see cref="ReleaseRules.LiteTopicsNeedLmq"/>.</summary>
    internal bool FillsLmq { get; init; }

    public static LiteOptions Read(BrokerSettings settings) => new()
    {
        FillsLmq = TableSettings.HasLmq(settings.File) && settings.Get(BrokerConf.EnableMultiDispatch),
        MaxLiteSubscriptionCount = settings.Get(BrokerConf.MaxLiteSubscriptionCount),
        LiteSubscriptionCheckTimeout = TimeSpan.FromMilliseconds(settings.Get(BrokerConf.LiteSubscriptionCheckTimeoutMills)),
        MinLiteTtl = TimeSpan.FromMilliseconds(settings.Get(BrokerConf.MinLiteTTl)),
        MaxLmqConsumeQueueNum = settings.Get(BrokerConf.MaxLmqConsumeQueueNum),
    };
}
