using System.Globalization;
using RocketAspire.Client;
using RocketAspire.Clusters.Readiness;
using RocketAspire.Clusters.Settings;
using RocketAspire.Clusters.Topology;
using RocketAspire.Hosting;
using RocketAspire.Local;

namespace RocketAspire.Tool.Local;

/// <summary>What <c>rocketmq up</c> starts, and where: names and ports are those of the AppHost.</summary>
internal static class LocalPlan
{
    /// <summary>As the AppHost names it, so that both can use the same data folder.</summary>
    public const string ClusterName = "rocketmq";

    /// <summary>One name server and one broker: what most applications need, with the shortest start.</summary>
    public const string DefaultTopology = "single";

    public static ClusterPlan Of(RocketMQSettings settings, string defaultTopology) =>
        ClusterPlan.Named(settings.Topology ?? defaultTopology, ClusterName + "-cluster")!.With(settings);

    /// <summary>Places the cluster at its usual ports, or at free ones when the user leaves the choice.</summary>
    public static PlacedCluster Place(RocketMQSettings settings, DeclarationSet? declared, string folder, out int portOffset)
    {
        var plan = Of(settings, DefaultTopology) with
        {
            IsDataTemporary = settings.DataPath is null,
            Topics = [.. declared?.Topics ?? []],
            ConsumerGroups = [.. declared?.Groups ?? []],
        };
        var bind = Placement(0).BindAddress ?? "0.0.0.0";
        if (settings.PortOffset is not { } offset)
        {
            var block = PortBlock.Reserve(free => PortCheck.AllFree(At(free), bind));
            return new PlacedCluster(At(portOffset = block.Offset), folder, block);
        }

        var topology = At(portOffset = offset);
        return PortCheck.FirstTaken(topology, bind) is { } taken
            ? throw RocketMQSettingException.OfMachine(taken)
            : new PlacedCluster(topology, folder, settings.HasPortOffset ? null : PortBlock.TryUsual());

        EmbeddedPlacement Placement(int at) =>
            new(settings.Host ?? RocketMQSettings.Loopback, at, folder, hasProxy: !settings.WithoutProxy, settings.BehaveLike);

        ClusterTopology At(int at) =>
            TopologyPlanner.Place(plan, Placement(at), out var problems) ?? throw new RocketMQSettingException(problems[0]);
    }

    /// <summary>Reads the file of <c>--topics</c>; null without that option.</summary>
    public static DeclarationSet? TopicsOf(RocketMQSettings settings) =>
        settings.TopicsPath is { } path ? TopicsFile.Read(Path.GetFullPath(path), path) : null;

    /// <summary>How the tool and the console reach the cluster. Kept settings of its brokers may demand an account or TLS.</summary>
    public static RocketMQClientOptions ClientOf(InProcessCluster cluster) => new()
    {
        NameServers = [.. cluster.NameServers.Select(static node => node.Address)],
        RequestTimeout = TimeSpan.FromSeconds(30),
        Credentials = ProbeAccount.Of(cluster.Topology, cluster.Folder)?.Credentials,
        Tls = ProbeConnection.TlsOf(cluster.Topology),
    };

    public static string Count(int number, string what) => string.Create(CultureInfo.InvariantCulture, $"{number} {what}{(number == 1 ? "" : "s")}");
}
