using System.Text.RegularExpressions;
using RocketAspire.Clusters.Settings;
using RocketAspire.Clusters.Topology;
using RocketAspire.Hosting;
using RocketAspire.Hosting.Publishing;
using RocketAspire.Production.Publishing.Compose;
using RocketAspire.Production.Publishing.Kubernetes;
using RocketAspire.Protocol.Config;
using YamlDotNet.Core;
using YamlDotNet.RepresentationModel;

namespace RocketAspire.Production.Publishing.Records;

/// <summary>Derives the record of a folder from its files, for the releases that published none.</summary>
internal static partial class UnrecordedFolder
{
    private const string NodeList = "nodes.txt";
    private const string NameServerSet = KubernetesPlacement.NameServers + ".yaml";

    /// <returns>Null when no publish wrote the folder.</returns>
    /// <exception cref="RocketMQSettingException">A publish wrote it, and its files don't tell all nodes.</exception>
    public static ClusterRecord? Read(string folder)
    {
        try
        {
            var record = OfAnyKind(folder);
            if (record is null) return null;
            var nameServers = record.Nodes.Where(static node => node.IsNameServer).ToList();
            var listed = record.Nodes.First(static node => !node.IsNameServer).Settings.Get(BrokerConf.NamesrvAddr.Name);
            if (listed?.Split(';').Length > nameServers.Count) throw new FormatException($"not all name servers of {listed} have files");
            var offset = nameServers.Min(static node => node.Port) - LocalPlacement.FirstNameServerPort;
            return record with { PortOffset = Math.Max(0, offset), Release = record.Release ?? ApacheRelease.OfImage(record.Image ?? "") };
        }
        catch (Exception e) when (e is YamlException or KeyNotFoundException or InvalidCastException or InvalidOperationException
            or FormatException or ArgumentException or FileNotFoundException or DirectoryNotFoundException)
        {
            throw new RocketMQSettingException(
                $"{folder}: an earlier publish wrote it, but its files don't tell the cluster ({e.Message.ReplaceLineEndings(" ")}); "
                + "restore them");
        }
    }

    /// <summary>The files that such a publish may have written. The user's other files stay.</summary>
    public static IReadOnlyList<string> FilesOf(ClusterRecord record)
    {
        string[] common = ["topics.yml", PublishedSecrets.FileName(PublishTarget.Hosts), "README.md"];
        string[] scripts = ["access.sh", "run-node.sh", SetupScript.Name];
        return record.Target switch
        {
            PublishTarget.Compose =>
            [
                common[0], ComposePublisher.FileName, .. scripts, "health.sh", AccountFiles.RulesName, "conf/" + ProxyFile.Name,
                .. record.Nodes.Select(static node => $"conf/{node.Name}/{FileOf(node)}"),
            ],
            PublishTarget.Kubernetes =>
            [
                .. common, "kustomization.yaml",
                .. record.Nodes.Select(static node => node.Group).OfType<string>().Concat(KubernetesPlacement.OtherParts)
                    .Select(static part => part + ".yaml"),
            ],
            _ =>
            [
                .. common,
                .. from host in record.Hosts
                   from name in (IEnumerable<string>)
                   [
                       .. common, .. scripts, NodeList, "firewall.txt", "rocketmq.env", "install.sh", "lib.sh", "start.sh", "stop.sh",
                       "secret-names.txt", "conf/" + AccountFiles.RulesName, "conf/" + ProxyFile.Name, "systemd/rocketmq-proxy.service",
                       .. record.Nodes.SelectMany(static node =>
                           (string[])["conf/" + FileOf(node), $"conf/{FileOf(node)}.peers", $"systemd/rocketmq-{node.Name}.service"]),
                   ]
                   select $"{host}/{name}",
            ],
        };
    }

    private static string FileOf(RecordedNode node) => node.Name + (node.IsNameServer ? ".conf" : ".properties");

    private static ClusterRecord? OfAnyKind(string folder)
    {
        var isCompose = Has(ComposePublisher.FileName) && Has("run-node.sh") && Directory.Exists(Path.Combine(folder, "conf"));
        if (isCompose) return OfCompose(folder);
        var isKubernetes = Has(NameServerSet) && Has(KubernetesPublisher.Scripts + ".yaml");
        if (isKubernetes) return OfKubernetes(folder);
        return OfHosts(folder);

        bool Has(string file) => File.Exists(Path.Combine(folder, file));
    }

