using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;
using RocketAspire.Hosting.Access;
using RocketAspire.Hosting.Settings;
using RocketAspire.Hosting.Topology;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Hosting;

/// <summary>Adds RocketMQ clusters to an AppHost and shapes them.</summary>
public static class RocketMQBuilderExtensions
{
    /// <summary>
    /// Adds a cluster: two masters with a slave each, replicated synchronously, unless the AppHost or the settings say otherwise.
    /// Settings come from the section <c>RocketMQ</c>, the environment (<c>RocketMQ__Topology</c>) and switches (<c>--topology</c>).
    /// </summary>
    /// <param name="name">The resource's name, and with <c>-cluster</c> behind it the cluster's.</param>
    /// <exception cref="RocketMQSettingException">A setting is wrong; its message is one line for the user.</exception>
    [AspireExport]
    public static IResourceBuilder<RocketMQClusterResource> AddRocketMQ(
        this IDistributedApplicationBuilder builder,
        [ResourceName] string name
    )
    {
        ArgumentNullException.ThrowIfNull(builder);
        var cluster = ClusterBuilder.Add(builder, name);
        return ClusterBuilder.Of(cluster).TopicsPath is { } path
            ? RocketMQTopicsFileExtensions.Load(cluster, Settings.DataFolder.Resolve(path, builder.AppHostAssembly), path)
            : cluster;
    }

    /// <summary>
    /// The topology unless the settings name one: <c>2m-2s-sync</c>, <c>2m-2s-async</c>, <c>2m-noslave</c>, <c>controller</c>,
    /// <c>dledger</c>, <c>single</c>.
    /// </summary>
    [AspireExport]
    public static IResourceBuilder<RocketMQClusterResource> WithTopology(
        this IResourceBuilder<RocketMQClusterResource> builder,
        string topology
    )
    {
        ClusterBuilder.Of(builder).UseTopology(topology);
        return builder;
    }

    /// <summary>How many name servers, 1 to 9, unless the settings say it.</summary>
    [AspireExport]
    public static IResourceBuilder<RocketMQClusterResource> WithNameServers(
        this IResourceBuilder<RocketMQClusterResource> builder,
        int count
    )
    {
        ClusterBuilder.Of(builder).Change(plan => plan with { NameServers = count });
        return builder;
    }

    /// <summary>Groups of a master with slaves, instead of those of the named topology.</summary>
    /// <param name="groups">1 to 26: <c>broker-a</c>, <c>broker-b</c>, and so on.</param>
    /// <param name="slavesPerMaster">0 to 9; at least 1 with <see cref="Replication.Sync"/>.</param>
    /// <param name="replication">Whether a master's answer waits for a slave and the disk.</param>
    [AspireExport]
    public static IResourceBuilder<RocketMQClusterResource> WithMasterSlave(
        this IResourceBuilder<RocketMQClusterResource> builder,
        int groups,
        int slavesPerMaster,
        Replication replication
    )
    {
        if (groups is < 1 or > 26) throw new RocketMQSettingException($"WithMasterSlave: {groups} groups asked for; allowed are 1 to 26");
        ClusterBuilder
            .Of(builder)
            .UseGroups(before =>
                [.. before.Where(static g => g is not MasterSlaveGroup), .. ClusterPlan.MasterSlave(groups, slavesPerMaster, replication)]);
        return builder;
    }

    /// <summary>One master with its slaves, beside the groups added by such calls before.</summary>
    /// <param name="group">Its <c>brokerName</c>.</param>
    /// <param name="slaves">0 to 9; at least 1 with <see cref="Replication.Sync"/>.</param>
    /// <param name="replication">Whether the master's answer waits for a slave and the disk.</param>
    [AspireExport]
    public static IResourceBuilder<RocketMQClusterResource> WithMasterSlaveGroup(
        this IResourceBuilder<RocketMQClusterResource> builder, string group, int slaves, Replication replication)
    {
        ClusterBuilder.Of(builder).UseGroups(before => [.. before, new MasterSlaveGroup(group, slaves, replication)]);
        return builder;
    }

    /// <summary>A group of nodes that elect their leader, beside the groups added by such calls before.</summary>
    /// <param name="group">Its <c>brokerName</c>.</param>
    /// <param name="nodes">3, 5 or 7.</param>
    [AspireExport]
    public static IResourceBuilder<RocketMQClusterResource> WithDLedger(
        this IResourceBuilder<RocketMQClusterResource> builder,
        string group,
        int nodes
    )
    {
        ClusterBuilder.Of(builder).UseGroups(before => [.. before, new DLedgerGroup(group, nodes)]);
        return builder;
    }

    /// <summary>
    /// A group of nodes of which controllers inside the name servers appoint the master, beside the groups added by such calls before.
    /// Three name servers let the controllers outlive the loss of one; of an even number, the last name server has none.
    /// </summary>
    /// <param name="group">Its <c>brokerName</c>.</param>
    /// <param name="nodes">3, 5 or 7.</param>
    [AspireExport]
    public static IResourceBuilder<RocketMQClusterResource> WithController(
        this IResourceBuilder<RocketMQClusterResource> builder,
        string group,
        int nodes
    )
    {
        ClusterBuilder.Of(builder).UseGroups(before => [.. before, new ControllerGroup(group, nodes)]);
        return builder;
    }

    /// <summary>A line of <c>broker.conf</c>, for every broker or for one; the last one given wins.</summary>
    /// <param name="key">As in <c>broker.conf</c>.</param>
    /// <param name="value">As in <c>broker.conf</c>.</param>
    /// <param name="broker">A node's name, such as <c>broker-a-s</c>; null for every broker.</param>
    [AspireExport]
    public static IResourceBuilder<RocketMQClusterResource> WithBrokerSetting(
        this IResourceBuilder<RocketMQClusterResource> builder,
        string key,
        string value,
        string? broker = null
    )
    {
        var (name, clean) = SettingsFile.Clean(key, value, SettingsCatalogue.Broker);
        ClusterBuilder.Of(builder).Change(plan => plan with { Settings = plan.Settings.Add(new BrokerSetting(broker, name, clean)) });
        return builder;
    }

