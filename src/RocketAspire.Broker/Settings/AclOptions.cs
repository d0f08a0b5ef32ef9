using RocketAspire.Platform;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Broker.Settings;

/// <summary>Where the rule files of ACL 1.0 are.</summary>
/// <param name="DefaultFile">Takes accounts that are new, and the global white addresses.</param>
/// <param name="Folder">Further files, also in folders below.</param>
internal sealed record AclOptions(string DefaultFile, string Folder)
{
    /// <summary>How often the files are looked at.</summary>
    public TimeSpan WatchInterval { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>Name of the environment variable that names another default file, below the home.</summary>
    public const string FileVariable = "rocketmq.acl.plain.file";

    /// <summary>
    /// <c>conf/</c> of <c>rocketmqHome</c> or ROCKETMQ_HOME; without either the folder of the settings file, which Apache's layout calls
    /// conf too. Null when
    /// there is none of them.
    /// </summary>
    public static AclOptions? Locate(PropertiesFile file, string? settingsPath, Func<string, string?> environment)
    {
        var home = file.Get(BrokerConf.RocketmqHome.Name) is { Length: > 0 } own ? own : environment("ROCKETMQ_HOME");
        var isHome = !string.IsNullOrEmpty(home);
        if (!isHome) home = settingsPath is null ? null : Path.GetDirectoryName(Path.GetFullPath(settingsPath));
        if (string.IsNullOrEmpty(home)) return null;
        home = Path.GetFullPath(home);
        var conf = isHome ? Path.Combine(home, "conf") : home;
        var named = environment(FileVariable);
        return new AclOptions(
            string.IsNullOrEmpty(named) ? Path.Combine(conf, "plain_acl.yml") : Path.GetFullPath(named.TrimStart('/'), home),
            Path.Combine(conf, "acl")
        );
    }

    /// <summary>The account in <c>tools.yml</c>, beside the default file's place; null when there is none.</summary>
    /// <exception cref="IOException">It can't be read, or has half an account.</exception>
    public AclCredentials? ReadTools()
    {
        var path = Path.Combine(Path.GetDirectoryName(Folder)!, ToolsFile.Name);
        if (!File.Exists(path)) return null;
        var account = ToolsFile.Read(EditedFile.ReadBytes(path, ToolsFile.MaxBytes), out var problem);
        return problem is null ? account : throw new IOException($"{path}: {problem}");
    }
}
