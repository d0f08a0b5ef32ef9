namespace RocketAspire.Broker.Lite;

/// <summary>
/// The lite topics that may have messages for one client, in the order in which its pops look at them. A pop takes a lite topic out, and
/// whatever gives it messages again puts it back at the end, so a pop never looks at quiet ones. Guarded by the parent's gate.
/// </summary>
/// <remarks>
/// A pop so costs the same with any number of quiet lite topics, and a busy one can't starve the others. Every 30 s, and after offsets were
/// removed, the client's next pop looks at all its lite topics.
/// </remarks>
internal sealed class LiteTurn(string group)
{
    private const int MostAttempts = 16;

    private readonly Queue<string> _order = new();
    private readonly HashSet<string> _names = new(StringComparer.Ordinal);
    private readonly HashSet<string> _owed = new(StringComparer.Ordinal);
    private readonly Queue<(string Id, string[] Names)> _attempts = new();

    public string Group => group;

    /// <summary>
    /// The offset table's count of rewrites when all of the client's lite topics were last added; null makes the next pop add them.
    /// </summary>
    public long? FilledAt { get; set; }

    public int Count => _order.Count;

    /// <param name="isOwed">The next pop reads the lite topic even if the client has left it by then.</param>
    public void Add(string name, bool isOwed = false)
    {
        if (_names.Add(name)) _order.Enqueue(name);
        if (isOwed) _owed.Add(name);
    }

    public bool Owes(string name) => _owed.Contains(name);

    /// <summary>Null when there is none.</summary>
    public string? Peek() => _order.TryPeek(out var name) ? name : null;

    /// <summary>Takes the next lite topic out.</summary>
    public void Next()
    {
        if (!_order.TryDequeue(out var name)) return;
        _names.Remove(name);
        _owed.Remove(name);
    }

    /// <summary>A client that missed an answer repeats its attempt, and gets the messages of these lite topics again.</summary>
    public void NoteAttempt(string id, string[] names)
    {
        if (_attempts.Count == MostAttempts) _attempts.Dequeue();
        _attempts.Enqueue((id, names));
    }

    public string[] OfAttempt(string id) => _attempts.LastOrDefault(attempt => attempt.Id == id).Names ?? [];
}
