using System.IO.Hashing;
using RocketAspire.Store;

namespace RocketAspire.Broker.Replication;

/// <summary>A checksum over the log's bytes before an offset.</summary>
/// <param name="From">First byte that it covers; later than usual where a log begins later.</param>
/// <param name="Crc">CRC-32.</param>
internal readonly record struct LogChecksum(long From, uint Crc)
{
    /// <summary>Bytes that are compared where both logs have them.</summary>
    public const int Bytes = 64 * 1024;

    /// <summary>
    /// Over the bytes before the offset, none of them before <paramref name="floor"/>; null when the log doesn't hold them.
    /// </summary>
    public static LogChecksum? Before(MessageStore store, long offset, long floor)
    {
        var from = Math.Max(Math.Max(store.MinPhysicalOffset, floor), offset - Bytes);
        return from < offset && LogWindow.Read(store, from, offset) is { } bytes ? new(from, Crc32.HashToUInt32(bytes)) : null;
    }
}
