using System.Text.Json;
using System.Text.Json.Nodes;
using RocketAspire.Tool.Operations;

namespace RocketAspire.Tool.Mcp;

/// <summary>Describes an operation's inputs to assistants, and reads what they send.</summary>
internal static class ToolSchema
{
    /// <summary>The property by which an assistant carries out a change whose effect it has seen.</summary>
    public const string Confirm = "confirm";

    /// <summary>Each tool has it, as each command has <c>--expect</c>.</summary>
    public static Input Expect { get; } = Inputs.Many("expect", "a broker group that must be running");

    /// <summary>JSON's names have no hyphens, as those of most tools.</summary>
    public static string NameOf(Input input) => input.Name.Replace('-', '_');

    public static string NameOf(Operation operation) => $"{operation.Noun}_{operation.Verb}".Replace('-', '_');

    public static JsonElement Of(Operation operation)
    {
        var properties = new JsonObject();
        var required = new JsonArray();
        foreach (var input in InputsOf(operation))
        {
            var value = new JsonObject { ["type"] = input.IsFlag ? "boolean" : input.IsNumber ? "integer" : "string" };
            if (input.Choices.Count > 0) value["enum"] = new JsonArray([.. input.Choices.Select(static choice => JsonValue.Create(choice))]);
            if (input.IsList) value = new JsonObject { ["type"] = "array", ["items"] = value };
            value["description"] = input.Description;
            properties[NameOf(input)] = value;
            if (input.IsRequired) required.Add(NameOf(input));
        }

        if (operation.IsChange)
        {
            properties[Confirm] = new JsonObject
            {
                ["type"] = "boolean",
                ["description"] = "true: make the change; only after a call with the same values and without this one has told its effect",
            };
        }
        var schema = new JsonObject { ["type"] = "object", ["properties"] = properties };
        if (required.Count > 0) schema["required"] = required;
        return JsonSerializer.SerializeToElement(schema, SchemaJson.Default.JsonObject);
    }

    public static InputValues Read(Operation operation, IDictionary<string, JsonElement>? arguments)
    {
        var values = new Dictionary<string, IReadOnlyList<string>>(StringComparer.Ordinal);
        foreach (var (name, value) in arguments ?? new Dictionary<string, JsonElement>())
        {
            if (name == Confirm && operation.IsChange) continue;
            var input = InputsOf(operation).FirstOrDefault(one => NameOf(one) == name)
                ?? throw ToolException.WrongArgument(
                    $"{NameOf(operation)} knows no {name}; it knows {string.Join(", ", InputsOf(operation).Select(NameOf))}");
            if (value.ValueKind == JsonValueKind.Array && !input.IsList && !input.TakesInput)
                throw ToolException.WrongArgument($"{name} takes one value");
            values[input.Name] = value.ValueKind switch
            {
                JsonValueKind.Null => [],
                JsonValueKind.Array when input.IsList => [.. value.EnumerateArray().Select(Text)],
                _ => [Text(value)],
            };
        }

        var read = new InputValues(values);
        read.Check(operation.Inputs, NameOf);
        return read;
    }

    private static IEnumerable<Input> InputsOf(Operation operation) => [.. operation.Inputs.Where(static input => !input.IsLocal), Expect];

    private static string Text(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.String => value.GetString()!,
        // A body may be given as an object instead of as its text.
        _ => value.GetRawText(),
    };
}

[System.Text.Json.Serialization.JsonSerializable(typeof(JsonObject))]
internal sealed partial class SchemaJson : System.Text.Json.Serialization.JsonSerializerContext;
