using System.Globalization;
using RocketAspire.Clusters.Settings;
using RocketAspire.Hosting;
using RocketAspire.Hosting.Publishing;
using RocketAspire.Protocol.Config;
using static RocketAspire.Clusters.Settings.Yaml;

namespace RocketAspire.Production.Publishing.Records;

internal static class RecordFile
{
    public const string Name = RecordedRelease.RecordName;

    /// <summary>Stored records have this fact in a comment, not in a field.</summary>
    public const string EnvironmentMark = "# Aspire environment: ";

    private const string ReplacedMark = "# Replaced host: ";

    private const string PublisherMark = "# Published by: ";

    private const string Header = """
        # The cluster that this folder deploys. The next publish, rocketmq verify and rocketmq restart read this file, so keep it
        # with the folder and under version control. It contains no secret. Don't edit it: change the AppHost and publish again.

        """;

    /// <summary>Each part of the YAML is valid alone, so only these two comments show that a file was cut short.</summary>
    private const string EndAnnouncement = "# Its last line marks its end.";

    private const string End = "# end of the record";

    /// <summary>The settings that a reader finds as fields of a node.</summary>
    private static readonly (string Field, string Key)[] Fields =
        [("group", BrokerConf.BrokerName.Name), ("port", BrokerConf.ListenPort.Name), ("store", BrokerConf.StorePathRootDir.Name)];

    private static readonly string[] NodeKeys =
    [
        "name", "role", "retired", "host", "group", "port", "store", "volume", "claimSize", "claimClass", "revision", "filesRevision",
        "settings",
    ];

    private static readonly string[] Keys =
    [
        "version", "name", "kind", "release", "image", "project", "projectIsPinned", "portOffset", "hosts", "proxies", "proxyRevision",
        "dashboard", "offsetsRepair", "heap", "brokerCpus", "proxyAddress", "secrets", "secretsRevision", "homes", "brokerSettings",
        "sharedMachines", "nodes",
    ];

    public static string Write(ClusterRecord record)
    {
        var common = record.Nodes.Where(static node => !node.IsNameServer).Select(OwnSettings).Aggregate(Enumerable.Intersect).ToList();
        var homes = record.Hosts.Where(record.Homes.ContainsKey).Select(host => (host, (object?)record.Homes[host]));
        var publisher = record.Publisher is null ? "" : $"{PublisherMark}{record.Publisher}\n";
        var environment = record.Environment is null ? "" : $"{EnvironmentMark}{record.Environment}\n";
        var replaced = string.Concat(record.ReplacedHosts.Select(static pair => $"{ReplacedMark}{pair.Key}={pair.Value}\n").Order());
        return Header.ReplaceLineEndings("\n") + EndAnnouncement + "\n" + publisher + environment + replaced + Yaml.Write(Map(
            ("version", 1),
            ("name", record.Name),
            ("kind", RocketMQSettings.PublishTargets[(int)record.Target]),
            ("release", record.Release?.ToString()),
            ("image", record.Image),
            ("project", record.Project),
            ("projectIsPinned", record.IsProjectPinned ? true : null),
            ("portOffset", record.PortOffset),
            ("hosts", OrNull(record.Hosts)),
            ("homes", homes.Any() ? Map([.. homes]) : null),
            ("proxies", OrNull(record.Proxies)),
            ("proxyRevision", record.ProxyRevision),
            ("dashboard", record.HasDashboard ? true : null),
            ("offsetsRepair", record.RepairsOffsets || record.IsRepairTurnedOff ? record.RepairsOffsets : null),
            ("heap", record.Heap),
            ("brokerCpus", record.BrokerCpus),
            ("proxyAddress", record.ProxyAddress),
            ("sharedMachines", record.SharesMachines ? true : null),
            ("secrets", OrNull(record.Secrets)),
            ("secretsRevision", record.SecretsRevision == 0 ? null : record.SecretsRevision),
            ("brokerSettings", Map([.. common])),
            ("nodes", record.Nodes.Select(node => Map(
                ("name", node.Name),
                ("role", node.Role),
                ("retired", node.IsRetired ? true : null),
                ("group", node.Group),
                ("host", node.Host),
                ("port", node.Port),
                ("store", node.Settings.Get(BrokerConf.StorePathRootDir.Name)),
                ("volume", node.Volume),
                ("claimSize", node.ClaimSize),
                ("claimClass", node.ClaimClass),
                ("revision", node.Revision),
                ("filesRevision", node.FilesRevision),
                ("settings", Map([.. OwnSettings(node).Except(node.IsNameServer ? [] : common)])))).ToArray()))) + End + "\n";
    }