    private static ClusterRecord? OfHosts(string folder)
    {
        var hosts = Directory.EnumerateDirectories(folder)
            .Where(static host => File.Exists(Path.Combine(host, NodeList)) && File.Exists(Path.Combine(host, "install.sh")))
            .Select(static host => Path.GetFileName(host)).Order(StringComparer.Ordinal).ToList();
        if (hosts.Count == 0) return null;
        var lines = hosts.SelectMany(host => Text(folder, host, NodeList).Split('\n', StringSplitOptions.RemoveEmptyEntries)
            .Select(line => line.Split(' ') is [var name, var launcher, var file, var port]
                ? (Host: host, Name: name, Launcher: launcher, File: file, Port: port)
                : throw new FormatException($"{host}/{NodeList} has the line '{line}'"))).ToList();
        List<RecordedNode> nodes =
        [
            .. from line in lines
               where line.Launcher != "mqproxy"
               select Node(line.Name, line.Host, line.Launcher == "mqnamesrv", Text(folder, line.Host, "conf", line.File)),
        ];
        var readme = File.Exists(Path.Combine(folder, "README.md")) ? Text(folder, "README.md") : "";
        var missing = HostRows().Matches(readme).Select(static row => row.Groups[1].Value).Except(hosts).FirstOrDefault();
        if (missing is not null) throw new FormatException($"the folder of {missing} is missing");
        return new(NameOf(nodes), PublishTarget.Hosts, nodes)
        {
            Hosts = hosts,
            Release = ApacheRelease.Find(ReleaseNote().Match(readme).Value),
            Proxies = [.. from line in lines where line.Launcher == "mqproxy" select $"{line.Host}:{line.Port}"],
            Secrets = File.Exists(Path.Combine(folder, hosts[0], "secret-names.txt"))
                ? Text(folder, hosts[0], "secret-names.txt").Split('\n', StringSplitOptions.RemoveEmptyEntries)
                : [],
        };
    }

    private static ClusterRecord OfCompose(string folder)
    {
        var text = Text(folder, ComposePublisher.FileName);
        var root = (YamlMappingNode)Documents(text).First();
        var services = ((YamlMappingNode)root["services"]).Children;
        List<RecordedNode> nodes =
        [
            .. from service in services
               let name = $"{service.Key}"
               let launcher = Launcher().Match($"{Yaml.Child(service.Value, "command")}").Value
               where launcher.Length > 0
               let isNameServer = launcher == "mqnamesrv"
               select Node(name, name, isNameServer, Text(folder, "conf", name, name + (isNameServer ? ".conf" : ".properties")))
                   with { Volume = name },
        ];
        var pinned = Yaml.Child(root, "name")?.ToString();
        return new(NameOf(nodes), PublishTarget.Compose, nodes)
        {
            Image = $"{services[nodes[0].Name]["image"]}",
            Project = pinned ?? ComposeProject.OfFolder(folder),
            IsProjectPinned = pinned is not null,
            HasDashboard = services.ContainsKey("dashboard"),
            Proxies = services.ContainsKey("proxy")
                ? [$"proxy:{ProxyFile.GrpcPort + nodes.Find(static node => node.IsNameServer)!.Port - LocalPlacement.FirstNameServerPort}"]
                : [],
            Secrets = Variables(ComposeSecret(), text),
        };
    }

