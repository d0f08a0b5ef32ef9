using RocketAspire.Client.Messages;

namespace RocketAspire.Client;

/// <summary>How safely a broker has stored a message.</summary>
public enum SendStatus
{
    /// <summary>Stored as the broker's flush and replication modes require.</summary>
    Ok,

    /// <summary>Stored, but not flushed to disk in time (code 10): the message is lost if the broker's machine fails now.</summary>
    FlushDiskTimeout,

    /// <summary>
    /// Stored, but no slave is connected to replicate it (code 11): the message is lost if the master's disk is lost now.
    /// </summary>
    SlaveNotAvailable,

    /// <summary>Stored, but no slave confirmed the message in time (code 12).</summary>
    FlushSlaveTimeout,
}

/// <summary>The result of a send.</summary>
/// <param name="Status">
/// How safely the message is stored. It is <see cref="SendStatus.Ok"/> unless <see cref="RocketMQProducerOptions.ThrowIfUnacknowledged"/>
/// is false. With another value, sending the message again may duplicate it, and not sending it again may lose it.
/// </param>
/// <param name="MessageId">The id that the client created (property UNIQ_KEY); for a batch the ids of its messages, separated by
/// commas.</param>
/// <param name="OffsetMessageId">The id that the broker created from its address and the message's log offset; for a batch the ids of its
/// messages, separated by commas.</param>
/// <param name="Queue">The queue that stores the message.</param>
/// <param name="QueueOffset">
/// The message's offset in that queue. For a delayed or transactional message, it is an offset in the broker's internal queue instead.
/// </param>
/// <param name="Remark">The broker's explanation of a status other than Ok, or null.</param>
public sealed record SendResult(
    SendStatus Status,
    string MessageId,
    string OffsetMessageId,
    MessageQueue Queue,
    long QueueOffset,
    string? Remark
)
{
    /// <summary>
    /// Whether the broker flushed and replicated the message as its settings require, which means that the status is Ok. If
    /// <see cref="RocketMQMessage.WaitUntilStored"/> is false, the broker answers Ok without waiting for either.
    /// </summary>
    public bool IsAcknowledged => Status == SendStatus.Ok;

    /// <summary>The broker's id for the transaction of a transactional message, or null.</summary>
    public string? TransactionId { get; init; }

    /// <summary>
    /// The handle with which <c>RecallAsync</c> cancels a scheduled message. It is null for other messages, and for brokers before 5.3.2.
    /// </summary>
    public string? RecallHandle { get; init; }

    /// <summary>The result as the application sees it, which names topics without their namespace.</summary>
    internal SendResult Without(string? ns) =>
        ns is null ? this : this with { Queue = Queue with { Topic = Namespaces.Unwrap(ns, Queue.Topic) } };
}
