namespace RocketAspire.Testing;

/// <summary>What RocketMQ may do to a message. None of these faults loses a message whose send was acknowledged.</summary>
[Flags]
public enum RocketMQFaults
{
    None = 0,

    /// <summary>The broker stores a message, and its answer is lost. The producer sends the message again.</summary>
    LostAnswer = 1,

    /// <summary>The broker is busy, and refuses a message and two further attempts.</summary>
    RefusedSend = 2,

    /// <summary>A group's progress or acknowledgement is lost, so the group gets a message again after it has consumed it.</summary>
    Redelivery = 4,

    /// <summary>A rebalance gives a message to two instances at the same time. Ordered consumers are exempt.</summary>
    TwoInstances = 8,

    /// <summary>Later messages overtake a message. An ordered queue keeps its order, and falls behind the other queues.</summary>
    Reordering = 16,

    /// <summary>The commit or rollback of a transaction is lost, so the broker asks a producer's checker.</summary>
    LostTransactionEnd = 32,

    /// <summary>
    /// The broker crashes after it has stored a message. In a DLedger group another node takes over; otherwise the broker restarts.
    /// </summary>
    Failover = 64,

    /// <summary>
    /// An instance of the service crashes in or right after a handler, and is replaced. Only in <see cref="RocketMQChaos"/>.
    /// </summary>
    InstanceStop = 128,

    /// <summary>The eight faults above. <see cref="Default"/> also has those below.</summary>
    All = LostAnswer | RefusedSend | Redelivery | TwoInstances | Reordering | LostTransactionEnd | Failover | InstanceStop,

    /// <summary>An instance crashes right before or right after a send, and is replaced. Only in <see cref="RocketMQChaos"/>.</summary>
    CrashAtSend = 256,

    /// <summary>
    /// An instance crashes right before or right after a commit of Entity Framework Core, or at a
    /// <see cref="Client.RocketMQCrashPoint"/>, and is replaced. Only in <see cref="RocketMQChaos"/>.
    /// </summary>
    CrashAtCommit = 512,

    /// <summary>
    /// A copy of a message, with the same id, reaches the broker after all later messages were handled. Only in
    /// <see cref="RocketMQChaos"/>.
    /// </summary>
    LateDuplicate = 1024,

    /// <summary>Every fault. A chaos test uses these unless it names others.</summary>
    Default = All | CrashAtSend | CrashAtCommit | LateDuplicate,
}
