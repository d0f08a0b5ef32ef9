using System.Diagnostics.CodeAnalysis;

namespace RocketAspire.Client;

/// <summary>
/// Reads connection strings with keys: <c>NameServers="a:9876;b:9876";Group=parcels</c>. A value that contains a semicolon stands in
/// quotes, and ends at the quote before the next key.
/// </summary>
internal static class ConnectionKeys
{
    public const string NameServers = "NameServers";
    public const string Topic = "Topic";
    public const string Group = "Group";

    /// <summary><c>Orders:paid||shipped;Payments:*</c>.</summary>
    public const string Subscriptions = "Subscriptions";

    public const string Ordered = "Ordered";
    public const string Pop = "Pop";
    public const string MaxRetries = "MaxRetries";
    public const string AccessKey = "AccessKey";
    public const string SecretKey = "SecretKey";
    public const string UseTls = "UseTls";
    public const string TlsTrustCertPath = "TlsTrustCertPath";
    public const string TlsCheckName = "TlsCheckName";
    public const string TlsTrustAny = "TlsTrustAny";

    private static readonly string[] All =
    [
        NameServers, Topic, Group, Subscriptions, Ordered, Pop, MaxRetries, AccessKey, SecretKey,
        UseTls, TlsTrustCertPath, TlsCheckName, TlsTrustAny,
    ];

    /// <summary>Whether the text begins with a key. No list of addresses does.</summary>
    public static bool AreIn([NotNullWhen(true)] string? text) =>
        text?.IndexOf('=', StringComparison.Ordinal) is > 0 and var end && Find(text[..end]) is not null;

    /// <param name="problem">It repeats no value, because a value may be a secret.</param>
    public static bool TryParse(string text, out Dictionary<string, string> values, [NotNullWhen(false)] out string? problem)
    {
        values = new(StringComparer.Ordinal);
        for (var rest = text.Trim(); rest.Length > 0; rest = rest.TrimStart(';', ' '))
        {
            var equals = rest.IndexOf('=', StringComparison.Ordinal);
            if (equals < 0 || Find(rest[..equals]) is not { } key)
            {
                problem = $"part {values.Count + 1} of the connection string has none of the keys {string.Join(", ", All)}; "
                    + "a value with a semicolon needs quotes, as in NameServers=\"127.0.0.1:9876;127.0.0.1:9877\"";
                return false;
            }

            rest = rest[(equals + 1)..].TrimStart() + ";";
            var quote = rest[0] == '"' ? 1 : 0;
            var end = rest.IndexOf(quote == 1 ? "\";" : ";", quote, StringComparison.Ordinal);
            problem = end < 0 ? $"{key} in the connection string has no closing quote"
                : !values.TryAdd(key, quote == 1 ? rest[1..end] : rest[..end].Trim()) ? $"the connection string has {key} twice"
                : null;
            if (problem is not null) return false;
            rest = rest[(end + quote)..^1];
        }

        problem = values.ContainsKey(NameServers) ? TlsProblem(values) : $"the connection string has no key {NameServers}";
        return problem is null;
    }

    public static bool IsTrue(IReadOnlyDictionary<string, string> values, string key) =>
        bool.TryParse(values.GetValueOrDefault(key), out var isTrue) && isTrue;

    /// <summary>Null when the keys don't turn TLS on.</summary>
    /// <exception cref="InvalidDataException">The file of the roots can't be used.</exception>
    public static TlsClient? TlsOf(IReadOnlyDictionary<string, string> values) =>
        !IsTrue(values, UseTls) ? null
        : IsTrue(values, TlsTrustAny) ? TlsClient.TrustingAll
        : SkipsName(values) ? TlsClient.CheckingRoots(values.GetValueOrDefault(TlsTrustCertPath))
        : TlsClient.CheckingName(values.GetValueOrDefault(TlsTrustCertPath));

    public static bool SkipsName(IReadOnlyDictionary<string, string> values) =>
        values.ContainsKey(TlsCheckName) && !IsTrue(values, TlsCheckName);

    private static string? TlsProblem(Dictionary<string, string> values)
    {
        foreach (var key in (string[])[UseTls, TlsCheckName, TlsTrustAny])
            if (values.TryGetValue(key, out var value) && !bool.TryParse(value, out _)) return $"{key} allows only true and false";
        var trustsAny = IsTrue(values, TlsTrustAny);
        var restriction = values.ContainsKey(TlsTrustCertPath) ? TlsTrustCertPath : IsTrue(values, TlsCheckName) ? TlsCheckName : null;
        if (trustsAny && restriction is not null) return $"the connection string has both {TlsTrustAny} and {restriction}; leave one out";
        var needsTls = trustsAny ? TlsTrustAny : restriction;
        return needsTls is null || IsTrue(values, UseTls) ? null : $"the connection string has {needsTls}, but lacks {UseTls}=true";
    }

    private static string? Find(string key) => Array.Find(All, known => known.Equals(key.Trim(), StringComparison.OrdinalIgnoreCase));
}
