using System.Reflection;
using RocketAspire.Clusters.Topology;
using RocketAspire.Hosting;
using RocketAspire.Platform;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Clusters.Settings;

internal static class DataFolder
{
    /// <summary>A start writes a few megabytes; less room than this and the first messages already fail.</summary>
    private const long LeastFreeBytes = 64L * 1024 * 1024;

    public const string BrokerFile = "broker.conf";

    public static string Open(string path, Assembly? appHost)
    {
        var full = Resolve(path, appHost);
        try
        {
            Directory.CreateDirectory(full);
            // One message now is clearer than the same failure of each node later.
            var probe = Path.Combine(full, ".rocketaspire-" + Environment.ProcessId);
            // Brokers that have data start on a full disk too, because only then their retention makes room.
            var isUsed = Directory.EnumerateDirectories(full).Any(static node => File.Exists(Path.Combine(node, BrokerFile)));
            File.WriteAllBytes(probe, isUsed ? [] : [0]);
            SystemFiles.Current.DeleteFile(probe);
            ScratchFolder.Keep(full);
            if (!isUsed && SystemFiles.Current.RoomOf(full).AvailableBytes is var free && free < LeastFreeBytes)
            {
                throw RocketMQSettingException.OfMachine(
                    $"--data-path {path}: only {free / 1024 / 1024} MB are free on its disk; at least {LeastFreeBytes / 1024 / 1024} are "
                        + $"needed");
            }
            return full;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new RocketMQSettingException($"--data-path {path}: can't be used: {e.Message.ReplaceLineEndings(" ")}");
        }
    }

    /// <summary>The topology with the settings that administrators changed in earlier runs. Writes nothing.</summary>
    public static ClusterTopology WithChanges(ClusterTopology planned, string dataPath)
    {
        try
        {
            return WithChanges(planned, dataPath, static (_, _) => { });
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // Write reports it when the cluster starts.
            return planned;
        }
    }

    /// <summary>Writes each node's file into its folder. A setting that an administrator changed stays, unless the plan sets it.</summary>
    /// <param name="report">Gets one line for each change that doesn't stay, and for kept stores that the topology doesn't use.</param>
    /// <returns>The topology with the changes that stay. A node in this process must start with these settings.</returns>
    /// <exception cref="RocketMQSettingException">A file can't be written, or a broker would not find its tables.</exception>
    public static ClusterTopology Write(ClusterTopology planned, string dataPath, Action<string> report)
    {
        try
        {
            KeptTables.Check(planned, dataPath);
            AccountFiles.Write(planned);
            foreach (var line in UnusedStores.Describe(planned, dataPath)) report(line);
            var inForce = WithChanges(planned, dataPath, (node, file) => file.Write(line => report($"{node}: {line}")));
            foreach (var broker in inForce.Brokers) KeptTables.CarryOffsets(broker, inForce, report);
            return inForce;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw RocketMQSettingException.OfMachine("the nodes' settings can't be written", e);
        }
    }

    public static string ConfigFile(string dataPath, NameServerNode node) => Path.Combine(dataPath, node.Name, "namesrv.conf");

    public static string ConfigFile(string dataPath, BrokerNode node) => Path.Combine(dataPath, node.Name, BrokerFile);

    /// <summary>A relative path counts from the folder in which the user ran the command.</summary>
    public static string Resolve(string path, Assembly? appHost) => Path.GetFullPath(path, CallerFolder.Of(appHost));

    private static ClusterTopology WithChanges(ClusterTopology planned, string dataPath, Action<string, NodeSettingsFile> visit)
    {
        return planned with { NameServers = [.. planned.NameServers.Select(NameServer)], Brokers = [.. planned.Brokers.Select(Broker)] };

        NameServerNode NameServer(NameServerNode node)
        {
            var file = new NodeSettingsFile(ConfigFile(dataPath, node), node.Conf, SettingsCatalogue.NameServer, []);
            visit(node.Name, file);
            // Our name server saves its changes in this file of its own.
            var saved = NodeSettingsFile.Read(Path.Combine(dataPath, node.Name, "namesrv.properties"), SettingsCatalogue.NameServer);
            return new NameServerNode(node.Name, node.Host, NodeSettingsFile.Append(file.InForce, saved.Lines));
        }

        BrokerNode Broker(BrokerNode node)
        {
            var settings = KeptTables.Keep(node, planned, dataPath);
            var file = new NodeSettingsFile(ConfigFile(dataPath, node), settings, SettingsCatalogue.Broker, planned.DefaultKeys);
            visit(node.Name, file);
            return node.WithConf(file.InForce);
        }
    }
}
