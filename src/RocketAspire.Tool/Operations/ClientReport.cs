using System.Text.Json;
using RocketAspire.Tool.Output;

namespace RocketAspire.Tool.Operations;

/// <summary>Reads a client's report about itself, whose keys are those of Java's client.</summary>
internal static class ClientReport
{
    public static AnswerFacts Read(string json)
    {
        var facts = new AnswerFacts();
        using var report = JsonDocument.Parse(json);
        if (report.RootElement.ValueKind != JsonValueKind.Object) return facts.With("report", json);
        if (report.RootElement.TryGetProperty("properties", out var properties) && properties.ValueKind == JsonValueKind.Object)
            facts.With("settings", ValueOf(properties));
        foreach (var part in report.RootElement.EnumerateObject())
        {
            if (part.NameEquals("properties") || part.Value.ValueKind == JsonValueKind.Null) continue;
            facts.With(part.Name, ValueOf(part.Value));
        }

        return facts;
    }

    private static object ValueOf(JsonElement part) => part.ValueKind == JsonValueKind.Object
        ? part.EnumerateObject().ToDictionary(static one => one.Name, static one => Text(one.Value))
        : Text(part);

    private static string Text(JsonElement value) => value.ValueKind == JsonValueKind.String ? value.GetString()! : value.GetRawText();
}
