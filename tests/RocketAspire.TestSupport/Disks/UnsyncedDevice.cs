using RocketAspire.Store.Devices;

namespace RocketAspire.TestSupport.Disks;

/// <summary>
/// Real files, without waiting for the disk, whose speed no test's clock controls. Only a loss of power shows the difference, and
/// <see cref="PowerLossDevice"/> tests that.
/// </summary>
internal sealed class UnsyncedDevice : IStorageDevice
{
    private readonly IStorageDevice _files = new FileSystemDevice();

    public bool FileExists(string path) => _files.FileExists(path);

    public bool DirectoryExists(string path) => _files.DirectoryExists(path);

    public DateTimeOffset? LastWriteTime(string path) => _files.LastWriteTime(path);

    public IReadOnlyList<StorageEntry> List(string directory) => _files.List(directory);

    public void CreateDirectory(string directory) => _files.CreateDirectory(directory);

    public IStorageFile Open(string path, bool create) => new UnsyncedFile(_files.Open(path, create));

    public void DeleteFile(string path) => _files.DeleteFile(path);

    public void DeleteDirectory(string directory) => _files.DeleteDirectory(directory);

    public void Rename(string from, string to) => _files.Rename(from, to);

    public void FlushDirectory(string directory)
    {
    }

    public IDisposable? TryLock(string path) => _files.TryLock(path);

    private sealed class UnsyncedFile(IStorageFile file) : IStorageFile
    {
        public long Length => file.Length;

        public void SetLength(long length) => file.SetLength(length);

        public void Write(long offset, ReadOnlySpan<byte> bytes) => file.Write(offset, bytes);

        public int Read(long offset, Span<byte> buffer) => file.Read(offset, buffer);

        public void Flush()
        {
        }

        public void Dispose() => file.Dispose();
    }
}
