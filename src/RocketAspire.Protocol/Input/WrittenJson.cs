using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace RocketAspire.Protocol.Input;

/// <summary>
/// A JSON file that people edit and a program saves. Encodings, comments, trailing commas and what <see cref="TypedJson"/> corrects
/// change nothing. Each mistake is an <see cref="InvalidDataException"/> whose message is one line, with the place and what to do.
/// </summary>
/// <remarks>
/// The serializer alone accepts null anywhere, names no remedy, and drops comments. Here null is the same as an omitted key. A file can be
/// in UTF-8, UTF-16 or GBK.
/// </remarks>
internal sealed class WrittenJson
{
    public const int MaxBytes = 1024 * 1024;

    private readonly WrittenValue? _root;
    private readonly List<(int Line, string Text)> _comments;

    private WrittenJson(WrittenValue? root, List<(int, string)> comments) => (_root, _comments) = (root, comments);

    /// <summary>Stands for a file that doesn't exist.</summary>
    public static WrittenJson None { get; } = new(null, []);

    /// <summary>Whether the file has nothing but blanks, comments or null.</summary>
    public bool IsEmpty => _root is null or { Kind: JsonTokenType.Null };

    /// <summary>Reads the syntax of a file, and no more of the stream than the limit.</summary>
    public static WrittenJson Parse(Stream file)
    {
        if (file.Length > MaxBytes) throw new InvalidDataException($"it is larger than {MaxBytes} bytes; name the right file");
        var bytes = new byte[file.Length];
        var written = WrittenText.Decode(bytes.AsSpan(0, file.ReadAtLeast(bytes, bytes.Length, throwOnEndOfStream: false)));
        var comments = new List<(int, string)>();
        // Not ReplaceLineEndings, which also replaces characters that a JSON text may contain.
        var text = JsonComments.Remove(written.Text.Replace("\r\n", "\n", StringComparison.Ordinal).Replace('\r', '\n'), comments);
        if (!written.IsCertain && text.AsSpan().IndexOfAnyExceptInRange('\x01', '\x7f') is >= 0 and var odd)
            throw Mistake(text.AsSpan(0, odd).Count('\n') + 1, "the encoding of its characters is unknown; save the file as UTF-8");
        var json = TypedJson.Clean(text);
        return new WrittenJson(string.IsNullOrWhiteSpace(json) ? null : WrittenValue.Parse(json), comments);
    }

    public static InvalidDataException Mistake(int line, string what) => new($"line {line}: {what}");

    /// <summary>Returns the content; null when the file is empty. Unknown and repeated keys are mistakes.</summary>
    /// <param name="type">Consists of objects, lists, dictionaries, texts, whole numbers, Booleans and enumerations.</param>
    public T? Read<T>(JsonTypeInfo<T> type) where T : class => IsEmpty ? null : JsonShape.Fit(_root!, type, "").Deserialize(type);

    /// <summary>The line of a path such as <c>clusters[0].name</c>, or of the nearest object around it that the file has.</summary>
    public int LineOf(string path) => Places(byName: false)
        .LastOrDefault(place => $"{path}.".StartsWith($"{place.Path}.", StringComparison.OrdinalIgnoreCase), (Path: "", Line: 1)).Line;

    /// <summary>
    /// Returns the file with new content in UTF-8. Each comment stands above the setting that it stood above or beside, or at the end
    /// when that setting is gone.
    /// </summary>
    /// <param name="type">Writes indented JSON.</param>
    public byte[] With<T>(T content, JsonTypeInfo<T> type)
    {
        var json = JsonSerializer.Serialize(content, type).ReplaceLineEndings("\n");
        var lines = new Dictionary<string, int>(StringComparer.OrdinalIgnoreCase);
        foreach (var (path, line) in WrittenValue.Parse(json).Places("", byName: true)) lines.TryAdd(path, line);
        var former = Places(byName: true).ToList();
        var above = _comments.ToLookup(
            comment => former.Find(place => place.Line >= comment.Line).Path is { } path ? lines.GetValueOrDefault(path) : 0,
            static comment => comment.Text);
        var text = new StringBuilder();
        foreach (var (i, line) in json.Split('\n').Index())
        {
            foreach (var comment in above[i + 1]) text.Append(' ', line.Length - line.TrimStart().Length).Append(comment).Append('\n');
            text.Append(line).Append('\n');
        }

        foreach (var comment in above[0]) text.Append(comment).Append('\n');
        return Encoding.UTF8.GetBytes(text.ToString().Replace("\n", Environment.NewLine, StringComparison.Ordinal));
    }

    private IEnumerable<(string Path, int Line)> Places(bool byName) => _root?.Places("", byName) ?? [];
}
