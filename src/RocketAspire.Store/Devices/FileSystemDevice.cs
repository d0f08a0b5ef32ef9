using Microsoft.Win32.SafeHandles;
using RocketAspire.Platform;

namespace RocketAspire.Store.Devices;

/// <remarks>
/// Positioned writes (pwrite), not memory maps: a full disk is then an error of the call instead of a SIGBUS, one append is
/// one system call of about 2 µs into the page cache (so a killed process loses nothing), and the same calls fit the test
/// device. Reads are preads from the page cache.
/// </remarks>
internal sealed class FileSystemDevice : IStorageDevice
{
    private static SystemFiles Files => SystemFiles.Current;

    /// <summary>False treats each file system as one without sparse files.</summary>
    internal bool UsesSparseFiles { get; init; } = true;

    /// <inheritdoc cref="SystemFiles.SmallestHoleBytes"/>
    internal long SmallestHoleBytes { get; init; } = Files.SmallestHoleBytes;

    public bool FileExists(string path) => File.Exists(path);

    public DateTimeOffset? LastWriteTime(string path) => File.Exists(path) ? File.GetLastWriteTimeUtc(path) : null;

    public bool DirectoryExists(string path) => Directory.Exists(path);

    public IReadOnlyList<StorageEntry> List(string directory)
    {
        var folder = new DirectoryInfo(directory);
        if (!folder.Exists) return [];
        var entries = new List<StorageEntry>();
        foreach (var item in folder.EnumerateFileSystemInfos())
        {
            try
            {
                entries.Add(new StorageEntry(item.Name, item is DirectoryInfo, item is FileInfo file ? file.Length : 0));
            }
            catch (FileNotFoundException)
            {
                // Deleted since it was listed: shared folders above the store change all the time.
            }
        }

        return entries;
    }

    public void CreateDirectory(string directory) => Guarded(directory, () => Directory.CreateDirectory(directory));

    public IStorageFile Open(string path, bool create)
    {
        try
        {
            var mode = create ? FileMode.OpenOrCreate : FileMode.Open;
            var handle = File.OpenHandle(path, mode, FileAccess.ReadWrite, FileShare.ReadWrite | FileShare.Delete);
            return new DiskFile(path, handle, UsesSparseFiles, SmallestHoleBytes);
        }
        catch (IOException e) when (Files.IsFull(e))
        {
            throw new StorageFullException(path, e);
        }
        catch (UnauthorizedAccessException e)
        {
            throw new StoreException(e.Message, e);
        }
    }

    public void DeleteFile(string path)
    {
        try
        {
            Guarded(path, () => Files.DeleteFile(path));
        }
        catch (DirectoryNotFoundException)
        {
            // Without its folder, the file doesn't exist either.
        }
    }

    public void DeleteDirectory(string directory) => Guarded(directory, () => Files.DeleteFolder(directory));

    public void Rename(string from, string to) => Guarded(to, () => Files.Replace(from, to));

    public void FlushDirectory(string directory) => Files.FlushFolder(directory);

    public IStorageVolume? OpenVolume(string directory) => Files.OpenVolume(directory) is { } handle ? new Volume(directory, handle) : null;

    public IDisposable? TryLock(string path)
    {
        FileStream? file = null;
        try
        {
            // FileShare.None takes flock, which also keeps out a second store in this process; the byte range lock
            // (fcntl) is the one that Apache's Java process sees and takes.
            file = new FileStream(path, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);
            Files.LockFirstByte(file);
            file.Write("lock"u8);
            file.Flush();
            return file;
        }
        catch (IOException e)
            when (e is not (FileNotFoundException or DirectoryNotFoundException or PathTooLongException) && !Files.IsFull(e))
        {
            file?.Dispose();
            return null;
        }
        catch (UnauthorizedAccessException e)
        {
            file?.Dispose();
            throw new StoreException(e.Message, e);
        }
    }

    private static void Guarded(string path, Action action)
    {
        try
        {
            action();
        }
        catch (IOException e) when (Files.IsFull(e))
        {
            throw new StorageFullException(path, e);
        }
        catch (UnauthorizedAccessException e)
        {
            throw new StoreException(e.Message, e);
        }
    }

    private sealed class Volume(string path, SafeFileHandle handle) : IStorageVolume
    {
        public void Flush() => Files.FlushVolume(handle, path);

        public void Dispose() => handle.Dispose();
    }
}
