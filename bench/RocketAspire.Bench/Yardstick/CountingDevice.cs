using RocketAspire.Store.Devices;

namespace RocketAspire.Bench.Yardstick;

/// <summary>The file system, with a count of the reads and writes.</summary>
internal sealed class CountingDevice : IStorageDevice
{
    private readonly FileSystemDevice _files = new();
    private long _calls;

    public long Calls => Interlocked.Read(ref _calls);

    public IStorageFile Open(string path, bool create) => new CountedFile(_files.Open(path, create), this);

    public bool FileExists(string path) => _files.FileExists(path);

    public bool DirectoryExists(string path) => _files.DirectoryExists(path);

    public IReadOnlyList<StorageEntry> List(string directory) => _files.List(directory);

    public void CreateDirectory(string directory) => _files.CreateDirectory(directory);

    public void DeleteFile(string path) => _files.DeleteFile(path);

    public void DeleteDirectory(string directory) => _files.DeleteDirectory(directory);

    public void Rename(string from, string to) => _files.Rename(from, to);

    public void FlushDirectory(string directory) => _files.FlushDirectory(directory);

    public IStorageVolume? OpenVolume(string directory) => _files.OpenVolume(directory);

    public IDisposable? TryLock(string path) => _files.TryLock(path);

    private sealed class CountedFile(IStorageFile file, CountingDevice device) : IStorageFile
    {
        public long Length => file.Length;

        public void Write(long offset, ReadOnlySpan<byte> bytes)
        {
            Interlocked.Increment(ref device._calls);
            file.Write(offset, bytes);
        }

        public int Read(long offset, Span<byte> buffer)
        {
            Interlocked.Increment(ref device._calls);
            return file.Read(offset, buffer);
        }

        public void SetLength(long length) => file.SetLength(length);

        public void Flush() => file.Flush();

        public void Dispose() => file.Dispose();
    }
}
