using RocketAspire.Hosting.Publishing;
using RocketAspire.Platform;
using RocketAspire.Production.Failures;
using RocketAspire.Production.Programs;
using RocketAspire.Production.Publishing;
using RocketAspire.Production.Publishing.Records;
using RocketAspire.Production.Targets.Compose;
using RocketAspire.Production.Targets.Kubernetes;

namespace RocketAspire.Production.Targets;

/// <summary>Reaches and restarts the nodes of a published folder with the means of its kind.</summary>
internal abstract class Deployment(FormerFolder folder) : IDisposable
{
    /// <summary>Stands for all proxies among the names of nodes.</summary>
    public const string ProxyName = "proxy";

    public FormerFolder Folder => folder;

    public ClusterRecord Record => folder.Record!;

    /// <summary>Prints the script with which a broker starts. No revision shows which one it has.</summary>
    public virtual string[] StartScriptCommand => StartGuard.ScriptCommand;

    /// <param name="command">Replaces the usual program; null: ssh, docker compose or kubectl.</param>
    /// <param name="limit">How long one call of that program may take.</param>
    /// <param name="prefix">The <c>PREFIX</c> with which the hosts' scripts were installed.</param>
    public static Deployment Open(string path, string? command, TimeSpan limit, string? prefix = null)
    {
        var folder = FormerFolder.Open(Path.GetFullPath(path));
        return folder.Record?.Target switch
        {
            null => throw ToolException.WrongArgument(
                $"{path} has no {RecordFile.Name}; name the folder of one published cluster, or make a record with rocketmq adopt"),
            PublishTarget.Hosts => new HostsDeployment(folder, ToolPrograms.Parse(command ?? HostsDeployment.Ssh, limit), prefix),
            _ when prefix is not null => throw ToolException.WrongArgument("--prefix: only hosts have one"),
            PublishTarget.Compose => new ComposeDeployment(folder, ToolPrograms.Parse(command ?? "docker compose", limit)),
            _ => new KubernetesDeployment(folder, ToolPrograms.Parse(command ?? "kubectl", limit)),
        };
    }

    /// <summary>A command of the tool for this folder, which the user can paste.</summary>
    public string Command(string verb) => $"rocketmq {verb} {Shell.Word(folder.Path)}";

    /// <summary>The address at which this machine reaches the node.</summary>
    public abstract Task<string> ReachAsync(RecordedNode node, CancellationToken token);

    /// <summary>The address at which this machine reaches a port that only the node's peers use.</summary>
    public virtual Task<string> ReachPeerPortAsync(RecordedNode node, int port, CancellationToken token) =>
        Task.FromResult($"{node.Host}:{port}");

    /// <summary>Checks, before any node stops, that the nodes would start with the folder's files.</summary>
    public abstract Task PrepareAsync(CancellationToken token);

    /// <summary>The same check for some nodes, which also passes while the machines of other nodes are down.</summary>
    public virtual Task PrepareAsync(IEnumerable<RecordedNode> nodes, CancellationToken token) => PrepareAsync(token);

    /// <summary>Runs a command on a broker's host, or in its running container.</summary>
    /// <param name="command">On a host, each word must be plain, because ssh joins them for a shell.</param>
    public abstract Task<ProgramAnswer> AskBesideAsync(RecordedNode broker, string[] command, CancellationToken token);

    /// <summary>The nodes and proxies that can't start again, each with the missing folder from which it has its files.</summary>
    public virtual Task<List<(string Name, string Folder)>> FindLostFoldersAsync(CancellationToken token) =>
        Task.FromResult<List<(string, string)>>([]);

    /// <param name="isRunning">Whether the node answers, and goes on running while the shell is used.</param>
    public abstract StoreShell ShellOf(RecordedNode node, bool isRunning);

    /// <summary>Looks at a broker that was started and doesn't answer.</summary>
    /// <exception cref="ToolException">Its start script has refused its store.</exception>
    public virtual Task DemandNotRefusedAsync(RecordedNode node, CancellationToken token) => Task.CompletedTask;

    /// <summary>Starts a node that doesn't run. One that runs stays as it is, because it may only be out of reach from here.</summary>
    public abstract Task StartAsync(RecordedNode node, CancellationToken token);

    /// <summary>Returns when the node's process has ended. Only Kubernetes starts it again by itself.</summary>
    public abstract Task StopAsync(RecordedNode node, CancellationToken token);

    /// <summary>Finishes a restart whose program has ended half way, or whose node the user had to stop.</summary>
    /// <returns>Null when the node runs; otherwise the reason.</returns>
    public Task<string?> WhyNotStartedAsync(RecordedNode node, CancellationToken token) =>
        FailureText.WhyFailedAsync(() => FinishRestartAsync(node, token));

    /// <summary>Returns when the former process has ended and the new one is on its way.</summary>
    public abstract Task RestartAsync(RecordedNode node, CancellationToken token);

    /// <summary>Starts a proxy, and restarts it if its files have changed or <paramref name="always"/> says so.</summary>
    public abstract Task RenewProxyAsync(string proxy, bool always, CancellationToken token);

    /// <summary>Null when the proxy answers; otherwise the reason.</summary>
    public abstract Task<string?> WhyNoProxyAsync(string proxy, CancellationToken token);

    public virtual void Dispose()
    {
    }

    /// <param name="reader">Prints the verdict of the node's start script. It fails for a node that has none, or is out of reach.</param>
    /// <exception cref="ToolException">The verdict is a refusal.</exception>
    protected async Task DemandNoRefusalFromAsync(OuterProgram reader, CancellationToken token)
    {
        var verdict = await (reader with { Token = token }).AskAsync();
        if (StartGuard.RefusalIn(verdict.Output, folder.Path) is { } refusal) throw new ToolException(ToolExit.Failed, refusal);
    }

    protected virtual Task FinishRestartAsync(RecordedNode node, CancellationToken token) => StartAsync(node, token);
}
