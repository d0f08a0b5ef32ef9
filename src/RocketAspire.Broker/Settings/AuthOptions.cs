using System.Collections.Frozen;
using System.Globalization;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Broker.Settings;

/// <summary>Settings of ACL 2.0: which checks apply, and the initial users.</summary>
internal sealed record AuthOptions
{
    private const string ApacheClasses = "org.apache.rocketmq.auth.";

    /// <summary>Requests have to be signed by a user.</summary>
    public bool Authentication { get; init; }

    /// <summary>The user's policies have to allow them.</summary>
    public bool Authorization { get; init; }

    /// <summary>Request codes that need no signature.</summary>
    public FrozenSet<int> Unsigned { get; init; } = [];

    /// <summary>Request codes that need no policy.</summary>
    public FrozenSet<int> Unchecked { get; init; } = [];

    public IReadOnlyList<AclCredentials> FirstUsers { get; init; } = [];

    /// <summary>Make users of the accounts in these files when there are none of their names; null: don't.</summary>
    public AclOptions? Migrate { get; init; }

    /// <summary>Null when a broker keeps no users: no setting needs them.</summary>
    /// <param name="accounts">Where ACL 1.0's accounts lie, if known.</param>
    /// <param name="problem">What is wrong, in one line without secrets, or null.</param>
    public static AuthOptions? Read(BrokerSettings settings, AclOptions? accounts, out string? problem)
    {
        problem = null;
        var (authentication, authorization, migrate) = (
            settings.Get(AuthConf.AuthenticationEnabled),
            settings.Get(AuthConf.AuthorizationEnabled),
            settings.Get(AuthConf.MigrateAuthFromV1Enabled)
        );
        if (!authentication && !authorization && !migrate && AuthConf.Classes.All(key => settings.Get(key).Length == 0)) return null;
        foreach (var key in AuthConf.Classes)
        {
            // A user who wrote rules must not get a broker without them.
            if (settings.Get(key) is { Length: > 0 } name && !name.StartsWith(ApacheClasses, StringComparison.Ordinal))
                problem = $"{key.Name}: {name} can't be loaded: there are only Apache's own classes of {ApacheClasses}*";
        }

        if (migrate && accounts is null)
        {
            problem =
                $"{AuthConf.MigrateAuthFromV1Enabled.Name}: where conf/plain_acl.yml lies isn't known: set ROCKETMQ_HOME, or give a "
                    + $"settings file with -c";
        }
        var (unsigned, notChecked) = (
            Codes(settings, AuthConf.AuthenticationWhitelist, ref problem),
            Codes(settings, AuthConf.AuthorizationWhitelist, ref problem)
        );
        var users = AuthConf.ReadFirstUsers(settings, out var unreadable);
        if (unreadable is var (setting, text)) problem = $"{setting.Name}: {text}";
        return problem is not null ? null : new()
        {
            Authentication = authentication,
            Authorization = authorization,
            Unsigned = unsigned,
            Unchecked = notChecked,
            FirstUsers = users,
            Migrate = migrate ? accounts : null,
        };
    }

    private static FrozenSet<int> Codes(BrokerSettings settings, BrokerConfKey<string> key, ref string? problem)
    {
        var codes = new HashSet<int>();
        foreach (var part in settings.Get(key).Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries))
        {
            if (int.TryParse(part, NumberStyles.None, CultureInfo.InvariantCulture, out var code)) codes.Add(code);
            else problem = $"{key.Name}: '{part}' is not a request code";
        }

        return codes.ToFrozenSet();
    }
}
