using System.Diagnostics;
using RocketAspire.EarlierReleases.Tests.Published;
using RocketAspire.EarlierReleases.Tests.Stores;
using RocketAspire.TestSupport;
using static RocketAspire.EarlierReleases.Tests.TopicsFiles.TopicsFileTests;

namespace RocketAspire.EarlierReleases.Long.Tests.Recording;

public sealed class TopicsFileRecorder
{
    [Fact(Explicit = true)]
    public async Task Record_topics_files()
    {
        Releases.RequireBuildInCheckout();
        var (release, ct) = (Releases.Recorded, Ct);
        using var folder = new TemporaryFolder();
        await PublishedShop.PublishAsync("compose", folder["out"], PublishedShop.Secrets);
        File.Copy(folder[$"out/{PublishedShop.Cluster}/topics.yml"], PathOf(release, "published.yml"), overwrite: true);

        await using var cluster = new NodeProcesses(Executables.Released, "single", folder["cluster"], Contents.Settings);
        await cluster.StartAsync();
        await RunToolAsync(cluster, "apply", PathOf(release, "written.yml"));
        await File.WriteAllTextAsync(PathOf(release, "exported.yml"), await RunToolAsync(cluster, "export"), ct);

        foreach (var path in Directory.GetFiles(Releases.Folder("TopicsFiles", release), "*.yml"))
            await File.WriteAllTextAsync(Path.ChangeExtension(path, ".txt"), Describe(path), ct);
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
}
