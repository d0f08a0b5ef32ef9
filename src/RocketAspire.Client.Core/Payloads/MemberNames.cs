using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace RocketAspire.Client.Payloads;

/// <summary>Recognizes the body of another type: it has members, and none of them belongs to the type that is read.</summary>
internal sealed class MemberNames
{
    private static readonly ConditionalWeakTable<JsonTypeInfo, MemberNames?> OfTypes = [];

    private readonly JsonTypeInfo _info;
    private readonly string[] _names;
    private readonly byte[][] _utf8;

    private MemberNames(JsonTypeInfo info)
    {
        _info = info;
        var own = info.Properties.Select(static member => member.Name);
        _names = [.. info.PolymorphismOptions is { } derived ? own.Append(derived.TypeDiscriminatorPropertyName) : own];
        _utf8 = Array.ConvertAll(_names, Encoding.UTF8.GetBytes);
    }

    /// <param name="body">Valid JSON.</param>
    public static void Check(ReadOnlySpan<byte> body, JsonTypeInfo info) => OfTypes.GetValue(info, Of)?.Check(body);

    /// <summary>Null: the type takes any names, or has no member that could get a value which nobody sent.</summary>
    private static MemberNames? Of(JsonTypeInfo info)
    {
        if (Nullable.GetUnderlyingType(info.Type) is { } value)
            return info.Options.TryGetTypeInfo(value, out var ofValue) ? Of(ofValue) : null;
        var hasNames = PayloadMembers.HasMembers(info) && info.Properties.Count > 0;
        return hasNames && !info.Properties.Any(static member => member.IsExtensionData) ? new(info) : null;
    }

    private void Check(ReadOnlySpan<byte> body)
    {
        var reader = new Utf8JsonReader(
            body, new() { AllowTrailingCommas = true, CommentHandling = JsonCommentHandling.Skip, MaxDepth = _info.Options.MaxDepth });
        reader.Read();
        string? unknown = null;
        while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
        {
            foreach (var utf8 in _utf8)
            {
                if (reader.ValueTextEquals(utf8)) return;
            }

            var name = reader.GetString()!;
            if (_names.Contains(name, StringComparer.OrdinalIgnoreCase)) return;
            if (name is not ("$id" or "$type")) unknown ??= name;
            reader.Skip();
        }

        if (unknown is null) return;
        throw new JsonException(
            $"the body has '{unknown}', but no member of {PayloadMembers.NameOf(_info.Type)}, such as '{_names[0]}'. If it is of another "
            + "type, give each type its own tag. Otherwise let the sender write one of the members, even with its default value");
    }
}