    private static ClusterRecord OfKubernetes(string folder)
    {
        var listed = ((YamlSequenceNode)Documents(Text(folder, "kustomization.yaml")).First()["resources"]).Select(static one => $"{one}");
        var texts = listed.Where(name => name.EndsWith(".yaml", StringComparison.Ordinal)).Select(name => Text(folder, name)).ToList();
        var objects = texts.SelectMany(Documents).ToLookup(static one => $"{Yaml.Child(one, "kind")}");
        var sets = objects["StatefulSet"]
            .Where(static set => $"{Yaml.Child(set["metadata"], "labels")}".Contains("rocketmq", StringComparison.Ordinal))
            .ToList();
        List<RecordedNode> nodes =
        [
            .. from set in sets
               let name = $"{set["metadata"]["name"]}"
               let files = objects["ConfigMap"].First(map => $"{map["metadata"]["name"]}" == name)["data"]
               from member in Enumerable.Range(0,
                   int.Parse($"{set["spec"]["replicas"]}", System.Globalization.CultureInfo.InvariantCulture))
               select OfPod(name, member, files, set["spec"]["volumeClaimTemplates"][0]["spec"]),
        ];
        var readme = File.Exists(Path.Combine(folder, "README.md")) ? Text(folder, "README.md") : "";
        return new($"{sets[0]["metadata"]["labels"]["app.kubernetes.io/instance"]}", PublishTarget.Kubernetes, nodes)
        {
            Image = $"{sets[^1]["spec"]["template"]["spec"]["containers"][0]["image"]}",
            Project = Namespace().Match(readme) is { Success: true } found ? found.Groups[1].Value : null,
            HasDashboard = File.Exists(Path.Combine(folder, "dashboard.yaml")),
            Proxies = File.Exists(Path.Combine(folder, "proxy.yaml")) ? [$"proxy:{ProxyFile.GrpcPort}"] : [],
            Secrets = Variables(KubernetesSecret(), string.Concat(texts)),
        };
    }

    private static RecordedNode OfPod(string set, int member, YamlNode files, YamlNode claim)
    {
        var (pod, isNameServer) = ($"{set}-{member}", set == KubernetesPlacement.NameServers);
        var text = $"{(isNameServer ? Yaml.Child(files, pod + ".conf") ?? files[set + ".conf"] : files[pod + ".properties"])}";
        var name = isNameServer
            ? NodeNames.OfNameServer(member)
            : NodeNames.OfBroker(set, member, Node(pod, pod, isNameServer, text).Broker!.HasElectedMaster);
        return Node(name, $"{pod}.{set}", isNameServer, text) with
        {
            Volume = $"{PodParts.Data}-{pod}",
            ClaimSize = $"{claim["resources"]["requests"]["storage"]}",
            ClaimClass = Yaml.Child(claim, "storageClassName")?.ToString(),
        };
    }

    /// <summary>The first release wrote secrets into the nodes' files.</summary>
    private static RecordedNode Node(string name, string host, bool isNameServer, string settings) => new(name, host, isNameServer,
        PropertiesFile.From(PropertiesFile.Parse(settings).Lines.Where(static line => !SecretKeys.Has(line.Key))
            .Select(static line => KeyValuePair.Create(line.Key, line.Value))));

    private static string NameOf(List<RecordedNode> nodes) =>
        nodes.First(static node => !node.IsNameServer).Broker!.Settings.Get(BrokerConf.BrokerClusterName);

    private static string Text(params string[] path) => FormerFolder.ReadText(Path.Combine(path));

    private static string[] Variables(Regex pattern, string text) =>
        [.. pattern.Matches(text).Select(static match => match.Groups[1].Value).Distinct()];

    private static IEnumerable<YamlNode> Documents(string text)
    {
        var stream = new YamlStream();
        stream.Load(new StringReader(text));
        return stream.Documents.Select(static document => document.RootNode);
    }

    [GeneratedRegex(@"\bmq(namesrv|broker)\b")]
    private static partial Regex Launcher();

    [GeneratedRegex(@"^\| (\d+(?:\.\d+){3}) \|", RegexOptions.Multiline)]
    private static partial Regex HostRows();

    /// <summary>The warning about the offsets repair advises a release, which isn't the folder's.</summary>
    [GeneratedRegex(@"RocketMQ \d+\.\d+\.\d+ has no|(?<!--offsets-repair .*)--image-tag \d+\.\d+\.\d+")]
    private static partial Regex ReleaseNote();

    [GeneratedRegex(@"kubectl create namespace (\S+)")]
    private static partial Regex Namespace();

    [GeneratedRegex(@"\$\{(\w+):\?is missing in \.env")]
    private static partial Regex ComposeSecret();

    [GeneratedRegex(@"name: rocketmq-secrets\s+key: (\w+)")]
    private static partial Regex KubernetesSecret();
}
