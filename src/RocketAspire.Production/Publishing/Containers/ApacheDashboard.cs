using RocketAspire.Clusters.Access;

namespace RocketAspire.Production.Publishing.Containers;

internal static class ApacheDashboard
{
    /// <summary>The pages of release 2.1.0 call their server at <c>http://localhost:8082</c>, whatever their own address is.</summary>
    public const int Port = 8082;

    /// <summary>The image has its own list of name servers, 127.0.0.1, which would override the option of the JVM.</summary>
    public const string NameServersVariable = "ROCKETMQ_CONFIG_NAMESRVADDRS_0";

    public const string KeyVariable = "ROCKETMQ_CONFIG_ACCESSKEY";
    public const string SecretVariable = "ROCKETMQ_CONFIG_SECRETKEY";

    /// <summary>Has the file of users. Without that file, the dashboard takes its sample users with known passwords.</summary>
    public const string DataFolder = "/var/lib/dashboard";

    /// <summary>The user who logs in, and the variable with the password; null without a dashboard or without accounts.</summary>
    public static (string User, string Secret)? LoginOf(Publication cluster) =>
        !cluster.Request.HasDashboard || cluster.Secrets.Nodes is null ? null
        : (ClusterAccess.Administrator,
            cluster.Plan.Access?.Accounts.FirstOrDefault(static one => one.IsAdministrator)?.Variable ?? PublishedSecrets.SecretVariable);

    /// <summary>A command of the shell that writes the file of users. The number 1 means an administrator.</summary>
    public static string WriteUsers(Publication cluster, string folder) =>
        $"echo \"{LoginOf(cluster)!.Value.User}=${LoginOf(cluster)!.Value.Secret},1\" >{folder}/users.properties";

    /// <summary>It signs as a super user and shows passwords, so with accounts it demands a login.</summary>
    public static IEnumerable<(string, object?)> Settings(Publication cluster) =>
    [
        ("ROCKETMQ_CONFIG_LOGINREQUIRED", LoginOf(cluster) is null ? null : "true"),
        ("ROCKETMQ_CONFIG_DATAPATH", LoginOf(cluster) is null ? null : DataFolder),
        ("ROCKETMQ_CONFIG_USETLS", cluster.Tls?.IsSpoken == true ? "true" : null),
    ];

    /// <summary>The line of the summary about proxy and dashboard; none when the cluster has neither.</summary>
    public static IEnumerable<string> Summary(Publication cluster, string proxy, string dashboard)
    {
        var login = LoginOf(cluster) is var (user, secret) ? $" (log in as {user} with {secret})" : "";
        string?[] parts = [cluster.HasProxy ? proxy : null, cluster.Request.HasDashboard ? dashboard + login : null];
        return string.Join(", ", parts.OfType<string>()) is { Length: > 0 } line ? [line] : [];
    }

    /// <summary>Each variable of the dashboard with the secret that fills it; none without accounts.</summary>
    public static IEnumerable<(string Variable, string Secret)> AccountOf(Publication cluster) => cluster.Secrets.Nodes is null
        ? []
        : [(KeyVariable, PublishedSecrets.KeyVariable), (SecretVariable, PublishedSecrets.SecretVariable)];
}
