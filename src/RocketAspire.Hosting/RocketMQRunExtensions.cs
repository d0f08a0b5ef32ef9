using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;
using RocketAspire.Clusters.Settings;
using RocketAspire.Hosting.Connections;
using RocketAspire.Hosting.Settings;

namespace RocketAspire.Hosting;

/// <summary>
/// Chooses the engine that runs a cluster, and the tools that run beside it. Command-line switches and configuration override these calls.
/// </summary>
public static class RocketMQRunExtensions
{
    /// <summary>
    /// Makes clusters ignore command-line switches such as <c>--host</c> and <c>--proxy</c>, so that your application can use those names.
    /// Clusters still read the configuration section <c>RocketMQ</c>, also from the command line: <c>--RocketMQ:Topology=dledger</c>.
    /// </summary>
    /// <exception cref="InvalidOperationException"><c>AddRocketMQ</c> was already called.</exception>
    [AspireExport]
    public static IDistributedApplicationBuilder WithoutRocketMQSwitches(this IDistributedApplicationBuilder builder)
    {
        ArgumentNullException.ThrowIfNull(builder);
        var reader = HostKinds.ReaderOf(builder);
        if (reader.WasUsed) throw new InvalidOperationException("call WithoutRocketMQSwitches before AddRocketMQ");
        reader.IgnoresSwitches = true;
        return builder;
    }

    /// <summary>
    /// Runs the cluster as Apache RocketMQ in Docker or Podman containers, instead of on the embedded engine. It doesn't affect publishing.
    /// <c>--engine</c> overrides this call.
    /// </summary>
    /// <param name="image">An image with the same layout as Apache's. The default is Apache's image.</param>
    /// <param name="tag">
    /// The image's tag, which for Apache's image is the release, such as <c>5.3.3</c>. The default is the release of <c>WithRelease</c>, or
    /// else the one that this package pins for Apache's image, and <c>latest</c> for another image.
    /// </param>
    /// <param name="registry">A registry to pull from instead of the default one. It must have the images under the same names.</param>
    [AspireExport]
    public static IResourceBuilder<RocketMQClusterResource> RunAsContainer(
        this IResourceBuilder<RocketMQClusterResource> builder, string? image = null, string? tag = null, string? registry = null) =>
        Choose(builder, nameof(RunAsContainer), (ClusterOptions.Engine, "container"),
            (ClusterOptions.Image, image), (ClusterOptions.ImageTag, tag), (ClusterOptions.ImageRegistry, registry));

    /// <summary>
    /// Runs the cluster from an unpacked Apache RocketMQ release on Java, instead of on the embedded engine. It doesn't work on Windows. It
    /// doesn't affect publishing. <c>--engine</c> overrides this call.
    /// </summary>
    /// <param name="home">
    /// The release's folder. A relative path starts in the AppHost's folder. The default is the environment variable <c>ROCKETMQ_HOME</c>.
    /// The cluster doesn't start if the folder holds no release 4.9 or 5.x, or if its path contains a space.
    /// </param>
    [AspireExport]
    public static IResourceBuilder<RocketMQClusterResource> RunAsDistribution(
        this IResourceBuilder<RocketMQClusterResource> builder, string? home = null)
    {
        ClusterBuilder.Of(builder).UseDistribution(nameof(RunAsDistribution), home);
        return builder;
    }

    /// <summary>
    /// Makes the embedded engine use the defaults and limits of one Apache RocketMQ release, and reject what that release rejects. By
    /// default it imitates no particular release. <c>--behave-like</c> overrides this value.
    /// </summary>
    /// <param name="release"><c>4.9</c>, <c>5.3</c> or <c>5.5</c>. Any other value keeps the cluster from starting.</param>
    [AspireExport]
    public static IResourceBuilder<RocketMQClusterResource> BehaveLike(
        this IResourceBuilder<RocketMQClusterResource> builder, string release) =>
        Choose(builder, nameof(BehaveLike), (ClusterOptions.BehaveLike, release ?? ""));

    /// <summary>
    /// Turns the cluster's web console on or off. It is on by default, at port 8082 plus the port offset, or 8083 plus the offset beside
    /// Apache's dashboard. <c>--console</c> overrides this value.
    /// </summary>
    [AspireExport]
    public static IResourceBuilder<RocketMQClusterResource> WithConsole(
        this IResourceBuilder<RocketMQClusterResource> builder, bool enabled = true) =>
        Choose(builder, nameof(WithConsole), (ClusterOptions.Console, Text(enabled)));

