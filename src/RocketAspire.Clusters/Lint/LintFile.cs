using RocketAspire.Protocol.Config;

namespace RocketAspire.Clusters.Lint;

internal enum LintFileKind
{
    Broker,
    NameServer,

    /// <summary>A controller in a process of its own. Its keys are among those of name servers.</summary>
    Controller,

    /// <summary>A file with keys of brokers that describes none: that of a broker container, or of TLS.</summary>
    BrokerPart,
}

/// <summary>A properties file and its kind. The kinds share no marker: the name decides, or a key that only one of them reads.</summary>
internal sealed record LintFile(string Name, PropertiesFile Content)
{
    /// <summary>The key with which a broker container lists the files of its brokers.</summary>
    public const string ContainerKey = "brokerConfigPaths";

    private static readonly string[] OtherEndings = [".yml", ".yaml", ".json", ".xml", ".sh", ".cmd", ".md", ".pem", ".crt", ".key"];

    public LintFileKind Kind { get; } = KindOf(Path.GetFileName(Name), Content);

    public bool HasNameServerKeys => Kind is LintFileKind.NameServer or LintFileKind.Controller;

    public bool IsJRaft => Get("controllerType").Equals("jRaft", StringComparison.OrdinalIgnoreCase);

    /// <summary>Whether the name is that of another format, as for accounts, the proxy and logging.</summary>
    public static bool IsOtherFormat(string name) => OtherEndings.Contains(Path.GetExtension(name), StringComparer.OrdinalIgnoreCase);

    /// <summary>Whether the name is that of a settings file, and doesn't say that a broker or name server is meant to read it.</summary>
    public static bool MayBeOtherProgram(string name) =>
        Path.GetExtension(name) is ".conf" or ".properties" && !Names(Path.GetFileName(name), "broker", "namesrv", "nameserver");

    /// <summary>The value without blanks around it; empty when the key is not set.</summary>
    public string Get(string key) => Content.Get(key)?.Trim() ?? "";

    public int LineOf(string key) => Content.TryGet(key, out var line) ? line.Line : 1;

    public ConfProblem Problem(ConfSeverity severity, string key, string message) => new(LineOf(key), severity, key, message);

    private static LintFileKind KindOf(string name, PropertiesFile content)
    {
        if (Names(name, "namesrv", "nameserver")
            || Has(NameServerConf.KvConfigPath.Name, NameServerConf.EnableControllerInNamesrv.Name))
        {
            return LintFileKind.NameServer;
        }

        if (Has(ContainerKey)) return LintFileKind.BrokerPart;
        var isBroker = Has(BrokerConf.BrokerName.Name, BrokerConf.EnableControllerMode.Name, BrokerConf.NamesrvAddr.Name);
        if (!isBroker && content.Lines.Any(static line => Names(line.Key, "controllerDLeger", "controllerType", "jRaft")))
            return LintFileKind.Controller;
        if (Has(NameServerConf.ConfigStorePath.Name)) return LintFileKind.NameServer;
        return content.Lines.All(static line => line.Key.StartsWith("tls.", StringComparison.Ordinal))
            ? LintFileKind.BrokerPart
            : LintFileKind.Broker;

        bool Has(params string[] keys) => keys.Any(key => content.Get(key) is not null);
    }

    private static bool Names(string name, params string[] words) =>
        words.Any(word => name.Contains(word, StringComparison.OrdinalIgnoreCase));
}
