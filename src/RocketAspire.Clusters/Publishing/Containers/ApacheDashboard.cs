namespace RocketAspire.Hosting.Publishing.Containers;

/// <summary>The variables of Apache's dashboard.</summary>
internal static class ApacheDashboard
{
    /// <summary>The pages of release 2.1.0 call their server at <c>http://localhost:8082</c>, whatever their own address is.</summary>
    public const int Port = 8082;

    /// <summary>The image has its own list of name servers, 127.0.0.1, which would override the option of the JVM.</summary>
    public const string NameServersVariable = "ROCKETMQ_CONFIG_NAMESRVADDRS_0";

    public const string KeyVariable = "ROCKETMQ_CONFIG_ACCESSKEY";
    public const string SecretVariable = "ROCKETMQ_CONFIG_SECRETKEY";

    /// <summary>Each variable of the dashboard with the secret that fills it; none without accounts.</summary>
    public static IEnumerable<(string Variable, string Secret)> AccountOf(Publication cluster) => cluster.Secrets.Nodes is null
        ? []
        : [(KeyVariable, PublishedSecrets.KeyVariable), (SecretVariable, PublishedSecrets.SecretVariable)];
}
