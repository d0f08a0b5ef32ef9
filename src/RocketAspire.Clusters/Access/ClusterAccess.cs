using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Text;
using RocketAspire.Client;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Clusters.Access;

/// <summary>The accounts of a cluster that serves no other clients.</summary>
/// <param name="NodesSecret">The secret with which brokers, proxy and probes sign.</param>
internal sealed record ClusterAccess(string NodesSecret, ImmutableArray<DeclaredAccount> Accounts)
{
    public const string NodesPrefix = "nodes-";
    public const string ServicePrefix = "service-";
    public const string Administrator = "administrator";

    /// <summary>The account of clients that have none of their own, such as a test.</summary>
    public const string Application = "application";

    private const int ShortestSecret = 8;
    private const string SecretSigns = "+-./:=@_~";

    public static ImmutableArray<BrokerConfKey> Keys { get; } =
    [
        BrokerConf.AclEnable, BrokerConf.RocketmqHome, AuthConf.AuthenticationEnabled, AuthConf.AuthorizationEnabled,
        AuthConf.InnerClientAuthenticationCredentials,
    ];

    /// <summary>
    /// A broker creates this user only when its store lacks the name. So the name follows from the secret, and a kept store accepts a new
    /// secret.
    /// </summary>
    public AclCredentials Nodes =>
        new(NodesPrefix + Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(NodesSecret)), 0, 4), NodesSecret);

    /// <summary>A secret stands unquoted in environment files, and in JSON, YAML and the arguments of <c>mqadmin</c>.</summary>
    /// <returns>Null when the text can be a secret.</returns>
    public static string? WhyNoSecret(string? text) =>
        text is { Length: >= ShortestSecret } && char.IsAsciiLetterOrDigit(text[0])
        && text.All(static c => char.IsAsciiLetterOrDigit(c) || SecretSigns.Contains(c, StringComparison.Ordinal))
            ? null
            : $"a secret needs {ShortestSecret} characters or more: first a letter or digit, then letters, digits and {SecretSigns}";

    /// <summary>The lines that turn on ACL 2.0, or ACL 1.0 with the files below <paramref name="home"/>.</summary>
    /// <param name="home">Null where the script that starts a node names the folder.</param>
    public IEnumerable<KeyValuePair<string, string>> Settings(bool hasUsers, string? home)
    {
        if (!hasUsers)
        {
            yield return BrokerConf.AclEnable.With(true);
            if (home is not null) yield return BrokerConf.RocketmqHome.With(home);
            yield break;
        }

        yield return AuthConf.AuthenticationEnabled.With(true);
        yield return AuthConf.AuthorizationEnabled.With(true);
        yield return AuthConf.InnerClientAuthenticationCredentials
            .With($$"""{"accessKey":"{{Nodes.AccessKey}}","secretKey":"{{NodesSecret}}"}""");
    }

    /// <summary>Whether an earlier plan created this user, and this one lacks it.</summary>
    public bool IsLeftOver(string user) =>
        (user.StartsWith(NodesPrefix, StringComparison.Ordinal) || user.StartsWith(ServicePrefix, StringComparison.Ordinal))
        && user != Nodes.AccessKey && !Accounts.Any(account => account.Name == user);

    /// <summary>The generated text would show the secret.</summary>
    public override string ToString() => string.Join(", ", Accounts);
}
