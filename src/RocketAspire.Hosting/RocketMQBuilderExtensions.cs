using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;
using RocketAspire.Clusters.Settings;
using RocketAspire.Clusters.Topology;
using RocketAspire.Hosting.Access;
using RocketAspire.Hosting.Settings;
using RocketAspire.Hosting.Workarounds;
using RocketAspire.Platform;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Hosting;

/// <summary>Adds RocketMQ clusters to an AppHost and configures their nodes and data.</summary>
/// <remarks>
/// Unless a method lists an exception for it, an invalid value keeps the cluster from starting, and the cluster's log gives the reason. An
/// AppHost that uses <see cref="RocketMQAppHost"/> prints the reason and exits instead.
/// </remarks>
public static class RocketMQBuilderExtensions
{
    /// <summary>
    /// Adds a RocketMQ cluster. By default it runs on the embedded engine, which needs no Java or containers, and has two name servers and
    /// two masters with one synchronous slave each. Its data is deleted on exit.
    /// </summary>
    /// <remarks>
    /// The configuration section <c>RocketMQ</c>, environment variables such as <c>RocketMQ__Topology</c> and command-line switches such as
    /// <c>--topology</c> override the AppHost's code. An invalid setting keeps the cluster from starting.
    /// </remarks>
    /// <param name="name">
    /// The name of the resource and of its connection string. RocketMQ's cluster name is this name plus <c>-cluster</c>.
    /// </param>
    /// <exception cref="RocketMQSettingException">
    /// A setting is invalid, and <see cref="RocketMQAppHost.RunAsync"/> runs the AppHost. That method catches and prints the exception.
    /// </exception>
    [AspireExport]
    public static IResourceBuilder<RocketMQClusterResource> AddRocketMQ(
        this IDistributedApplicationBuilder builder,
        [ResourceName] string name
    )
    {
        ArgumentNullException.ThrowIfNull(builder);
        OpenFileWarning.WriteTo(Terminal.Out);
        // Aspire calls its control plane and health checks over HTTP. The dashboard and the services inherit the variables.
        LoopbackBypass.Apply();
        var cluster = ClusterBuilder.Add(builder, name);
        return ClusterBuilder.Of(cluster).Settings.TopicsPath is { } path
            ? RocketMQTopicsFileExtensions.Load(cluster, DataFolder.Resolve(path, builder.AppHostAssembly), path)
            : cluster;
    }

    /// <summary>
    /// Selects a predefined set of name servers and brokers. The default is <c>2m-2s-sync</c>, and <c>--topology</c> overrides this value.
    /// It replaces the name servers and broker groups of earlier calls, so call it first.
    /// </summary>
    /// <param name="topology">
    /// <c>2m-2s-sync</c>, <c>2m-2s-async</c>, <c>2m-noslave</c>, <c>controller</c>, <c>dledger</c> or <c>single</c>. Any other name keeps
    /// the cluster from starting.
    /// </param>
    [AspireExport]
    public static IResourceBuilder<RocketMQClusterResource> WithTopology(
        this IResourceBuilder<RocketMQClusterResource> builder,
        string topology
    )
    {
        ClusterBuilder.Of(builder).UseTopology(topology);
        return builder;
    }

    /// <summary>
    /// Sets the number of name servers. The default is 2, or 3 for the topologies <c>controller</c> and <c>dledger</c>, or 1 for
    /// <c>single</c>. <c>--name-servers</c> overrides this value.
    /// </summary>
    /// <param name="count">1 to 9. Any other number keeps the cluster from starting.</param>
    [AspireExport]
    public static IResourceBuilder<RocketMQClusterResource> WithNameServers(
        this IResourceBuilder<RocketMQClusterResource> builder,
        int count
    )
    {
        ClusterBuilder.Of(builder).Change(plan => plan with { NameServers = count });
        return builder;
    }

    /// <summary>
    /// Replaces the topology's brokers, and all master-slave groups added before, with equal groups of one master and its slaves.
    /// <c>--topology</c> overrides this call.
    /// </summary>
    /// <param name="groups">The number of groups, 1 to 26. They are named <c>broker-a</c>, <c>broker-b</c> and so on.</param>
    /// <param name="slavesPerMaster">0 to 9, and at least 1 with <see cref="Replication.Sync"/>.</param>
    /// <param name="replication">Whether a master waits for a slave and for its disk before it acknowledges a message.</param>
    /// <exception cref="RocketMQSettingException"><paramref name="groups"/> is less than 1 or greater than 26.</exception>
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

    /// <summary>
    /// Adds a broker group of one master and its slaves. The groups that you add replace the topology's brokers. <c>--topology</c>
    /// overrides this call.
    /// </summary>
    /// <param name="group">The group's <c>brokerName</c>, such as <c>broker-a</c>.</param>
    /// <param name="slaves">0 to 9, and at least 1 with <see cref="Replication.Sync"/>.</param>
    /// <param name="replication">Whether the master waits for a slave and for its disk before it acknowledges a message.</param>
    [AspireExport]
    public static IResourceBuilder<RocketMQClusterResource> WithMasterSlaveGroup(
        this IResourceBuilder<RocketMQClusterResource> builder, string group, int slaves, Replication replication)
    {
        ClusterBuilder.Of(builder).UseGroups(before => [.. before, new MasterSlaveGroup(group, slaves, replication)]);
        return builder;
    }

