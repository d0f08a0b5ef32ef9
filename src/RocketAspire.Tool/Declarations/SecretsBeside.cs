using RocketAspire.Clusters.Access;
using RocketAspire.Production.Publishing;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Tool.Declarations;

/// <summary>The secrets that a publish has written beside a topics file.</summary>
internal sealed class SecretsBeside(string file)
{
    private const string Suffix = "_SECRET";

    private readonly Dictionary<string, string> _values =
        file == "-" ? [] : SecretsFile.Read(Path.GetDirectoryName(Path.GetFullPath(file)) ?? file);

    /// <summary>Whether the folder is that of a published cluster with accounts.</summary>
    public bool IsPublished => _values.ContainsKey(PublishedSecrets.KeyVariable);

    /// <summary>Brokers know the nodes' account from their first start on, but not right after a rotation of its secret.</summary>
    public AclCredentials? Account =>
        _values.ContainsKey("ROCKETMQ_FORMER_NODES_SECRET") && Of(ClusterAccess.Administrator) is { } administrator
            ? new(ClusterAccess.Administrator, administrator)
        : IsPublished && _values.TryGetValue(PublishedSecrets.SecretVariable, out var secret)
            ? new(_values[PublishedSecrets.KeyVariable], secret)
        : null;

    /// <summary>A variable consists of the cluster's resource name and the account. That of the administrator shows the first.</summary>
    public string? Of(string account)
    {
        var known = Plain("_" + ClusterAccess.Administrator) + Suffix;
        var prefix = _values.Keys.Where(name => name.EndsWith(known, StringComparison.Ordinal)).MinBy(static name => name.Length);
        return prefix is null ? null : _values.GetValueOrDefault(Shortened(prefix[..^known.Length], account));
    }

    private static string Plain(string name) => name.ToUpperInvariant().Replace('-', '_');

    /// <summary>The AppHost cuts a long name of a parameter, and appends a hash of the original spelling.</summary>
    private string Shortened(string cluster, string account)
    {
        const int Longest = 64;
        const int Kept = 54;
        var name = $"{cluster}_{Plain(account)}{Suffix}";
        return name.Length > Longest && _values.Keys.Where(one => one.StartsWith(name[..Kept].TrimEnd('_'), StringComparison.Ordinal))
            .ToList() is [var only] ? only : name;
    }
}
