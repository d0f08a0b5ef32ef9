using System.Text;

namespace RocketAspire.Protocol.Input;

/// <summary>Characters that input methods, word processors and web pages put in the place of ASCII ones.</summary>
internal static class TypedCharacters
{
    /// <summary>A blank of any kind, a byte order mark among them, and characters that take no room.</summary>
    public static bool IsBlank(char c) => char.IsWhiteSpace(c) || IsInvisible(c);

    /// <summary>Characters without width: joiners, direction marks, the byte order mark.</summary>
    public static bool IsInvisible(char c) =>
        c is '\u00ad' or >= '\u200b' and <= '\u200f' or >= '\u202a' and <= '\u202e' or >= '\u2060' and <= '\u2064' or '\ufeff';

    /// <summary>The ASCII character that was meant; the character itself when it is no stand-in for one.</summary>
    public static char Fold(char c) => c switch
    {
        >= '\uff01' and <= '\uff5e' => (char)(c - 0xfee0),
        '\u201c' or '\u201d' or '\u201e' or '\u201f' or '\u00ab' or '\u00bb' => '"',
        '\u2018' or '\u2019' or '\u201a' or '\u201b' => '\'',
        '\u2010' or '\u2011' or '\u2012' or '\u2013' or '\u2014' or '\u2212' => '-',
        '\u3002' => '.',
        '\u3001' => ',',
        _ when c > 127 && char.IsWhiteSpace(c) => ' ',
        _ => c,
    };

    /// <summary>The text with each stand-in replaced and without invisible characters; the same object when there are none.</summary>
    public static string Fold(string text)
    {
        var i = 0;
        while (i < text.Length && text[i] < 128) i++;
        if (i == text.Length) return text;
        var folded = new StringBuilder(text.Length).Append(text, 0, i);
        for (; i < text.Length; i++)
        {
            // Between letters of other scripts and parts of an emoji they have a meaning.
            if (!IsInvisible(text[i]) || (i > 0 && text[i - 1] > 127 && i + 1 < text.Length && text[i + 1] > 127))
                folded.Append(Fold(text[i]));
        }

        return folded.Length == text.Length && folded.Equals(text.AsSpan()) ? text : folded.ToString();
    }

    /// <summary>Without blanks of any kind at both ends.</summary>
    public static string Trim(string text) => TrimEnd(TrimStart(text));

    /// <summary>Without blanks of any kind before it.</summary>
    public static string TrimStart(string text)
    {
        var start = 0;
        while (start < text.Length && IsBlank(text[start])) start++;
        return text[start..];
    }

    /// <summary>Without blanks of any kind behind it.</summary>
    public static string TrimEnd(string text)
    {
        var end = text.Length;
        while (end > 0 && IsBlank(text[end - 1])) end--;
        return text[..end];
    }
}
