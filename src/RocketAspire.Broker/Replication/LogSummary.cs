using RocketAspire.Store.Log;

namespace RocketAspire.Broker.Replication;

/// <summary>A node's description of its log, for comparing histories.</summary>
/// <param name="Epochs">
/// Each master's term, starting at its marker record, in order of offset. Terms whose marker has expired with old files are missing.
/// </param>
/// <param name="MinOffset">First byte still there.</param>
/// <param name="MaxOffset">End of the last whole record.</param>
/// <param name="ConfirmedOffset">
/// On a slave: an upper bound of what it has acknowledged, which producers may regard as replicated. Ignored for a master, whose whole log
/// counts.
/// </param>
internal sealed record LogSummary(IReadOnlyList<TermEntry> Epochs, long MinOffset, long MaxOffset, long ConfirmedOffset)
{
    public bool IsEmpty => MaxOffset <= MinOffset;

    public int LastTerm => Epochs.Count == 0 ? 0 : Epochs[^1].Term;

    /// <summary>The epoch that wrote the byte at <paramref name="offset"/>; null when its marker is gone or never was.</summary>
    public TermEntry? EpochAt(long offset)
    {
        for (var i = Epochs.Count - 1; i >= 0; i--)
        {
            if (Epochs[i].StartOffset <= offset) return Epochs[i];
        }
        return null;
    }
}
