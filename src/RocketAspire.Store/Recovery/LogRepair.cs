using RocketAspire.Store.Log;
using RocketAspire.Store.Queues;

namespace RocketAspire.Store.Recovery;

/// <summary>Repairs damaged bytes of a log of which other nodes hold copies.</summary>
internal sealed class LogRepair(CommitLog log, GroupCommit commit, Dispatcher dispatcher)
{
    private Func<long, bool>[] _sources = [];

    /// <summary>
    /// Whether other nodes hold copies. If so, a damaged record ends a read; otherwise readers skip it, since nothing can repair it.
    /// </summary>
    public bool HasSource => _sources.Length > 0;

    /// <summary>The damaged record at which the queues wait for a repair; null when they don't.</summary>
    public long? AwaitedAt => dispatcher.BlockedAt;

    /// <summary>Adds a source of good copies, before clients are served.</summary>
    /// <param name="repair">Called on a reader's thread with the physical offset of a damaged record; true when it has repaired it.</param>
    public void AddSource(Func<long, bool> repair) => _sources = [.. _sources, repair];

    internal bool TryRepair(long physicalOffset) => Array.Exists(_sources, repair => repair(physicalOffset));

    /// <summary>
    /// Writes bytes over those that stand there; durable when it returns. False when not all of that is in the log (any more).
    /// </summary>
    /// <exception cref="StorePoisonedException">They could not be synced.</exception>
    /// <exception cref="IOException">They could not be written.</exception>
    public bool Write(long physicalOffset, ReadOnlySpan<byte> bytes)
    {
        lock (log.Gate)
        {
            if (physicalOffset < log.Min || physicalOffset + bytes.Length > log.Max) return false;
            lock (commit.Gate)
            {
                log.Files.Write(physicalOffset, bytes);
                commit.SyncChange();
            }
        }

        // Dispatching may have stopped at the damaged record.
        dispatcher.Signal();
        return true;
    }
}
