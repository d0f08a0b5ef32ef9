using System.Collections.Immutable;
using System.Globalization;
using RocketAspire.Hosting;
using RocketAspire.Protocol.Config;
using YamlDotNet.Core;
using YamlDotNet.RepresentationModel;

namespace RocketAspire.Clusters.Settings;

/// <summary>A map in a YAML file that a user wrote. Each mistake causes an exception that names file and line.</summary>
internal sealed class YamlFields
{
    /// <summary>Stands for the keys that only hold anchors, as in Compose files.</summary>
    public const string Extensions = "x-*";

    private readonly string _file;
    private readonly YamlNode _node;
    private readonly Dictionary<string, YamlNode> _values = new(StringComparer.Ordinal);

    /// <param name="keys">The allowed keys; empty: any. <see cref="Extensions"/> allows all that begin with <c>x-</c>.</param>
    public YamlFields(string file, YamlNode node, params string[] keys)
    {
        (_file, _node) = (file, node);
        var (names, maps) = (new HashSet<string>(StringComparer.Ordinal), new HashSet<YamlNode>(ReferenceEqualityComparer.Instance));
        // A map's own keys win over merged ones, and an earlier merge over a later one. A map may merge itself, or a long chain of others.
        for (var open = new Stack<YamlNode>([node]); open.TryPop(out var next);)
        {
            var map = next as YamlMappingNode
                ?? throw Wrong(next, $"expected lines of the form key: value{(keys is [var first, ..] ? $", such as {first}: …" : "")}");
            if (!maps.Add(map)) continue;
            foreach (var (key, value) in map.Children)
            {
                var name = TextOf(key, "a key");
                if (name == "<<")
                {
                    foreach (var merged in (value as YamlSequenceNode)?.Reverse() ?? [value]) open.Push(merged);
                }
                else if (keys.Length > 0 && !keys.Contains(name.StartsWith("x-", StringComparison.Ordinal) ? Extensions : name))
                {
                    var advice = UnknownKeys.Nearest(name, keys) is { } near ? $"did you mean {near}?" : "allowed: "
                        + string.Join(", ", keys);
                    throw Wrong(key, $"unknown key {name}; {advice}");
                }
                else if (names.Add(name) && value is not YamlScalarNode { Style: ScalarStyle.Plain, Value: "" or "~" or "null" })
                {
                    _values[name] = value;
                }
            }
        }
    }

    /// <param name="key">The key whose line is named; null: the first line of the map.</param>
    public RocketMQSettingException Wrong(string? key, string problem) =>
        Wrong(key is null ? _node : _values.GetValueOrDefault(key, _node), problem);

    public string? Text(string key) => _values.TryGetValue(key, out var node) ? TextOf(node, key) : null;

    public string Required(string key) => Text(key) ?? throw Wrong(_node, $"{key} is missing");

    public int? Number(string key, int min, int max) => Text(key) is not { } text ? null
        : int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) && number >= min && number <= max ? number
        : throw Wrong(key, $"{key}: '{text}' is not allowed; allowed: a whole number from {min} to {max}");

    /// <summary>Also takes the words of YAML 1.1.</summary>
    public bool? Truth(string key) => Text(key)?.ToLowerInvariant() switch
    {
        null => null,
        "true" or "yes" or "on" => true,
        "false" or "no" or "off" => false,
        _ => throw Wrong(key, $"{key}: '{Text(key)}' is not allowed; allowed: true, false"),
    };

    /// <summary>Returns the choice as this call spells it.</summary>
    public string? Choice(string key, params string[] choices) => Text(key) is { } text ? OneOf(key, text, choices) : null;

    public string OneOf(string key, string text, string[] choices) =>
        Array.Find(choices, one => one.Equals(text, StringComparison.OrdinalIgnoreCase))
        ?? throw Wrong(key, $"{key}: '{text}' is not allowed; allowed: {string.Join(", ", choices)}");

    /// <summary>One text counts as a list of one.</summary>
    public IReadOnlyList<string> Texts(string key) => _values.GetValueOrDefault(key) switch
    {
        null => Array.Empty<string>(),
        YamlSequenceNode list => [.. list.Select(item => TextOf(item, key))],
        var one => [TextOf(one, key)],
    };

    public ImmutableSortedDictionary<string, string> Pairs(string key) => _values.TryGetValue(key, out var node)
        ? new YamlFields(_file, node)._values
            .ToImmutableSortedDictionary(static one => one.Key, one => TextOf(one.Value, one.Key), StringComparer.Ordinal)
        : ImmutableSortedDictionary<string, string>.Empty;

    /// <summary>Reads a list of maps; null when the key is missing. The first of the allowed keys names each item, once.</summary>
    public List<T>? Items<T>(string key, string[] keys, Func<YamlFields, T> read)
    {
        if (!_values.TryGetValue(key, out var node)) return null;
        var list = node as YamlSequenceNode ?? throw Wrong(node, $"{key}: expected a list, whose items begin with - {keys[0]}:");
        var lines = new Dictionary<string, long>(StringComparer.Ordinal);
        return [.. list.Select(item =>
        {
            var fields = new YamlFields(_file, item, keys);
            var name = fields.Required(keys[0]);
            return lines.TryAdd(name, item.Start.Line) ? read(fields) : throw Wrong(item, $"{name} is already in line {lines[name]}");
        })];
    }

    private string TextOf(YamlNode node, string what) => (node as YamlScalarNode)?.Value
        ?? throw Wrong(node, $"{what}: expected one value");

    private RocketMQSettingException Wrong(YamlNode node, string problem) => new($"{_file}:{node.Start.Line}: {problem}");
}
