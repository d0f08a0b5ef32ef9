using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Protocol.Headers;

/// <summary>Header of the answers to POP_MESSAGE (200050) and PEEK_MESSAGE (200052).</summary>
/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-5.3.1/remoting/src/main/java/org/apache/rocketmq/remoting/protocol/header/PopMessageResponseHeader.java
/// </remarks>
[Header]
internal sealed partial record PopMessageResponseHeader
{
    /// <summary>Unix milliseconds at the broker: part of each message's receipt.</summary>
    public long PopTime { get; init; }

    public long InvisibleTime { get; init; }

    public int ReviveQid { get; init; }

    /// <summary>Messages that are left in the queues that were looked at.</summary>
    public long RestNum { get; init; }

    /// <summary>See <see cref="Messages.PopInfo.AddStartOffset"/>.</summary>
    public string? StartOffsetInfo { get; init; }

    /// <summary>See <see cref="Messages.PopInfo.AddMsgOffsets"/>.</summary>
    public string? MsgOffsetInfo { get; init; }

    /// <summary>Of ordered pops only; see <see cref="Messages.PopInfo.AddOrderCount"/>.</summary>
    public string? OrderCountInfo { get; init; }

    public partial void AddTo(ExtFields fields);
}
