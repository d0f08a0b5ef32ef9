using RocketAspire.Clusters.Waits;
using RocketAspire.Production.Publishing.Records;
using RocketAspire.Production.Recovery;
using RocketAspire.Production.Running;
using RocketAspire.TestSupport;
using RocketAspire.Tool.Tests.Deployments;

namespace RocketAspire.Tool.Tests.Recovery;

/// <summary>A published cluster on two hosts, whose nodes are stubs and whose stores are folders of this machine.</summary>
internal sealed class StubHosts : IAsyncDisposable
{
    public const string Master = "broker-a";
    public const string Slave = "broker-a-s";

    /// <summary>Where the log of each stub ends.</summary>
    public const int LogEnd = 100;

    private readonly TemporaryFolder _folder = new();

    public StubNodes Nodes { get; private set; } = null!;

    public StubDeployment Deployment { get; private set; } = null!;

    public string Published => _folder["out"];

    /// <param name="change">Edits the record before the nodes start.</param>
    public static async Task<StubHosts> StartAsync(Func<ClusterRecord, ClusterRecord>? change = null, string release = "5.5.0")
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "published nodes run on Linux");
        var hosts = new StubHosts();
        await ToolRun.OfAsync(
            "publish", "hosts", "--hosts", "10.0.0.1,10.0.0.2", "--proxy", "false", "--image-tag", release,
            "--accounts", "false", "--output-path", hosts.Published);
        var record = FormerFolder.Open(hosts.Published).Record!;
        var text = RecordFile.Write(change?.Invoke(record) ?? record);
        await File.WriteAllTextAsync(Path.Combine(hosts.Published, RecordFile.Name), text, Ct);

        var folder = FormerFolder.Open(hosts.Published);
        hosts.Nodes = new(folder.Record!);
        await hosts.Nodes.StartAsync();
        hosts.Deployment = new(folder, hosts.Nodes) { Started = static _ => { }, Stores = hosts._folder.Path };
        hosts.WriteStore(Slave, 'a', LogEnd);
        return hosts;
    }

    public async ValueTask DisposeAsync()
    {
        Deployment.Dispose();
        await Nodes.DisposeAsync();
        _folder.Dispose();
    }

    public void Silence(string node) => Nodes.Addresses[node] = StubCluster.UnusedAddress();

    public string StoreOf(string node) => _folder[node] + Deployment.Record.Find(node)!.Broker!.StoreDirectory;

    public void WriteStore(string node, char content, int bytes)
    {
        Directory.CreateDirectory(StoreOf(node) + "/config");
        Write(node, $"commitlog/{0:D20}", new string(content, bytes).PadRight(2 * LogEnd, '\0'));
    }

    public void Write(string node, string path, string text) => _folder.Write($"{StoreOf(node)}/{path}", text);

    public ClusterWatch Watch()
    {
        var wait = new LimitedWait(Eventually.Limit, TimeProvider.System);
        return new(Deployment, new() { NameServers = ["127.0.0.1:1"], RequestTimeout = Eventually.Limit }, wait, static _ => { }, Ct);
    }

    public Task<RunningCluster> LookAsync() => Watch().LookAsync();

    public Task<RecoveryPlan> PlanAsync(string[] names, params string[] setAside) =>
        PlanAsync(RecoveryTargets.Of(Deployment.Record, names, setAside));

    public async Task<RecoveryPlan> PlanAsync(RecoveryTargets targets)
    {
        await using var cluster = await LookAsync();
        return await new RecoveryPlanner(Deployment, cluster, static _ => { }, Ct).PlanAsync(targets);
    }

    /// <returns>Why the plan for a node is refused.</returns>
    public async Task<string> RefusalAsync(params string[] names) =>
        (await Assert.ThrowsAsync<ToolException>(() => PlanAsync(names))).Message;
}
