using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Protocol.Input;

/// <summary>Compares written values with the type that they describe. Messages repeat no value, because it may be a secret.</summary>
internal static class JsonShape
{
    /// <summary>Returns the value as the serializer expects it. A key with null counts as left out.</summary>
    /// <exception cref="InvalidDataException">The value doesn't fit the type.</exception>
    public static JsonNode Fit(WrittenValue value, JsonTypeInfo type, string path)
    {
        switch (type.Kind)
        {
            case JsonTypeInfoKind.None:
                return FitSingle(value, type, path);
            case JsonTypeInfoKind.Enumerable:
                if (value.Kind != JsonTokenType.StartArray) throw Wrong(value, path, "a list in [ ]");
                var entry = type.Options.GetTypeInfo(type.ElementType!);
                return new JsonArray([.. value.Parts.Select((part, i) => Fit(part, entry, value.PathOf(path, i)))]);
            default:
                if (value.Kind != JsonTokenType.StartObject) throw Wrong(value, path, "an object in { }");
                return FitObject(value, type, path);
        }
    }

    private static JsonObject FitObject(WrittenValue value, JsonTypeInfo type, string path)
    {
        var known = type.Properties.Where(static property => property.Get is not null).ToList();
        var lines = new Dictionary<string, int>(StringComparer.Ordinal);
        var fitted = new JsonObject();
        foreach (var (i, part) in value.Parts.Index())
        {
            var property = type.Kind == JsonTypeInfoKind.Object ? Find(part, known) : null;
            var key = property?.Name ?? part.Key;
            if (!lines.TryAdd(key, part.Line))
                throw WrittenJson.Mistake(part.Line, $"{Shown(value.PathOf(path, i))} is also in line {lines[key]}; remove one of the two");
            if (part.Kind == JsonTokenType.Null) continue;
            fitted[key] = Fit(part, type.Options.GetTypeInfo(property?.PropertyType ?? type.ElementType!), value.PathOf(path, i));
        }

        return known.Find(property => property.IsRequired && !fitted.ContainsKey(property.Name)) is { } missing
            ? throw WrittenJson.Mistake(value.Line, $"{Shown(path)} has no {missing.Name}; add it")
            : fitted;
    }

    private static JsonPropertyInfo Find(WrittenValue member, List<JsonPropertyInfo> known)
    {
        var key = TypedCharacters.Fold(member.Key).Trim();
        if (known.Find(property => property.Name.Equals(key, StringComparison.OrdinalIgnoreCase)) is { } found) return found;
        var names = known.ConvertAll(static property => property.Name);
        var advice = UnknownKeys.Nearest(key, names) is { } near ? $"did you mean {near}?" : $"allowed are {string.Join(", ", names)}";
        throw WrittenJson.Mistake(member.Line, $"the key '{Shown(key)}' is unknown; {advice}");
    }

    private static JsonValue FitSingle(WrittenValue value, JsonTypeInfo type, string path)
    {
        var isNoText = value.Kind is JsonTokenType.StartObject or JsonTokenType.StartArray or JsonTokenType.Null;
        if (type.Type == typeof(string))
            return isNoText ? throw Wrong(value, path, "a text") : JsonValue.Create(value.Text);
        var text = TypedCharacters.Fold(value.Text).Trim();
        if (type.Type == typeof(bool))
            return bool.TryParse(text, out var flag) ? JsonValue.Create(flag) : throw Wrong(value, path, "true or false");
        // Programs write 12 as 12.0, but people may mean thousands with 12.000.
        if (text.EndsWith(".0", StringComparison.Ordinal)) text = text[..^2];
        var isNumber = long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number);
        if (!type.Type.IsEnum)
        {
            return !isNumber ? throw Wrong(value, path, "a whole number without a unit")
                : type.Type == typeof(long) || number is >= int.MinValue and <= int.MaxValue ? JsonValue.Create(number)
                : throw Wrong(value, path, $"a number up to {int.MaxValue}");
        }

        var names = Enum.GetValuesAsUnderlyingType(type.Type).Cast<int>()
            .ToDictionary(static one => (long)one, one => JsonSerializer.Serialize(Enum.ToObject(type.Type, one), type).Trim('"'));
        var name = isNumber
            ? names.GetValueOrDefault(number)
            : names.Values.FirstOrDefault(one => one.Equals(text, StringComparison.OrdinalIgnoreCase));
        return JsonValue.Create(name) ?? throw Wrong(value, path, $"one of {string.Join(", ", names.Values)}");
    }

    private static InvalidDataException Wrong(WrittenValue value, string path, string expected) =>
        WrittenJson.Mistake(value.Line, $"{(path.Length == 0 ? "the file" : Shown(path))} has a wrong value; write {expected}");

    private static string Shown(string key) => (key.Length > 60 ? key[..60] + "…" : key).ReplaceLineEndings(" ");
}
