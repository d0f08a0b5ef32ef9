namespace RocketAspire.Protocol.Headers;

/// <summary>Header of PULL_MESSAGE (11) and LITE_PULL_MESSAGE (361).</summary>
/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-4.9.8/common/src/main/java/org/apache/rocketmq/common/protocol/header/PullMessageRequestHeader.java
/// </remarks>
[Header]
internal sealed partial record PullMessageRequestHeader
{
    public required string ConsumerGroup { get; init; }

    public required string Topic { get; init; }

    public int QueueId { get; init; }

    /// <summary>First message wanted, in messages.</summary>
    public long QueueOffset { get; init; }

    public int MaxMsgNums { get; init; } = 32;

    /// <summary>Bits of <see cref="PullSysFlag"/>.</summary>
    public int SysFlag { get; init; }

    public long CommitOffset { get; init; }

    public long SuspendTimeoutMillis { get; init; }

    /// <summary>Tags joined by "||", "*" for all, or an SQL92 expression; see <see cref="ExpressionType"/>.</summary>
    public string? Subscription { get; init; }

    public long SubVersion { get; init; }

    /// <summary>TAG (also when absent) or SQL92.</summary>
    public string? ExpressionType { get; init; }

    /// <summary>Bytes wanted at most; 5.x only.</summary>
    public int? MaxMsgBytes { get; init; }

    public bool Has(int flag) => (SysFlag & flag) != 0;
}
