using System.Buffers;
using System.Buffers.Text;
using System.IO.Compression;
using System.Runtime.InteropServices;
using System.Text;
using K4os.Compression.LZ4.Streams;
using ZstdSharp;

namespace RocketAspire.Console.Messages;

/// <summary>The beginning of a body without compression and Base64, as text if it is one.</summary>
/// <param name="Layers">What the bytes were wrapped in, from outside to inside, and the encoding of the text: gzip, GB18030.</param>
/// <param name="Text">Null when the bytes are no text.</param>
/// <param name="IsCut">Whether the body, or one of its layers, goes on after these bytes.</param>
public sealed record ReadableBody(IReadOnlyList<string> Layers, ReadOnlyMemory<byte> Bytes, string? Text, bool IsCut)
{
    private const int MaxLayers = 3;
    private const int MinBase64 = 16;
    private const int Gb18030 = 54936;

    private static readonly UTF8Encoding Utf8 = new(encoderShouldEmitUTF8Identifier: false, throwOnInvalidBytes: true);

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
    public static ReadableBody Read(ReadOnlyMemory<byte> body, int max)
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
        if (Decode(body.Span) is not { } text) return new(layers, body, null, isCut);
        // UTF-8 is the usual encoding and needs no label.
        if (text.Encoding != "UTF-8") layers.Add(text.Encoding);
        return new(layers, body, text.Text, isCut);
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
        var isReadable = Decode(inner.Span) is { Encoding: "UTF-8" or "UTF-16" };
        var isPacked = Packings.Any(packing => inner.Span.StartsWith(packing.Start));
        return isReadable || isPacked ? ("Base64", inner, length < body.Length) : null;
    }

    /// <summary>The end of the bytes may be in the middle of a character, because long bodies are cut.</summary>
    private static (string Encoding, string Text)? Decode(ReadOnlySpan<byte> bytes)
    {
        if (bytes.StartsWith((ReadOnlySpan<byte>)[0xff, 0xfe])) return Decode("UTF-16", Encoding.Unicode, bytes[2..]);
        if (bytes.StartsWith((ReadOnlySpan<byte>)[0xfe, 0xff])) return Decode("UTF-16", Encoding.BigEndianUnicode, bytes[2..]);
        if (Decode("UTF-8", Utf8, bytes.StartsWith(Encoding.UTF8.Preamble) ? bytes[3..] : bytes) is { } text) return text;
        var (even, odd) = (0, 0);
        for (var i = 0; i < bytes.Length; i++)
        {
            if (bytes[i] != 0) continue;
            if (i % 2 == 0) even++;
            else odd++;
        }

        // Letters of ASCII have a zero byte in UTF-16. Other encodings have none in a text.
        if (odd > 0 && even == 0) return Decode("UTF-16", Encoding.Unicode, bytes);
        if (even > 0 && odd == 0) return Decode("UTF-16", Encoding.BigEndianUnicode, bytes);
        if (odd > 0) return null;
        return LooksChinese(bytes) && Decode("GB18030", GetStrict(Gb18030), bytes) is { } chinese
            ? chinese
            : Decode("Latin-1", Encoding.Latin1, bytes);
    }

    private static (string Encoding, string Text)? Decode(string name, Encoding encoding, ReadOnlySpan<byte> bytes)
    {
        try
        {
            var decoder = encoding.GetDecoder();
            var characters = new char[encoding.GetMaxCharCount(bytes.Length)];
            var length = decoder.GetChars(bytes, characters, flush: false);
            var text = new string(characters, 0, length);
            return text.Any(static c => (char.IsControl(c) && c is not ('\t' or '\r' or '\n')) || c == '\ufffd') ? null : (name, text);
        }
        catch (DecoderFallbackException)
        {
            return null;
        }
    }

    private static Encoding GetStrict(int codePage) =>
        CodePagesEncodingProvider.Instance.GetEncoding(codePage, EncoderFallback.ExceptionFallback, DecoderFallback.ExceptionFallback)!;

    /// <summary>Chinese characters have two high bytes. In European texts, most letters after an accented one are ASCII.</summary>
    private static bool LooksChinese(ReadOnlySpan<byte> bytes)
    {
        var (pairs, others) = (0, 0);
        for (var i = 0; i < bytes.Length - 1; i++)
        {
            if (bytes[i] < 0x80) continue;
            if (bytes[++i] >= 0x80) pairs++;
            else others++;
        }

        return pairs > others;
    }
}
