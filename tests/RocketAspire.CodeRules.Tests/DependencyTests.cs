using System.Text.RegularExpressions;

namespace RocketAspire.CodeRules.Tests;

/// <summary>A class receives the few things that it uses in its constructor.</summary>
public sealed partial class DependencyTests
{
    private const int MaxParameters = 7;

    // Its options are released, and CAP's own interface demands two callbacks.
    private const string Cap = "src/RocketAspire.Cap/";

    private static IEnumerable<string> Sources =>
        Repository.SourceFiles().Where(static file => file.StartsWith("src/", StringComparison.Ordinal));

    [Fact]
    public void No_constructor_has_eight_parameters() =>
        AssertNone(Sources, LongConstructors, "split the class by the state that it owns");

    [Fact]
    public void No_callback_can_be_set_after_construction() =>
        AssertNone(Sources.Where(static file => !file.StartsWith(Cap, StringComparison.Ordinal)), SettableCallbacks,
            "pass it to the constructor");

    [Fact]
    public void Long_constructors_are_seen_and_records_are_exempt()
    {
        const string Seven = "int a, Func<int, int> b, (int, int) c, int d, int e, int f, int g";
        Assert.Empty(LongConstructors($"class A({Seven}); record B({Seven}, int h); record struct C({Seven}, int h);"));
        Assert.Equal(["A", "B"], LongConstructors($"class A({Seven}, int h); class B {{ public B(\n{Seven}, int h) {{ }} }}"));
    }

    [Fact]
    public void Settable_callbacks_are_seen() => Assert.Equal(
        ["A", "B"],
        SettableCallbacks("Action? A { get; set; } Func<int, bool> B { private get; set; } Action C { get; init; } int D { get; set; }"));

    private static void AssertNone(IEnumerable<string> files, Func<string, IEnumerable<string>> find, string advice)
    {
        var problems = files
            .SelectMany(file => find(string.Join('\n', Repository.Lines(file))).Select(name => $"{name} in {file}: {advice}"))
            .ToList();

        Assert.True(problems.Count == 0, string.Join(Environment.NewLine, problems));
    }

    private static IEnumerable<string> LongConstructors(string code) => Constructor().Matches(code)
        .Where(static match => match.Groups["comma"].Captures.Count >= MaxParameters)
        .Select(static match => match.Groups["name"].Value);

    private static IEnumerable<string> SettableCallbacks(string code) =>
        Callback().Matches(code).Select(static match => match.Groups[1].Value);

    // Counts the commas of the parameter list that are outside of brackets.
    [GeneratedRegex(
        @"\b(?:(?<!record )(?:class|struct)|public|internal|protected|private) (?<name>[A-Z]\w*)(?:<[\w, ]*>)?\("
        + @"(?>(?<open>[(<\[])|(?<-open>[)>\]])|(?(open),|(?<comma>,))|[^()<>\[\],;{]+)*\)")]
    private static partial Regex Constructor();

    [GeneratedRegex(@"\b(?:Action|Func|Predicate|EventHandler)(?:<[^{;=]*>)?\?? (\w+) \{ (?:\w+ )?get; (?:internal )?set;")]
    private static partial Regex Callback();
}
