using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Protocol.Headers;

/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-4.9.8/common/src/main/java/org/apache/rocketmq/common/protocol/header/QueryMessageRequestHeader.java
/// </remarks>
[Header]
internal sealed partial record QueryMessageRequestHeader
{
    public required string Topic { get; init; }

    /// <summary>One of the message's KEYS, or its UNIQ_KEY.</summary>
    public required string Key { get; init; }

    public int MaxNum { get; init; }

    /// <summary>Store time from which on, Unix milliseconds.</summary>
    public long BeginTimestamp { get; init; }

    /// <summary>Store time up to which, Unix milliseconds.</summary>
    public long EndTimestamp { get; init; }

    /// <summary>The key is a UNIQ_KEY: the broker's own limit replaces <see cref="MaxNum"/>.</summary>
    [NotOnWire]
    public bool IsUniqueKey { get; init; }

    /// <summary>Unlike other flags, it counts only in lower case.</summary>
    [Field("_unique_msg_query_flag")]
    private string? UniqueKeyFlag
    {
        get => IsUniqueKey ? "true" : "false";
        init => IsUniqueKey = value == "true";
    }
}

/// <param name="IndexLastUpdateTimestamp">Store time of what was indexed last, Unix milliseconds; 0 when nothing was found.</param>
/// <param name="IndexLastUpdatePhyoffset">Its place in the log; 0 when nothing was found.</param>
[Header]
internal sealed partial record QueryMessageResponseHeader(long IndexLastUpdateTimestamp, long IndexLastUpdatePhyoffset)
{
    public partial void AddTo(ExtFields fields);
}
