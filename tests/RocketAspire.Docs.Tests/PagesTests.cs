using System.Text.RegularExpressions;

namespace RocketAspire.Docs.Tests;

/// <summary>
/// The top-level pages and those in docs/ have a Chinese twin with the same outline and code. Each link has a target, and the index
/// links each page.
/// </summary>
public sealed partial class PagesTests
{
    private const string Fence = "```";

    private static readonly string Root = Manual.Root;

    private static readonly string[] TopLevel = ["README", "CONTRIBUTING", "SECURITY"];

    private static IEnumerable<(string Page, string Twin)> Pairs() =>
        Manual.UserPages.Select(static page => (page, Manual.TwinOf(page)))
            .Concat(TopLevel.Select(static name => ($"{name}.md", $"{name}.zh-CN.md")));

    public static TheoryData<string, string> Twins()
    {
        var twins = new TheoryData<string, string>();
        foreach (var (page, twin) in Pairs()) twins.Add(page, twin);
        return twins;
    }

    public static TheoryData<string> Pages() =>
    [
        .. Manual.Pages, .. TopLevel.SelectMany(static name => new[] { $"{name}.md", $"{name}.zh-CN.md" }),
        "CHANGELOG.md", "tests/README.md",
    ];

    [Theory]
    [MemberData(nameof(Twins))]
    public void A_page_and_its_Chinese_twin_have_headings_of_the_same_levels_and_the_same_code_blocks(string page, string twin)
    {
        Assert.True(File.Exists(Path.Combine(Root, twin)), $"{page} has no twin {twin}");
        var (headings, blocks) = Read(page);
        var (twinHeadings, twinBlocks) = Read(twin);
        Assert.NotEmpty(headings);
        Assert.Equal(headings.Select(Level), twinHeadings.Select(Level));
        Assert.Equal(blocks, twinBlocks);
    }

    [Fact]
    public void No_Chinese_page_outlives_its_English_one()
    {
        var known = Pairs().Select(static pair => pair.Twin).ToHashSet(StringComparer.Ordinal);
        Assert.All(Manual.Pages.Where(static page => Manual.IsIn(Manual.Chinese, page)), page => Assert.Contains(page, known));
    }

    [Theory]
    [MemberData(nameof(Pages))]
    public void Each_link_leads_to_a_file_and_a_heading_that_are_there(string page)
    {
        var folder = Path.GetDirectoryName(Path.Combine(Root, page))!;
        foreach (var target in Link().Matches(File.ReadAllText(Path.Combine(Root, page))).Select(static match => match.Groups[1].Value))
        {
            if (target.Contains("://", StringComparison.Ordinal)) continue;
            var parts = target.Split('#');
            var file = parts[0].Length == 0 ? Path.Combine(Root, page) : Path.GetFullPath(Path.Combine(folder, parts[0]));
            Assert.True(File.Exists(file) || Directory.Exists(file), $"{page} links to {target}, which is not there");
            if (parts.Length > 1) Assert.Contains(parts[1], Read(Path.GetRelativePath(Root, file)).Headings.Select(Anchor));
        }
    }

    [Theory]
    [InlineData("docs/README.md", null)]
    [InlineData("docs/zh-CN/README.md", Manual.Chinese)]
    [InlineData("docs/ARCHITECTURE.md", Manual.Architecture)]
    public void An_index_links_each_page_of_its_folder(string index, string? folder)
    {
        var path = Path.GetFullPath(Path.Combine(Root, index));
        var linked = Link().Matches(File.ReadAllText(path))
            .Select(match => Path.GetFullPath(match.Groups[1].Value.Split('#')[0], Path.GetDirectoryName(path)!));

        var pages = folder is null ? Manual.UserPages : Manual.Pages.FindAll(page => Manual.IsIn(folder, page));
        var missing = pages.Select(Manual.PathOf).Except(linked.Append(path)).ToList();

        Assert.True(missing.Count == 0, $"{index} doesn't link {string.Join(", ", missing.Select(Path.GetFileName))}");
    }

    /// <summary>Messages of the programs name these files and titles.</summary>
    [Theory]
    [InlineData("docs/apache-defects.md", "# Defects in Apache RocketMQ")]
    [InlineData("docs/deploying.md", "# Deploying with Aspire")]
    [InlineData("docs/recovery.md", "## Save the messages of a replaced store")]
    public void A_page_to_which_programs_send_users_keeps_its_name(string page, string heading) =>
        Assert.Contains(heading, Read(page).Headings);

    /// <summary>The pictures are copies of what the browser tests leave in artifacts.</summary>
    [Fact]
    public void Readme_and_its_twin_show_the_same_pictures_which_are_there_and_small()
    {
        var pictures = Pictures("README.md");
        Assert.True(pictures.Count >= 2, $"{pictures.Count} pictures");
        Assert.Equal(pictures, Pictures("README.zh-CN.md"));
        foreach (var bytes in pictures.Select(static picture => File.ReadAllBytes(Path.Combine(Root, picture))))
        {
            Assert.Equal([0x89, (byte)'P', (byte)'N', (byte)'G'], bytes[..4]);
            Assert.InRange(bytes.Length, 1, 200_000);
        }
    }

    private static List<string> Pictures(string page) =>
        [.. Picture().Matches(File.ReadAllText(Path.Combine(Root, page))).Select(static match => match.Groups[1].Value)];

    private static int Level(string heading) => heading.Length - heading.TrimStart('#').Length;

    /// <summary>As the usual hosts of repositories make it: lower case, punctuation gone, blanks as hyphens.</summary>
    private static string Anchor(string heading) =>
        NotInAnchor().Replace(heading.TrimStart('#').Trim().ToLowerInvariant(), "").Replace(' ', '-');

    /// <summary>Headings, and whole blocks with their opening fence, in order; a # within a block is no heading.</summary>
    private static (List<string> Headings, List<string> Blocks) Read(string page)
    {
        var headings = new List<string>();
        var blocks = new List<string>();
        var lines = File.ReadAllLines(Path.Combine(Root, page));
        for (var i = 0; i < lines.Length; i++)
        {
            if (lines[i].StartsWith('#')) headings.Add(lines[i]);
            if (!lines[i].TrimStart().StartsWith(Fence, StringComparison.Ordinal)) continue;
            var end = Array.FindIndex(lines, i + 1, static line => line.Trim() == Fence);
            Assert.True(end > 0, $"the block at line {i + 1} of {page} has no end");
            blocks.Add(string.Join('\n', lines[i..end]));
            i = end;
        }

        return (headings, blocks);
    }

    [GeneratedRegex(@"!\[[^\]]+\]\(([^)]+)\)")]
    private static partial Regex Picture();

    [GeneratedRegex(@"\]\(([^)\s]+)\)")]
    private static partial Regex Link();

    [GeneratedRegex(@"[^\p{L}\p{N}\- _]")]
    private static partial Regex NotInAnchor();
}
