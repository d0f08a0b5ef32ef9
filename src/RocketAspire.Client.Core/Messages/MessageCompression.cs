using System.IO.Compression;
using K4os.Compression.LZ4.Streams;
using RocketAspire.Protocol.Messages;
using ZstdSharp;

namespace RocketAspire.Client.Messages;

/// <remarks>
/// Source: https://github.com/apache/rocketmq/tree/rocketmq-all-5.3.1/common/src/main/java/org/apache/rocketmq/common/compression
/// </remarks>
internal static class MessageCompression
{
    /// <summary>The maximum size of a decompressed body, which protects the memory against malicious messages.</summary>
    public const int MaxUnpackedBytes = 64 * 1024 * 1024;

    private const int TypeMask = 0x700;

    public static (byte[] Body, int SysFlag) Compress(ReadOnlyMemory<byte> body, CompressionType type)
    {
        using var packed = new MemoryStream();
        using (var stream = Packing(packed, type)) stream.Write(body.Span);
        return (packed.ToArray(), MessageSysFlag.Compressed | FlagOf(type));
    }

    /// <summary>Returns an incompressible body unchanged; Apache's client sends the larger result.</summary>
    public static (ReadOnlyMemory<byte> Body, int SysFlag) Shrink(ReadOnlyMemory<byte> body, CompressionType type = CompressionType.Zlib) =>
        Compress(body, type) is var (packed, sysFlag) && packed.Length < body.Length ? (packed, sysFlag) : (body, 0);

    public static ReadOnlyMemory<byte> Decompress(ReadOnlyMemory<byte> body, int sysFlag)
    {
        if ((sysFlag & MessageSysFlag.Compressed) == 0) return body;
        try
        {
            using var packed = new MemoryStream(body.ToArray(), writable: false);
            using var stream = Unpacking(packed, sysFlag);
            return ReadAll(stream);
        }
        catch (Exception e) when (e is not InvalidDataException and not OutOfMemoryException)
        {
            throw new InvalidDataException("the message's body can't be decompressed: " + e.Message, e);
        }
    }

    private static int FlagOf(CompressionType type) => type switch
    {
        CompressionType.Lz4 => MessageSysFlag.CompressionLz4,
        CompressionType.Zstd => MessageSysFlag.CompressionZstd,
        // Consumers of 4.x read only the first bit, and 5.x then assumes ZLIB.
        _ => 0,
    };

    private static Stream Packing(Stream target, CompressionType type) => type switch
    {
        CompressionType.Lz4 => LZ4Stream.Encode(target, leaveOpen: true),
        CompressionType.Zstd => new CompressionStream(target, level: 3, leaveOpen: true),
        _ => new ZLibStream(target, CompressionLevel.Optimal, leaveOpen: true),
    };

    private static Stream Unpacking(Stream source, int sysFlag) => (sysFlag & TypeMask) switch
    {
        MessageSysFlag.CompressionLz4 => LZ4Stream.Decode(source),
        MessageSysFlag.CompressionZstd => new DecompressionStream(source),
        0 or MessageSysFlag.CompressionZlib => new ZLibStream(source, CompressionMode.Decompress),
        var other => throw new InvalidDataException($"the message's body has an unknown compression (0x{other:X})"),
    };

    private static byte[] ReadAll(Stream stream)
    {
        using var whole = new MemoryStream();
        var buffer = new byte[16 * 1024];
        int read;
        while ((read = stream.Read(buffer)) > 0)
        {
            if (whole.Length + read > MaxUnpackedBytes)
                throw new InvalidDataException($"the message's decompressed body exceeds {MaxUnpackedBytes} bytes");
            whole.Write(buffer, 0, read);
        }

        return whole.ToArray();
    }
}
