namespace RocketAspire.Docs.Tests;

/// <summary>
/// What README, the pages below docs/ and the packages' pages show as C# stands in a test project line by line, and so compiles.
/// </summary>
public sealed class SnippetTests
{
    private const string Fence = "```";

    private static readonly string Root = Manual.Root;

    /// <summary>A Chinese page has the blocks of its twin.</summary>
    public static TheoryData<string> Pages() =>
        ["README.md", .. Manual.PackagePages, .. Manual.Pages.Where(static page => !Manual.IsIn(Manual.Chinese, page))];

    [Theory]
    [MemberData(nameof(Pages))]
    public void Each_snippet_compiles(string page)
    {
        var compiled = Directory.GetDirectories(Path.Combine(Root, "tests"))
            .SelectMany(static project => Directory.GetFiles(project, "*Snippets.cs"))
            .Concat(Directory.GetDirectories(Path.Combine(Root, "samples"), "*.Tests").SelectMany(
                static one => Directory.GetFiles(one, "*.cs")))
            .Concat(Directory.GetFiles(Path.Combine(Root, "templates", "rocketaspire"), "*.cs", SearchOption.AllDirectories))
            .Select(path => Trimmed(File.ReadAllLines(path))).ToList();
        foreach (var (line, snippet) in Snippets(File.ReadAllLines(Path.Combine(Root, page))))
        {
            var best = compiled.Max(lines => LongestStart(lines, snippet));
            Assert.True(
                best == snippet.Count,
                best == snippet.Count
                    ? ""
                    : $"{page} line {line + best}: '{snippet[best]}' stands in no *Snippets.cs of the tests behind the lines before it"
            );
        }
    }

    [Fact]
    public void Readme_has_snippets_and_a_changed_one_is_found()
    {
        Assert.NotEmpty(Snippets(File.ReadAllLines(Path.Combine(Root, "README.md"))));
        Assert.Equal(1, LongestStart(["a", "b", "c"], ["b", "x"]));
        Assert.Equal(2, LongestStart(["b", "x", "b", "c"], ["b", "c"]));
    }

    private static List<(int Line, List<string> Text)> Snippets(string[] page)
    {
        var found = new List<(int, List<string>)>();
        for (var i = 0; i < page.Length; i++)
        {
            if (page[i].Trim() != Fence + "csharp") continue;
            var end = Array.FindIndex(page, i + 1, line => line.Trim() == Fence);
            Assert.True(end > 0, $"the snippet at line {i + 1} has no end");
            found.Add((i + 2, Trimmed(page[(i + 1)..end])));
            i = end;
        }

        return found;
    }

    /// <summary>How many of a snippet's lines stand one behind the other, from its first on.</summary>
    private static int LongestStart(List<string> lines, List<string> snippet)
    {
        var best = 0;
        for (var i = 0; i < lines.Count; i++)
        {
            var same = 0;
            while (same < snippet.Count && i + same < lines.Count && lines[i + same] == snippet[same]) same++;
            best = Math.Max(best, same);
        }

        return best;
    }

    /// <summary>Without indentation, which a class around them changes.</summary>
    private static List<string> Trimmed(string[] lines) => [.. lines.Select(static line => line.Trim())];
}
