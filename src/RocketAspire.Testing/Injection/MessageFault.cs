using RocketAspire.Client;

namespace RocketAspire.Testing.Injection;

/// <summary>The variants of <see cref="RocketMQFaults"/>. Seeds take them in this order.</summary>
internal enum FaultKind
{
    Redelivery,
    LostAnswer,
    TwoInstances,
    Reordering,

    /// <summary>The message is stored, but all attempts fail, so that the application sends it as a new message.</summary>
    UncertainSend,
    RefusedSend,

    /// <summary>The instance stops at the first wait of its handler.</summary>
    StopInHandler,

    /// <summary>The handler runs on, but the instance reaches no broker any more.</summary>
    StopBeforeAcknowledgement,

    /// <summary>The broker learns the handler's result, and the instance's background work ends.</summary>
    StopAfterHandler,
    LostEnd,

    /// <summary>The instance that began the transaction restarts before the broker asks.</summary>
    LostEndAndRestart,
    Failover,
    CrashBeforeSend,
    CrashAfterSend,
    CrashBeforeCommit,
    CrashAfterCommit,
    CrashAtMark,
    LateDuplicate,
    FailedCommit,
    UnacknowledgedSend,
}

internal static class FaultKinds
{
    /// <summary>The family's flags; a kind needs all of them.</summary>
    public static RocketMQFaults Family(this FaultKind kind) => kind switch
    {
        FaultKind.Redelivery => RocketMQFaults.Redelivery,
        FaultKind.LostAnswer or FaultKind.UncertainSend => RocketMQFaults.LostAnswer,
        FaultKind.TwoInstances => RocketMQFaults.TwoInstances,
        FaultKind.Reordering => RocketMQFaults.Reordering,
        FaultKind.RefusedSend => RocketMQFaults.RefusedSend,
        FaultKind.LostEnd => RocketMQFaults.LostTransactionEnd,
        FaultKind.LostEndAndRestart => RocketMQFaults.LostTransactionEnd | RocketMQFaults.InstanceStop,
        FaultKind.Failover => RocketMQFaults.Failover,
        FaultKind.CrashBeforeSend or FaultKind.CrashAfterSend => RocketMQFaults.CrashAtSend,
        FaultKind.CrashBeforeCommit or FaultKind.CrashAfterCommit or FaultKind.CrashAtMark => RocketMQFaults.CrashAtCommit,
        FaultKind.LateDuplicate => RocketMQFaults.LateDuplicate,
        FaultKind.FailedCommit => RocketMQFaults.FailedCommit,
        FaultKind.UnacknowledgedSend => RocketMQFaults.UnacknowledgedSend,
        _ => RocketMQFaults.InstanceStop,
    };

    /// <summary>The one flag under which reports count the kind.</summary>
    public static RocketMQFaults MainFamily(this FaultKind kind) =>
        kind == FaultKind.LostEndAndRestart ? RocketMQFaults.LostTransactionEnd : kind.Family();

    /// <summary>Lists single faults, because the text of an enum would use the names All and Default.</summary>
    public static string Names(this RocketMQFaults faults) =>
        string.Join(", ", Enum.GetValues<RocketMQFaults>().Where(one => int.IsPow2((int)one) && faults.HasFlag(one)));

    public static bool IsCrashPoint(this FaultKind kind) => kind.Family() is RocketMQFaults.CrashAtSend or RocketMQFaults.CrashAtCommit;

    public static bool CrashesInstance(this FaultKind kind) => kind.IsCrashPoint() || kind.Family().HasFlag(RocketMQFaults.InstanceStop);

    public static bool NeedsChaosRun(this FaultKind kind) =>
        kind.CrashesInstance() || kind is FaultKind.LateDuplicate or FaultKind.FailedCommit;

    public static string Needs(this FaultKind kind) => kind.Family() switch
    {
        RocketMQFaults.Redelivery or RocketMQFaults.Reordering => "a matching message that a consumer gets",
        RocketMQFaults.TwoInstances => "a matching message for a group that has two members and is neither ordered nor broadcasting",
        RocketMQFaults.InstanceStop =>
            "a message for a handler or a receiver of RocketAspire.Client, or for CAP, in a service that the run started",
        var family when family.HasFlag(RocketMQFaults.LostTransactionEnd) => "a matching message that is sent in a transaction",
        RocketMQFaults.RefusedSend => "a matching message that a producer sends; in a chaos test, a producer of the service",
        RocketMQFaults.UnacknowledgedSend =>
            "a matching message whose producer waits until it is stored; in a chaos test, a producer of the service",
        RocketMQFaults.CrashAtSend => "a send with RocketAspire.Client in a service that the run started",
        RocketMQFaults.CrashAtCommit => "a commit of EF Core or a call of RocketMQCrashPoint.Mark in a service that the run started",
        RocketMQFaults.FailedCommit =>
            "a commit of EF Core or a call of RocketMQCrashPoint.Mark(\"before commit\") in a service that the run started",
        RocketMQFaults.LateDuplicate => "a message that a consumer gets and that isn't sent in a transaction",
        _ => "a matching message that a producer sends",
    };
}

/// <summary>One fault for the first message of a topic that matches.</summary>
/// <param name="group">The group whose delivery meets it; null: the first group that gets the message.</param>
/// <param name="point">For a crash at a commit or a mark: which one of the handler or the call.</param>
internal sealed class MessageFault(
    FaultKind kind, string topic, Func<TrackedMessage, MessageRecord?, bool> matches, string? group = null, string? point = null)
{
    public FaultKind Kind => kind;

    public string Topic => topic;

    /// <summary>Null until a message has matched.</summary>
    public TrackedMessage? Message { get; private set; }

    /// <summary>The group that meets the fault; null for a fault of a send.</summary>
    public string? Group { get; private set; }

    /// <summary>What happened; null until the fault has fired.</summary>
    public volatile string? Effect;

    public Exception? Failure { get; private set; }

    public bool IsOpenFor(string messageTopic, string? receiver) =>
        Message is null && Failure is null && messageTopic == topic && (group ?? receiver) == receiver;

    /// <summary>True at most once. The caller holds the plan's lock.</summary>
    public bool TryTake(TrackedMessage message, MessageRecord? record, string? receiver, string? at)
    {
        if (at != point || !IsOpenFor(message.Topic, receiver)) return false;
        try
        {
            if (!matches(message, record)) return false;
        }
        catch (Exception e)
        {
            Failure = e;
            return false;
        }

        (Message, Group) = (message, receiver);
        return true;
    }
}
