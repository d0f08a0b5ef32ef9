using RocketAspire.Client;
using RocketAspire.Clusters.Access;
using RocketAspire.Production.Publishing;
using RocketAspire.Production.Publishing.Accounts;

namespace RocketAspire.Tool.Declarations;

internal sealed class SecretsBeside(string file)
{
    private readonly Dictionary<string, string> _values =
        file == "-" ? [] : SecretsFile.Read(Path.GetDirectoryName(Path.GetFullPath(file)) ?? file);

    /// <summary>Whether the folder is that of a published cluster with accounts.</summary>
    public bool IsPublished => _values.ContainsKey(PublishedSecrets.KeyVariable);

    /// <summary>Brokers know the nodes' account from their first start on, but not right after a rotation of its secret.</summary>
    public AclCredentials? Account =>
        _values.ContainsKey(PublishedSecrets.FormerSecretVariable) && Of(ClusterAccess.Administrator) is { } administrator
            ? new(ClusterAccess.Administrator, administrator)
        : IsPublished && _values.TryGetValue(PublishedSecrets.SecretVariable, out var secret)
            ? new(_values[PublishedSecrets.KeyVariable], secret)
        : null;

    public string? Of(string account) => AccountSecrets.Find(_values, account);
}
