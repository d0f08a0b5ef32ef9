namespace RocketAspire.Protocol.Config;

/// <summary>The settings that one kind of node reads, and how Apache's node of that kind is called in messages.</summary>
internal sealed class SettingsCatalogue(string node, Func<string, BrokerConfKey?> find, Func<IEnumerable<BrokerConfKey>> all)
{
    private readonly Lazy<Dictionary<string, BrokerConfKey?>> _anyCase = new(() =>
    {
        var keys = new Dictionary<string, BrokerConfKey?>(StringComparer.OrdinalIgnoreCase);
        // Two keys that differ in their case only say nothing about a third spelling.
        foreach (var key in all()) keys[key.Name] = keys.ContainsKey(key.Name) ? null : key;
        return keys;
    });

    public static SettingsCatalogue Broker { get; } =
        new("broker", BrokerConf.Find, static () => BrokerConf.Declared.Concat(BrokerConf.Undeclared));

    /// <summary>A name server's file.</summary>
    public static SettingsCatalogue NameServer { get; } = new(
        "name server", NameServerConf.Find, static () =>
            NameServerConf.Declared.Concat(TlsConf.Declared).Concat(ApacheKeys.NameServer.Values).DistinctBy(static key => key.Name));

    /// <summary>The file that <c>tls.config.file</c> names.</summary>
    public static SettingsCatalogue Tls { get; } = new("node", TlsConf.Find, static () => TlsConf.Declared);

    /// <summary>broker, name server or node.</summary>
    public string Node => node;

    public BrokerConfKey? Find(string name) => find(name);

    /// <summary>Looks a key up without regard to letter case.</summary>
    public BrokerConfKey? FindAnyCase(string name) => find(name) ?? _anyCase.Value.GetValueOrDefault(name);
}
