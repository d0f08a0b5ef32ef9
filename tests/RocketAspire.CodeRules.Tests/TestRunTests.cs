using System.Text.RegularExpressions;

namespace RocketAspire.CodeRules.Tests;

/// <summary>What a green run of CI promises.</summary>
public sealed class TestRunTests
{
    private const string Journeys = "RocketAspire.Journeys.Tests";

    private static List<string> TestProjects =>
        [.. ProjectsOnDisk.Where(static name => name.EndsWith(".Tests", StringComparison.Ordinal))];

    private static IEnumerable<string> ProjectsOnDisk => Repository.Files("*.csproj")
        .Where(static path => Regex.IsMatch(path, "^(src|tests|samples|bench)/[^/]+/[^/]+$"))
        .Select(static path => Path.GetFileNameWithoutExtension(path));

    [Fact]
    public void CI_builds_and_checks_each_project() => Assert.Empty(ProjectsOnDisk.Except(ProjectsOf("tests/AllTests.slnx")));

    [Fact]
    public void READMEs_command_runs_each_component_test_and_no_other() => Assert.Equal(
        TestProjects.Where(static name => name is not (Journeys or "CommonBugs.Tests") && !name.Contains(".Long.")).Order(),
        TestProjects.Intersect(ProjectsOf("RocketAspire.sln")).Order());

    [Fact]
    public void The_filter_for_daily_work_names_only_projects_of_the_solution()
    {
        Assert.NotEmpty(ProjectsOf("tests/Daily.slnf"));
        Assert.Empty(ProjectsOf("tests/Daily.slnf").Except(ProjectsOf("RocketAspire.sln")));
    }

    /// <summary>The project says when a test runs.</summary>
    [Fact]
    public void No_test_has_a_trait() => Assert.Empty(
        from path in Repository.SourceFiles()
        where Repository.Lines(path).Any(static line => Regex.IsMatch(line, @"\[Trait\(|Traits = \["))
        select path);

    [Fact]
    public void No_test_project_has_settings_of_the_runtime_of_its_own() => Assert.Empty(
        from path in Repository.Files("*.csproj")
        where path.StartsWith("tests/", StringComparison.Ordinal)
        from line in Repository.Lines(path)
        where ((string[])["RuntimeHostConfigurationOption", "<Tiered", "GarbageCollection>"]).Any(line.Contains)
        select $"{path}: {line.Trim()}");

    private static IEnumerable<string> ProjectsOf(string solution) =>
        Regex.Matches(string.Join('\n', Repository.Lines(solution)), @"([\w.]+)\.csproj").Select(static match => match.Groups[1].Value);
}
