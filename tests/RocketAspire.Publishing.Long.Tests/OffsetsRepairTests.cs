using RocketAspire.Production.Publishing.Records;
using RocketAspire.Publishing.Tests.Renewal;
using RocketAspire.TestSupport;
using YamlDotNet.RepresentationModel;

namespace RocketAspire.Publishing.Long.Tests;

/// <summary>Runs the start scripts of a cluster with <c>--offsets-repair true</c> on <see cref="StandInJars"/>.</summary>
public sealed class OffsetsRepairTests(StandInJars jars) : FolderCase, IClassFixture<StandInJars>
{
    private const string Scripts = "my cluster";

    private readonly Dictionary<string, string> _environment = new() { ["POD_IP"] = "127.0.0.1", ["JAVA_HOME"] = "" };

    private string Json => _environment["ROCKETMQ_HOME"] + "/lib/fastjson2-2.0.59.jar";

    [Theory]
    [InlineData("compose")]
    [InlineData("kubernetes")]
    public async Task A_container_writes_only_to_its_home_and_each_start_reports_its_own_outcome(string kind)
    {
        await PrepareAsync(kind, "rocket mq");
        var (mounted, release) = (Published.Files(Folder[Scripts]), Published.Files(Folder["rocket mq"]));

        AssertStarted("applied", await RunContainerAsync());
        Assert.Equal(mounted, Published.Files(Folder[Scripts]));
        Assert.Equal(release, Published.Files(Folder["rocket mq"]));

        File.Copy(Folder["rocket mq/lib/rocketmq-broker-5.5.0.jar"], Json, overwrite: true);
        var restart = await RunContainerAsync();
        AssertStarted("failed", restart);
        Assert.Contains("OffsetsFix.java:1", restart.Output);
    }

    [Theory]
    [InlineData("no javac", "failed", "there is no javac; use a JDK")]
    [InlineData("throws", "failed", "no mix-ins")]
    [InlineData("halts", "failed", "the offsets repair failed")]
    [InlineData("no folder", "failed", "mkdir")]
    [InlineData("blank", "failed", "a path with a blank")]
    [InlineData("other jar", "skipped", "only for RocketMQ 5.5.0 with fastjson2 2.0.59")]
    public async Task A_broker_that_cannot_get_the_repair_starts_and_says_why(string fault, string state, string reason)
    {
        await PrepareAsync("compose");
        _environment["FAULT"] = fault;
        if (fault == "no javac") await HideJavacAsync();
        if (fault == "no folder") File.WriteAllText(Folder["home/offsets-repair"], "");
        if (fault == "blank") _environment["HOME"] = Directory.CreateDirectory(Folder["my home"]).FullName;
        if (fault == "other jar") File.Move(Json, Json.Replace("2.0.59", "2.0.63", StringComparison.Ordinal));

        var run = await RunContainerAsync();

        AssertStarted(state, run);
        Assert.Contains(reason, run.Output);
    }

    [Fact]
    public async Task Two_brokers_of_a_host_get_the_repair_at_once_and_restart_with_and_without_it()
    {
        await PrepareAsync("hosts");
        _environment["PREFIX"] = Folder["root"];
        Assert.Equal(0, (await Programs.RunAsync(Folder[Scripts + "/10.0.0.1"], _environment, "sh", "install.sh")).Code);

        Assert.All(await Task.WhenAll(RunAsync("broker-a"), RunAsync("broker-b-s")), static run => AssertStarted("applied", run));
        AssertStarted("applied", await RunAsync("broker-a"));
        await HideJavacAsync();
        AssertStarted("failed", await RunAsync("broker-a"));

        Task<(int, string)> RunAsync(string node) => Programs.RunAsync(Folder["root"], _environment,
            "sh", "usr/local/lib/rocketmq/run-node.sh", "mqbroker", Folder[$"root/etc/rocketmq/{node}.properties"]);
    }