    /// <summary>
    /// Adds a DLedger group, whose brokers elect a leader with Raft and replace it when it fails. The groups that you add replace the
    /// topology's brokers. <c>--topology</c> overrides this call.
    /// </summary>
    /// <param name="group">The group's <c>brokerName</c>, such as <c>broker-a</c>.</param>
    /// <param name="nodes">The number of brokers: 3, 5 or 7.</param>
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
    /// Adds a broker group whose master is appointed by controllers, which run inside the name servers. The groups that you add replace the
    /// topology's brokers. <c>--topology</c> overrides this call.
    /// </summary>
    /// <remarks>
    /// Use three name servers so that the controllers survive the loss of one. With an even number, the last name server has no controller.
    /// </remarks>
    /// <param name="group">The group's <c>brokerName</c>, such as <c>broker-a</c>.</param>
    /// <param name="nodes">The number of brokers: 3, 5 or 7.</param>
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

    /// <summary>
    /// Sets a <c>broker.conf</c> setting on all brokers or on one. If you set a key twice for the same brokers, the last value applies. A
    /// value for one broker overrides a value for all, in any order of calls.
    /// </summary>
    /// <param name="key">The setting's name, such as <c>flushDiskType</c>.</param>
    /// <param name="value">The value, as <c>broker.conf</c> spells it.</param>
    /// <param name="broker">
    /// A broker's name, such as <c>broker-a-s</c>. The default, null, means all brokers. An unknown name keeps the cluster from starting.
    /// </param>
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

    /// <summary>
    /// Sets a <c>broker.conf</c> setting from a parameter, on all brokers or on one. If you set a key twice for the same brokers, the last
    /// value applies. A value for one broker overrides a value for all, in any order of calls.
    /// </summary>
    /// <param name="key">The setting's name, such as <c>flushDiskType</c>.</param>
    /// <param name="value">A parameter that has its value when the AppHost starts. Without a value, the cluster doesn't start.</param>
    /// <param name="broker">
    /// A broker's name, such as <c>broker-a-s</c>. The default, null, means all brokers. An unknown name keeps the cluster from starting.
    /// </param>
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
    /// Makes the brokers and the proxy require an account. By default only a published cluster that other machines reach does.
    /// </summary>
    /// <remarks>
    /// <c>WithReference</c> gives each service its own account, whose secret is a generated parameter. The service may send to the topics
    /// and consume as the groups that it references. A reference to the cluster allows all topics and groups.
    /// </remarks>
    [AspireExport]
    public static IResourceBuilder<RocketMQClusterResource> WithAuthentication(this IResourceBuilder<RocketMQClusterResource> builder)
    {
        builder.Resource.Accounts ??= new ClusterAccounts(builder);
        return builder;
    }

    /// <summary>
    /// Keeps the cluster's data in a folder between runs. By default the data is deleted on exit. <c>--data-path</c> and
    /// <c>--temporary-data</c> override this call.
    /// </summary>
    /// <param name="path">
    /// Each node stores its data in a subfolder of this folder. A relative path starts in the folder from which you run the AppHost. A
    /// folder that can't be used keeps the cluster from starting.
    /// </param>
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
    /// Keeps the cluster's data between runs. Each container gets a named volume, and other nodes use a folder in the user's local
    /// application data. By default the data is deleted on exit. <c>--data-path</c> and <c>--temporary-data</c> override this call.
    /// </summary>
    /// <param name="name">
    /// The prefix of the volumes' names, and the name of the folder. The default is generated from the names of the application and the
    /// resource.
    /// </param>
    /// <exception cref="RocketMQSettingException"><paramref name="name"/> is not a valid volume name.</exception>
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
    /// Keeps the cluster's data between runs in a folder of this machine, which containers mount. By default the data is deleted on exit.
    /// <c>--data-path</c> and <c>--temporary-data</c> override this call.
    /// </summary>
    /// <param name="source">
    /// Each node stores its data in a subfolder of this folder. A relative path starts in the AppHost's folder. A folder that can't be used
    /// keeps the cluster from starting.
    /// </param>
    /// <exception cref="ArgumentException"><paramref name="source"/> is null or empty.</exception>
    [AspireExport]
    public static IResourceBuilder<RocketMQClusterResource> WithDataBindMount(
        this IResourceBuilder<RocketMQClusterResource> builder,
        string source
    )
    {
        ArgumentException.ThrowIfNullOrEmpty(source);
        return builder.WithDataPath(Path.GetFullPath(source, builder.ApplicationBuilder.AppHostDirectory));
    }

    /// <summary>Adds a sample application if the AppHost runs with <c>--sample</c>. Otherwise it does nothing.</summary>
    /// <param name="add">
    /// Adds the sample's resources. It receives the cluster and the first of three consecutive ports for the sample, which is 8092 plus the
    /// port offset.
    /// </param>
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
    /// Sets the port on which one broker listens, in place of its default port plus the port offset. The broker also uses the port two
    /// below (VIP channel) and the port one above (replication).
    /// </summary>
    /// <param name="broker">The broker's name, such as <c>broker-a-s</c>. An unknown name keeps the cluster from starting.</param>
    /// <param name="port">1 to 65535.</param>
    [AspireExport]
    public static IResourceBuilder<RocketMQClusterResource> WithHostPort(
        this IResourceBuilder<RocketMQClusterResource> builder,
        string broker,
        int port
    ) => builder.WithBrokerSetting("listenPort", port.ToString(System.Globalization.CultureInfo.InvariantCulture), broker);

    /// <summary>
    /// Makes the embedded engine's proxy also serve clients of the remoting protocol, with the rules of Apache's proxy. By default this is
    /// off, unless a service in a container needs it to reach the brokers. Without that proxy, the call has no effect. Services that
    /// reference the cluster get the address as the connection property <c>ProxyRemotingEndpoint</c>.
    /// </summary>
    /// <param name="port">The default is 8080 plus the port offset. If the port is in use, the proxy takes a free one.</param>
    /// <exception cref="RocketMQSettingException"><paramref name="port"/> is less than 1 or greater than 65535.</exception>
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
