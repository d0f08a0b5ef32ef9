namespace RocketAspire.EntityFrameworkCore.Outbox;

/// <summary>The relay's place in its pass over the held keys. A pass reads at most one page of each key.</summary>
/// <remarks>
/// A held row never becomes ready again: the sweep sends it, a retry only clears its delay, and a discard only deletes it. So the held rows
/// of a key are always its earliest ones, however the statements of two relays and an operator interleave. A sweep that sends nothing
/// pauses for one poll for each page that it read, up to 30.
/// </remarks>
internal sealed class HeldSweep(TimeSpan interval, TimeProvider time)
{
    private const int MaxIntervals = 30;

    private long _endedAt;
    private TimeSpan _pause;
    private int _pages;
    private bool _isRepeated;

    public long NextKey { get; private set; } = 1;

    public bool IsDue => _pause == TimeSpan.Zero || time.GetElapsedTime(_endedAt) >= _pause;

    /// <summary>Makes sure that a whole pass follows at once.</summary>
    public void Restart() => (_pause, _isRepeated) = (TimeSpan.Zero, _pages > 0);

    /// <summary>A look at an empty outbox counts as a whole pass.</summary>
    public void FoundNone() => (NextKey, _endedAt, _pause, _pages, _isRepeated) = (1, time.GetTimestamp(), interval, 0, false);

    public void Passed(List<PendingMessage> page, bool hasSent)
    {
        _pages++;
        _isRepeated |= hasSent;
        if (page.Count == IOutboxStore.PageRows)
        {
            NextKey = page[^1].KeyHash + 1;
            return;
        }

        // The pause grows with the pass, so that many held keys don't keep the database busy.
        _pause = _isRepeated ? TimeSpan.Zero : interval * Math.Min(_pages, MaxIntervals);
        (NextKey, _endedAt, _pages, _isRepeated) = (1, time.GetTimestamp(), 0, false);
    }
}
