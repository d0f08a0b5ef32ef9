using RocketAspire.Protocol.Bodies;

namespace RocketAspire.Protocol.Config;

/// <summary>The settings of ACL 2.0 in <c>broker.conf</c>: users and policies that brokers keep.</summary>
/// <remarks>
/// Source: https://github.com/apache/rocketmq/blob/rocketmq-all-5.3.3/auth/src/main/java/org/apache/rocketmq/auth/config/AuthConfig.java
/// </remarks>
internal static class AuthConf
{
    private static readonly ConfKeyTable Table = new(ConfVersions.V5);

    public static readonly BrokerConfKey<bool> AuthenticationEnabled = Table.Bool(
        "authenticationEnabled",
        false,
        "take only requests that a user of this broker signed"
    );
    public static readonly BrokerConfKey<bool> AuthorizationEnabled = Table.Bool(
        "authorizationEnabled",
        false,
        "take only requests that the user's policies allow"
    );
    public static readonly BrokerConfKey<string> InitAuthenticationUser = Table.Text(
        "initAuthenticationUser",
        null,
        "the first super user, made when it isn't there: {\"username\":\"…\",\"password\":\"…\"}"
    );
    public static readonly BrokerConfKey<string> InnerClientAuthenticationCredentials = Table.Text(
        "innerClientAuthenticationCredentials",
        null,
        "what this broker signs its requests to others with, a super user made when it isn't there: "
            + "{\"accessKey\":\"…\",\"secretKey\":\"…\"}"
    );
    public static readonly BrokerConfKey<string> AuthenticationWhitelist = Table.Text(
        "authenticationWhitelist",
        null,
        "request codes that need no signature, separated by commas"
    );
    public static readonly BrokerConfKey<string> AuthorizationWhitelist = Table.Text(
        "authorizationWhitelist",
        null,
        "request codes that need no policy, separated by commas"
    );
    public static readonly BrokerConfKey<bool> MigrateAuthFromV1Enabled = Table.Bool(
        "migrateAuthFromV1Enabled",
        false,
        "make users and policies of the accounts in plain_acl.yml at start"
    );

    /// <summary>Names of Java classes. The embedded broker implements Apache's own classes and can't load others.</summary>
    public static readonly IReadOnlyList<BrokerConfKey<string>> Classes =
    [
        Table.Text("authenticationProvider", null, "how signatures are checked: Apache's DefaultAuthenticationProvider"),
        Table.Text(
            "authenticationMetadataProvider",
            null,
            "where users are: Apache's LocalAuthenticationMetadataProvider"
        ),
        Table.Text(
            "authenticationStrategy",
            null,
            "Apache's StatelessAuthenticationStrategy or StatefulAuthenticationStrategy"
        ),
        Table.Text("authorizationProvider", null, "how policies are read: Apache's DefaultAuthorizationProvider"),
        Table.Text(
            "authorizationMetadataProvider",
            null,
            "where policies are: Apache's LocalAuthorizationMetadataProvider"
        ),
        Table.Text(
            "authorizationStrategy",
            null,
            "Apache's StatelessAuthorizationStrategy or StatefulAuthorizationStrategy"
        ),
    ];

    public static IReadOnlyList<BrokerConfKey> Declared => Table.Keys;

    public static BrokerConfKey? Find(string name) => Table.Find(name);

    /// <summary>The account of <see cref="InitAuthenticationUser"/>; null when none is set.</summary>
    /// <exception cref="FastJsonException">It isn't JSON, or one of the two keys is missing.</exception>
    internal static AclCredentials? ReadFirstUser(BrokerSettings settings)
    {
        if (settings.Get(InitAuthenticationUser) is not { Length: > 0 } text) return null;
        var user = UserInfo.Decode(System.Text.Encoding.UTF8.GetBytes(text));
        return string.IsNullOrWhiteSpace(user.Username) || string.IsNullOrWhiteSpace(user.Password)
            ? throw new FastJsonException("username and password are needed")
            : new AclCredentials(user.Username, user.Password);
    }

    /// <param name="problem">A setting that names no account. The parser's words may have a piece of the secret, so it has others.</param>
    internal static List<AclCredentials> ReadFirstUsers(BrokerSettings settings, out (BrokerConfKey Key, string Text)? problem)
    {
        problem = null;
        var users = new List<AclCredentials>();
        var key = InitAuthenticationUser;
        try
        {
            if (ReadFirstUser(settings) is { } first) users.Add(first);
            key = InnerClientAuthenticationCredentials;
            if (ReadInnerCredentials(settings) is { } inner) users.Add(inner);
        }
        catch (FastJsonException)
        {
            problem = (key, $"must be JSON, {key.Meaning![key.Meaning.IndexOf('{')..]}");
        }

        return users;
    }

    /// <summary>The account of <see cref="InnerClientAuthenticationCredentials"/>; null when none is set.</summary>
    /// <exception cref="FastJsonException">It isn't JSON, or one of the two keys is missing.</exception>
    public static AclCredentials? ReadInnerCredentials(BrokerSettings settings)
    {
        if (settings.Get(InnerClientAuthenticationCredentials) is not { Length: > 0 } text) return null;
        var json = FastJson.Parse(System.Text.Encoding.UTF8.GetBytes(text));
        return json["accessKey"].AsString() is { Length: > 0 } name && json["secretKey"].AsString() is { Length: > 0 } secret
            ? new AclCredentials(name, secret)
            : throw new FastJsonException("accessKey and secretKey are needed");
    }
}
