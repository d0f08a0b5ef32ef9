using System.Text.RegularExpressions;
using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;
using RocketAspire.Clusters.Settings;

namespace RocketAspire.Hosting;

/// <summary>Declares topics and consumer groups from a YAML file, and looks up declared ones by name.</summary>
public static partial class RocketMQTopicsFileExtensions
{
    private const int LongestName = 58;

    /// <summary>
    /// Adds each topic and consumer group of a YAML file as a resource, with a name such as <c>topic-orders</c> or <c>group-parcels</c>.
    /// The file has the format that <c>rocketmq export</c> writes.
    /// </summary>
    /// <remarks>An invalid file keeps the cluster from starting. Accounts and broker names in the file are ignored.</remarks>
    /// <param name="path">The file. A relative path starts in the AppHost's folder.</param>
    /// <exception cref="ArgumentException"><paramref name="path"/> is null or empty.</exception>
    [AspireExport]
    public static IResourceBuilder<RocketMQClusterResource> WithTopicsFile(
        this IResourceBuilder<RocketMQClusterResource> builder, string path)
    {
        ArgumentException.ThrowIfNullOrEmpty(path);
        return Load(builder, Path.GetFullPath(path, builder.ApplicationBuilder.AppHostDirectory), path);
    }

    /// <summary>Returns a declared topic, so that you can pass it to <c>WithReference</c> or <c>WaitFor</c>.</summary>
    /// <param name="topicName">The topic's name in RocketMQ, not the name of its resource.</param>
    /// <exception cref="ArgumentException">The cluster declares no such topic.</exception>
    [AspireExport]
    public static IResourceBuilder<RocketMQTopicResource> GetTopic(
        this IResourceBuilder<RocketMQClusterResource> builder, string topicName) =>
        Find<RocketMQTopicResource>(builder, "topic", topicName, static one => one.TopicName);

    /// <summary>Returns a declared consumer group, so that you can pass it to <c>WithReference</c> or <c>WaitFor</c>.</summary>
    /// <param name="groupName">The group's name in RocketMQ, not the name of its resource.</param>
    /// <exception cref="ArgumentException">The cluster declares no such group.</exception>
    [AspireExport]
    public static IResourceBuilder<RocketMQConsumerGroupResource> GetConsumerGroup(
        this IResourceBuilder<RocketMQClusterResource> builder, string groupName) =>
        Find<RocketMQConsumerGroupResource>(builder, "group", groupName, static one => one.GroupName);

    internal static IResourceBuilder<RocketMQClusterResource> Load(
        IResourceBuilder<RocketMQClusterResource> builder, string path, string shown)
    {
        var cluster = ClusterBuilder.Of(builder);
        var taken = builder.ApplicationBuilder.Resources.Select(static one => one.Name).ToHashSet(StringComparer.OrdinalIgnoreCase);
        cluster.Try(() =>
        {
            var file = TopicsFile.Read(path, shown);
            if (file.Accounts is [_, ..])
                builder.Resource.Notices.Say($"{shown}: the AppHost leaves out the accounts; WithAuthentication makes its own");
            foreach (var topic in file.Topics ?? [])
            {
                builder.Declare(
                    new RocketMQTopicResource(NameOf("topic", topic.Name), topic.Name, builder.Resource) { Declaration = topic });
            }

            foreach (var group in file.Groups ?? [])
            {
                builder.Declare(
                    new RocketMQConsumerGroupResource(NameOf("group", group.Name), group.Name, builder.Resource) { Declaration = group });
            }
        });
        cluster.Plan();
        return builder;

        // Aspire allows only letters, digits and single hyphens, and ignores case.
        string NameOf(string kind, string name)
        {
            var plain = NoName().Replace($"{kind}-{name}", "-").ToLowerInvariant();
            plain = plain[..Math.Min(plain.Length, LongestName)].TrimEnd('-');
            return Enumerable.Range(1, int.MaxValue).Select(number => number == 1 ? plain : $"{plain}-{number}").First(taken.Add);
        }
    }

    private static IResourceBuilder<T> Find<T>(
        IResourceBuilder<RocketMQClusterResource> builder, string kind, string name, Func<T, string> nameOf) where T : IResource
    {
        if (builder.Resource.Declared.OfType<T>().FirstOrDefault(one => nameOf(one) == name) is { } found)
            return builder.ApplicationBuilder.CreateResourceBuilder(found);
        var reason = ClusterBuilder.Of(builder).Problem is { } problem ? ": " + problem.Message : "";
        throw new ArgumentException($"{builder.Resource.Name} declares no {kind} {name}{reason}", nameof(name));
    }

    [GeneratedRegex("[^A-Za-z0-9]+")]
    private static partial Regex NoName();
}
