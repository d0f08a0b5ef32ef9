namespace RocketAspire.Console.Alerts;

/// <summary>Names as users list them: separated by commas or blanks, where a * at the end stands for any rest.</summary>
internal static class NamePatterns
{
    public static bool Match(string patterns, string name) =>
        patterns.Split([',', ' ', '，'], StringSplitOptions.RemoveEmptyEntries)
            .Any(one => one[^1] == '*' ? name.StartsWith(one[..^1], StringComparison.Ordinal) : name == one);
}
