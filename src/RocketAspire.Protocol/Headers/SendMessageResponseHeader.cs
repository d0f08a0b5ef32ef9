using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Protocol.Headers;

[Header]
internal sealed partial record SendMessageResponseHeader
{
    /// <summary>offsetMsgId; for a batch one for each message, comma-joined.</summary>
    public required string MsgId { get; init; }

    public int QueueId { get; init; }

    /// <summary>Position in the queue, in messages; a batch's first.</summary>
    public long QueueOffset { get; init; }

    public string? TransactionId { get; init; }

    public string? RecallHandle { get; init; }

    public partial void AddTo(ExtFields fields);
}
