using RocketAspire.Store;

namespace RocketAspire.Broker.Replication;

/// <summary>The bytes that a checksum covers. They tell a damaged copy of the same log from another log.</summary>
/// <remarks>
/// The slave sends the bytes behind its two newest checksums. When they differ from the master's only by up to two flipped bits, or by
/// sectors that are zeroed wholly or from their start, the master logs the damage and lets the slave continue. Neither copy is repaired.
/// </remarks>
internal static class LogWindow
{
    private const int SectorBytes = 512;

    // Another log differs in the time, the id and the CRC of each record.
    private const int MostFlippedBytes = 2;
    private const int LeastEqualBytes = 32;

    /// <summary>Null when the log doesn't hold all of them.</summary>
    public static byte[]? Read(MessageStore store, long from, long to)
    {
        var bytes = new byte[to - from];
        for (int at = 0, read; at < bytes.Length; at += read)
        {
            read = store.ReadRaw(from + at, bytes.AsSpan(at));
            if (read == 0) return null;
        }

        return bytes;
    }

    /// <summary>The first place at which two copies differ, if only flipped bits and zeroed sectors set them apart; else null.</summary>
    /// <param name="from">Where both begin in the log.</param>
    public static long? DamageAt(long from, ReadOnlySpan<byte> one, ReadOnlySpan<byte> other)
    {
        if (one.Length != other.Length) return null;
        var (flipped, equal) = (0, 0);
        for (int at = 0, length; at < one.Length; at += length)
        {
            length = Math.Min(one.Length - at, SectorBytes - (int)((from + at) % SectorBytes));
            var mine = one.Slice(at, length);
            var theirs = other.Slice(at, length);
            // A node that cut its log within a zeroed sector has copied the rest of that sector from the other one.
            for (var i = Math.Max(LeadingZeros(mine), LeadingZeros(theirs)); i < length; i++)
            {
                if (mine[i] != theirs[i]) flipped += int.IsPow2(mine[i] ^ theirs[i]) ? 1 : MostFlippedBytes + 1;
                else if (mine[i] != 0) equal++;
            }
        }

        return flipped <= MostFlippedBytes && equal >= LeastEqualBytes ? from + one.CommonPrefixLength(other) : null;
    }

    /// <summary>A single zero before other bytes is no sign of a zeroed sector.</summary>
    private static int LeadingZeros(ReadOnlySpan<byte> bytes) =>
        bytes is [0, not 0, ..] ? 0 : bytes.Length - bytes.TrimStart((byte)0).Length;
}
