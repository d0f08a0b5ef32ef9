using System.Text;
using System.Text.Json;

namespace RocketAspire.EarlierReleases.Long.Tests.Commands;

/// <summary>Reduces JSON output to what scripts rely on, whatever the values are: the path and the type of each field.</summary>
internal static class JsonFields
{
    private const string NoJson = "no JSON: ";

    /// <summary>
    /// Lines such as <c>.[].topic</c> and <c>.[].topic is string</c>. A null has only the first, so it may get a value later.
    /// </summary>
    /// <param name="output">Any number of JSON values.</param>
    public static IEnumerable<string> Of(string output)
    {
        if (string.IsNullOrWhiteSpace(output)) return [];
        var lines = new SortedSet<string>(StringComparer.Ordinal);
        var reader = new Utf8JsonReader(Encoding.UTF8.GetBytes(output), new JsonReaderOptions { AllowMultipleValues = true });
        try
        {
            while (reader.Read()) Add(lines, ".", JsonElement.ParseValue(ref reader));
        }
        catch (JsonException)
        {
            lines.Add(NoJson + output.ReplaceLineEndings(" "));
        }

        return lines;
    }

    public static bool IsNoJson(string line) => line.Contains(NoJson, StringComparison.Ordinal);

    /// <summary>Leaves out the line without a type where one with a type follows.</summary>
    public static IEnumerable<string> Shortest(IReadOnlyList<string> lines) =>
        lines.Where(line => !lines.Any(other => other.StartsWith(line + " is ", StringComparison.Ordinal)));

    private static void Add(SortedSet<string> lines, string path, JsonElement value)
    {
        lines.Add(path);
        if (value.ValueKind == JsonValueKind.Null) return;
        var type = value.ValueKind is JsonValueKind.True or JsonValueKind.False ? "boolean" : value.ValueKind.ToString().ToLowerInvariant();
        lines.Add($"{path} is {type}");
        if (value.ValueKind == JsonValueKind.Array)
            foreach (var item in value.EnumerateArray()) Add(lines, path + "[]", item);
        if (value.ValueKind != JsonValueKind.Object) return;
        // A broker names one of its figures after a folder.
        foreach (var field in value.EnumerateObject().Where(static field => !field.Name.AsSpan().ContainsAny('/', '\\')))
            Add(lines, $"{path.TrimEnd('.')}.{field.Name}", field.Value);
    }
}