    public static ClusterRecord Read(string text, string shown)
    {
        var document = TopicsFile.Parse(text, shown, whenEmpty: "restore it from version control");
        var version = new YamlFields(shown, document).Required("version");
        if (version != "1")
            throw new RocketMQSettingException($"{shown}: a later RocketAspire wrote version {version} of the record; use that one");
        if (text.Contains(EndAnnouncement, StringComparison.Ordinal) && !text.Contains(End, StringComparison.Ordinal))
            throw new RocketMQSettingException($"{shown}: the file is cut short; restore it from version control");
        var root = new YamlFields(shown, document, Keys);
        var common = root.Pairs("brokerSettings");
        var nodes = root.Items("nodes", NodeKeys, fields => ReadNode(fields, common)) ?? [];
        var hasNameServer = nodes.Any(static node => !node.IsRetired && node.IsNameServer);
        var hasBroker = nodes.Any(static node => !node.IsRetired && !node.IsNameServer);
        if (!hasNameServer || !hasBroker)
            throw root.Wrong("nodes", "nodes: a name server and a broker are missing; restore the file from version control");
        var kind = root.OneOf("kind", root.Required("kind"), [.. RocketMQSettings.PublishTargets]);
        return new(root.Required("name"), (PublishTarget)RocketMQSettings.PublishTargets.IndexOf(kind), nodes)
        {
            Release = ReadRelease(root),
            Image = root.Text("image"),
            Project = root.Text("project"),
            IsProjectPinned = root.Truth("projectIsPinned") == true,
            PortOffset = root.Number("portOffset", 0, ushort.MaxValue) ?? 0,
            Hosts = root.Texts("hosts"),
            Homes = ReadHomes(root),
            Proxies = root.Texts("proxies"),
            ProxyRevision = root.Text("proxyRevision"),
            HasDashboard = root.Truth("dashboard") == true,
            RepairsOffsets = root.Truth("offsetsRepair") == true,
            IsRepairTurnedOff = root.Truth("offsetsRepair") == false,
            Publisher = Enum.TryParse<Publisher>(Marked(text, PublisherMark).FirstOrDefault(), out var publisher) ? publisher : null,
            Heap = ReadHeap(root),
            BrokerCpus = root.Number("brokerCpus", 1, int.MaxValue),
            ProxyAddress = root.Text("proxyAddress"),
            SharesMachines = root.Truth("sharedMachines") == true,
            Environment = Marked(text, EnvironmentMark).FirstOrDefault()?.ToLowerInvariant(),
            ReplacedHosts = ReadReplacedHosts(text),
            Secrets = root.Texts("secrets"),
            SecretsRevision = root.Number("secretsRevision", 0, int.MaxValue) ?? 0,
        };
    }

    private static IEnumerable<string> Marked(string text, string mark) => text.Split('\n', StringSplitOptions.TrimEntries)
        .Where(line => line.StartsWith(mark, StringComparison.Ordinal)).Select(line => line[mark.Length..].Trim());

    private static Dictionary<string, string> ReadReplacedHosts(string text) => Marked(text, ReplacedMark)
        .Select(static line => line.Split('=', StringSplitOptions.TrimEntries))
        .DistinctBy(static pair => pair[0]).ToDictionary(static pair => pair[0], static pair => pair[^1]);

    private static ApacheRelease? ReadRelease(YamlFields root)
    {
        var text = root.Text("release");
        if (text is null) return null;
        return ApacheRelease.Find(text) ?? throw Unreadable(root, "release");
    }

    /// <summary>A host's scripts run these paths.</summary>
    private static IReadOnlyDictionary<string, string> ReadHomes(YamlFields root)
    {
        var homes = root.Pairs("homes");
        return homes.Values.All(PlainWords.IsPlainPath) ? homes : throw Unreadable(root, "homes");
    }

    private static string? ReadHeap(YamlFields root)
    {
        var heap = root.Text("heap");
        if (heap is null) return null;
        if (!HeapOptions.AreSound(heap)) throw Unreadable(root, "heap");
        return HeapOptions.Complete(heap);
    }

    private static RocketMQSettingException Unreadable(YamlFields fields, string key) =>
        fields.Wrong(key, $"{key}: no publish writes this value; restore the file from version control, and change the AppHost instead");

    private static RecordedNode ReadNode(YamlFields fields, IReadOnlyDictionary<string, string> common)
    {
        // These reach the shell of a host when rocketmq restart runs.
        foreach (var key in (string[])["name", "host", "revision"])
            if (!PlainWords.IsPlain(fields.Text(key) ?? "")) throw Unreadable(fields, key);
        var isNameServer = fields.Required("role") == NodeFile.NameServerRole;
        _ = fields.Number("port", 1, ushort.MaxValue) ?? int.Parse(fields.Required("port"), CultureInfo.InvariantCulture);
        var settings = Fields.Where(one => !isNameServer || one.Field == "port")
            .Select(one => KeyValuePair.Create(one.Key, fields.Required(one.Field)))
            .Concat(isNameServer ? [] : common).Concat(fields.Pairs("settings"));
        return new(fields.Required("name"), fields.Required("host"), isNameServer, PropertiesFile.From(settings))
        {
            Volume = fields.Text("volume"),
            ClaimSize = fields.Text("claimSize"),
            ClaimClass = fields.Text("claimClass"),
            Revision = fields.Text("revision"),
            FilesRevision = fields.Text("filesRevision"),
            IsRetired = fields.Truth("retired") == true,
        };
    }

    private static IEnumerable<(string, object?)> OwnSettings(RecordedNode node) =>
        node.Settings.Lines.Select(static line => line.Key).Except(Fields.Select(static one => one.Key)).Order(StringComparer.Ordinal)
            .Select(key => (key, (object?)node.Settings.Get(key)));

    private static IReadOnlyList<string>? OrNull(IReadOnlyList<string> list) => list.Count == 0 ? null : list;
}
