using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using System.Text.RegularExpressions;

namespace RocketAspire.Protocol.Input;

/// <summary>A JSON file that people edit and a program saves. The serializer reads it; this class adds lines and keeps comments.</summary>
/// <param name="content">Empty for a file that doesn't exist.</param>
internal sealed partial class WrittenJson(byte[] content)
{
    public const int MaxBytes = 1024 * 1024;

    /// <summary>The message is one line. It repeats no value, because that may be a secret.</summary>
    public static InvalidDataException Mistake(long line, string what) => new($"line {line}: {what}");

    /// <summary>Returns the content; null when the file has only blanks, comments or null.</summary>
    /// <param name="type">Skips comments.</param>
    /// <exception cref="InvalidDataException">The file has a mistake.</exception>
    public T? Read<T>(JsonTypeInfo<T> type) where T : class
    {
        var written = WrittenText.Decode(content);
        if (written.DoubtfulLineOfJson() is { } line) throw Mistake(line, WrittenText.NotUtf8);
        var json = Standard(written.Text);
        try
        {
            var reader = ReaderOf(json, JsonCommentHandling.Skip);
            // The reader also stops at a comment that has no end.
            var isEmpty = !reader.Read() && reader.BytesConsumed >= json.Length;
            return isEmpty ? null : JsonSerializer.Deserialize(json, type);
        }
        catch (JsonException e)
        {
            throw Mistake((e.LineNumber ?? 0) + 1, Explain(e));
        }
    }

    /// <summary>The line of a path such as <c>clusters[0].name</c>; 1 when the file doesn't have it.</summary>
    public int LineOf(string path) => Places(Standard(WrittenText.Decode(content).Text))
        .Find(place => place.Path.Equals(path, StringComparison.OrdinalIgnoreCase))?.Line ?? 1;

    /// <summary>
    /// Returns the file with new content. Each comment stands above the setting that it stood above or beside, or at the end when that
    /// setting is gone.
    /// </summary>
    /// <param name="type">Writes indented JSON.</param>
    public byte[] With<T>(T value, JsonTypeInfo<T> type) => WrittenText.Edit(content, former =>
    {
        var comments = new List<Comment>();
        var formerPlaces = Places(Standard(former), comments);
        var json = JsonSerializer.Serialize(value, type).ReplaceLineEndings("\n");
        var lines = new Dictionary<string, int>(StringComparer.OrdinalIgnoreCase);
        foreach (var place in Places(Standard(json))) lines.TryAdd(place.Identity, place.Line);
        var above = comments.ToLookup(NewLineOf, static comment => comment.Text);
        var text = new StringBuilder();
        foreach (var (i, line) in json.Split('\n').Index())
        {
            foreach (var comment in above[i + 1]) text.Append(' ', line.Length - line.TrimStart().Length).Append(comment).Append('\n');
            text.Append(line).Append('\n');
        }

        foreach (var comment in above[0]) text.Append(comment).Append('\n');
        return text.Replace("\n", Environment.NewLine).ToString();

        int NewLineOf(Comment comment) =>
            formerPlaces.Find(place => place.Line >= comment.Line) is { } next ? lines.GetValueOrDefault(next.Identity) : 0;
    });

    /// <summary>Files that earlier versions saved can have comment lines with #.</summary>
    private static byte[] Standard(string text) =>
        Encoding.UTF8.GetBytes(HashComment().Replace(LineEnd().Replace(text, "\n"), "$1//").TrimEnd());

    /// <summary>Unlike a reader of a whole document, it accepts a text without a value. The line feed ends a last comment.</summary>
    private static Utf8JsonReader ReaderOf(byte[] json, JsonCommentHandling comments) =>
        new((byte[])[.. json, (byte)'\n'], isFinalBlock: false, new(new() { CommentHandling = comments, AllowTrailingCommas = true }));

    /// <summary>The serializer's messages name .NET types, and can quote the file.</summary>
    private static string Explain(JsonException e)
    {
        if (e.Path is null || e.InnerException is JsonException)
        {
            return $"this is no JSON at column {e.BytePositionInLine + 1}; check the commas and brackets, put keys and texts in straight "
                + "double quotes, and write / in paths";
        }

        var place = e.Path is ['$', '.', .. var path] ? path[..Math.Min(path.Length, 200)].ReplaceLineEndings(" ") : "the file";
        if (Says("could not be mapped")) return $"the key {place} is unknown; correct or remove it";
        if (Says("Duplicate")) return $"the key {place} is repeated; remove one of the two";
        if (Says("missing required")) return $"{place} lacks{e.Message[(e.Message.LastIndexOf(':') + 1)..].TrimEnd('.')}; add it";
        return $"{place} has a wrong value; write texts in quotes, whole numbers without a unit, and true or false without quotes";

        bool Says(string words) => e.Message.Contains(words, StringComparison.Ordinal);
    }

    /// <summary>The values of a text that the serializer has accepted, in its order.</summary>
    private static List<Place> Places(byte[] json, List<Comment>? comments = null)
    {
        var reader = ReaderOf(json, JsonCommentHandling.Allow);
        var places = new List<Place>();
        var open = new Stack<Place>();
        var (line, counted) = (1, 0);
        string? key = null;
        while (reader.Read())
        {
            var start = (int)reader.TokenStartIndex;
            line += json.AsSpan(counted..start).Count((byte)'\n');
            counted = start;
            switch (reader.TokenType)
            {
                case JsonTokenType.Comment:
                    comments?.Add(new(line, json[start + 1] == '/' ? $"//{reader.GetComment()}" : $"/*{reader.GetComment()}*/"));
                    break;
                case JsonTokenType.PropertyName:
                    key = reader.GetString();
                    break;
                case JsonTokenType.EndObject or JsonTokenType.EndArray:
                    open.Pop();
                    break;
                default:
                    var parent = open.TryPeek(out var top) ? top : null;
                    var place = new Place(parent, key, parent is null ? 0 : parent.Count++, line);
                    if (key == "name" && reader.TokenType == JsonTokenType.String) parent!.Name = reader.GetString();
                    if (reader.TokenType is JsonTokenType.StartObject or JsonTokenType.StartArray) open.Push(place);
                    places.Add(place);
                    key = null;
                    break;
            }
        }

        return places;
    }

    [GeneratedRegex(@"\r\n?")]
    private static partial Regex LineEnd();

    [GeneratedRegex(@"^([ \t]*)#", RegexOptions.Multiline)]
    private static partial Regex HashComment();

    private sealed record Comment(int Line, string Text);

    /// <param name="Key">Null for the root, and for an entry of a list.</param>
    private sealed record Place(Place? Parent, string? Key, int Index, int Line)
    {
        public int Count { get; set; }

        public string? Name { get; set; }

        public string Path => Parent is null ? "" : Key is null ? $"{Parent.Path}[{Index}]" : $"{Parent.Path}.{Key}".TrimStart('.');

        /// <summary>Knows an entry of a list by its name, which stays when other entries are removed.</summary>
        public string Identity => $"{Parent?.Identity}/{Key ?? Name}";
    }
}