    [Fact]
    public async Task The_check_of_a_restart_refuses_only_a_broker_that_needs_the_repair_and_would_not_get_it()
    {
        await PrepareAsync("hosts");
        _environment["PREFIX"] = Folder["root"];
        Assert.Equal(0, (await Programs.RunAsync(Folder[Scripts + "/10.0.0.1"], _environment, "sh", "install.sh")).Code);
        Assert.Equal((0, ""), await CheckAsync("broker-a"));

        await HideJavacAsync();
        var (code, output) = await CheckAsync("broker-a");

        Assert.Equal(2, code);
        Assert.Contains("broker-a would start without the offsets repair (there is no javac", output, StringComparison.Ordinal);
        Assert.Equal((0, ""), await CheckAsync("namesrv-1"));
        File.Move(Json, Json.Replace("2.0.59", "2.0.63", StringComparison.Ordinal));
        Assert.Equal((0, ""), await CheckAsync("broker-a"));

        Task<(int, string)> CheckAsync(string node) => Programs.RunAsync(Folder["root"], _environment,
            "sh", "usr/local/lib/rocketmq/restart.sh", "check", node, FormerFolder.Open(Folder[Scripts]).Record!.Find(node)!.Revision!);
    }

    [Theory]
    [InlineData("compose", "run-node.sh")]
    [InlineData("hosts", "10.0.0.1/run-node.sh")]
    public async Task The_scripts_are_clean(string kind, string script)
    {
        Programs.Need("shellcheck", "scripts aren't checked");
        Publish(kind);
        Assert.Equal((0, ""), await Programs.RunAsync(Folder[Scripts], null, "shellcheck", script));
    }

    private static void AssertStarted(string state, (int Code, string Output) run)
    {
        Assert.True(run.Code == 0, run.Output);
        var lines = run.Output.Split('\n');
        Assert.Equal(["offsetsRepairState=" + state], lines.Where(static l => l.StartsWith("offsetsRepair", StringComparison.Ordinal)));
        Assert.Equal(
            state == "applied" ? ["repaired ConsumerOffsetManager", "repaired LmqConsumerOffsetManager"] : [],
            lines.Where(static line => line.StartsWith("repaired ", StringComparison.Ordinal)));
    }

    private void Publish(string kind) =>
        new PlanPublisher(Folder[Scripts], kind).Publish(PlanPublisher.Usual, "offsets-repair=true", "heap=-Xmx256m");

    private async Task PrepareAsync(string kind, string release = "rocketmq")
    {
        await jars.InstallAsync(Folder[release]);
        _environment["ROCKETMQ_HOME"] = Folder[release];
        _environment["HOME"] = Directory.CreateDirectory(Folder["home"]).FullName;
        Publish(kind);
        File.WriteAllText(Folder[Scripts + "/broker.conf"], $"storePathRootDir={Folder["store"]}\n");
        if (kind != "kubernetes") return;
        var yaml = new YamlStream();
        yaml.Load(new StringReader(File.ReadAllText(Folder[Scripts + "/rocketmq-scripts.yaml"])));
        foreach (var (name, text) in (YamlMappingNode)yaml.Documents[0].RootNode["data"])
            File.WriteAllText(Folder[$"{Scripts}/{name}"], text.ToString());
    }

    private Task<(int Code, string Output)> RunContainerAsync() => Programs.RunAsync(
        Folder[Scripts], _environment, "sh", Folder[Scripts + "/run-node.sh"], "mqbroker", "-c", Folder[Scripts + "/broker.conf"]);

    private async Task HideJavacAsync()
    {
        const string Needed = "awk base64 cat dirname env find grep id java ls mkdir mktemp printf rm sed setsid sh sleep tail tee";
        var bin = Directory.CreateDirectory(Folder["bin"]).FullName;
        Assert.Equal((0, ""), await Programs.RunAsync(bin, null, "bash", "-c", $"ln -s $(type -P {Needed}) ."));
        _environment["PATH"] = bin;
    }
}
