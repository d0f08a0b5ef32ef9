namespace RocketAspire.Broker.Replication;

/// <summary>What is known of two logs' last records before an offset.</summary>
internal enum Agreement
{
    Unknown,

    Same,

    /// <summary>The checksums differ, or the offset is no record boundary in one of the logs.</summary>
    Different,
}

/// <summary>Up to where two logs are the same.</summary>
/// <param name="Offset">The common end, or where a checksum is needed to tell.</param>
internal readonly record struct CommonPoint(CommonPointKind Kind, long Offset);

internal enum CommonPointKind
{
    /// <summary>Both logs are equal below the offset, and one ends there or they differ from there on.</summary>
    At,

    /// <summary>The checksum before the offset decides.</summary>
    NeedsChecksum,

    /// <summary>The logs have no byte in common.</summary>
    None,
}

/// <summary>
/// Finds where two logs diverge, from their epoch lists and a few checksums. Two masters can differ only from the start of an epoch on, so
/// the point is an epoch's start or the shorter log's end. Checksums cover what epochs can't: a wiped master that counts from one again,
/// and logs of Apache's broker, which have no markers.
/// </summary>
internal static class LogComparison
{
    public static CommonPoint Find(LogSummary one, LogSummary other, Func<long, Agreement> agreement)
    {
        var low = Math.Max(one.MinOffset, other.MinOffset);
        var high = Math.Min(one.MaxOffset, other.MaxOffset);
        if (high < low) return new(CommonPointKind.None, low);
        if (high == low)
        {
            // One ends exactly where the other begins: nothing to compare, and nothing that contradicts.
            return new(CommonPointKind.At, high);
        }
        foreach (var candidate in Candidates(one, other, low, high))
        {
            if (!EpochsAgree(one, other, candidate))
            {
                continue;
            }
            switch (agreement(candidate))
            {
                case Agreement.Same:
                    return new(CommonPointKind.At, candidate);
                case Agreement.Unknown:
                    return new(CommonPointKind.NeedsChecksum, candidate);
            }
        }
        return new(CommonPointKind.None, low);
    }

    private static IEnumerable<long> Candidates(LogSummary one, LogSummary other, long low, long high)
    {
        var starts = new SortedSet<long> { high };
        foreach (var epoch in one.Epochs.Concat(other.Epochs))
        {
            if (epoch.StartOffset > low && epoch.StartOffset < high) starts.Add(epoch.StartOffset);
        }
        return starts.Reverse();
    }

    /// <summary>Was the last byte before the offset written in the same epoch in both logs, as far as markers tell?</summary>
    private static bool EpochsAgree(LogSummary one, LogSummary other, long offset)
    {
        var mine = one.EpochAt(offset - 1);
        var theirs = other.EpochAt(offset - 1);
        return (mine, theirs) switch
        {
            (null, null) => true,
            ({ } known, null) => known.StartOffset < other.MinOffset,
            (null, { } known) => known.StartOffset < one.MinOffset,
            ({ } a, { } b) => a == b,
        };
    }
}
