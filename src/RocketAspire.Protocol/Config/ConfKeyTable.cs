using System.Globalization;
using System.Numerics;

namespace RocketAspire.Protocol.Config;

/// <summary>Declares typed keys and remembers them, so that a declaration stands in one place only.</summary>
/// <param name="usualVersions">Who reads a key whose declaration names no versions.</param>
internal sealed class ConfKeyTable(ConfVersions usualVersions = ConfVersions.Both)
{
    private readonly List<BrokerConfKey> _keys = new(128);
    private readonly Dictionary<string, BrokerConfKey> _byName = new(StringComparer.Ordinal);

    public IReadOnlyList<BrokerConfKey> Keys => _keys;

    public BrokerConfKey? Find(string name) => _byName.GetValueOrDefault(name);

    /// <typeparam name="T"><c>int</c> or <c>long</c>.</typeparam>
    public BrokerConfKey<T> Number<T>(
        string name,
        T value,
        string meaning,
        long? min = 0,
        long? max = null,
        ConfVersions? versions = null,
        string? notHonoured = null,
        string? inV4 = null,
        long? below = null,
        Func<long, long>? above = null
    ) where T : IBinaryInteger<T> =>
        Add(
            new BrokerConfKey<T>(
                name,
                typeof(T) == typeof(long) ? ConfKind.Long : ConfKind.Int,
                value,
                text => T.Parse(text, CultureInfo.InvariantCulture),
                v => v.ToString(null, CultureInfo.InvariantCulture)
            )
            {
                Default = value.ToString(null, CultureInfo.InvariantCulture),
                DefaultInV4 = inV4,
                Meaning = meaning,
                Minimum = min,
                Maximum = max,
                BelowRange = below,
                AboveRange = above,
                Versions = versions ?? usualVersions,
                NotHonouredBecause = notHonoured,
            }
        );

    public BrokerConfKey<bool> Bool(
        string name,
        bool value,
        string meaning,
        ConfVersions? versions = null,
        string? notHonoured = null
    ) =>
        Add(
            new BrokerConfKey<bool>(
                name,
                ConfKind.Bool,
                value,
                text => text.Equals("true", StringComparison.OrdinalIgnoreCase),
                v => v ? "true" : "false"
            )
            {
                Default = value ? "true" : "false",
                Meaning = meaning,
                Versions = versions ?? usualVersions,
                NotHonouredBecause = notHonoured,
            }
        );

    /// <param name="value">Its default; null when the node works it out at start (read as the empty text).</param>
    /// <param name="meaning">One line.</param>
    /// <param name="notHonoured">Why the embedded node doesn't.</param>
    public BrokerConfKey<string> Text(
        string name,
        string? value,
        string meaning,
        ConfVersions? versions = null,
        string? notHonoured = null
    ) =>
        Add(
            new BrokerConfKey<string>(name, ConfKind.Text, value ?? "", text => text, v => v)
            {
                Default = value,
                Meaning = meaning,
                Versions = versions ?? usualVersions,
                NotHonouredBecause = notHonoured,
            }
        );

    public BrokerConfKey<T> Choice<T>(string name, T value, string meaning, params (string Text, T Value)[] choices)
        where T : struct, Enum =>
        Add(
            new BrokerConfKey<T>(
                name,
                ConfKind.Choice,
                value,
                text => Array.Find(choices, c => c.Text == text).Value,
                v => Array.Find(choices, c => EqualityComparer<T>.Default.Equals(c.Value, v)).Text
            )
            {
                Default = Array.Find(choices, c => EqualityComparer<T>.Default.Equals(c.Value, value)).Text,
                Meaning = meaning,
                Choices = Array.ConvertAll(choices, c => c.Text),
                Versions = usualVersions,
            }
        );

    /// <summary><c>behaveLike</c>, which brokers and name servers share; null when it is not set.</summary>
    public BrokerConfKey<ImitatedRelease?> BehaveLike() =>
        Add(
            new BrokerConfKey<ImitatedRelease?>("behaveLike", ConfKind.Choice, null, ImitatedRelease.Find, release => release?.Name ?? "")
            {
                Meaning = "the release of Apache RocketMQ whose defaults, limits and refusals the embedded node takes on",
                Choices = [.. ImitatedRelease.All.Select(release => release.Name)],
                Versions = ConfVersions.Ours,
            }
        );

    /// <summary>Apache's nodes don't know this key either, but report it like each other line of their file.</summary>
    public BrokerConfKey<string> PublishedRevision() =>
        Text("publishedRevision", null, "the publish with whose files the node has started; its start script sets it", ConfVersions.Ours);

    private BrokerConfKey<T> Add<T>(BrokerConfKey<T> key)
    {
        _keys.Add(key);
        _byName.Add(key.Name, key);
        return key;
    }
}
