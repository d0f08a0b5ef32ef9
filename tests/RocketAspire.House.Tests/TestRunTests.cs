using System.Text.RegularExpressions;

namespace RocketAspire.House.Tests;

/// <summary>What a green run of CI promises.</summary>
public sealed class TestRunTests
{
    [Fact]
    public void CI_runs_each_project_of_long_tests()
    {
        var named = Repository.Lines(".ci/run").Where(static line => !line.StartsWith('#'))
            .SelectMany(static line => line.Split("long ").Skip(1)).SelectMany(static names => names.Split(' ', ')'));
        var projects = Repository.Files("*.csproj")
            .Where(static path => Repository.Lines(path).Any(static line => line.Contains("<LongTests>", StringComparison.Ordinal)))
            .Select(static path => Path.GetFileNameWithoutExtension(path).Replace("RocketAspire.", "", StringComparison.Ordinal)).ToList();
        Assert.NotEmpty(projects);
        Assert.Empty(projects.Except(named));
    }

    /// <summary>Without the property, <c>dotnet test</c> would run the long tests too.</summary>
    [Fact]
    public void A_project_with_a_long_test_says_so() => Assert.Empty(
        from path in Repository.SourceFiles()
        where Repository.Lines(path)
            .Any(static line => Regex.IsMatch(line, @"""Run"", ""(Medium|Long|Full|Manual)""|^ *\[Collection<Alone"))
        let project = string.Join('/', path.Split('/')[..2]) + $"/{path.Split('/')[1]}.csproj"
        where !Repository.Lines(project).Any(static line => line.Contains("<LongTests>", StringComparison.Ordinal))
        select path);

    /// <summary>Without the trait, each run would list the test as skipped.</summary>
    [Fact]
    public void An_explicit_test_is_a_manual_one() => Assert.Empty(
        from path in Repository.SourceFiles()
        where Repository.Lines(path).Any(static line => Regex.IsMatch(line, @"\(Explicit = true\)"))
        where !Repository.Lines(path).Any(static line => Regex.IsMatch(line, @"""Run"", ""Manual"""))
        select path);

    /// <summary>The test runner ignores a class that doesn't exist, so a renamed class would leave the sample without a failure.</summary>
    [Fact]
    public void Each_class_of_the_sample_under_Wine_exists()
    {
        var files = Regex.Matches(string.Join(' ', Repository.Lines(".ci/wine.sh")), @"\[([\w.]+)\]='([\w. ]+)'")
            .SelectMany(static row => row.Groups[2].Value.Split(' ', StringSplitOptions.RemoveEmptyEntries)
                .Select(name => $"tests/{row.Groups[1].Value}/{name.Replace('.', '/')}.cs")).ToList();
        Assert.NotEmpty(files);
        Assert.Empty(files.Except(Repository.SourceFiles()));
    }

    [Fact]
    public void Test_projects_keep_the_defaults_of_the_runtime() => Assert.Empty(
        from path in Repository.Files("*.csproj").Concat(Repository.Files("*.targets"))
        where path.StartsWith("tests/", StringComparison.Ordinal)
        from line in Repository.Lines(path)
        where ((string[])["RuntimeHostConfigurationOption", "<Tiered", "GarbageCollection>"]).Any(line.Contains)
        select $"{path}: {line.Trim()}");
}
