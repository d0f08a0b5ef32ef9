using RocketAspire.Client;
using RocketAspire.Clusters.Settings;
using RocketAspire.Clusters.Topology;
using RocketAspire.Platform;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Clusters.Readiness;

/// <summary>
/// The account that probes sign with when a broker asks for one: that by which brokers ask each other, of their settings (ACL 2.0) or of
/// <c>tools.yml</c>.
/// </summary>
/// <param name="Credentials">Null when none is to be found: then a white address lets the probes pass, or nothing.</param>
/// <param name="Path">Where it is, or should be.</param>
internal sealed record ProbeAccount(AclCredentials? Credentials, string Path)
{
    // ACL 1.0's exception, and the code NO_PERMISSION of 2.0.
    private static readonly string[] Refusals = ["AclException: ", " with code 16: "];

    /// <summary>It stands in <c>tools.yml</c>, so that another process can be told the file.</summary>
    public bool IsFile => System.IO.Path.GetFileName(Path) == ToolsFile.Name;

    /// <summary>Null when no broker asks for an account.</summary>
    public static ProbeAccount? Of(ClusterTopology topology, string dataPath)
    {
        if (topology.Access is { } access) return new(access.Nodes, DataFolder.ConfigFile(dataPath, topology.Brokers[0]));
        ProbeAccount? first = null;
        foreach (var broker in topology.Brokers)
        {
            if (!broker.Settings.Get(BrokerConf.AclEnable) && !broker.HasUsers) continue;
            var path = System.IO.Path.Combine(Folder(broker, dataPath), ToolsFile.Name);
            var account = OfSettings(broker, dataPath) ?? new ProbeAccount(Read(path), path);
            if (account.Credentials is not null) return account;
            first ??= account;
        }

        return first;
    }

    /// <summary>
    /// The accounts that brokers ask for, so that a proxy before them asks for the same; null when none does, or the file isn't there.
    /// </summary>
    public static string? RulesOf(ClusterTopology topology, string dataPath) => topology.Brokers
        .Where(static broker => broker.Settings.Get(BrokerConf.AclEnable))
        .Select(broker => System.IO.Path.GetFullPath(System.IO.Path.Combine(Folder(broker, dataPath), "plain_acl.yml")))
        .FirstOrDefault(File.Exists);

    /// <summary>Whether brokers keep users and policies, so that a proxy before them asks for the same.</summary>
    public static bool HasUsers(ClusterTopology topology) => topology.Brokers.Any(static broker => broker.HasUsers);

    private static ProbeAccount? OfSettings(BrokerNode broker, string dataPath)
    {
        try
        {
            return AuthConf.ReadInnerCredentials(broker.Settings) is { } own ? new(own, DataFolder.ConfigFile(dataPath, broker)) : null;
        }
        catch (FastJsonException)
        {
            // The broker says what is wrong, and doesn't start.
            return null;
        }
    }

    /// <summary>Where the broker itself looks.</summary>
    private static string Folder(BrokerNode broker, string dataPath)
    {
        var home = broker.Conf.Get(BrokerConf.RocketmqHome.Name) is { Length: > 0 } own
            ? own
            : Environment.GetEnvironmentVariable("ROCKETMQ_HOME");
        return string.IsNullOrEmpty(home)
            ? System.IO.Path.GetDirectoryName(DataFolder.ConfigFile(dataPath, broker))!
            : System.IO.Path.GetFullPath(System.IO.Path.Combine(home, "conf"), dataPath);
    }

    /// <summary>What a broker answered, and for a refusal which file is to be mended.</summary>
    public string Explain(string answer) =>
        !Refusals.Any(refusal => answer.Contains(refusal, StringComparison.Ordinal)) ? answer
        : Credentials is null ? $"{answer} (there is no account in {Path} for the AppHost to ask with)"
        : $"{answer} (the AppHost asks with the account in {Path})";

    private static AclCredentials? Read(string path)
    {
        try
        {
            return File.Exists(path) ? ToolsFile.Read(EditedFile.ReadBytes(path, ToolsFile.MaxBytes), out _) : null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The probe's answer tells what is missing.
            return null;
        }
    }
}
