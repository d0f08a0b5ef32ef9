using System.Text;

namespace RocketAspire.Protocol.Input;

/// <summary>The text of a file that a person wrote: its bytes in the encoding that their editor used.</summary>
/// <remarks>
/// A byte order mark decides. Without one, UTF-16 shows by its zeros, and what is no UTF-8 may be GBK, the encoding of Chinese Windows.
/// </remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class WrittenText
{
    private static readonly (byte[] Mark, Encoding Encoding, string Name)[] Marks =
    [
        // UTF-32's mark begins with that of UTF-16.
        ([0xff, 0xfe, 0, 0], new UTF32Encoding(false, true), "UTF-32"),
        ([0, 0, 0xfe, 0xff], new UTF32Encoding(true, true), "UTF-32"),
        ([0xef, 0xbb, 0xbf], new UTF8Encoding(true), "UTF-8"),
        ([0xff, 0xfe], new UnicodeEncoding(false, true), "UTF-16"),
        ([0xfe, 0xff], new UnicodeEncoding(true, true), "UTF-16"),
    ];

    private WrittenText(string text, Encoding encoding, string encodingName, bool hasMark)
    {
        Text = text;
        Encoding = encoding;
        EncodingName = encodingName;
        HasMark = hasMark;
    }

    /// <summary>Without the byte order mark.</summary>
    public string Text { get; }

    /// <summary>Writes the text back as the file was.</summary>
    public Encoding Encoding { get; }

    /// <summary>
    /// UTF-8, UTF-16, UTF-32 or GBK; empty when the bytes are none of these, and <see cref="Text"/> then has one character a byte.
    /// </summary>
    public string EncodingName { get; }

    /// <summary>Whether the file begins with a byte order mark.</summary>
    public bool HasMark { get; }

    /// <summary>Whether the text is what its author typed; false when only its ASCII characters are certain.</summary>
    public bool IsCertain => EncodingName.Length > 0;

    /// <summary>Finds the encoding; the cost grows with the length only.</summary>
    public static WrittenText Decode(ReadOnlySpan<byte> content)
    {
        foreach (var (mark, encoding, name) in Marks)
        {
            if (content.StartsWith(mark)) return new WrittenText(encoding.GetString(content[mark.Length..]), encoding, name, hasMark: true);
        }

        if (content.Contains((byte)0)) return DecodeWithZeros(content);
        if (System.Text.Unicode.Utf8.IsValid(content))
            return new WrittenText(Encoding.UTF8.GetString(content), new UTF8Encoding(false), "UTF-8", hasMark: false);
        return Gbk.TryDecode(content) is { } chinese
            ? new WrittenText(chinese, Gbk.Encoding, "GBK", hasMark: false)
            : new WrittenText(Encoding.Latin1.GetString(content), Encoding.Latin1, "", hasMark: false);
    }

    /// <summary>What the text was decoded from, mark included.</summary>
    public byte[] Encode(string text) => HasMark ? [.. Encoding.GetPreamble(), .. Encoding.GetBytes(text)] : Encoding.GetBytes(text);

    /// <summary>ASCII characters in UTF-16 have each second byte zero, always on the same side.</summary>
    private static WrittenText DecodeWithZeros(ReadOnlySpan<byte> content)
    {
        int even = 0, odd = 0;
        for (var i = 0; i < content.Length; i++)
        {
            if (content[i] != 0) continue;
            if (i % 2 == 0) even++;
            else odd++;
        }

        var (few, many) = (Math.Min(even, odd), Math.Max(even, odd));
        if (content.Length % 2 != 0 || few > 0 || many < content.Length / 8)
            return new WrittenText(Encoding.Latin1.GetString(content), Encoding.Latin1, "", hasMark: false);
        var encoding = new UnicodeEncoding(bigEndian: even > odd, byteOrderMark: false);
        return new WrittenText(encoding.GetString(content), encoding, "UTF-16", hasMark: false);
    }
}
