using RocketAspire.Store.Log;
using RocketAspire.Store.Queues;

namespace RocketAspire.Store.Recovery;

/// <summary>Repairs damaged bytes of a log of which other nodes hold copies.</summary>
internal sealed class LogRepair
{
    private readonly CommitLog _log;
    private readonly GroupCommit _commit;
    private readonly Dispatcher _dispatcher;
    private Func<long, bool>[] _sources = [];

    internal LogRepair(CommitLog log, GroupCommit commit, Dispatcher dispatcher)
    {
        _log = log;
        _commit = commit;
        _dispatcher = dispatcher;
    }

    /// <summary>
    /// Whether other nodes hold copies. If so, a damaged record ends a read; otherwise readers skip it, since nothing can repair it.
    /// </summary>
    public bool HasSource => _sources.Length > 0;

    /// <summary>The damaged record at which the queues wait for a repair; null when they don't.</summary>
    public long? AwaitedAt => _dispatcher.BlockedAt;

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
        lock (_log.Gate)
        {
            if (physicalOffset < _log.Min || physicalOffset + bytes.Length > _log.Max) return false;
            lock (_commit.Gate)
            {
                _log.Files.Write(physicalOffset, bytes);
                try
                {
                    _log.Files.Flush();
                }
                catch (IOException e)
                {
                    _commit.Fail(e);
                    _log.Refuse(AppendStatus.Poisoned);
                    throw new StorePoisonedException(e);
                }
            }
        }

        // Dispatching may have stopped at the damaged record.
        _dispatcher.Signal();
        return true;
    }
}
