using System.Text.RegularExpressions;

namespace RocketAspire.CodeRules.Tests;

/// <summary>Rows have up to 140 characters, so that two files stand side by side on a screen.</summary>
public sealed partial class LineTests
{
    private const int Limit = 140;

    [Fact]
    public void No_row_is_too_long()
    {
        var problems = Repository.SourceFiles()
            .SelectMany(static path => Code(Repository.Lines(path)).Select(row => (Place: $"{path}:{row.Number}", row.Line)))
            .Where(static row => IsTooLong(row.Line))
            .Select(static row => $"{row.Place} has {row.Line.Length} characters, at most {Limit} are allowed")
            .ToList();

        Assert.True(problems.Count == 0, string.Join(Environment.NewLine, problems));
    }

    [Fact]
    public void Texts_and_addresses_may_be_longer()
    {
        var text = new string('x', Limit);
        Assert.False(IsTooLong($"Say(\"{text}\");"));
        Assert.False(IsTooLong($"/// Source: https://github.com/{text}"));
        Assert.True(IsTooLong($"{text} ();"));
        Assert.True(IsTooLong(string.Join(' ', Enumerable.Repeat("// a", Limit))));
    }

    /// <summary>All rows but those of texts that have rows themselves.</summary>
    private static IEnumerable<(int Number, string Line)> Code(string[] lines)
    {
        var isText = false;
        for (var i = 0; i < lines.Length; i++)
        {
            var turns = lines[i].Split("\"\"\"").Length % 2 == 0;
            if (!isText && !turns) yield return (i + 1, lines[i]);
            isText ^= turns;
        }
    }

    /// <summary>A text for people or a test's input is easier to read and to search for in one piece.</summary>
    private static bool IsTooLong(string line) => line.Length > Limit && InOnePiece().Replace(line, "").Length > Limit;

    [GeneratedRegex("https?://\\S+|\"\"\".*?\"\"\"|\"(?:[^\"\\\\]|\\\\.)*\"?")]
    private static partial Regex InOnePiece();
}
