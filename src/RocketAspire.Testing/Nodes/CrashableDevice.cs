using RocketAspire.Store.Devices;

namespace RocketAspire.Testing.Nodes;

/// <summary>
/// The machine's disk for one run of a broker. A flush doesn't wait for the disk; it only notes what a loss of power would keep. After a
/// crash, the broker changes no file any more.
/// </summary>
internal sealed class CrashableDevice : IStorageDevice
{
    private readonly FileSystemDevice _inner = new();

    // Held during each change, so that none is under way after the crash.
    private readonly Lock _gate = new();

    // The parts of the log's files that were written since their last flush.
    private readonly Dictionary<string, List<(long Start, long End)>> _unflushed = new(StringComparer.Ordinal);
    private bool _hasCrashed;

    /// <summary>Whether the crash has taken bytes of the log.</summary>
    public bool HasLostBytes { get; private set; }

    /// <param name="losesPower">Whether the log loses what wasn't flushed.</param>
    public void Crash(bool losesPower)
    {
        lock (_gate)
        {
            _hasCrashed = true;
            foreach (var (path, parts) in losesPower ? _unflushed : [])
            {
                if (!_inner.FileExists(path)) continue;
                using var file = _inner.Open(path, create: false);
                foreach (var (start, end) in parts) file.Write(start, new byte[end - start]);
                HasLostBytes = true;
            }
        }
    }

    public bool FileExists(string path) => _inner.FileExists(path);

    public DateTimeOffset? LastWriteTime(string path) => _inner.LastWriteTime(path);

    public bool DirectoryExists(string path) => _inner.DirectoryExists(path);

    public IReadOnlyList<StorageEntry> List(string directory) => _inner.List(directory);

    public void CreateDirectory(string directory) => Change(() => _inner.CreateDirectory(directory));

    public IStorageFile Open(string path, bool create)
    {
        lock (_gate)
        {
            if (create) ThrowIfCrashed();
            return new CrashableFile(this, path, _inner.Open(path, create));
        }
    }

    public void DeleteFile(string path) => Change(() => _inner.DeleteFile(path));

    public void DeleteDirectory(string directory) => Change(() => _inner.DeleteDirectory(directory));

    public void Rename(string from, string to) => Change(() => _inner.Rename(from, to));

    public void FlushDirectory(string directory) => ThrowIfCrashed();

    public IDisposable? TryLock(string path) => _inner.TryLock(path);

    private void Change(Action change)
    {
        lock (_gate)
        {
            ThrowIfCrashed();
            change();
        }
    }

    private void ThrowIfCrashed()
    {
        if (Volatile.Read(ref _hasCrashed)) throw new IOException("the test has killed this broker");
    }

    private sealed class CrashableFile(CrashableDevice device, string path, IStorageFile inner) : IStorageFile
    {
        private readonly bool _isLog = Path.GetFileName(Path.GetDirectoryName(path)) == "commitlog";

        public long Length => inner.Length;

        public void SetLength(long length) => device.Change(() => inner.SetLength(length));

        public void Write(long offset, ReadOnlySpan<byte> bytes)
        {
            lock (device._gate)
            {
                device.ThrowIfCrashed();
                inner.Write(offset, bytes);
                if (!_isLog) return;
                if (!device._unflushed.TryGetValue(path, out var parts)) device._unflushed[path] = parts = [];
                if (parts is [.., var last] && last.End == offset) parts[^1] = (last.Start, offset + bytes.Length);
                else parts.Add((offset, offset + bytes.Length));
            }
        }

        public int Read(long offset, Span<byte> buffer) => inner.Read(offset, buffer);

        public void Flush() => device.Change(() => device._unflushed.Remove(path));

        public void Dispose() => inner.Dispose();
    }
}
