using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;
using RocketAspire.Client;
using RocketAspire.Clusters.Topology;
using RocketAspire.Hosting.Readiness;
using RocketAspire.Hosting.Workarounds;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Hosting;

/// <summary>Declares the topics and consumer groups of a cluster. An invalid declaration keeps the cluster from starting.</summary>
public static class RocketMQDeclarationExtensions
{
    /// <summary>
    /// Makes the brokers reject unknown topics and consumer groups, as most production clusters do. By default they create them on first
    /// use.
    /// </summary>
    [AspireExport]
    public static IResourceBuilder<RocketMQClusterResource> WithoutAutoCreation(this IResourceBuilder<RocketMQClusterResource> builder) =>
        builder.WithBrokerSetting(BrokerConf.AutoCreateTopicEnable.Name, "false")
            .WithBrokerSetting(BrokerConf.AutoCreateSubscriptionGroup.Name, "false");

    /// <summary>
    /// Declares a topic, which the AppHost creates on each master. The resource is healthy when each master has the topic. By default a new
    /// topic has 4 queues on each master.
    /// </summary>
    /// <param name="name">The name of the resource and of its connection string.</param>
    /// <param name="topicName">The topic's name in RocketMQ. The default is <paramref name="name"/>.</param>
    [AspireExport]
    public static IResourceBuilder<RocketMQTopicResource> AddTopic(
        this IResourceBuilder<RocketMQClusterResource> builder, [ResourceName] string name, string? topicName = null) =>
        Add(builder, new RocketMQTopicResource(name, topicName ?? name, builder.Resource));

    /// <summary>
    /// Sets the topic's number of queues on each master. The default for a new topic is 4. If you lower the number, consumers can still
    /// read the queues that producers no longer use.
    /// </summary>
    /// <param name="count">1 to 1024. Any other number keeps the cluster from starting.</param>
    [AspireExport]
    public static IResourceBuilder<RocketMQTopicResource> WithQueues(this IResourceBuilder<RocketMQTopicResource> builder, int count) =>
        Change(builder, builder.Resource.Declaration with { Queues = count });

    /// <summary>
    /// Sets the type of messages that a proxy accepts for the topic. The default for a new topic is <see cref="TopicKind.Normal"/>.
    /// </summary>
    /// <param name="kind">Normal, Fifo, Delay, Transaction, Priority or Lite. Any other kind keeps the cluster from starting.</param>
    [AspireExport]
    public static IResourceBuilder<RocketMQTopicResource> WithKind(this IResourceBuilder<RocketMQTopicResource> builder, TopicKind kind) =>
        Change(builder, builder.Resource.Declaration with { Kind = kind });

    /// <summary>
    /// Declares a consumer group, which the AppHost creates on each master. The resource is healthy when each master has the group and its
    /// topics.
    /// </summary>
    /// <param name="name">The name of the resource and of its connection string.</param>
    /// <param name="groupName">The group's name in RocketMQ. The default is <paramref name="name"/>.</param>
    [AspireExport]
    public static IResourceBuilder<RocketMQConsumerGroupResource> AddConsumerGroup(
        this IResourceBuilder<RocketMQClusterResource> builder, [ResourceName] string name, string? groupName = null) =>
        Add(builder, new RocketMQConsumerGroupResource(name, groupName ?? name, builder.Resource));

    /// <summary>
    /// Subscribes the group to a topic. Services that reference the group get the subscription in their connection string. Subscribing to
    /// the same topic twice keeps the cluster from starting.
    /// </summary>
    /// <param name="tags">One tag, or several joined by <c>||</c>. The default, <c>*</c>, selects all messages.</param>
    /// <exception cref="ArgumentException">The topic belongs to another cluster.</exception>
    [AspireExport]
    public static IResourceBuilder<RocketMQConsumerGroupResource> WithSubscription(
        this IResourceBuilder<RocketMQConsumerGroupResource> builder, IResourceBuilder<RocketMQTopicResource> topic, string tags = "*")
    {
        ArgumentNullException.ThrowIfNull(topic);
        ArgumentNullException.ThrowIfNull(tags);
        var group = builder.Resource;
        if (topic.Resource.Parent != group.Parent)
            throw new ArgumentException($"{topic.Resource.Name} is no topic of {group.Parent.Name}", nameof(topic));
        var subscriptions = group.Declaration.Subscriptions.Add((topic.Resource.TopicName, tags));
        return Change(builder.WithRelationship(topic.Resource, "Subscription"), group.Declaration with { Subscriptions = subscriptions });
    }

