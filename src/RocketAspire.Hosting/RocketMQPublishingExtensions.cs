using System.Globalization;
using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;
using RocketAspire.Clusters.Settings;
using RocketAspire.Hosting.Publishing;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Hosting;

/// <summary>Configures how <c>aspire publish</c> and <c>aspire deploy</c> handle a cluster.</summary>
public static class RocketMQPublishingExtensions
{
    /// <summary>
    /// Chooses the platform for which <c>aspire publish</c> writes the cluster's files. The default is the application's compute
    /// environment, or Docker Compose if a cluster can't run there. <c>--publish</c> overrides this value.
    /// </summary>
    /// <param name="target">The platform that will run the cluster.</param>
    /// <param name="hosts">The IPv4 addresses of the machines. Give them only with <see cref="PublishTarget.Hosts"/>.</param>
    /// <exception cref="RocketMQSettingException">A host isn't an IPv4 address, or is given twice.</exception>
    [AspireExport]
    public static IResourceBuilder<RocketMQClusterResource> PublishAs(
        this IResourceBuilder<RocketMQClusterResource> builder,
        PublishTarget target,
        params string[] hosts
    )
    {
        ArgumentNullException.ThrowIfNull(hosts);
        ClusterPublisher.Of(builder).Choices.SetTarget(target, hosts);
        return builder;
    }

    /// <summary>
    /// Makes <c>aspire deploy</c> write the cluster's files but deploy only the services. By default it also starts the cluster and applies
    /// its topics, groups and accounts, if the cluster is published for the application's Docker Compose or Kubernetes environment.
    /// </summary>
    [AspireExport]
    public static IResourceBuilder<RocketMQClusterResource> WithoutDeployment(this IResourceBuilder<RocketMQClusterResource> builder)
    {
        ClusterPublisher.Of(builder).Choices.IsDeploymentOff = true;
        return builder;
    }

    /// <summary>
    /// Publishes a cluster that serves every client that reaches it. By default a new cluster that other machines reach demands accounts,
    /// and a published one keeps those that it has. <c>--accounts</c> overrides this call, which has no effect on local runs.
    /// </summary>
    [AspireExport]
    public static IResourceBuilder<RocketMQClusterResource> PublishWithoutAccounts(this IResourceBuilder<RocketMQClusterResource> builder)
    {
        ClusterPublisher.Of(builder).Choices.Add(nameof(PublishWithoutAccounts), (ClusterOptions.Accounts, "false"));
        return builder;
    }

    /// <summary>
    /// Pins the Apache RocketMQ release that is published, and that <c>RunAsContainer</c> starts unless it names a tag. By default a
    /// cluster that is already published keeps its release, and a new one gets that of the default image.
    /// </summary>
    /// <param name="release">A release such as <c>5.3.3</c>. It becomes the tag of the image.</param>
    /// <exception cref="RocketMQSettingException"><paramref name="release"/> is not a supported release.</exception>
    [AspireExport]
    public static IResourceBuilder<RocketMQClusterResource> WithRelease(this IResourceBuilder<RocketMQClusterResource> builder,
        string release)
    {
        if (ApacheRelease.Find(release ?? "") is not { IsSupported: true } || release!.Any(char.IsWhiteSpace))
        {
            throw new RocketMQSettingException(
                $"{nameof(WithRelease)}: '{release}' is not allowed; allowed: a release from {ApacheRelease.Oldest} on, such as 5.3.3");
        }

        ClusterBuilder.Of(builder).Choose(PublishChoices.ReleaseCall, (ClusterOptions.ImageTag, release));
        return builder;
    }

    /// <summary>
    /// Assigns a node to a machine when the cluster is published for <see cref="PublishTarget.Hosts"/>. By default a new node goes to a
    /// machine with the fewest nodes. A node that is already published can't move, because its data stays on its machine.
    /// </summary>
    /// <param name="node">The node's name, such as <c>broker-a-s</c> or <c>namesrv-2</c>.</param>
    /// <param name="host">The IPv4 address of one of the cluster's machines.</param>
    /// <exception cref="RocketMQSettingException"><paramref name="host"/> isn't an IPv4 address.</exception>
    [AspireExport]
    public static IResourceBuilder<RocketMQClusterResource> PublishOnHost(
        this IResourceBuilder<RocketMQClusterResource> builder, string node, string host)
    {
        ClusterPublisher.Of(builder).Choices.Add(nameof(PublishOnHost), (ClusterOptions.NodeHosts, $"{node}={host}"));
        return builder;
    }

    /// <summary>Sets the memory, processors and storage of published nodes. A later call changes only the values that it passes.</summary>
    /// <param name="heap">
    /// JVM options for each node, such as <c>-Xms4g -Xmx4g</c>. The memory of containers is derived from them. By default a broker gets a
    /// heap of 2 GB in a container, and 4 GB on a host.
    /// </param>
    /// <param name="brokerCpus">
    /// The number of processors for each broker, 1 to 1024. The default is 2 in a container, and all on a host.
    /// </param>
    /// <param name="claimSize">The volume size of each new broker on Kubernetes, such as <c>100Gi</c>. The default is <c>20Gi</c>.</param>
    /// <param name="claimClass">
    /// The storage class of new volumes on Kubernetes. The default is the Kubernetes cluster's default class.
    /// </param>
    /// <exception cref="RocketMQSettingException">A value is invalid.</exception>
    [AspireExport]
    public static IResourceBuilder<RocketMQClusterResource> PublishWithResources(
        this IResourceBuilder<RocketMQClusterResource> builder, string? heap = null, int? brokerCpus = null, string? claimSize = null,
        string? claimClass = null)
    {
        ClusterPublisher.Of(builder).Choices.Add(nameof(PublishWithResources), (ClusterOptions.Heap, heap),
            (ClusterOptions.BrokerCpus, brokerCpus?.ToString(CultureInfo.InvariantCulture)), (ClusterOptions.ClaimSize, claimSize),
            (ClusterOptions.ClaimClass, claimClass));
        return builder;
    }
}
