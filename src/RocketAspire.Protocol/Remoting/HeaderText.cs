using System.Text;

namespace RocketAspire.Protocol.Remoting;

/// <summary>UTF-8 of keys and values. Most are a few ASCII characters, for which a call of the encoder costs more than a loop.</summary>
internal static class HeaderText
{
    private const int LongestForLoop = 12;

    private static readonly string?[] Characters = new string?[128];

    /// <summary>No text of this length has more bytes.</summary>
    public static int MostBytes(string text) => text.Length <= 1024 ? text.Length * 3 : Encoding.UTF8.GetByteCount(text);

    /// <returns>The bytes written.</returns>
    public static int Write(string text, Span<byte> destination)
    {
        if (text.Length > LongestForLoop) return Encoding.UTF8.GetBytes(text, destination);
        for (var i = 0; i < text.Length; i++)
        {
            if (!char.IsAscii(text[i])) return Encoding.UTF8.GetBytes(text, destination);
            destination[i] = (byte)text[i];
        }

        return text.Length;
    }

    /// <summary>The text of one ASCII character, the same instance as a literal; null for any other text.</summary>
    public static string? Character(ReadOnlySpan<byte> utf8) =>
        utf8 is [< 128 and var code] ? Characters[code] ??= string.Intern(((char)code).ToString()) : null;
}
