namespace RocketAspire.Protocol.Bodies;

/// <summary>One queue as its consumer sees it. Times are Unix milliseconds, offsets are in messages.</summary>
internal sealed record ProcessQueueInfo : IFastJsonObject
{
    public long CommitOffset { get; init; }

    public long CachedMsgMinOffset { get; init; }

    public long CachedMsgMaxOffset { get; init; }

    public int CachedMsgCount { get; init; }

    public int CachedMsgSizeInMiB { get; init; }

    public bool Locked { get; init; }

    public long LastLockTimestamp { get; init; }

    public bool Droped { get; init; }

    public long LastPullTimestamp { get; init; }

    public long LastConsumeTimestamp { get; init; }

    void IFastJsonObject.WriteProperties(FastJsonWriter json)
    {
        json.Property("cachedMsgCount", CachedMsgCount);
        json.Property("cachedMsgMaxOffset", CachedMsgMaxOffset);
        json.Property("cachedMsgMinOffset", CachedMsgMinOffset);
        json.Property("cachedMsgSizeInMiB", CachedMsgSizeInMiB);
        json.Property("commitOffset", CommitOffset);
        json.Property("droped", Droped);
        json.Property("lastConsumeTimestamp", LastConsumeTimestamp);
        json.Property("lastLockTimestamp", LastLockTimestamp);
        json.Property("lastPullTimestamp", LastPullTimestamp);
        json.Property("locked", Locked);
        json.Property("transactionMsgCount", 0L);
        json.Property("transactionMsgMaxOffset", 0L);
        json.Property("transactionMsgMinOffset", 0L);
        json.Property("tryUnlockTimes", 0L);
    }

    internal static ProcessQueueInfo Read(FastJsonElement json) => new()
    {
        CommitOffset = json["commitOffset"].AsInt64(),
        CachedMsgMinOffset = json["cachedMsgMinOffset"].AsInt64(),
        CachedMsgMaxOffset = json["cachedMsgMaxOffset"].AsInt64(),
        CachedMsgCount = json["cachedMsgCount"].AsInt32(),
        CachedMsgSizeInMiB = json["cachedMsgSizeInMiB"].AsInt32(),
        Locked = json["locked"].AsBoolean(),
        LastLockTimestamp = json["lastLockTimestamp"].AsInt64(),
        Droped = json["droped"].AsBoolean(),
        LastPullTimestamp = json["lastPullTimestamp"].AsInt64(),
        LastConsumeTimestamp = json["lastConsumeTimestamp"].AsInt64(),
    };
}

/// <summary>How a consumer gets on with one topic: times in milliseconds, rates a second, failures of the last hour.</summary>
internal sealed record ConsumeStatus(
    double PullRT,
    double PullTPS,
    double ConsumeRT,
    double ConsumeOKTPS,
    double ConsumeFailedTPS,
    long ConsumeFailedMsgs
) : IFastJsonObject
{
    void IFastJsonObject.WriteProperties(FastJsonWriter json)
    {
        json.Property("consumeFailedMsgs", ConsumeFailedMsgs);
        json.Property("consumeFailedTPS", ConsumeFailedTPS);
        json.Property("consumeOKTPS", ConsumeOKTPS);
        json.Property("consumeRT", ConsumeRT);
        json.Property("pullRT", PullRT);
        json.Property("pullTPS", PullTPS);
    }

    internal static ConsumeStatus Read(FastJsonElement json) => new(
        json["pullRT"].AsDouble(), json["pullTPS"].AsDouble(), json["consumeRT"].AsDouble(),
        json["consumeOKTPS"].AsDouble(), json["consumeFailedTPS"].AsDouble(), json["consumeFailedMsgs"].AsInt64());
}

/// <summary>What a consumer tells of itself: answer to GET_CONSUMER_RUNNING_INFO (307).</summary>
/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-4.9.8/common/src/main/java/org/apache/rocketmq/common/protocol/body/ConsumerRunningInfo.java
/// </remarks>
internal sealed record ConsumerRunningInfo
{
    /// <summary>Names begin with PROP_.</summary>
    public IReadOnlyDictionary<string, string> Properties { get; init; } = new Dictionary<string, string>();

    public IReadOnlyList<SubscriptionData> Subscriptions { get; init; } = [];

    public IReadOnlyList<KeyValuePair<MessageQueue, ProcessQueueInfo>> Queues { get; init; } = [];

    /// <summary>By topic.</summary>
    public IReadOnlyDictionary<string, ConsumeStatus> Status { get; init; } = new Dictionary<string, ConsumeStatus>();

    /// <summary>The stacks of a Java client; null from other clients.</summary>
    public string? Jstack { get; init; }

    public byte[] Encode(bool quoteKeys)
    {
        var json = FastJsonWriter.StartBody(quoteKeys);
        json.Property("jstack", Jstack);
        MessageQueue.WriteMap(json, "mqTable", Queues, json.Value);
        json.Map("properties", Properties.OrderBy(static pair => pair.Key, StringComparer.Ordinal));
        json.Map("statusTable", Status);
        json.Property("subscriptionSet", Subscriptions);
        return json.EndBody();
    }

    public static ConsumerRunningInfo Decode(ReadOnlySpan<byte> body)
    {
        var json = FastJson.Parse(body);
        var queues = MessageQueue.ReadMap(json["mqTable"], ProcessQueueInfo.Read);
        var status = new Dictionary<string, ConsumeStatus>(StringComparer.Ordinal);
        foreach (var (key, value) in json["statusTable"].Properties) status[key.AsString() ?? ""] = ConsumeStatus.Read(value);
        var subscriptions = json["subscriptionSet"].AsList(SubscriptionData.Read);
        return new()
        {
            Properties = json["properties"].AsStringMap(),
            Queues = queues,
            Status = status,
            Subscriptions = subscriptions,
            Jstack = json["jstack"].AsString(),
        };
    }
}

/// <summary>What became of a message consumed on demand: answer to CONSUME_MESSAGE_DIRECTLY (309).</summary>
/// <param name="AutoCommit">Always so, but for Java's oldest orderly listeners.</param>
/// <param name="ConsumeResult">CR_SUCCESS, CR_LATER, CR_ROLLBACK, CR_COMMIT, CR_THROW_EXCEPTION or CR_RETURN_NULL.</param>
/// <param name="Remark">The exception's text.</param>
/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-4.9.8/common/src/main/java/org/apache/rocketmq/common/protocol/body/ConsumeMessageDirectlyResult.java
/// </remarks>
internal sealed record ConsumeMessageDirectlyResult(bool Order, bool AutoCommit, string ConsumeResult, string? Remark, long SpentTimeMills)
{
    public byte[] Encode()
    {
        var json = FastJsonWriter.StartBody();
        json.Property("autoCommit", AutoCommit);
        json.Property("consumeResult", ConsumeResult);
        json.Property("order", Order);
        json.Property("remark", Remark);
        json.Property("spentTimeMills", SpentTimeMills);
        return json.EndBody();
    }
}
