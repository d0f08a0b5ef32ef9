using System.Diagnostics;
using RocketAspire.Clusters.Settings;
using RocketAspire.Hosting;
using RocketAspire.Released.Tests.Published;
using RocketAspire.Released.Tests.Stores;
using RocketAspire.TestSupport;

namespace RocketAspire.Released.Tests.TopicsFiles;

/// <summary>Topics files that users keep. Beside each <c>.yml</c> file, a <c>.txt</c> file says what the release read from it.</summary>
public sealed class TopicsFileTests
{
    public static TheoryData<string, string> Files => Releases.Baselines(nameof(TopicsFiles));

    [Theory]
    [MemberData(nameof(Files))]
    public void A_file_declares_what_it_declared_in_the_release(string release, string name) =>
        Assert.Equal(File.ReadAllText(PathOf(release, name + ".txt")), Describe(PathOf(release, name + ".yml")));

    [Fact(Explicit = true)]
    [Trait("Run", "Manual")]
    public async Task Record_topics_files()
    {
        Releases.RequireBuildInCheckout();
        var (release, ct) = (Releases.Recorded, TestContext.Current.CancellationToken);
        using var folder = new TemporaryFolder();
        await PublishedShop.PublishAsync("compose", folder["out"], PublishedShop.Secrets);
        File.Copy(folder[$"out/{PublishedShop.Cluster}/topics.yml"], PathOf(release, "published.yml"), overwrite: true);

        await using var cluster = new ClusterNodes(Executables.Released, "single", folder["cluster"], Contents.Settings);
        await cluster.StartAsync();
        await RunToolAsync(cluster, "apply", PathOf(release, "written.yml"));
        await File.WriteAllTextAsync(PathOf(release, "exported.yml"), await RunToolAsync(cluster, "export"), ct);

        foreach (var path in Directory.GetFiles(Releases.Folder(nameof(TopicsFiles), release), "*.yml"))
            await File.WriteAllTextAsync(Path.ChangeExtension(path, ".txt"), Describe(path), ct);
    }

    private static string Describe(string path) =>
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

    private static async Task<string> RunToolAsync(ClusterNodes cluster, params string[] arguments)
    {
        var start = new ProcessStartInfo(
            Executables.Released["RocketAspire.Tool"], [.. arguments, "-n", cluster.Topology.NameServerList, "--timeout", "30"]);
        foreach (var account in (string[])["OPERATOR", "VISITOR", "SHOP_SERVICE"])
            start.Environment["ROCKETMQ_SECRET_OF_" + account] = "dummy-secret";
        using var tool = RunningProgram.WithClosedInput(start);
        var code = await tool.ExitAsync(TimeSpan.FromSeconds(60));
        Assert.True(code == 0, tool.Errors);
        return tool.Output;
    }

    private static string Join<T>(IEnumerable<T> items) => string.Join(',', items);

    private static string PathOf(string release, string file) => Path.Combine(Releases.Folder(nameof(TopicsFiles), release), file);
}
