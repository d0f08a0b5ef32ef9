namespace RocketAspire.Testing;

/// <summary>The faults that a test can inject. None of them loses a message whose send was acknowledged.</summary>
[Flags]
public enum RocketMQFaults
{
    /// <summary>No fault.</summary>
    None = 0,

    /// <summary>The broker stores a message, but its response is lost. The producer sends the message again.</summary>
    LostAnswer = 1,

    /// <summary>The broker reports that it is busy, and rejects a send and the next two attempts.</summary>
    RefusedSend = 2,

    /// <summary>A group's offset commit or acknowledgement is lost, so the group receives a message that it has already consumed.</summary>
    Redelivery = 4,

    /// <summary>A rebalance gives a message to two instances at the same time. Ordered consumers are exempt.</summary>
    TwoInstances = 8,

    /// <summary>Later messages overtake a message. An ordered queue keeps its order, and falls behind the other queues.</summary>
    Reordering = 16,

    /// <summary>The commit or rollback of a transaction is lost, so the broker calls a producer's transaction checker.</summary>
    LostTransactionEnd = 32,

    /// <summary>
    /// The broker crashes after it has stored a message. In a DLedger group another node takes over; otherwise the broker restarts.
    /// </summary>
    Failover = 64,

    /// <summary>
    /// An instance of the service crashes in or right after a handler, and is replaced. Only in <see cref="RocketMQChaos"/>.
    /// </summary>
    InstanceStop = 128,

    /// <summary>An instance crashes right before or right after a send, and is replaced. Only in <see cref="RocketMQChaos"/>.</summary>
    CrashAtSend = 256,

    /// <summary>
    /// An instance crashes right before or right after a commit of Entity Framework Core, or at a
    /// <see cref="Client.RocketMQCrashPoint"/>, and is replaced. Only in <see cref="RocketMQChaos"/>.
    /// </summary>
    CrashAtCommit = 512,

    /// <summary>
    /// A copy of a message, with the same id, reaches the broker after all later messages were handled. Only in
    /// <see cref="RocketMQChaos"/>. It spares the messages of ordered groups, unless it is the test's only fault.
    /// </summary>
    LateDuplicate = 1024,

    /// <summary>
    /// An Entity Framework Core commit throws a transient database error, and the instance keeps running. The transaction rolls back,
    /// except on SQLite, where it stays open. A <see cref="Client.RocketMQCrashPoint"/> whose name begins with "before commit" throws such
    /// an error too. Only in <see cref="RocketMQChaos"/>.
    /// </summary>
    FailedCommit = 2048,

    /// <summary>
    /// The broker answers that no slave has the message, and then loses it, like a master whose slave is down and whose disk then fails.
    /// A service passes unless it turns <see cref="Client.RocketMQProducerOptions.ThrowIfUnacknowledged"/> off and ignores
    /// <see cref="Client.SendResult.IsAcknowledged"/>, or swallows the send's exception.
    /// </summary>
    UnacknowledgedSend = 4096,

    /// <summary>Every fault.</summary>
    All = LostAnswer | RefusedSend | Redelivery | TwoInstances | Reordering | LostTransactionEnd | Failover | InstanceStop
        | CrashAtSend | CrashAtCommit | LateDuplicate | FailedCommit | UnacknowledgedSend,

    /// <summary>The faults that a chaos test uses by default: <see cref="All"/>.</summary>
    Default = All,
}
