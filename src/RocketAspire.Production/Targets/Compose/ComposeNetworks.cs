using RocketAspire.Clusters.Settings;
using RocketAspire.Production.Deploying;
using YamlDotNet.RepresentationModel;

namespace RocketAspire.Production.Targets.Compose;

/// <summary>Joins the services that refer to a cluster to its network, in the Compose files that Aspire has published.</summary>
/// <remarks>It relies on the name and the shape of Aspire's docker-compose.yaml.</remarks>
internal sealed class ComposeNetworks(IDeployContext context, DeployedCluster cluster)
{
    /// <summary>Follows the name of a project in the name of its network.</summary>
    public const string Suffix = "_default";

    private const string FileName = "docker-compose.yaml";
    private const string Networks = "networks";

    // The steps of several clusters run at the same time.
    private static readonly Lock Gate = new();

    public string Network => cluster.Project + Suffix;

    /// <summary>Whether the AppHost's own code has put the network into a file.</summary>
    public bool IsJoined()
    {
        lock (Gate) return Files().Any(file => KeyOf(RootOf(Read(file))) is not null);
    }

    public void Join()
    {
        List<string> joined;
        lock (Gate) joined = [.. Files().SelectMany(JoinIn)];
        var others = cluster.Services.Except(joined, StringComparer.OrdinalIgnoreCase).ToList();
        if (others.Count == 0) return;
        context.Warn(
            $"{string.Join(", ", others)} can't reach {cluster.Name}: no service in {FileName} could join the network {Network}");
    }

    private static YamlStream Read(string file)
    {
        var yaml = new YamlStream();
        yaml.Load(new StringReader(File.ReadAllText(file)));
        return yaml;
    }

    private static YamlMappingNode RootOf(YamlStream yaml) => (YamlMappingNode)yaml.Documents[0].RootNode;

    private IEnumerable<string> Files() =>
        context.ServicesFolders.Select(static folder => Path.Combine(folder, FileName)).Where(File.Exists);

    /// <returns>The key under which the file has the cluster's network; null when it lacks that network.</returns>
    private string? KeyOf(YamlMappingNode root)
    {
        if (Yaml.Child(root, Networks) is not YamlMappingNode networks) return null;
        foreach (var (key, network) in networks.Children)
        {
            var name = Yaml.Child(network, "name") ?? key;
            if (name.ToString() == Network) return key.ToString();
        }

        return null;
    }

    /// <returns>The services that are on the network now.</returns>
    private List<string> JoinIn(string file)
    {
        var yaml = Read(file);
        var root = RootOf(yaml);
        var key = KeyOf(root);
        if (key is null)
        {
            key = Network;
            var networks = Yaml.Child(root, Networks) as YamlMappingNode ?? [];
            root.Children[Networks] = networks;
            networks.Add(key, new YamlMappingNode { { "name", Network }, { "external", "true" } });
        }

        List<string> joined = [];
        foreach (var name in cluster.Services)
        {
            if (Yaml.Child(Yaml.Child(root, "services"), name.ToLowerInvariant()) is not YamlMappingNode service) continue;
            if (Yaml.Child(service, "network_mode") is not null) continue;
            var list = Yaml.Child(service, Networks) as YamlSequenceNode ?? new("default");
            service.Children[Networks] = list;
            if (!list.Children.Contains(key)) list.Add(key);
            joined.Add(name);
        }

        using var writer = new StringWriter { NewLine = "\n" };
        yaml.Save(writer, assignAnchors: false);
        File.WriteAllText(file, writer.ToString());
        return joined;
    }
}
