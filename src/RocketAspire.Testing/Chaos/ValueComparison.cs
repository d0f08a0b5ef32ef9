using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using RocketAspire.Clusters.Waits;

namespace RocketAspire.Testing.Chaos;

internal static class ValueComparison
{
    private const int MaxLength = 300;

    private static readonly JsonSerializerOptions Json = new()
    {
        // Tuples have fields.
        IncludeFields = true,
        NumberHandling = JsonNumberHandling.AllowNamedFloatingPointLiterals,
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        Converters = { new JsonStringEnumConverter() },
        TypeInfoResolver = new DefaultJsonTypeInfoResolver { Modifiers = { RefuseHidden } },
    };

    public static JsonNode? ToJson<T>(T value, string name)
    {
        if (value is Task or ValueTask) throw new ArgumentException($"{name} is a task. Await it, and compare its result.", nameof(value));
        try
        {
            return JsonSerializer.SerializeToNode<object?>(value, Json);
        }
        catch (Exception e) when (e is NotSupportedException or JsonException)
        {
            throw new ArgumentException($"{name} can't be compared as JSON: {e.Message}", nameof(value), e);
        }
    }

    /// <summary>Null when both are equal.</summary>
    public static string? Difference(JsonNode? expected, JsonNode? actual)
    {
        if (JsonNode.DeepEquals(expected, actual)) return null;
        if (expected is JsonObject before && actual is JsonObject after)
        {
            var key = before.Concat(after).Select(static pair => pair.Key)
                .First(key => before.ContainsKey(key) != after.ContainsKey(key) || !JsonNode.DeepEquals(before[key], after[key]));
            return $"at {key}, " + (!after.ContainsKey(key) ? "the entry is missing"
                : !before.ContainsKey(key) ? $"there is an extra entry {Text(after[key])}"
                : Difference(before[key], after[key]));
        }

        if (expected is not JsonArray wanted || actual is not JsonArray found) return $"it is {Text(actual)} instead of {Text(expected)}";
        List<string> missing = [.. wanted.Select(Whole)], extra = [.. found.Select(Whole).Where(item => !missing.Remove(item))];
        if (missing.Count + extra.Count == 0) return $"the order is {Text(actual)} instead of {Text(expected)}";
        string?[] parts = [Part("extra", extra), Part("missing", missing)];
        return $"it has {found.Count} items instead of {wanted.Count}; {string.Join("; ", parts.OfType<string>())}"
            .Replace($"it has {found.Count} items instead of {found.Count}; ", "", StringComparison.Ordinal);

        static string? Part(string name, List<string> items) =>
            items.Count == 0 ? null : $"{name}: {MessageLine.Shorten(string.Join(", ", items), MaxLength)}";
    }

    /// <summary>JSON shows only the public members of the declared type, so values that differ in others would count as equal.</summary>
    private static void RefuseHidden(JsonTypeInfo type)
    {
        if (type.Kind != JsonTypeInfoKind.Object || type.Type == typeof(object) || Nullable.GetUnderlyingType(type.Type) is not null)
            return;
        type.OnSerializing = value =>
        {
            if (value.GetType() != type.Type)
                throw new NotSupportedException($"it has a {value.GetType().Name} as a {type.Type.Name}. Cast such values to object.");
            if (type.Properties.Count == 0) throw new NotSupportedException($"{type.Type.Name} has no public property or field.");
        };
    }

    private static string Whole(JsonNode? node) => node?.ToJsonString(Json) ?? "null";

    private static string Text(JsonNode? node) => MessageLine.Shorten(Whole(node), MaxLength);
}
