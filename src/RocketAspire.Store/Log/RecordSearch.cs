using System.Buffers.Binary;
using RocketAspire.Protocol.Messages;
using RocketAspire.Store.Devices;

namespace RocketAspire.Store.Log;

internal sealed record FoundRecord(long Start, long End, long StoreTimestamp);

/// <summary>Searches for the next record after damage, where no earlier record points to it.</summary>
internal static class RecordSearch
{
    private const int ChunkSize = 256 * 1024;

    // Magic and own offset stand within so many bytes.
    private const int HeadSize = MessageRecordView.PhysicalOffsetPosition + 8;

    // How far the search looks: enough for a damaged record and the start of the next one.
    public const long Furthest = 32 * 1024 * 1024;

    /// <summary>The first whole record from the offset on; null when there is none.</summary>
    /// <param name="maxRecordSize">A larger size marks a false match.</param>
    /// <param name="end">The record ends there at the latest.</param>
    public static FoundRecord? Find(FileSeries files, int maxRecordSize, long offset, long until, long end)
    {
        var chunk = new byte[ChunkSize];
        for (var at = offset; at < Math.Min(until, end);)
        {
            var read = files.Read(at, chunk);
            if (read <= 0) return null;
            var bytes = chunk.AsSpan(0, read);
            if (bytes.ContainsAnyExcept((byte)0) && FindIn(files, maxRecordSize, bytes, at, end) is { } found) return found;
            // Chunks overlap, because a header may cross the end of a chunk, although not the end of a file.
            var isEndOfFile = (at + read) % files.FileSize == 0;
            at += isEndOfFile || read <= HeadSize ? read : read - HeadSize;
        }

        return null;
    }

    private static FoundRecord? FindIn(FileSeries files, int maxRecordSize, ReadOnlySpan<byte> bytes, long start, long end)
    {
        for (var i = 0; i + HeadSize <= bytes.Length; i++)
        {
            var magic = BinaryPrimitives.ReadInt32BigEndian(bytes[(i + 4)..]);
            if (magic is not (MessageRecordCodec.MagicV1 or MessageRecordCodec.MagicV2)) continue;
            if (BinaryPrimitives.ReadInt64BigEndian(bytes[(i + MessageRecordView.PhysicalOffsetPosition)..]) != start + i) continue;
            var scanner = new LogScanner(files, maxRecordSize);
            scanner.Seek(start + i);
            if (scanner.Next(end, checkCrc: true, out var record) == ScanResult.Record)
                return new FoundRecord(start + i, scanner.Position, record.StoreTimestamp);
        }

        return null;
    }
}
