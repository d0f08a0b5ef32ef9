using RocketAspire.Platform;

namespace RocketAspire.Store.Devices;

/// <summary>
/// Limits the number of open files: it closes the least recently used ones, which reopen on demand. A broker has at least one file for each
/// queue, and a large cluster has more queues than a process may open files.
/// </summary>
internal sealed class OpenFiles(int limit)
{
    private const int Least = 64;
    private const int Most = 65_536;
    private const int WithoutLimits = 4096;

    private readonly Lock _gate = new();

    // The files that were opened and that this class hasn't closed since.
    private readonly Queue<SeriesFile> _open = new();
    private readonly HashSet<SeriesFile> _listed = [];

    /// <summary>Half of what the process may open; the rest is for connections, the log and the index.</summary>
    public static int OfProcess() =>
        SystemFiles.Current.OpenFileLimit is { } allowed ? (int)Math.Clamp(allowed / 2, Least, Most) : WithoutLimits;

    /// <summary>The file was opened; others may be closed for it. Not to be called under a file's own lock.</summary>
    public void Add(SeriesFile file)
    {
        lock (_gate)
        {
            // A file that its owner has closed is still listed. A second entry would close it each time that it is opened.
            if (_listed.Add(file)) _open.Enqueue(file);
        }

        while (TakeSurplus() is { } surplus) surplus.CloseForNow();
    }

    private SeriesFile? TakeSurplus()
    {
        lock (_gate)
        {
            if (_open.Count <= limit) return null;
            // A file that was used since it was last looked at stays for another round.
            for (var left = _open.Count; left > 1 && _open.Peek().TakeUsed(); left--) _open.Enqueue(_open.Dequeue());
            _listed.Remove(_open.Peek());
            return _open.Dequeue();
        }
    }
}
