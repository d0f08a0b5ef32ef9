using System.Text.RegularExpressions;
using YamlDotNet.RepresentationModel;

namespace RocketAspire.EarlierReleases.Tests.Published;

/// <summary>
/// Reduces a published folder to what a running cluster depends on: each node's place, role, ports, stores, volumes and secrets. Each
/// fact names its file or object, so a value that moves to another node is a difference.
/// </summary>
internal static partial class DeploymentFacts
{
    public static List<string> Of(string folder) =>
    [
        .. Directory.EnumerateFiles(folder, "*", SearchOption.AllDirectories)
            .SelectMany(path => OfFile(Path.GetRelativePath(folder, path).Replace('\\', '/'), File.ReadAllText(path))),
    ];

    private static IEnumerable<string> OfFile(string name, string text)
    {
        if (Path.GetExtension(name) is ".yaml" or ".yml") return OfYaml(name, text);
        var lines = text.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries)
            .Where(static line => line[0] != '#');
        var facts = (Path.GetFileName(name), Path.GetExtension(name)) switch
        {
            (".env" or "secrets.env" or "nodes.txt", _) => lines,
            ("firewall.txt", _) =>
                lines.Select(static line => string.Join(' ', line.Split(' ', StringSplitOptions.RemoveEmptyEntries)[..3])),
            (_, ".properties" or ".conf" or ".json" or ".service") => lines.Where(static line => Setting().IsMatch(line)),
            _ => [],
        };
        return facts.Select(fact => $"{name}: {fact.TrimEnd(',')}");
    }

    private static IEnumerable<string> OfYaml(string name, string text)
    {
        var stream = new YamlStream();
        stream.Load(new StringReader(text));
        // Kubernetes knows an object by its kind and name, whichever file has it. A Job keeps no state.
        return stream.Documents.Select(static document => document.RootNode).Where(static root => $"{Child(root, "kind")}" != "Job")
            .SelectMany(root => OfNode(Child(root, "metadata") is { } metadata ? $"{root["kind"]}/{metadata["name"]}" : name, root));
    }

    private static IEnumerable<string> OfNode(string path, YamlNode node) => node switch
    {
        YamlMappingNode { Children.Count: > 0 } map => map.Children.SelectMany(pair => OfNode($"{path}/{pair.Key}", pair.Value)),
        YamlSequenceNode list => list.Children.SelectMany(item => OfNode($"{path}[{Child(item, "name")}]", item)),
        YamlScalarNode file when path.StartsWith("ConfigMap/", StringComparison.Ordinal) => OfFile(path, file.Value!),
        _ => Field().IsMatch(path) ? [$"{path}: {(node as YamlScalarNode)?.Value}"] : [],
    };

    private static YamlNode? Child(YamlNode node, string key) =>
        node is YamlMappingNode map && map.Children.TryGetValue(key, out var child) ? child : null;

    [GeneratedRegex("""
        ^"?(\w*ClusterName | broker(Name|Id|Role|IP\d) | \w*(Port|Addr) | \w*Path\w* | enableDLegerCommitLog | dLeger(Group|Peers|SelfId)
        | User | Group | ExecStart)"?[=:]
        """, RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex Setting();

    [GeneratedRegex("""
        /(ports | volumes | volumeMounts | volumeClaimTemplates | serviceName | replicas | selector | clusterIP | podManagementPolicy
        | runAsUser | fsGroup | secret\w+ | env_file | environment/\w*(SECRET|KEY)\w*)\b
        """, RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex Field();
}
