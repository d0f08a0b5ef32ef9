using System.Text.RegularExpressions;

namespace RocketAspire.CodeRules.Tests;

/// <summary>One name has one meaning in all products.</summary>
public sealed partial class NameTests
{
    /// <summary>Each project has this class for its log texts.</summary>
    private const string Shared = "Log";

    [Fact]
    public void A_type_name_stands_for_one_type()
    {
        var problems = Repository.SourceFiles()
            .Where(static file => file.StartsWith("src/", StringComparison.Ordinal))
            .SelectMany(static file => Repository.Lines(file).Select(line => (File: file, Name: TypeOf(line) ?? "")))
            // A request's processor is named after it in each program that answers it. Parts of a type lie in one project.
            .Where(static type => type.Name.Length > 0 && !type.Name.EndsWith("Processor", StringComparison.Ordinal))
            .GroupBy(static type => type.Name, type => type.File, StringComparer.Ordinal)
            .Where(static type => type.Select(static file => file.Split('/')[1]).Distinct().Count() > 1 && type.Key != Shared)
            .Select(static type => $"{type.Key} is declared in {string.Join(" and ", type)}")
            .ToList();

        Assert.True(problems.Count == 0, string.Join(Environment.NewLine, problems));
    }

    /// <summary>The type that a line declares, if it does; nested types don't count.</summary>
    public static string? TypeOf(string line) => Type().Match(line) is { Success: true } match ? match.Groups[1].Value : null;

    [GeneratedRegex(@"^(?:(?:public|internal|sealed|static|abstract|readonly|partial|ref) )*(?:class|struct|interface|enum|record(?: struct| class)?) (\w+)")]
    private static partial Regex Type();
}
