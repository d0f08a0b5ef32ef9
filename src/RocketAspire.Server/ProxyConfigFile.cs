using System.Globalization;
using System.Text.Json;
using RocketAspire.Protocol.Input;

namespace RocketAspire.Server;

/// <summary><c>rmq-proxy.json</c> as Apache's proxy reads it: the settings that count here, by their names there.</summary>
/// <remarks>
/// Source: https://github.com/apache/rocketmq/blob/rocketmq-all-5.3.3/proxy/src/main/java/org/apache/rocketmq/proxy/config/ProxyConfig.java
/// </remarks>
internal sealed class ProxyConfigFile
{
    private static readonly JsonDocumentOptions Lenient = new() { CommentHandling = JsonCommentHandling.Skip, AllowTrailingCommas = true };

    // Apache's proxy takes keys in any case too.
    private readonly Dictionary<string, JsonElement> _values = new(StringComparer.OrdinalIgnoreCase);
    private readonly HashSet<string> _asked = new(StringComparer.OrdinalIgnoreCase);
    private readonly List<string> _remarks = [];

    private ProxyConfigFile(string? path) => Path = path;

    /// <summary>Null: there is no file, and each setting is as if it weren't set.</summary>
    public string? Path { get; }

    /// <summary>Values that the proxy takes otherwise than they are written.</summary>
    public IReadOnlyList<string> Remarks => _remarks;

    /// <summary>Settings that have no effect here.</summary>
    public IReadOnlyList<string> Unused => [.. _values.Keys.Except(_asked, StringComparer.OrdinalIgnoreCase).Order(StringComparer.Ordinal)];

    /// <exception cref="CommandException">The file isn't there, or isn't a JSON object.</exception>
    public static ProxyConfigFile Read(string? path)
    {
        var config = new ProxyConfigFile(path);
        if (path is null) return config;
        var written = WrittenText.Decode(ConfigFile.ReadBytes("proxy", path));
        if (written.DoubtfulLineOfJson() is { } line) throw config.Wrong($"line {line}", WrittenText.NotUtf8);
        using var document = config.Parse(written.Text);
        if (document.RootElement.ValueKind != JsonValueKind.Object) throw config.Wrong("", "must be a JSON object");
        foreach (var member in document.RootElement.EnumerateObject()) config._values[member.Name.Trim()] = member.Value.Clone();
        return config;
    }

    /// <summary>Null when it isn't set, or empty.</summary>
    public string? Text(string name) => Find(name) is not { } value ? null : value.ValueKind switch
    {
        JsonValueKind.String => Clean(name, value.GetString()!),
        JsonValueKind.Number or JsonValueKind.Object => value.GetRawText(),
        _ => throw Wrong(name, "must be text"),
    };

    public bool? Flag(string name) => Find(name) is not { } value ? null : value.ValueKind switch
    {
        JsonValueKind.True => true,
        JsonValueKind.False => false,
        JsonValueKind.String when bool.TryParse(TypedCharacters.Fold(value.GetString()!), out var flag) => flag,
        _ => throw Wrong(name, "must be true or false"),
    };

    /// <summary>Null when it isn't set. A number beyond the range is an error.</summary>
    public int? Number(string name, int min, int max = int.MaxValue) =>
        Find(name) is not { } value ? null
        : WholeOf(value) is { } number && number >= min && number <= max ? (int)number
        : throw Wrong(name, string.Create(CultureInfo.InvariantCulture, $"must be a whole number from {min} to {max}"));

    /// <summary>Null when it isn't set. Apache's proxy runs with any number here, so one beyond the range counts as the nearest.</summary>
    public long? Nearest(string name, long min, long max)
    {
        if (Find(name) is not { } value) return null;
        var number = WholeOf(value) ?? throw Wrong(name, "must be a whole number");
        var used = Math.Clamp(number, min, max);
        if (used != number) Remark(name, string.Create(CultureInfo.InvariantCulture, $"{number} is out of range; the proxy uses {used}"));
        return used;
    }

    public void Remark(string name, string text) => _remarks.Add($"{name}: {text}");

    public CommandException Wrong(string name, string problem) =>
        new($"proxy: {(Path is null ? "" : Path + ": ")}{(name.Length > 0 ? name + ": " : "")}{problem}");

    private static long? WholeOf(JsonElement value)
    {
        if (value.ValueKind == JsonValueKind.Number) return value.TryGetInt64(out var number) ? number : null;
        var text = value.ValueKind == JsonValueKind.String ? TypedCharacters.Fold(value.GetString()!).Trim() : null;
        return long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var written) ? written : null;
    }

    private JsonDocument Parse(string text)
    {
        try
        {
            return JsonDocument.Parse(text, Lenient);
        }
        catch (JsonException e)
        {
            try
            {
                return JsonDocument.Parse(TypedJson.Clean(text), Lenient);
            }
            catch (JsonException)
            {
                throw new CommandException(
                    $"proxy: {Path}: line {(e.LineNumber ?? 0) + 1}: not JSON; write {{ \"grpcServerPort\": 8081 }}, with commas "
                        + "between settings");
            }
        }
    }

    /// <summary>Null when it is empty.</summary>
    private string? Clean(string name, string text)
    {
        text = TypedCharacters.Trim(text);
        if (text.Any(char.IsControl))
            throw Wrong(name, "a single backslash made a control character of the letter behind it; write \\\\ or / between folders");
        return text.Length == 0 ? null : text;
    }

    private JsonElement? Find(string name)
    {
        _asked.Add(name);
        return _values.TryGetValue(name, out var value) && value.ValueKind != JsonValueKind.Null ? value : null;
    }
}
