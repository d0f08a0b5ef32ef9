namespace RocketAspire.Raft;

/// <summary>The election timeout in force. It grows while silent nodes turn out to be alive, as on a starved machine.</summary>
/// <remarks>
/// It doubles, up to eight times the setting, and halves after each minute that didn't need it. On such a machine each needless election
/// fails requests and adds load. In return, replacing a frozen or unreachable leader can take 6.4 s with the default setting.
/// </remarks>
internal sealed class ElectionTimeout(RaftOptions options)
{
    public const int MostDoublings = 3;

    // The timeout is halved after this time without a silence that needed it.
    private const int CalmMs = 60_000;

    private long _raisedMs = long.MinValue / 2;
    private long _neededMs;

    public int Doublings { get; private set; }

    public int MinMs => options.ElectionTimeoutMinMs << Doublings;

    public int MaxMs => options.ElectionTimeoutMaxMs << Doublings;

    /// <summary>A node that should have spoken was silent for this long, and is alive.</summary>
    public void SilenceEnded(long silenceMs, long nowMs)
    {
        // A silence that no timeout would outlast was an outage, and its election was needed.
        if (silenceMs <= MinMs / 2 || silenceMs > (long)options.ElectionTimeoutMaxMs << MostDoublings) return;
        _neededMs = nowMs;
        // One stall can silence several peers, and counts once.
        if (silenceMs <= MinMs || nowMs - silenceMs < _raisedMs || Doublings == MostDoublings) return;
        Doublings++;
        _raisedMs = nowMs;
    }

    public void Tick(long nowMs)
    {
        if (Doublings == 0 || nowMs - _neededMs < CalmMs) return;
        Doublings--;
        _neededMs = nowMs;
    }
}
