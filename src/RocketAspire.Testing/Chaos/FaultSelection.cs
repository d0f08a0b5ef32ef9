namespace RocketAspire.Testing.Chaos;

/// <summary>What a value of <see cref="RocketMQChaosOptions.Faults"/> allows.</summary>
/// <param name="First">The faults of a seed's first run. They are those of version 0.2.0, so that each seed keeps its plan.</param>
/// <param name="Second">The other faults of version 0.4.0, for which some seeds run a second time.</param>
/// <param name="Third">The later faults, which get a further run, so that the second runs keep their plans too.</param>
internal sealed record FaultSelection(RocketMQFaults First, RocketMQFaults Second, RocketMQFaults Third)
{
    private const RocketMQFaults Implied = RocketMQFaults.FailedCommit | RocketMQFaults.UnacknowledgedSend;
    private const RocketMQFaults Known = RocketMQFaults.Default | Implied;

    /// <summary>A replay may name any fault.</summary>
    public static FaultSelection Everything { get; } = Of(Known);

    public RocketMQFaults Allowed => First | Second | Third;

    public RocketMQFaults LeftOut => Known & ~Allowed;

    public static FaultSelection Of(RocketMQFaults faults)
    {
        var isComplement = (faults & ~Known) != 0;
        var allowed = faults & Known;
        // The value of Default can't change, so it includes the later faults through its crashes.
        if (!isComplement && faults.HasFlag(RocketMQFaults.CrashAtCommit)) allowed |= RocketMQFaults.FailedCommit;
        if (!isComplement && faults.HasFlag(RocketMQFaults.CrashAtSend)) allowed |= RocketMQFaults.UnacknowledgedSend;
        // Version 0.2.0 limited a complement to All. One that leaves out a later fault was written later.
        var isReleasedComplement = isComplement && faults.HasFlag(Implied);
        var first = allowed & (isReleasedComplement ? RocketMQFaults.All : RocketMQFaults.Default);
        var third = allowed & RocketMQFaults.UnacknowledgedSend;
        return new(first, allowed & ~first & ~third, third);
    }

    /// <summary>Lists single faults, because the text of an enum would use the names All and Default.</summary>
    public static List<RocketMQFaults> Split(RocketMQFaults faults) =>
        [.. Enum.GetValues<RocketMQFaults>().Where(one => int.IsPow2((int)one) && faults.HasFlag(one))];

    /// <summary>Null unless the value is <see cref="RocketMQFaults.All"/> or most of it, whose name promises more than it has.</summary>
    public string? Warning()
    {
        var isMostOfAll = RocketMQFaults.All.HasFlag(Allowed) && Split(Allowed).Count > Split(RocketMQFaults.All).Count / 2;
        return isMostOfAll
            ? $"This chaos test leaves out {string.Join(", ", Split(LeftOut))}. RocketMQFaults.All has only the first eight faults. "
                + "To test every fault, use RocketMQFaults.Default."
            : null;
    }
}
