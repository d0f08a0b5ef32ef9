using System.Text;

namespace RocketAspire.Protocol.Input;

/// <summary>Separates the comments of a JSON text from its content. Both keep their lines.</summary>
internal static class JsonComments
{
    /// <param name="text">With line feeds as line ends.</param>
    /// <param name="comments">Takes each comment with its signs, and the line on which it begins.</param>
    /// <exception cref="InvalidDataException">A comment or a text in quotes is wrong.</exception>
    public static string Remove(string text, List<(int Line, string Text)> comments)
    {
        var content = new StringBuilder(text.Length);
        var line = 1;
        for (var i = 0; i < text.Length;)
        {
            var end = EndOfComment(text, i, line);
            if (end > i)
            {
                comments.Add((line, text[i..end].TrimEnd()));
                var lines = text.AsSpan(i, end - i).Count('\n');
                content.Append(' ').Append('\n', lines);
                line += lines;
            }
            else
            {
                end = TypedCharacters.Fold(text[i]) is '"' or '\'' ? EndOfText(text, i, line) : i + 1;
                content.Append(text, i, end - i);
                if (text[i] == '\n') line++;
            }

            i = end;
        }

        return content.ToString();
    }

    private static int EndOfComment(string text, int start, int line) => text.AsSpan(start) switch
    {
        ['#', ..] or ['/', '/', ..] => text.IndexOf('\n', start) is >= 0 and var end ? end : text.Length,
        ['/', '*', ..] => text.IndexOf("*/", start + 2, StringComparison.Ordinal) is >= 0 and var end
            ? end + 2
            : throw WrittenJson.Mistake(line, "a comment has no end; close it with */"),
        _ => start,
    };

    private static int EndOfText(string text, int start, int line)
    {
        // JSON would read the \t of C:\temp as a tab.
        if (text.AsSpan(start + 1) is [var drive, ':', '\\', not ('\\' or '"'), ..] && char.IsAsciiLetter(drive))
            throw WrittenJson.Mistake(line, @"a path has single backslashes; write C:/folder/file or C:\\folder\\file");
        var quote = TypedCharacters.Fold(text[start]);
        for (var i = start + 1; i < text.Length && text[i] != '\n'; i++)
        {
            if ((text[start] == quote ? text[i] : TypedCharacters.Fold(text[i])) == quote) return i + 1;
            if (text.AsSpan(i) is ['\\', '\\' or '"', ..]) i++;
        }

        throw WrittenJson.Mistake(line, "a text has no closing quote; add it on this line");
    }
}
