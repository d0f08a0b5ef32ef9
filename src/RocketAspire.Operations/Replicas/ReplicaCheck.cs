namespace RocketAspire.Operations.Replicas;

/// <summary>
/// Decides whether the replicas of one group keep up: a replica must be able to store, and must have the log that its leader had
/// <see cref="CatchUpLimit"/> earlier. Health, console, drill, <c>restart</c>, <c>verify</c> and <c>doctor</c> all use this rule.
/// </summary>
/// <remarks>
/// One caller uses it at a time. Under traffic two readings always differ, so a distance in bytes couldn't tell a busy replica from a stuck
/// one.
/// </remarks>
internal sealed class ReplicaCheck(TimeProvider time)
{
    public static readonly TimeSpan CatchUpLimit = TimeSpan.FromSeconds(5);

    /// <summary>The history covers a minute, which is longer than a broker may take to answer.</summary>
    private const int MostEnds = 60;

    private static readonly TimeSpan BetweenEnds = TimeSpan.FromSeconds(1);

    private readonly List<(long At, long End)> _history = [];
    private long? _latestEnd;

    /// <summary>Null while the group has none.</summary>
    public string? Leader { get; private set; }

    /// <summary>Notes which node leads. Another leader has another log, so the history begins anew.</summary>
    public void Follow(string? leader)
    {
        if (leader == Leader) return;
        (Leader, _latestEnd) = (leader, null);
        _history.Clear();
    }

    public void NoteLeader(IReadOnlyDictionary<string, string> runtime)
    {
        if (runtime.LogEnd is not { } end) return;
        // A master can come back with a shorter log.
        if (end < _latestEnd) _history.Clear();
        _latestEnd = end;
        if (_history.Count > 0 && time.GetElapsedTime(_history[^1].At) < BetweenEnds) return;
        if (_history.Count == MostEnds) _history.RemoveAt(0);
        _history.Add((time.GetTimestamp(), end));
    }

    /// <summary>The bytes that a replica lacks of the log that its leader reported last; null when either end is unknown.</summary>
    public long? LagOf(IReadOnlyDictionary<string, string> runtime) => _latestEnd - runtime.LogEnd is { } lag ? Math.Max(0, lag) : null;

    /// <param name="runtime">What the replica has answered.</param>
    /// <param name="askedAt">The timestamp of the request, because a slow answer describes an earlier log.</param>
    /// <returns>A clause that follows the replica's name; null unless the replica is known not to keep up.</returns>
    public string? WhyBehind(IReadOnlyDictionary<string, string> runtime, long askedAt)
    {
        if (runtime.StoreProblem is { } problem) return "stores nothing: " + problem;
        var due = _history.FindLast(one => time.GetElapsedTime(one.At, askedAt) >= CatchUpLimit).End;
        return runtime.LogEnd < due ? $"lacks {LagOf(runtime)} bytes of the log of {Leader}" : null;
    }
}
