namespace RocketAspire.Store.Log;

/// <param name="Term">Raft term or master epoch, rising.</param>
/// <param name="StartOffset">Physical offset of the marker record that opens it.</param>
internal readonly record struct TermEntry(int Term, long StartOffset);

/// <summary>Where in the log each term began, rebuilt from its marker records.</summary>
internal sealed class TermTable
{
    // Replaced whole, so that readers need no lock. Ascending in both fields.
    private volatile TermEntry[] _entries = [];

    public IReadOnlyList<TermEntry> Entries => _entries;

    public int Last => _entries is [.., var last] ? last.Term : 0;

    internal void Add(int term, long startOffset)
    {
        var entries = _entries;
        if (entries is [.., var last] && last.StartOffset >= startOffset) return;
        _entries = [.. entries, new TermEntry(term, startOffset)];
    }

    internal void CutFrom(long physicalOffset) => _entries = Array.FindAll(_entries, e => e.StartOffset < physicalOffset);
}
