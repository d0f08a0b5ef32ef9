using RocketAspire.Clusters.Settings;
using RocketAspire.Clusters.Topology;
using RocketAspire.Production.Publishing.Containers;
using RocketAspire.Protocol.Config;
using RocketAspire.Publishing.Tests.Renewal;
using RocketAspire.TestSupport;

namespace RocketAspire.Publishing.Tests;

/// <summary>Each way to start Apache's broker gives it the offsets of its last run, in the file that <c>enableLmq</c> selects.</summary>
public sealed class OffsetFileTests : FolderCase
{
    private const string Plain = "consumerOffset.json";
    private const string Lmq = "lmqConsumerOffset.json";

    private static readonly Case[] Cases =
    [
        new(true, [], null),
        new(true, [(Plain, 0)], Plain),
        new(true, [(Plain + ".bak", 0)], Plain + ".bak"),
        new(true, [(Plain, 600), (Lmq, 0)], Lmq),
        new(true, [(Plain, 600), (Lmq + ".bak", 0)], Lmq + ".bak"),
        new(true, [(Plain, 0), (Lmq, 1)], Lmq),
        new(true, [(Plain, 0), (Lmq, 600)], Plain),
        new(false, [(Lmq, 0)], Lmq),
        new(false, [(Plain, 600), (Lmq, 0)], Lmq),
        new(false, [(Plain, 0), (Lmq, 600)], Plain),
    ];

    // Java's format escapes these characters.
    private string Store => Folder["消息:1"];

    [Fact]
    public async Task A_container_carries_the_offsets_over()
    {
        MakeLauncher();
        foreach (var (name, text) in ContainerFiles.ScriptsWith(offsetsRepair: false)) File.WriteAllText(Folder[name], text);
        Dictionary<string, string> environment =
            new() { ["HOME"] = Folder.Path, ["ROCKETMQ_HOME"] = Folder["rocketmq"], ["POD_IP"] = "127.0.0.1" };

        await AssertCasesAsync(Store, [Cases[1], Cases[7]], hasLmq => RunAsync(hasLmq, "run-node.sh", "mqbroker", "-c", "broker.conf"));
        await AssertCasesAsync(Store, Cases, hasLmq => RunAsync(hasLmq, "-c", ". ./access.sh && carry_offsets broker.conf"));

        async Task RunAsync(bool hasLmq, params string[] words)
        {
            File.WriteAllText(Folder["broker.conf"], Settings(hasLmq));
            await Programs.RunAsync(Folder.Path, environment, "sh", words).SucceededAsync();
        }
    }

    [Fact]
    public async Task A_host_carries_the_offsets_over()
    {
        MakeLauncher();
        new PlanPublisher(Folder["out"], "hosts") { Hosts = "127.0.0.1" }.Publish(ClusterPlan.Named("single", "c")!);
        var (host, conf) = (Folder["out/127.0.0.1"], Folder["root/etc/rocketmq/broker-a.properties"]);
        Dictionary<string, string> environment = new() { ["PREFIX"] = Folder["root"], ["ROCKETMQ_HOME"] = Folder["rocketmq"] };
        Assert.Equal(0, (await Programs.RunAsync(host, environment, "sh", "install.sh")).Code);

        // Containers run the same function, with all cases.
        await AssertCasesAsync(Store, Cases[1..2], async hasLmq =>
        {
            File.WriteAllText(conf, Settings(hasLmq));
            await Programs.RunAsync(host, null, "sh", "run-node.sh", "mqbroker", conf).SucceededAsync();
        });
    }

    [Fact]
    public Task An_AppHost_carries_the_offsets_over() => AssertCasesAsync(Folder["data/broker-a/store"], Cases, hasLmq =>
    {
        // Without its file of the earlier case, the broker would keep enableLmq.
        File.Delete(Folder["data/broker-a/broker.conf"]);
        StartLocally(hasLmq ? ["enableLmq=true"] : []);
        return Task.CompletedTask;
    });

    [Fact]
    public void An_AppHost_on_kept_data_keeps_the_settings_of_the_tables_and_refuses_their_change()
    {
        StartLocally("configManagerVersion=v1");
        // A broker that has written nothing has nothing to lose.
        StartLocally("configManagerVersion=v2", "enableLmq=true");
        Directory.CreateDirectory(Folder["data/broker-a/store"]);

        StartLocally();
        var kept = StartLocally();
        var refusal = Assert.Throws<Hosting.RocketMQSettingException>(() => StartLocally("configManagerVersion=v1"));

        Assert.Equal(("v2", "true"), (kept.Get("configManagerVersion"), kept.Get("enableLmq")));
        Assert.StartsWith("configManagerVersion of broker-a was v2", refusal.Message);
        Assert.Equal(kept.Write(), File.ReadAllText(Folder["data/broker-a/broker.conf"]));
    }

    private static async Task AssertCasesAsync(string store, Case[] cases, Func<bool, Task> start)
    {
        var config = Path.Combine(store, "config");
        foreach (var (hasLmq, files, expected) in cases)
        {
            Directory.CreateDirectory(config);
            foreach (var (name, age) in files)
            {
                File.WriteAllText(Path.Combine(config, name), name);
                File.SetLastWriteTimeUtc(Path.Combine(config, name), DateTime.UtcNow.AddSeconds(-age - 60));
            }

            // The second start must not undo the first.
            await start(hasLmq);
            await start(hasLmq);

            var read = Path.Combine(config, hasLmq ? Lmq : Plain);
            Assert.Equal(expected, new[] { read, read + ".bak" }.Where(File.Exists).Select(File.ReadAllText).FirstOrDefault());
            Assert.Empty(files.Select(static file => file.Name).Except(Directory.GetFiles(config).Select(File.ReadAllText)));
            Directory.Delete(config, recursive: true);
        }
    }

    private PropertiesFile StartLocally(params string[] settings)
    {
        var plan = ClusterPlan.Named("single", "c")! with
        {
            Settings = [.. settings.Select(static one => one.Split('=')).Select(static pair => new BrokerSetting(null, pair[0], pair[1]))],
        };
        var planned = TopologyPlanner.Place(plan, new ApachePlacement(new(5, 3, 3), "127.0.0.1", 0, Folder["data"]), out _)!;
        return DataFolder.Write(planned, Folder["data"], static _ => { }).Brokers[0].Conf;
    }

    private string Settings(bool hasLmq) =>
        PropertiesFile.From([new("storePathRootDir", Store), new("enableLmq", hasLmq ? "TRUE" : "false")]).Write();

    /// <summary>A broker that ends at once.</summary>
    private void MakeLauncher()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "the scripts are for Linux");
        foreach (var launcher in (string[])["mqnamesrv", "mqbroker"]) Folder.Write("rocketmq/bin/" + launcher, "exit 0\n");
    }

    /// <summary>The store's files, each with its age in seconds, and the one whose offsets the broker must get.</summary>
    private sealed record Case(bool HasLmq, (string Name, int Age)[] Files, string? Expected);
}