    /// <summary>
    /// Makes the group consume the Lite topics (lightweight subtopics) of a parent topic. <see cref="WithSubscription"/> would consume the
    /// parent's own queues instead.
    /// </summary>
    /// <param name="parent">A topic of the kind <see cref="TopicKind.Lite"/>.</param>
    /// <exception cref="ArgumentException">The topic belongs to another cluster, or the group already has a parent topic.</exception>
    [AspireExport]
    public static IResourceBuilder<RocketMQConsumerGroupResource> WithLiteTopics(
        this IResourceBuilder<RocketMQConsumerGroupResource> builder, IResourceBuilder<RocketMQTopicResource> parent)
    {
        if (builder.Resource.Declaration.Attributes.TryGetValue(GroupAttributes.LiteBindTopic, out var bound))
            throw new ArgumentException($"{builder.Resource.Name} already reads the Lite topics of {bound}", nameof(parent));
        var group = builder.WithSubscription(parent).Resource.Declaration;
        var attributes = group.Attributes.Add(GroupAttributes.LiteBindTopic, parent.Resource.TopicName);
        return Change(builder, group with { Attributes = attributes });
    }

    /// <summary>
    /// Makes the group receive the messages of each queue in order, one at a time. By default messages are handled concurrently. It applies
    /// to gRPC clients, and to consumers of <c>RocketAspire.Client</c> that use the group's connection string. Other consumers must ask for
    /// order in their own settings.
    /// </summary>
    [AspireExport]
    public static IResourceBuilder<RocketMQConsumerGroupResource> WithOrderedDelivery(
        this IResourceBuilder<RocketMQConsumerGroupResource> builder) =>
        Change(builder, builder.Resource.Declaration with { IsOrdered = true });

    /// <summary>
    /// Makes the group's handlers consume in pop mode, which needs RocketMQ 5. Brokers then hand out single messages, so any number of
    /// instances can share the work. By default each queue is assigned to one instance.
    /// </summary>
    [AspireExport]
    public static IResourceBuilder<RocketMQConsumerGroupResource> WithPop(this IResourceBuilder<RocketMQConsumerGroupResource> builder) =>
        Change(builder, builder.Resource.Declaration with { Pops = true });

    /// <summary>
    /// Sets how many times a failed message is redelivered before it moves to the dead-letter queue. The default is 16, and unlimited for
    /// ordered handlers. A remoting client that sends its own limit, as Apache's push consumer does, overrides this value.
    /// </summary>
    /// <param name="count">0 or more. A negative number keeps the cluster from starting.</param>
    [AspireExport]
    public static IResourceBuilder<RocketMQConsumerGroupResource> WithMaxRetries(
        this IResourceBuilder<RocketMQConsumerGroupResource> builder, int count) =>
        Change(builder, builder.Resource.Declaration with { MaxRetries = count });

    /// <summary>Adds a topic or group to the model. The caller then updates the cluster's plan.</summary>
    internal static IResourceBuilder<T> Declare<T>(this IResourceBuilder<RocketMQClusterResource> cluster, T resource) where T : IResource
    {
        // The dashboard sorts by type: both follow the nodes, which are of the type Container or Executable.
        var (type, label, icon) =
            resource is RocketMQTopicResource ? ("Topic", "Topic", "ChatMultiple") : ("Group", "Consumer group", "PeopleTeam");
        var child = cluster.ApplicationBuilder.AddResource(resource).WithIconName(icon).WithTypeLabel(label)
            .WithInitialState(new() { ResourceType = type, Properties = [] });
        cluster.Resource.Declared.Add(resource);
        return cluster.Resource.HasAnnotationOfType<ClusterReadiness>() ? child.WithHealthCheck(OwnHealthChecks.KeyOf(resource)) : child;
    }

    private static IResourceBuilder<T> Add<T>(IResourceBuilder<RocketMQClusterResource> cluster, T resource) where T : IResource
    {
        var child = cluster.Declare(resource);
        ClusterBuilder.Of(cluster).Plan();
        return child;
    }

    private static IResourceBuilder<RocketMQTopicResource> Change(IResourceBuilder<RocketMQTopicResource> builder, DeclaredTopic topic)
    {
        builder.Resource.Declaration = topic;
        ClusterBuilder.Of(builder.Resource.Parent).Plan();
        return builder;
    }

    private static IResourceBuilder<RocketMQConsumerGroupResource> Change(
        IResourceBuilder<RocketMQConsumerGroupResource> builder, DeclaredGroup group)
    {
        builder.Resource.Declaration = group;
        ClusterBuilder.Of(builder.Resource.Parent).Plan();
        return builder;
    }
}
