using System.Collections;
using System.Globalization;
using RocketAspire.Store.Devices;

namespace RocketAspire.Store.Queues;

/// <summary>All consume queues: <c>consumequeue/topic/queueId/</c>.</summary>
internal sealed class QueueTable(IStorageDevice device, string root, int fileSize, int maxOpenFiles) : IDisposable
{
    // From so many files on, syncing the whole disk once is quicker than syncing each: measured on ext4, 4 ms a file and 250 ms for
    // thousands.
    private const int ManyFiles = 100;

    private readonly Lock _gate = new();
    private readonly OpenFiles _openFiles = new(maxOpenFiles);
    private readonly TopicFolders _folders = new(device, root);
    private IStorageVolume? _volume;

    // By topic a Dictionary<int, ConsumeQueue> that is replaced whole when a queue comes. The one writer holds the dispatcher's gate, and
    // a Hashtable lets others read meanwhile. (ConcurrentDictionary would do, but costs a starting node milliseconds: its counts start an
    // event source.)
    private volatile Hashtable _topics = [];

    // Published entries never change. A new queue is added after them, in the same array while it has room.
    private volatile Published _all = new([], 0);

    // Folders whose names were made since the last flush; guarded by _gate.
    private readonly HashSet<string> _changedFolders = [];

    public IReadOnlyList<ConsumeQueue> All
    {
        get
        {
            var all = _all;
            return new ArraySegment<ConsumeQueue>(all.Queues, 0, all.Count);
        }
    }

    public int Count => _all.Count;

    /// <summary>
    /// The number of non-empty queues, and the sums of their ends and starts. Recovery compares them to detect missing entries. The caller
    /// holds the dispatcher's gate.
    /// </summary>
    public (long Queues, long Ends, long Begins) Totals()
    {
        var count = 0;
        long ends = 0;
        long begins = 0;
        foreach (var queue in All)
        {
            if (queue.Next == 0) continue;
            count++;
            ends += queue.Next;
            begins += queue.Min;
        }

        return (count, ends, begins);
    }

    public static bool CanName(string topic) =>
        topic.Length > 0 && !topic.AsSpan().ContainsAny('/', '\\', '\0') && topic is not ("." or "..");

    public ConsumeQueue? Find(string topic, int queueId) => QueuesOf(topic)?.GetValueOrDefault(queueId);

    /// <summary>Opens what is there; see <see cref="ConsumeQueue.Load"/>.</summary>
    public void Open(long cutPhysical, bool cutAlways)
    {
        var all = new List<ConsumeQueue>();
        try
        {
            foreach (var (topic, folder) in _folders.Load())
            {
                foreach (var id in device.List(folder).Where(static entry => entry.IsDirectory))
                {
                    if (!int.TryParse(id.Name, NumberStyles.None, CultureInfo.InvariantCulture, out var queueId)) continue;
                    var queue = new ConsumeQueue(device, folder, topic, queueId, fileSize, _openFiles);
                    all.Add(queue);
                    if (Load(queue, cutPhysical, cutAlways)) continue;
                    // A file has the wrong length or is missing. The queue is rebuilt from the log.
                    all.Remove(queue);
                    queue.Dispose();
                    device.DeleteDirectory(queue.Files.Directory);
                }
            }
        }
        finally
        {
            // After a failure too, so that Dispose closes them.
            Publish([.. all]);
        }
    }

    public ConsumeQueue GetOrCreate(string topic, int queueId)
    {
        var queue = Find(topic, queueId);
        if (queue is { IsGone: false }) return queue;
        // Its deletion failed halfway.
        if (queue is not null) Delete(queue);
        queue = new ConsumeQueue(device, _folders.GetOrAssign(topic), topic, queueId, fileSize, _openFiles);
        device.CreateDirectory(queue.Files.Directory);
        lock (_gate)
        {
            _changedFolders.Add(Path.GetDirectoryName(queue.Files.Directory)!);
            _changedFolders.Add(root);
            _changedFolders.Add(Path.GetDirectoryName(root)!);
        }

        _topics[topic] = new Dictionary<int, ConsumeQueue>(QueuesOf(topic) ?? []) { [queueId] = queue };
        var all = _all;
        var queues = all.Queues;
        if (all.Count == queues.Length) Array.Resize(ref queues, Math.Max(16, all.Count * 2));
        queues[all.Count] = queue;
        _all = new Published(queues, all.Count + 1);
        return queue;
    }

