namespace RocketAspire.Testing.Chaos;

/// <summary>What a value of <see cref="RocketMQChaosOptions.Faults"/> allows.</summary>
/// <param name="First">The faults of a seed's first run. They are those of version 0.2.0, so that each seed keeps its plan.</param>
/// <param name="Second">The other faults, for which some seeds run a second time.</param>
internal sealed record FaultSelection(RocketMQFaults First, RocketMQFaults Second)
{
    private const RocketMQFaults Known = RocketMQFaults.Default | RocketMQFaults.FailedCommit;

    /// <summary>A replay may name any fault.</summary>
    public static FaultSelection Everything { get; } = Of(Known);

    public RocketMQFaults Allowed => First | Second;

    public RocketMQFaults LeftOut => Known & ~Allowed;

    public static FaultSelection Of(RocketMQFaults faults)
    {
        var isComplement = (faults & ~Known) != 0;
        var allowed = faults & Known;
        // The value of Default can't change, so it includes FailedCommit through CrashAtCommit.
        if (!isComplement && faults.HasFlag(RocketMQFaults.CrashAtCommit)) allowed |= RocketMQFaults.FailedCommit;
        // Version 0.2.0 limited a complement to All. One that leaves out FailedCommit was written later.
        var isReleasedComplement = isComplement && faults.HasFlag(RocketMQFaults.FailedCommit);
        var first = allowed & (isReleasedComplement ? RocketMQFaults.All : RocketMQFaults.Default);
        return new(first, allowed & ~first);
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
