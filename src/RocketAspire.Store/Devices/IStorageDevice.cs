using System.Globalization;

namespace RocketAspire.Store.Devices;

/// <summary>All that the store asks of a disk; the seam at which tests lose power, fail syncs and run out of space.</summary>
/// <remarks>
/// <para>
/// Nothing counts as durable before its flush has returned: file content by <see cref="IStorageFile.Flush"/>, creation, renaming and
/// deletion of a name by <see cref="FlushDirectory"/> of its folder. Errors are <see cref="IOException"/>s; no room is a
/// <see cref="StorageFullException"/>. Paths are absolute.
/// </para>
/// <para>
/// Killing a process proves nothing about fsync, because the page cache survives it. So the device of the tests drops all content and names
/// that were not flushed.
/// </para>
/// </remarks>
internal interface IStorageDevice
{
    bool FileExists(string path);

    bool DirectoryExists(string path) => List(path).Count > 0;

    /// <summary>When the file was last written; null when there is no such file, or the device keeps no times.</summary>
    DateTimeOffset? LastWriteTime(string path) => null;

    /// <summary>Names in a folder; empty when there is no such folder.</summary>
    IReadOnlyList<StorageEntry> List(string directory);

    /// <summary>The files in a folder whose names are numbers of so many digits, in ascending order.</summary>
    sealed List<StorageEntry> ListNumbered(string directory, int digits)
    {
        var files = new List<StorageEntry>();
        foreach (var entry in List(directory))
        {
            var isNumber = long.TryParse(entry.Name, NumberStyles.None, CultureInfo.InvariantCulture, out _);
            if (isNumber && entry.Name.Length == digits && !entry.IsDirectory) files.Add(entry);
        }

        files.Sort((a, b) => string.CompareOrdinal(a.Name, b.Name));
        return files;
    }

    /// <summary>
    /// Creates the folder and its parents; like a file's, each name is durable only after a flush of the folder that holds it.
    /// </summary>
    void CreateDirectory(string directory);

    /// <summary>Opens for reading and writing. New files are empty.</summary>
    /// <exception cref="FileNotFoundException">Not there and not to be created.</exception>
    IStorageFile Open(string path, bool create);

    /// <summary>Does nothing when there is no such file.</summary>
    void DeleteFile(string path);

    /// <summary>Deletes with everything in it; does nothing when there is no such folder.</summary>
    void DeleteDirectory(string directory);

    /// <summary>Replaces <paramref name="to"/> at once: after a crash it is the old or the new file.</summary>
    void Rename(string from, string to);

    /// <summary>Makes the names in the folder durable.</summary>
    void FlushDirectory(string directory);

    /// <summary>The disk that holds the folder, to be synced as a whole; null where that can't be done or would hide errors.</summary>
    IStorageVolume? OpenVolume(string directory) => null;

    /// <summary>Takes the lock that Apache's broker takes on the same file, creating it; null when another process has it.</summary>
    IDisposable? TryLock(string path);
}

/// <summary>A whole disk.</summary>
internal interface IStorageVolume : IDisposable
{
    /// <summary>Returns when everything that was written to it before, contents and names, is on the device.</summary>
    void Flush();
}

/// <summary>A file open for positioned reads and writes, by several threads at once.</summary>
internal interface IStorageFile : IDisposable
{
    long Length { get; }

    /// <summary>
    /// Cuts, or extends by zeros without using disk. On a file system without sparse files, the file is shorter when it is opened again.
    /// </summary>
    void SetLength(long length);

    /// <summary>Writes all bytes, or throws; then any part of them may have been written.</summary>
    void Write(long offset, ReadOnlySpan<byte> bytes);

    /// <summary>Reads until the buffer is full or the file ends; answers the bytes read.</summary>
    int Read(long offset, Span<byte> buffer);

    /// <summary>
    /// Returns when content and length are on the device. After a failure nothing is known of writes since the last success.
    /// </summary>
    void Flush();
}

/// <remarks>
/// A class, as are other small types here: collections of structs of ours can't be compiled ahead, and cost a starting node milliseconds.
/// </remarks>
internal sealed record StorageEntry(string Name, bool IsDirectory, long Length);