    /// <summary>
    /// Deletes a queue, and its topic's folder with the last one; durable when it returns. Under the dispatcher's gate. After an error it
    /// can be called again.
    /// </summary>
    public void Delete(ConsumeQueue queue)
    {
        var isLast = QueuesOf(queue.Topic) is not { Count: > 1 };
        if (isLast) Delete(queue.Topic);
        else Delete([queue], queue.Files.Directory, Path.GetDirectoryName(queue.Files.Directory)!);
    }

    /// <summary>Deletes a topic's queues and its folder with all content.</summary>
    public void Delete(string topic)
    {
        if (_folders.Find(topic) is not { } folder) return;
        Delete(QueuesOf(topic) is { } queues ? [.. queues.Values] : [], folder, root);
        _folders.Remove(topic);
    }

    /// <summary>Takes to the files what is in memory only. Under the dispatcher's gate.</summary>
    public void WriteOut()
    {
        foreach (var queue in All)
        {
            // A deletion that failed halfway may have taken its files.
            if (!queue.IsGone) queue.WriteOut();
        }
    }

    /// <summary>Makes all queues durable as far as they are written.</summary>
    public void Flush()
    {
        string[] folders;
        lock (_gate)
        {
            // Taken before the sync, so that a folder that changes from now on is synced next time.
            folders = [.. _changedFolders];
            _changedFolders.Clear();
        }

        try
        {
            var dirty = All.Where(static queue => queue.Files.IsDirty).ToArray();
            if (dirty.Length + folders.Length < ManyFiles || !FlushVolume(dirty)) FlushEach(dirty, folders);
        }
        catch
        {
            lock (_gate) _changedFolders.UnionWith(folders);
            throw;
        }
    }

    public void Clear()
    {
        Dispose();
        Publish([]);
        device.DeleteDirectory(root);
        device.CreateDirectory(root);
        device.FlushDirectory(Path.GetDirectoryName(root)!);
        _folders.Load();
    }

    public void Dispose()
    {
        foreach (var queue in All) queue.Dispose();
        _volume?.Dispose();
        _volume = null;
    }

    /// <summary>Syncs the whole disk at once. Returns false where that isn't possible.</summary>
    private bool FlushVolume(ConsumeQueue[] dirty)
    {
        _volume ??= device.OpenVolume(root);
        if (_volume is null) return false;
        foreach (var queue in dirty) queue.Files.TakeDirty();
        try
        {
            _volume.Flush();
            return true;
        }
        catch
        {
            foreach (var queue in dirty) queue.Files.MarkDirtyFrom(0);
            throw;
        }
    }

    private void FlushEach(ConsumeQueue[] dirty, string[] folders)
    {
        foreach (var queue in dirty)
        {
            try
            {
                queue.Files.Flush();
            }
            catch (Exception e) when (queue.IsGone && e is IOException or ObjectDisposedException)
            {
                // Deleted meanwhile.
            }
        }

        foreach (var folder in folders)
        {
            try
            {
                device.FlushDirectory(folder);
            }
            catch (IOException) when (!device.DirectoryExists(folder))
            {
                // A topic that was deleted meanwhile.
            }
        }
    }

    private void Delete(ConsumeQueue[] gone, string folder, string above)
    {
        foreach (var queue in gone) queue.IsGone = true;
        // Files of a deleted folder need no flush; a flush that is about to begin sees that the folder is gone.
        lock (_gate) _changedFolders.Remove(folder);
        // Windows may keep the name of a deleted file while it is open, and then its folder.
        foreach (var queue in gone) queue.Files.CloseForNow();
        device.DeleteDirectory(folder);
        device.FlushDirectory(above);
        Publish([.. All.Except(gone)]);
        foreach (var queue in gone) queue.Dispose();
    }

    private void Publish(ConsumeQueue[] all)
    {
        var topics = new Hashtable();
        foreach (var queue in all)
        {
            if (topics[queue.Topic] is not Dictionary<int, ConsumeQueue> queues) topics[queue.Topic] = queues = [];
            queues[queue.QueueId] = queue;
        }

        _topics = topics;
        _all = new Published(all, all.Length);
    }

    private Dictionary<int, ConsumeQueue>? QueuesOf(string topic) => (Dictionary<int, ConsumeQueue>?)_topics[topic];

    private static bool Load(ConsumeQueue queue, long cutPhysical, bool cutAlways)
    {
        try
        {
            queue.Files.Open(out var behindGap);
            if (behindGap.Count > 0) return false;
            queue.Load(cutPhysical, cutAlways);
            return true;
        }
        catch (StoreException)
        {
            return false;
        }
    }

    private sealed record Published(ConsumeQueue[] Queues, int Count);
}
