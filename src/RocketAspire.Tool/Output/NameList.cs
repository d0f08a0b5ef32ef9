namespace RocketAspire.Tool.Output;

/// <summary>Names inside a sentence.</summary>
internal static class NameList
{
    public static string Few(IReadOnlyList<string> names, int most = 10) =>
        string.Join(", ", names.Take(most)) + (names.Count > most ? $" and {names.Count - most} more" : "");
}
