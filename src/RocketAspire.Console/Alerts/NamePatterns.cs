using System.Text.RegularExpressions;

namespace RocketAspire.Console.Alerts;

/// <summary>Names as users list them: separated by commas or blanks, where a * at the end stands for any rest.</summary>
internal static partial class NamePatterns
{
    public static IEnumerable<string> Split(string patterns) => Pattern().Matches(patterns).Select(static match => match.Value);

    public static bool Match(string patterns, string name) =>
        Split(patterns).Any(one => one[^1] == '*' ? name.StartsWith(one[..^1], StringComparison.Ordinal) : name == one);

    /// <summary>The number of a lost broker, as in "broker-a (2)", is a part of its name.</summary>
    [GeneratedRegex(@"[^,，\s]+( \(\d+\))?")]
    private static partial Regex Pattern();
}
