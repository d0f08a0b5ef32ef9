using RocketAspire.Clusters.Settings;
using RocketAspire.Hosting;

namespace RocketAspire.EarlierReleases.Tests.TopicsFiles;

/// <summary>Topics files that users keep. Beside each <c>.yml</c> file, a <c>.txt</c> file says what the release read from it.</summary>
public sealed class TopicsFileTests
{
    public static TheoryData<string, string> Files => Releases.Baselines(nameof(TopicsFiles));

    [Theory]
    [MemberData(nameof(Files))]
    public void A_file_declares_what_it_declared_in_the_release(string release, string name) =>
        Assert.Equal(File.ReadAllText(PathOf(release, name + ".txt")), Describe(PathOf(release, name + ".yml")));

    internal static string Describe(string path) =>
        string.Concat(Declarations(path).Concat(Resources(path)).Select(static line => line + "\n"));

    /// <summary>Tool, AppHost and test server share this reader. A missing value stays empty, because it differs from a default.</summary>
    private static IEnumerable<string> Declarations(string path)
    {
        var file = TopicsFile.Read(path, path);
        yield return $"topics={file.Topics?.Count} groups={file.Groups?.Count} accounts={file.Accounts?.Count}";
        foreach (var topic in file.Topics ?? [])
        {
            yield return $"topic {topic.Name}: queues={topic.Queues} kind={topic.Kind} permission={topic.Permission} "
                + $"brokers={Join(topic.Brokers)} attributes={Join(topic.Attributes)}";
        }

        foreach (var group in file.Groups ?? [])
        {
            yield return $"group {group.Name}: ordered={group.IsOrdered} pop={group.Pops} maxRetries={group.MaxRetries} "
                + $"consume={group.MayConsume} attributes={Join(group.Attributes)} "
                + $"subscriptions={Join(group.Subscriptions.Select(static one => $"{one.Topic}:{one.Tags}"))}";
        }

        foreach (var account in file.Accounts ?? [])
        {
            yield return $"account {account.Name}: administrator={account.IsAdministrator} permissions={account.Permissions?.Count}";
            foreach (var rule in account.Permissions ?? [])
                yield return $"    {rule.Decision} {rule.Resource} actions={Join(rule.Actions)} from={Join(rule.SourceIps)}";
        }
    }

    /// <summary>Services find their connection strings by the names that an AppHost gives to the resources.</summary>
    private static IEnumerable<string> Resources(string path)
    {
        var builder = DistributedApplication.CreateBuilder(["--operation", "publish"]);
        builder.AddRocketMQ("rocketmq").WithTopicsFile(path);
        foreach (var topic in builder.Resources.OfType<RocketMQTopicResource>()) yield return $"resource {topic.Name}: {topic.TopicName}";
        foreach (var group in builder.Resources.OfType<RocketMQConsumerGroupResource>())
            yield return $"resource {group.Name}: {group.GroupName}";
    }

    private static string Join<T>(IEnumerable<T> items) => string.Join(',', items);

    internal static string PathOf(string release, string file) => Path.Combine(Releases.Folder(nameof(TopicsFiles), release), file);
}
