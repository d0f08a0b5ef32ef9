using RocketAspire.Clusters.Access;

namespace RocketAspire.Production.Publishing.Accounts;

/// <summary>The names under which an account has its secret.</summary>
internal static class AccountSecrets
{
    /// <summary>Stands for the nodes' account, whose real name changes with its secret.</summary>
    public const string Nodes = "nodes";

    private const string Suffix = "_SECRET";

    /// <summary>In a secrets file, as an AppHost writes it for a cluster named <c>rocketmq</c>.</summary>
    public static string VariableOf(string account) => $"ROCKETMQ_{Plain(account)}{Suffix}";

    /// <summary>In the environment of the tool.</summary>
    public static string ChoiceOf(string account) => "ROCKETMQ_SECRET_OF_" + Plain(account);

    /// <summary>A variable consists of the cluster's resource name and the account. That of the administrator shows the first.</summary>
    /// <param name="secrets">The content of a secrets file.</param>
    public static string? Find(IReadOnlyDictionary<string, string> secrets, string account)
    {
        if (account == Nodes) return secrets.GetValueOrDefault(PublishedSecrets.SecretVariable);
        var known = $"_{Plain(ClusterAccess.Administrator)}{Suffix}";
        var ofAdministrator = secrets.Keys.Where(name => name.EndsWith(known, StringComparison.Ordinal)).MinBy(static name => name.Length);
        var ofCluster = ofAdministrator is null ? null : Shortened(secrets, $"{ofAdministrator[..^known.Length]}_{Plain(account)}{Suffix}");
        return secrets.GetValueOrDefault(ofCluster ?? "") ?? secrets.GetValueOrDefault(VariableOf(account));
    }

    private static string Plain(string name) =>
        string.Concat(name.Select(static sign => char.IsAsciiLetterOrDigit(sign) ? char.ToUpperInvariant(sign) : '_'));

    /// <summary>The AppHost cuts a long name of a parameter, and appends a hash of the original spelling.</summary>
    private static string Shortened(IReadOnlyDictionary<string, string> secrets, string name)
    {
        const int Longest = 64;
        const int Kept = 54;
        if (name.Length <= Longest) return name;
        var alike = secrets.Keys.Where(one => one.StartsWith(name[..Kept].TrimEnd('_'), StringComparison.Ordinal)).ToList();
        return alike is [var only] ? only : name;
    }
}
