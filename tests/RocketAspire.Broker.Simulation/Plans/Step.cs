namespace RocketAspire.Broker.Simulation.Plans;

internal enum Topology
{
    Alone,
    Slave,
    DLedger,
}

internal enum StepKind
{
    Send,
    SendLarge,
    SendBatch,
    SendLite,
    SendTimed,
    SendHalf,
    Recall,
    EndTransaction,
    Receive,
    ReceiveAll,
    ReceiveConcurrently,
    Acknowledge,
    ChangeInvisibleTime,
    SubscribeLite,
    Reset,
    RecreateTopic,
    RecreateGroup,
    Resize,
    UseStale,
    ContradictTransaction,
    JumpClock,
    Wait,
    WaitLong,

    // Faults from here on.
    Restart,
    Rebuild,
    RebuildAfterJump,
    Kill,
    LosePower,
    LosePowerSoon,
    LosePowerAtStart,
    StopNode,
    Isolate,
    FillDisk,
    StartOnFullDisk,
    Damage,
    LoseDisk,
    Heal,
}

/// <summary>One action of a client, an operator or fate.</summary>
/// <param name="Seed">Decides the details, so that a step stays the same when others are left out.</param>
internal readonly record struct Step(StepKind Kind, int Seed)
{
    public bool IsFault => Kind >= StepKind.Restart;
}