    /// <summary>A line of <c>broker.conf</c> whose value is a parameter. It needs its value before the AppHost starts.</summary>
    /// <inheritdoc cref="WithBrokerSetting(IResourceBuilder{RocketMQClusterResource}, string, string, string)"/>
    [AspireExport("withBrokerSettingParameter")]
    public static IResourceBuilder<RocketMQClusterResource> WithBrokerSetting(
        this IResourceBuilder<RocketMQClusterResource> builder, string key, IResourceBuilder<ParameterResource> value,
        string? broker = null)
    {
        ArgumentNullException.ThrowIfNull(value);
        ClusterBuilder.Of(builder).SetFromParameter(key, value.Resource, broker);
        return builder;
    }

    /// <summary>
    /// Brokers and proxy serve only accounts. Each service gets its own with <c>WithReference</c>: it may send to the topics and consume as
    /// the groups that it refers to, and use all of them when it refers to the cluster. The secrets are generated parameters.
    /// </summary>
    [AspireExport]
    public static IResourceBuilder<RocketMQClusterResource> WithAuthentication(this IResourceBuilder<RocketMQClusterResource> builder)
    {
        builder.Resource.Accounts ??= new ClusterAccounts(builder);
        return builder;
    }

    /// <summary>
    /// Keeps the cluster's data in a folder, unless the settings name one. A relative path counts from where the AppHost is called.
    /// </summary>
    [AspireExport]
    public static IResourceBuilder<RocketMQClusterResource> WithDataPath(
        this IResourceBuilder<RocketMQClusterResource> builder,
        string path
    )
    {
        ClusterBuilder.Of(builder).UseDataPath(path);
        return builder;
    }

    /// <summary>
    /// Keeps the cluster's data from one run to the next, unless the settings name a folder. Containers keep it in named volumes, one a
    /// node; other nodes in a folder of that name below the user's application data.
    /// </summary>
    /// <param name="name">What the volumes' names begin with; null for a name made of the application's and the resource's.</param>
    /// <exception cref="RocketMQSettingException">No volume can have that name, or the folder can't be used.</exception>
    [AspireExport]
    public static IResourceBuilder<RocketMQClusterResource> WithDataVolume(
        this IResourceBuilder<RocketMQClusterResource> builder,
        string? name = null
    )
    {
        var volume = name ?? VolumeNameGenerator.Generate(builder, "data");
        ClusterBuilder.Of(builder).UseDataPath(DataVolume.FolderOf(volume), volume);
        return builder;
    }

    /// <summary>
    /// Keeps the cluster's data in a folder of this machine, unless the settings name one; containers mount it. A relative path counts from
    /// the AppHost's folder, as Aspire's bind mounts do.
    /// </summary>
    /// <param name="source">The folder that gets a folder a node.</param>
    /// <exception cref="RocketMQSettingException">The folder can't be used.</exception>
    [AspireExport]
    public static IResourceBuilder<RocketMQClusterResource> WithDataBindMount(
        this IResourceBuilder<RocketMQClusterResource> builder,
        string source
    )
    {
        ArgumentException.ThrowIfNullOrEmpty(source);
        return builder.WithDataPath(Path.GetFullPath(source, builder.ApplicationBuilder.AppHostDirectory));
    }

    /// <summary>Adds an application that shows the cluster at work, when the setting <c>--sample</c> asks for it.</summary>
    /// <param name="add">Adds its resources; gets the first of three ports that are theirs, the port offset added.</param>
    [AspireExportIgnore(Reason = "It is for AppHosts whose command line has the switch --sample.")]
    public static IResourceBuilder<RocketMQClusterResource> WithSample(
        this IResourceBuilder<RocketMQClusterResource> builder,
        Action<IResourceBuilder<RocketMQClusterResource>, int> add
    )
    {
        ClusterBuilder.Of(builder).AddSample(firstPort => add(builder, firstPort));
        return builder;
    }

    /// <summary>
    /// The port a broker listens on, instead of its usual one plus the port offset; two below it is its VIP port, one above its HA port.
    /// </summary>
    /// <param name="broker">The node's name, such as <c>broker-a-s</c>.</param>
    /// <param name="port">1 to 65535.</param>
    [AspireExport]
    public static IResourceBuilder<RocketMQClusterResource> WithHostPort(
        this IResourceBuilder<RocketMQClusterResource> builder,
        string broker,
        int port
    ) => builder.WithBrokerSetting("listenPort", port.ToString(System.Globalization.CultureInfo.InvariantCulture), broker);

    /// <summary>
    /// Lets the embedded engine's proxy also serve remoting clients, with the rules of Apache's proxy. Services that refer to the cluster
    /// get the address as the connection property <c>ProxyRemotingEndpoint</c>. When the port is taken, the proxy uses a free one.
    /// </summary>
    /// <param name="port">1 to 65535; null: 8080 plus the port offset.</param>
    [AspireExport]
    public static IResourceBuilder<RocketMQClusterResource> WithProxyRemoting(
        this IResourceBuilder<RocketMQClusterResource> builder,
        int? port = null
    )
    {
        if (port is < 1 or > ushort.MaxValue)
            throw new RocketMQSettingException($"WithProxyRemoting: {port} is not a port from 1 to 65535");
        ClusterBuilder.Of(builder).UseProxyRemoting(port);
        return builder;
    }
}
