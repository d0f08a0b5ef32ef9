using RocketAspire.Protocol.Messages;

namespace RocketAspire.Protocol.Headers;

/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-4.9.8/common/src/main/java/org/apache/rocketmq/common/protocol/header/EndTransactionRequestHeader.java
/// </remarks>
[Header]
internal sealed partial record EndTransactionRequestHeader
{
    public required string ProducerGroup { get; init; }

    /// <summary>The half message's place in its queue, in messages.</summary>
    public long TranStateTableOffset { get; init; }

    /// <summary>The half message's place in the log, in bytes.</summary>
    public long CommitLogOffset { get; init; }

    /// <summary>
    /// One of <see cref="MessageSysFlag.TransactionCommit"/>, <see cref="MessageSysFlag.TransactionRollback"/> and
    /// <see cref="MessageSysFlag.TransactionNot"/> (not known yet).
    /// </summary>
    public int CommitOrRollback { get; init; }

    /// <summary>The answer to a CHECK_TRANSACTION_STATE.</summary>
    public bool FromTransactionCheck { get; init; }

    /// <summary>UNIQ_KEY.</summary>
    [Field(Absent = "")]
    public string MsgId { get; init; } = "";

    public string? TransactionId { get; init; }
}
