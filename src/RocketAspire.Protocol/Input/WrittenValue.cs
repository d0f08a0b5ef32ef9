using System.Text;
using System.Text.Json;

namespace RocketAspire.Protocol.Input;

/// <summary>A value of a JSON file, with its place.</summary>
/// <param name="Key">Its key as written; empty for the root and for an entry of a list.</param>
/// <param name="Line">The line of its key, or else its first line; from 1.</param>
/// <param name="Kind">Its first token.</param>
/// <param name="Text">A text without its quotes, or a number, true or false as written; else empty.</param>
/// <param name="Parts">The members of an object, or the entries of a list.</param>
internal sealed record WrittenValue(string Key, int Line, JsonTokenType Kind, string Text, List<WrittenValue> Parts)
{
    /// <param name="json">JSON without comments, with line feeds as line ends. Trailing commas are allowed.</param>
    /// <exception cref="InvalidDataException">The text is no JSON. The message repeats none of it, because it may be a secret.</exception>
    public static WrittenValue Parse(string json)
    {
        var bytes = Encoding.UTF8.GetBytes(json.TrimEnd());
        var reader = new Utf8JsonReader(bytes, new JsonReaderOptions { AllowTrailingCommas = true });
        var file = new WrittenValue("", 1, JsonTokenType.None, "", []);
        var open = new Stack<WrittenValue>([file]);
        var (line, counted) = (1, 0);
        (string Text, int Line)? key = null;
        try
        {
            while (reader.Read())
            {
                line += bytes.AsSpan(counted..(int)reader.TokenStartIndex).Count((byte)'\n');
                counted = (int)reader.TokenStartIndex;
                var kind = reader.TokenType;
                if (kind == JsonTokenType.PropertyName)
                {
                    key = (reader.GetString()!, line);
                }
                else if (kind is JsonTokenType.EndObject or JsonTokenType.EndArray)
                {
                    open.Pop();
                }
                else
                {
                    var value = new WrittenValue(key?.Text ?? "", key?.Line ?? line, kind, TextOf(ref reader), []);
                    key = null;
                    open.Peek().Parts.Add(value);
                    if (kind is JsonTokenType.StartObject or JsonTokenType.StartArray) open.Push(value);
                }
            }
        }
        catch (JsonException e)
        {
            var next = bytes.AsSpan((int)reader.BytesConsumed).TrimStart(" \t\n"u8);
            throw WrittenJson.Mistake((int)(e.LineNumber ?? 0) + 1, Advice(open.Peek(), key is not null, next));
        }
        catch (InvalidOperationException)
        {
            throw WrittenJson.Mistake(line, @"a text has half of a character as \u…; write the character itself");
        }

        return file.Parts[0];
    }

    /// <summary>This value and all inside it, in the order of the file.</summary>
    /// <param name="path">The path of this value; those of its parts are like <c>alerts.targets[0].url</c>.</param>
    /// <param name="byName">Identifies an entry of a list by its member <c>name</c>, which stays when other entries are removed.</param>
    public IEnumerable<(string Path, int Line)> Places(string path, bool byName) =>
        Parts.SelectMany((part, i) => part.Places(PathOf(path, i, byName), byName)).Prepend((path, Line));

    /// <summary>The path of one of the parts, when this value has the given one.</summary>
    public string PathOf(string path, int part, bool byName = false)
    {
        if (Kind == JsonTokenType.StartObject) return path.Length == 0 ? Parts[part].Key : $"{path}.{Parts[part].Key}";
        var name = byName ? Parts[part].Parts.Find(static one => one.Key.Equals("name", StringComparison.OrdinalIgnoreCase)) : null;
        return name is null ? $"{path}[{part}]" : $"{path}[{name.Text}]";
    }

    private static string TextOf(ref Utf8JsonReader reader) => reader.TokenType switch
    {
        JsonTokenType.String => reader.GetString()!,
        JsonTokenType.Number or JsonTokenType.True or JsonTokenType.False => Encoding.UTF8.GetString(reader.ValueSpan),
        _ => "",
    };

    private static string Advice(WrittenValue open, bool isBehindKey, ReadOnlySpan<byte> next)
    {
        if (open.Kind == JsonTokenType.None)
            return open.Parts.Count == 0 ? "this is no JSON; begin the file with {" : "text follows the last }; remove it, or that bracket";
        var (start, end) = open.Kind == JsonTokenType.StartObject ? ('{', '}') : ('[', ']');
        return next switch
        {
            [] => $"the file ends before the {start} of line {open.Line} is closed; add {end}",
            _ when isBehindKey => "a value is missing or wrong; write a text in quotes, a number, true or false",
            [(byte)'}' or (byte)']', ..] => $"the {start} of line {open.Line} is still open; close it with {end}",
            [not (byte)',', ..] when open.Parts.Count > 0 => "a comma is missing before this place; add it, and put each text in quotes",
            _ => "this is no valid JSON; write \"key\": value, with one comma between entries",
        };
    }
}
