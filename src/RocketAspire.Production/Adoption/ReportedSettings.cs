using System.Globalization;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Production.Adoption;

/// <summary>Reduces all that a running node reports to the lines that a file needs to start the node with the same values.</summary>
internal static class ReportedSettings
{
    /// <summary>A node works these out from its installation and from other settings.</summary>
    private static readonly string[] Derived =
        ["brokerConfigPath", "configStorePath", "bitMapLengthConsumeQueueExt", "publishedRevision", OffsetsRepairState.Key];

    /// <summary>A reader of the record needs these, also with their defaults.</summary>
    private static readonly string[] Identity = ["brokerClusterName", "brokerId", "brokerRole", "listenPort"];

    private static readonly string[] BlackLists =
        ["configBlackList;brokerConfigPath", "configBlackList;configStorePath;kvConfigPath", "configBlackList;configStorePath"];

    public static PropertiesFile OfBroker(IReadOnlyDictionary<string, string> reported, ApacheRelease release)
    {
        var values = AsInFiles(reported, BrokerConf.Find);
        var isControlled = release.HasPop && IsOn(values, BrokerConf.EnableControllerMode.Name);
        var isElected = isControlled || IsOn(values, BrokerConf.EnableDLegerCommitLog.Name);
        // Published nodes with controllers start as slaves. A DLedger node becomes one only after its start.
        var startsAsSlave = isControlled || (!isElected && values.GetValueOrDefault(BrokerConf.BrokerRole.Name)?.Trim() == "SLAVE");
        if (startsAsSlave && release >= ApacheDefaults.FirstWithSlaveRatio && NumberOf(values, ApacheDefaults.MemoryRatio) is { } ratio)
            values[ApacheDefaults.MemoryRatio] = (ratio + ApacheDefaults.SlaveRatioCut).ToString(CultureInfo.InvariantCulture);
        if (NumberOf(values, BrokerConf.HaListenPort.Name) == NumberOf(values, BrokerConf.ListenPort.Name) + 1)
            values.Remove(BrokerConf.HaListenPort.Name);
        if (isElected)
        {
            values.Remove(BrokerConf.BrokerId.Name);
            values.Remove(BrokerConf.BrokerRole.Name);
        }

        var processors = ApacheDefaults.ProcessorsOf(values, release);
        return Without(values, key => ApacheDefaults.OfBroker(key, release, processors));
    }

    public static PropertiesFile OfNameServer(IReadOnlyDictionary<string, string> reported, ApacheRelease release)
    {
        var values = AsInFiles(reported, NameServerConf.Find);
        // The default lies in the home of the user who started the node, and only ordered routes need what it stores.
        var path = values.GetValueOrDefault(NameServerConf.KvConfigPath.Name, "").Split('/');
        var isInHome = path is ["", "root", "namesrv", "kvConfig.json"] or ["", "home", _, "namesrv", "kvConfig.json"];
        if (isInHome && !IsOn(values, NameServerConf.OrderMessageEnable.Name)) values.Remove(NameServerConf.KvConfigPath.Name);

        return Without(values, key => ApacheDefaults.OfNameServer(key, release));
    }

    /// <summary>A node reports the names of its fields, and a file has <c>enableBatchPush</c> for <c>isEnableBatchPush</c>.</summary>
    private static SortedDictionary<string, string> AsInFiles(
        IReadOnlyDictionary<string, string> reported, Func<string, BrokerConfKey?> find)
    {
        var values = new SortedDictionary<string, string>(StringComparer.Ordinal);
        foreach (var (name, value) in reported.Where(static pair => pair.Value.Length > 0 && !Derived.Contains(pair.Key)))
        {
            if (name is ['i', 's', >= 'A' and <= 'Z', ..] && find(name) is null)
            {
                var inFile = char.ToLowerInvariant(name[2]) + name[3..];
                if (find(inFile) is not null) values[inFile] = value;
            }
            else if (name != "configBlackList" || !BlackLists.Contains(value))
            {
                values.TryAdd(name, value);
            }
        }

        return values;
    }

    private static PropertiesFile Without(SortedDictionary<string, string> values, Func<string, string?> defaultOf) =>
        PropertiesFile.From(values.Where(pair => Identity.Contains(pair.Key) || pair.Value != defaultOf(pair.Key)));

    private static bool IsOn(SortedDictionary<string, string> values, string key) => TableSettings.IsOn(values.GetValueOrDefault(key, ""));

    private static int? NumberOf(SortedDictionary<string, string> values, string key) =>
        int.TryParse(values.GetValueOrDefault(key), CultureInfo.InvariantCulture, out var number) ? number : null;
}
