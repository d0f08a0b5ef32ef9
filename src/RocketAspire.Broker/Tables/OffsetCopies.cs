namespace RocketAspire.Broker.Tables;

/// <summary>
/// Whether slaves and followers get a broker's consumer offsets. They always do, except under
/// <see cref="Settings.ReleaseRules.PullsStopOffsetCopies"/>.
/// </summary>
/// <remarks>
/// <para>
/// Apache's 5.5.0 sends the pulled offsets with the committed ones, and its replicas can't parse that answer. So the copies resume when the
/// leader has no pulled offsets any more: after its restart, or after the deletion of the groups that pulled.
/// </para>
/// <para>
/// In a Raft group, such a leader names itself in its records of offsets, and the other nodes skip them. So it keeps its offsets, and its
/// successor lacks them. <c>offsetsRepairState=applied</c> turns this off, and the AppHost sets it by default.
/// </para>
/// </remarks>
internal sealed class OffsetCopies(PulledOffsets pulled)
{
    private volatile bool _areMissed;

    /// <summary>Whether the rule applies to this broker.</summary>
    public bool StopAfterPull { get; set; }

    public bool AreWithheld => StopAfterPull && !pulled.IsEmpty;

    /// <summary>Whether a leader has kept offsets from this follower since the follower's own last term.</summary>
    public bool AreMissed
    {
        get => _areMissed;
        set => _areMissed = value;
    }
}
