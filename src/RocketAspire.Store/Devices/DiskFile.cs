using Microsoft.Win32.SafeHandles;
using RocketAspire.Platform;

namespace RocketAspire.Store.Devices;

/// <remarks>
/// A store's files get their full length at once, 1 GiB for the log. Without sparse files that would use as much disk. There the file
/// grows only with what is written, and this class supplies the zeros behind it until the file is closed.
/// </remarks>
internal sealed class DiskFile(string path, SafeFileHandle handle, bool mayBeSparse, long smallestHoleBytes) : IStorageFile
{
    /// <summary>Files up to this length get it on each file system.</summary>
    private const int SmallBytes = 64 * 1024;

    // The length that the caller has set, while the file on disk is shorter; 0 when both agree.
    private long _promisedLength;

    public long Length => Math.Max(RandomAccess.GetLength(handle), Volatile.Read(ref _promisedLength));

    public void SetLength(long length)
    {
        try
        {
            var isReal = length <= SmallBytes || length <= RandomAccess.GetLength(handle) || TryMakeSparse(length);
            if (isReal) RandomAccess.SetLength(handle, length);
            Volatile.Write(ref _promisedLength, isReal ? 0 : length);
        }
        catch (IOException e) when (SystemFiles.Current.IsFull(e))
        {
            throw new StorageFullException(path, e);
        }
    }

    public void Write(long offset, ReadOnlySpan<byte> bytes)
    {
        try
        {
            RandomAccess.Write(handle, bytes, offset);
        }
        catch (IOException e) when (SystemFiles.Current.IsFull(e))
        {
            throw new StorageFullException(path, e);
        }
    }

    public int Read(long offset, Span<byte> buffer)
    {
        var total = 0;
        while (total < buffer.Length)
        {
            var read = RandomAccess.Read(handle, buffer[total..], offset + total);
            if (read == 0) break;
            total += read;
        }

        var zeros = (int)Math.Clamp(Volatile.Read(ref _promisedLength) - offset - total, 0, buffer.Length - total);
        buffer.Slice(total, zeros).Clear();
        return total + zeros;
    }

    public void Flush() => SystemFiles.Current.Flush(handle, path);

    public void Dispose() => handle.Dispose();

    /// <summary>A kept store pays for a hole that is too small, because Apache's broker opens only files of full length.</summary>
    private bool TryMakeSparse(long length)
    {
        var wastesDisk = length < smallestHoleBytes && ScratchFolder.Around(path) is not null;
        return mayBeSparse && !wastesDisk && SystemFiles.Current.TryMakeSparse(handle, path);
    }
}
