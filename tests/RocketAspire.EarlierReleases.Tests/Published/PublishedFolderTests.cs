using RocketAspire.TestSupport;

namespace RocketAspire.EarlierReleases.Tests.Published;

/// <summary>A cluster that runs from a release's folder keeps its nodes, data and secrets when today's AppHost publishes it.</summary>
public sealed class PublishedFolderTests : IDisposable
{
    internal static readonly string[] Kinds = ["compose", "kubernetes", "hosts"];

    private readonly TemporaryFolder _output = new();

    /// <summary>The oldest and the newest. The long tests have the others.</summary>
    public static TheoryData<string, string> Folders =>
        [.. new[] { Releases.Third, Releases.All[^1] }.SelectMany(static release => Kinds.Select(kind => (release, kind)))];

    private string Folder => _output[PublishedShop.Cluster];

    [Theory]
    [MemberData(nameof(Folders))]
    public async Task Publishing_over_the_released_folder_keeps_nodes_and_secrets(string release, string kind)
    {
        var released = await ExtractAsync(release, kind);
        // An untouched folder would keep everything too.
        var topics = Path.Combine(Folder, "topics.yml");
        File.Delete(topics);

        await PublishedShop.PublishAsync(kind, _output.Path);

        Assert.True(File.Exists(topics), "the publish wrote nothing");
        Assert.True(File.Exists(Path.Combine(Folder, "rocketmq-record.yml")), "the publish left no record");
        AssertKeeps(released);
    }

    /// <summary>A folder of <c>--publish</c> had no list of its files.</summary>
    [Fact]
    public async Task More_hosts_move_no_node_of_the_released_folder()
    {
        var released = await ExtractAsync(Releases.Third, "hosts");
        File.Delete(Path.Combine(Folder, ".rocketaspire-files"));

        await PublishedShop.PublishAsync("hosts", _output.Path, "--hosts", "10.0.0.4,10.0.0.3,10.0.0.2,10.0.0.1");

        Assert.Contains("10.0.0.4",
            await File.ReadAllTextAsync(Path.Combine(Folder, "rocketmq-record.yml"), Ct));
        AssertKeeps(released);
    }

    /// <summary>A build server starts with an empty folder, and has the secrets as parameters.</summary>
    [Theory]
    [MemberData(nameof(Folders))]
    public async Task Publishing_into_an_empty_folder_gives_the_same_nodes_and_secrets(string release, string kind)
    {
        var released = await ExtractAsync(release, kind);
        Directory.Delete(Folder, recursive: true);

        await PublishedShop.PublishAsync(kind, _output.Path, PublishedShop.Secrets);

        AssertKeeps(released);
    }

    [Theory]
    [InlineData("compose", "docker-compose.yml", "broker-a:/home", "broker-b:/home", true)]
    [InlineData("compose", "docker-compose.yml", ":9876:9876", ":9000:9876", true)]
    [InlineData("compose", "docker-compose.yml", "retries: 12", "retries: 20", false)]
    [InlineData("compose", ".env", "NODES_SECRET", "SECRET", true)]
    [InlineData("kubernetes", "broker-a.yaml", "dLegerSelfId=n0", "dLegerSelfId=n1", true)]
    [InlineData("kubernetes", "broker-a.yaml", "        name: data", "        name: store", true)]
    [InlineData("kubernetes", "kustomization.yaml", "- name: ", "- name: other-", true)]
    [InlineData("hosts", "10.0.0.1/conf/broker-a.properties", "=SYNC_MASTER", "=SLAVE", true)]
    [InlineData("hosts", "10.0.0.1/conf/broker-a.properties", "broker-a/store", "broker-b/store", true)]
    [InlineData("hosts", "10.0.0.1/nodes.txt", "broker-a ", "broker-b ", true)]
    public async Task The_comparison_notices_what_a_cluster_depends_on(string kind, string file, string old, string changed, bool isNoticed)
    {
        var released = await ExtractAsync(Releases.Third, kind);
        var (path, ct) = (Path.Combine(Folder, file), Ct);
        var text = await File.ReadAllTextAsync(path, ct);
        Assert.Contains(old, text, StringComparison.Ordinal);

        await File.WriteAllTextAsync(path, text.Replace(old, changed, StringComparison.Ordinal), ct);

        Assert.Equal(isNoticed, released.Except(DeploymentFacts.Of(Folder)).Any());
    }

    public void Dispose() => _output.Dispose();

    internal static string PathOf(string release, string kind) =>
        Path.Combine(Releases.Folder(nameof(Published), release), kind + ".tar.gz");

    private async Task<List<string>> ExtractAsync(string release, string kind)
    {
        await Archive.ExtractAsync(PathOf(release, kind), Folder);
        return DeploymentFacts.Of(Folder);
    }

    private void AssertKeeps(List<string> released)
    {
        var lost = released.Except(DeploymentFacts.Of(Folder)).ToList();
        Assert.True(lost.Count == 0, $"Today's folder lacks these facts of the release:\n{string.Join('\n', lost)}");
    }
}
