namespace RocketAspire.Faults;

/// <summary>Seen from this node.</summary>
[Flags]
internal enum PeerDirection
{
    None = 0,

    In = 1,

    Out = 2,

    Both = In | Out,
}

internal sealed record PeerFaults
{
    public static PeerFaults None { get; } = new();

    /// <summary>
    /// Data in this direction is held until the network heals, and no new connection succeeds meanwhile.
    /// </summary>
    public PeerDirection Isolated { get; init; }

    public bool IsRefused { get; init; }

    public int DelayMs { get; init; }

    public double DropPercent { get; init; }

    public double DuplicatePercent { get; init; }

    internal bool TouchesOutput => (Isolated & PeerDirection.Out) != 0 || DelayMs > 0 || DropPercent > 0 || DuplicatePercent > 0;

    /// <summary>Combines two sets of faults, and takes the stronger value of each.</summary>
    internal PeerFaults With(PeerFaults other) => new()
    {
        Isolated = Isolated | other.Isolated,
        IsRefused = IsRefused || other.IsRefused,
        DelayMs = Math.Max(DelayMs, other.DelayMs),
        DropPercent = Math.Max(DropPercent, other.DropPercent),
        DuplicatePercent = Math.Max(DuplicatePercent, other.DuplicatePercent),
    };
}
