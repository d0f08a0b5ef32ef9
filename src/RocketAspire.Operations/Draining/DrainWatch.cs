namespace RocketAspire.Operations.Draining;

/// <summary>Decides from successive counts whether sends have ceased, and whether a drained group can go.</summary>
/// <remarks>
/// A message that moves during a count can be missed in both places. But each move appends to a counted queue. So two empty counts
/// between which no queue has grown prove that nothing was left.
/// Both counts must come from the same master, and a failed count starts the quiet time again.
/// </remarks>
/// <param name="quiet">For how long no queue may grow; longer than clients keep a route.</param>
internal sealed class DrainWatch(TimeSpan quiet)
{
    private DrainCount? _last;
    private TimeSpan _sentAt;
    private TimeSpan _storedAt;

    public bool HaveSendsCeased { get; private set; }

    public bool CanGo { get; private set; }

    /// <param name="count">Null: a node didn't answer, so anything may have happened.</param>
    public void Add(DrainCount? count, TimeSpan began, TimeSpan ended)
    {
        // Clients may have fetched an old route up to the last count that showed one.
        var continues = count is not null && _last?.Master == count.Master && !IsRouted(_last) && !IsRouted(count);
        if (!continues || count!.Sent != _last!.Sent) _sentAt = ended;
        if (!continues || count!.Stored != _last!.Stored) _storedAt = ended;
        HaveSendsCeased = continues && began - _sentAt >= quiet;
        CanGo = HaveSendsCeased && began - _storedAt >= quiet && count!.Items.Count + _last!.Items.Count == 0;
        _last = count;
    }

    private static bool IsRouted(DrainCount count) => count.Items.Any(static one => one.Kind == Remainder.Writable);
}
