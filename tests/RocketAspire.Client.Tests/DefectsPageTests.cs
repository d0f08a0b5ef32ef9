using System.Text.RegularExpressions;
using RocketAspire.Docs.Tests;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Client.Tests;

/// <summary>The page of Apache's defects has the rows of <see cref="ReleaseDefects"/>, from which the product warns.</summary>
public sealed partial class DefectsPageTests
{
    private static readonly string Docs = Manual.PathOf("docs");

    [Fact]
    public void The_page_has_each_row_of_the_table_and_no_other() => Assert.Equal(
        ReleaseDefects.All.Select(static one => $"{FirstCell(one)} | {one.Symptom} | {one.WayOut}"),
        Rows("apache-defects.md").Select(static cells => string.Join(" | ", cells)));

    [Fact]
    public void The_Chinese_page_has_the_same_releases_and_warnings() => Assert.Equal(
        ReleaseDefects.All.Select(static one => Outline(FirstCell(one))),
        Rows("zh-CN/apache-defects.md").Select(static cells => Outline(cells[0])));

    [Theory]
    [InlineData("5.5.0", "5.5.0", "5.4.9 5.5.1")]
    [InlineData("5.3", "5.3.0 5.3.12", "5.2.9 5.4.0")]
    [InlineData("5.x", "5.0.0 5.5.1", "4.9.8")]
    [InlineData("5.3.3 to 5.5", "5.3.3 5.4.0 5.5.7", "5.3.2 5.6.0")]
    [InlineData("before 5.3", "4.7.0 5.2.9", "5.3.0")]
    public void A_range_means_what_a_reader_takes_it_for(string releases, string inside, string outside)
    {
        var defect = new ReleaseDefect(releases, ClusterTraits.None, "", "");

        Assert.Equal(inside.Split(' '), $"{inside} {outside}".Split(' ').Where(name => defect.Affects(ApacheRelease.Find(name)!.Value)));
    }

    private static string FirstCell(ReleaseDefect defect) =>
        defect.IsWarned ? $"**{defect.Releases}{defect.Condition}**" : defect.Releases + defect.Condition;

    private static string Outline(string cell) => string.Join(' ', VersionOrBold().Matches(cell).Select(static match => match.Value));

    /// <summary>The cells without links and code marks. The last section is about clients, which no cluster's release has.</summary>
    private static IEnumerable<string[]> Rows(string page) =>
        from section in File.ReadAllText(Path.Combine(Docs, page)).ReplaceLineEndings("\n").Split("\n## ")[1..^1]
        from line in section.Split('\n').Where(static line => line.StartsWith("| ", StringComparison.Ordinal)).Skip(1)
        select Link().Replace(line, "$1").Replace("`", "", StringComparison.Ordinal)[2..^2].Split(" | ");

    [GeneratedRegex(@"\[([^\]]*)\]\([^)]*\)")]
    private static partial Regex Link();

    [GeneratedRegex(@"\d(\.[\dx])+|\*\*")]
    private static partial Regex VersionOrBold();
}
