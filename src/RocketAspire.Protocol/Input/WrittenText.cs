using System.Text;
using System.Text.RegularExpressions;
using System.Text.Unicode;

namespace RocketAspire.Protocol.Input;

/// <summary>The text of a file that a person wrote: UTF-8, unless a byte order mark names another encoding.</summary>
/// <remarks>
/// Invalid bytes do no harm in a comment. But they put each other character outside ASCII in doubt, because some GBK words are valid UTF-8.
/// </remarks>
/// <param name="Text">Without the byte order mark.</param>
/// <param name="Encoding">Has a preamble if the file has a byte order mark.</param>
internal sealed partial record WrittenText(string Text, Encoding Encoding, bool HasInvalidBytes)
{
    /// <summary>The refusal of a line that is in doubt.</summary>
    public const string NotUtf8 = "has characters that can't be read in this file's encoding; save the file as UTF-8";

    public static WrittenText Decode(ReadOnlySpan<byte> content)
    {
        using var reader = new StreamReader(new MemoryStream(content.ToArray()), new UTF8Encoding(encoderShouldEmitUTF8Identifier: false));
        var text = reader.ReadToEnd();
        return new WrittenText(text, reader.CurrentEncoding, reader.CurrentEncoding is UTF8Encoding && !Utf8.IsValid(content));
    }

    /// <summary>Changes the text of a file. What stays keeps its bytes, also the invalid ones.</summary>
    /// <param name="change">Adds only ASCII characters.</param>
    public static byte[] Edit(ReadOnlySpan<byte> content, Func<string, string> change)
    {
        var written = Decode(content);
        var mark = written.Encoding.Preamble;
        // Latin-1 has one character for each byte.
        var encoding = written.HasInvalidBytes ? Encoding.Latin1 : written.Encoding;
        var changed = change(encoding.GetString(content[mark.Length..]));
        return [.. mark, .. encoding.GetBytes(changed)];
    }

    /// <summary>The first line that is in doubt, in a file whose comments begin with #; null when there is none.</summary>
    public int? DoubtfulLine() => DoubtfulLine(QuotesAndHashComments);

    /// <summary>The first line that is in doubt, in a JSON file; null when there is none.</summary>
    public int? DoubtfulLineOfJson() => DoubtfulLine(QuotesAndJsonComments);

    private int? DoubtfulLine(Func<Regex> syntax)
    {
        if (IndexOfDoubt(Text) < 0) return null;
        var withoutComments = syntax().Replace(Text, KeepLinesOfComment);
        var index = IndexOfDoubt(withoutComments);
        return index < 0 ? null : withoutComments.AsSpan(0, index).Count('\n') + 1;

        static string KeepLinesOfComment(Match part) =>
            part.Groups["comment"].Success ? new string('\n', part.ValueSpan.Count('\n')) : part.Value;
    }

    /// <summary>No text has zeros, but UTF-16 without its mark does.</summary>
    private int IndexOfDoubt(ReadOnlySpan<char> text) =>
        HasInvalidBytes ? text.IndexOfAnyExceptInRange('\x01', '\x7f') : text.IndexOf('\0');

    [GeneratedRegex("""
        "[^"\r\n]*"?|'[^'\r\n]*'?|(?<comment>(?<!\S)#[^\r\n]*)
        """)]
    private static partial Regex QuotesAndHashComments();

    [GeneratedRegex("""
        "(\\.|[^"\r\n])*"?|'[^'\r\n]*'?|(?<comment>(//|#)[^\r\n]*|/\*[\s\S]*?(\*/|\z))
        """)]
    private static partial Regex QuotesAndJsonComments();
}
