namespace RocketAspire.Raft;

/// <summary>Lookups in a table of terms. Consecutive entries of the same term count as one.</summary>
internal static class TermLookup
{
    /// <summary>Term of the record that ends at the offset; 0 before the first marker.</summary>
    public static int Before(IReadOnlyList<TermStart> terms, long offset)
    {
        for (var i = terms.Count - 1; i >= 0; i--)
        {
            if (terms[i].Offset < offset) return terms[i].Term;
        }

        return 0;
    }

    /// <summary>Term of the record that begins at the offset.</summary>
    public static int At(IReadOnlyList<TermStart> terms, long offset) => Before(terms, offset + 1);

    /// <summary>Where the term of the record that begins at the offset ends, at most the log's end.</summary>
    public static long EndOfTermAt(IReadOnlyList<TermStart> terms, long offset, long end)
    {
        var term = At(terms, offset);
        for (var i = terms.Count - 1; i >= 0 && terms[i].Offset > offset; i--)
        {
            if (terms[i].Term != term) end = Math.Min(end, terms[i].Offset);
        }

        return end;
    }

    /// <summary>Where the term began; -1 when it isn't there.</summary>
    public static long StartOf(IReadOnlyList<TermStart> terms, int term)
    {
        var start = -1L;
        for (var i = terms.Count - 1; i >= 0 && terms[i].Term >= term; i--)
        {
            if (terms[i].Term == term) start = terms[i].Offset;
        }

        return start;
    }

    /// <summary>The newest terms that begin before the offset, each once, up to the given number.</summary>
    public static IReadOnlyList<TermStart> Newest(IReadOnlyList<TermStart> terms, long before, int most, out bool cut)
    {
        var found = new List<TermStart>();
        cut = false;
        for (var i = 0; i < terms.Count && terms[i].Offset < before; i++)
        {
            if (found.Count == 0 || found[^1].Term != terms[i].Term) found.Add(terms[i]);
        }

        if (found.Count <= most) return found;
        cut = true;
        return found.GetRange(found.Count - most, most);
    }

    /// <summary>The end of the longest prefix that a leader and a follower surely share, no longer than the limit.</summary>
    /// <param name="theirs">The follower's newest terms, each once.</param>
    /// <param name="theirsCut">The follower has older terms than those listed.</param>
    /// <param name="limit">Upper bound: the follower's end, or the offset that it rejected.</param>
    public static long CommonEnd(IReadOnlyList<TermStart> mine, long end, IReadOnlyList<TermStart> theirs, bool theirsCut, long limit)
    {
        limit = Math.Min(limit, end);
        var theirEnd = limit;
        for (var i = theirs.Count - 1; i >= 0; i--)
        {
            var (term, start) = theirs[i];
            if (StartOf(mine, term) == start && start < limit) return Math.Min(theirEnd, EndOfTermAt(mine, start, limit));
            theirEnd = Math.Min(theirEnd, start);
        }

        // The logs share none of the listed terms. Bytes before the first term belong to no term.
        return theirsCut || mine.Count == 0 ? theirEnd : Math.Min(theirEnd, mine[0].Offset);
    }
}