    /// <summary>
    /// Turns the proxy for RocketMQ 5's gRPC clients on or off for local runs. By default it is on only for the embedded engine. It has no
    /// effect with <c>RunAsDistribution</c>. <c>--proxy</c> overrides this value. This call doesn't affect publishing; use
    /// <c>--proxy false</c> to publish a cluster without a proxy.
    /// </summary>
    [AspireExport]
    public static IResourceBuilder<RocketMQClusterResource> WithProxy(
        this IResourceBuilder<RocketMQClusterResource> builder, bool enabled = true) =>
        Choose(builder, nameof(WithProxy), (ClusterOptions.Proxy, Text(enabled)));

    /// <summary>
    /// Turns Apache's RocketMQ Dashboard on or off, for clusters that run in containers and for publishing. By default it runs beside
    /// containers, except in a test. <c>--dashboard</c> overrides this value.
    /// </summary>
    [AspireExport]
    public static IResourceBuilder<RocketMQClusterResource> WithApacheDashboard(
        this IResourceBuilder<RocketMQClusterResource> builder, bool enabled = true) =>
        Choose(builder, nameof(WithApacheDashboard), (ClusterOptions.Dashboard, Text(enabled)));

    /// <summary>
    /// Connects local runs to an existing cluster instead of starting one. The AppHost checks the declared topics and groups, but doesn't
    /// create them. It doesn't affect publishing.
    /// </summary>
    /// <param name="nameServers">A parameter with the name servers as <c>ip:port;ip:port</c>.</param>
    /// <param name="accessKey">
    /// The access key that services, the console and health checks use. Omit it if the brokers require no account.
    /// </param>
    /// <param name="secretKey">The secret key of that account.</param>
    /// <exception cref="ArgumentException">Only one of the two keys is given.</exception>
    [AspireExport]
    public static IResourceBuilder<RocketMQClusterResource> RunAsExisting(
        this IResourceBuilder<RocketMQClusterResource> builder, IResourceBuilder<ParameterResource> nameServers,
        IResourceBuilder<ParameterResource>? accessKey = null, IResourceBuilder<ParameterResource>? secretKey = null) =>
        ClusterBuilder.Of(builder).Runs ? builder.AsExisting(nameServers, accessKey, secretKey) : builder.AfterExisting(isInForce: false);

    /// <summary>
    /// Connects the published application to an existing cluster, so publishing writes no files for a cluster, and deploying doesn't create
    /// the declared topics and groups. It doesn't affect local runs.
    /// </summary>
    /// <inheritdoc cref="RunAsExisting"/>
    [AspireExport]
    public static IResourceBuilder<RocketMQClusterResource> PublishAsExisting(
        this IResourceBuilder<RocketMQClusterResource> builder, IResourceBuilder<ParameterResource> nameServers,
        IResourceBuilder<ParameterResource>? accessKey = null, IResourceBuilder<ParameterResource>? secretKey = null) =>
        ClusterBuilder.Of(builder).Runs ? builder.AfterExisting(isInForce: false) : builder.AsExisting(nameServers, accessKey, secretKey);

    /// <summary>
    /// Connects both local runs and the published application to an existing cluster, instead of starting or publishing one. The AppHost
    /// doesn't create the declared topics and groups there.
    /// </summary>
    /// <inheritdoc cref="RunAsExisting"/>
    [AspireExport]
    public static IResourceBuilder<RocketMQClusterResource> AsExisting(
        this IResourceBuilder<RocketMQClusterResource> builder, IResourceBuilder<ParameterResource> nameServers,
        IResourceBuilder<ParameterResource>? accessKey = null, IResourceBuilder<ParameterResource>? secretKey = null)
    {
        ArgumentNullException.ThrowIfNull(nameServers);
        if (accessKey is null != secretKey is null) throw new ArgumentException("give both accessKey and secretKey", nameof(secretKey));
        ConnectionAccount? account =
            accessKey is null ? null : new(ReferenceExpression.Create($"{accessKey}"), ReferenceExpression.Create($"{secretKey!}"));
        ClusterBuilder.Of(builder).UseExisting(new(nameServers.Resource, account));
        return builder.AfterExisting(isInForce: true);
    }

    private static string Text(bool value) => value ? "true" : "false";

    private static IResourceBuilder<RocketMQClusterResource> Choose(
        IResourceBuilder<RocketMQClusterResource> builder, string call, params IEnumerable<(ClusterOption, string?)> options)
    {
        ClusterBuilder.Of(builder).Choose(call, options);
        return builder;
    }
}
