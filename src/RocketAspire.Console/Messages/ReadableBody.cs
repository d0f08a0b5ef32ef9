using System.Buffers;
using System.Buffers.Text;
using System.IO.Compression;
using System.Runtime.InteropServices;
using System.Text;
using K4os.Compression.LZ4.Streams;
using RocketAspire.Operations;
using ZstdSharp;

namespace RocketAspire.Console.Messages;

/// <summary>The beginning of a body without compression and Base64, as text if it is one.</summary>
/// <param name="Layers">What the bytes were wrapped in, from outside to inside: Base64, gzip.</param>
/// <param name="Text">Null when the bytes are no text.</param>
/// <param name="IsCut">Whether the body, or one of its layers, goes on after these bytes.</param>
public sealed record ReadableBody(IReadOnlyList<string> Layers, ReadOnlyMemory<byte> Bytes, string? Text, bool IsCut)
{
    private const int MaxLayers = 3;
    private const int MinBase64 = 16;

    private static readonly (string Name, byte[] Start, Func<Stream, Stream> Open)[] Packings =
    [
        ("gzip", [0x1f, 0x8b, 0x08], static packed => new GZipStream(packed, CompressionMode.Decompress)),
        ("Zstandard", [0x28, 0xb5, 0x2f, 0xfd], static packed => new DecompressionStream(packed)),
        ("LZ4", [0x04, 0x22, 0x4d, 0x18], static packed => LZ4Stream.Decode(packed)),
        // The second byte tells the level and makes both a multiple of 31.
        ("zlib", [0x78, 0x01], static packed => new ZLibStream(packed, CompressionMode.Decompress)),
        ("zlib", [0x78, 0x5e], static packed => new ZLibStream(packed, CompressionMode.Decompress)),
        ("zlib", [0x78, 0x9c], static packed => new ZLibStream(packed, CompressionMode.Decompress)),
        ("zlib", [0x78, 0xda], static packed => new ZLibStream(packed, CompressionMode.Decompress)),
    ];

    /// <summary>Whether the stored bytes are a text of their own, which the sender may have meant as it is.</summary>
    public bool IsBase64 => Layers is ["Base64", ..];

    /// <param name="max">The maximum length of the result in bytes.</param>
    /// <param name="encoding">The user's choice; null: the body is a text only if it is UTF-8.</param>
    public static ReadableBody Read(ReadOnlyMemory<byte> body, int max, Encoding? encoding = null)
    {
        var layers = new List<string>();
        var isCut = false;
        while (layers.Count < MaxLayers && (Unpack(body, max) ?? FromBase64(body, max)) is { } inner)
        {
            layers.Add(inner.Name);
            body = inner.Bytes;
            isCut |= inner.IsCut;
        }

        isCut |= body.Length > max;
        if (body.Length > max) body = body[..max];
        if (encoding is null && !IsText(body.Span, isCut)) return new(layers, body, null, isCut);
        using var reader = new StreamReader(StreamOf(body), encoding ?? Encoding.UTF8);
        var text = reader.ReadToEnd();
        return new(layers, body, isCut ? text.TrimEnd('\ufffd') : text, isCut);
    }

    private static (string Name, ReadOnlyMemory<byte> Bytes, bool IsCut)? Unpack(ReadOnlyMemory<byte> body, int max)
    {
        foreach (var (name, start, open) in Packings)
        {
            if (!body.Span.StartsWith(start)) continue;
            try
            {
                using var stream = open(StreamOf(body));
                var bytes = new byte[max];
                var length = stream.ReadAtLeast(bytes, max, throwOnEndOfStream: false);
                var hasMore = length == max && stream.ReadByte() >= 0;
                return length > 0 ? (name, bytes.AsMemory(0, length), hasMore) : null;
            }
            catch (Exception e) when (e is not OutOfMemoryException)
            {
                // The bytes only begin like a compressed body.
                return null;
            }
        }

        return null;
    }

    private static MemoryStream StreamOf(ReadOnlyMemory<byte> body) =>
        MemoryMarshal.TryGetArray(body, out var bytes)
            ? new MemoryStream(bytes.Array!, bytes.Offset, bytes.Count, writable: false)
            : new MemoryStream(body.ToArray(), writable: false);

    /// <summary>Words and numbers may be valid Base64 too, so the result must be readable.</summary>
    private static (string Name, ReadOnlyMemory<byte> Bytes, bool IsCut)? FromBase64(ReadOnlyMemory<byte> body, int max)
    {
        if (body.Length < MinBase64) return null;
        // Four characters make three bytes.
        var length = Math.Min(body.Length, (max / 3 + 1) * 4);
        var bytes = new byte[Base64.GetMaxDecodedFromUtf8Length(length)];
        var status = Base64.DecodeFromUtf8(body.Span[..length], bytes, out _, out var written, isFinalBlock: length == body.Length);
        if (status is not (OperationStatus.Done or OperationStatus.NeedMoreData)) return null;
        var inner = bytes.AsMemory(0, written);
        var isReadable = IsText(inner.Span, isCut: length < body.Length);
        var isPacked = Packings.Any(packing => inner.Span.StartsWith(packing.Start));
        return isReadable || isPacked ? ("Base64", inner, length < body.Length) : null;
    }

    /// <summary>A long body may be cut in the middle of a character.</summary>
    private static bool IsText(ReadOnlySpan<byte> bytes, bool isCut)
    {
        var endsInCharacter = Rune.DecodeLastFromUtf8(bytes, out _, out var last) == OperationStatus.NeedMoreData;
        return BodyText.IsText(isCut && endsInCharacter ? bytes[..^last] : bytes);
    }
}
