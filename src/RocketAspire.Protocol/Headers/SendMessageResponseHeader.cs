using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Protocol.Headers;

/// <summary>Header of a send's answer.</summary>
[Header]
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed partial record SendMessageResponseHeader
{
    /// <summary>offsetMsgId; for a batch one for each message, comma-joined.</summary>
    public required string MsgId { get; init; }

    public int QueueId { get; init; }

    /// <summary>Position in the queue, in messages; a batch's first.</summary>
    public long QueueOffset { get; init; }

    public string? TransactionId { get; init; }

    /// <summary>The handle with which the producer can recall a timed message.</summary>
    public string? RecallHandle { get; init; }

    /// <summary>Writes into an answer that already exists.</summary>
    public partial void AddTo(ExtFields fields);
}
