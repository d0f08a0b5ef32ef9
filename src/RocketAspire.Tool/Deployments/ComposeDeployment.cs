using RocketAspire.Clusters.Programs;
using RocketAspire.Clusters.Publishing.Compose;
using RocketAspire.Clusters.Publishing.Records;

namespace RocketAspire.Tool.Deployments;

/// <summary>Replaces one container at a time with Compose, on the machine that runs them.</summary>
internal sealed class ComposeDeployment(FormerFolder folder, OuterProgram program) : Deployment(folder)
{
    private const string Proxy = ComposePublisher.ProxyName;

    private readonly List<ProgramTunnel> _tunnels = [];

    private OuterProgram Compose => program.With(ComposeProject.FileOptions(Folder.Path));

    public override Task<string> ReachAsync(RecordedNode node, CancellationToken token) => Task.FromResult($"127.0.0.1:{node.Port}");

    /// <summary>Compose doesn't publish these ports, so a shell in the container passes the bytes on.</summary>
    public override Task<string> ReachPeerPortAsync(RecordedNode node, int port, CancellationToken token)
    {
        var script = $"exec 3<>/dev/tcp/{node.Host}/{port} || exit; cat <&3 & cat >&3; kill $!";
        _tunnels.Add(new(Compose.With("exec", "-T", node.Name, "bash", "-c", script)));
        return Task.FromResult(_tunnels[^1].Address);
    }

    public override async Task PrepareAsync(CancellationToken token)
    {
        // Otherwise each node would start as a new one, with an empty volume, beside a cluster that runs under another project.
        var known = await Compose.With("ps", "--all", "--services").RunAsync(token).ConfigureAwait(false);
        if (!Lines(known).Intersect(Record.Active.Select(static node => node.Name)).Any())
        {
            throw new ToolException(ToolExit.Failed,
                "Compose has no container of this project; start a new cluster with docker compose up, or look for it with docker compose ls");
        }

        await Compose.With("run", "--rm", "--no-deps", "-T", ComposePublisher.Prepare).RunAsync(token).ConfigureAwait(false);
    }

    public override async Task StartAsync(RecordedNode node, CancellationToken token)
    {
        if (!await IsRunningAsync(node.Name, token).ConfigureAwait(false)) await RestartAsync(node, token).ConfigureAwait(false);
    }

    public override Task StopAsync(RecordedNode node, CancellationToken token) => Compose.With("stop", node.Name).RunAsync(token);

    public override Task RestartAsync(RecordedNode node, CancellationToken token) => UpAsync(node.Name, always: true, token);

    public override Task RenewProxyAsync(string proxy, bool always, CancellationToken token) => UpAsync(Proxy, always, token);

    public override async Task<string?> WhyNoProxyAsync(string proxy, CancellationToken token) =>
        await IsRunningAsync(Proxy, token).ConfigureAwait(false)
            ? await ProxyProbe.WhyNotAsync("127.0.0.1:" + proxy.Split(':')[^1], token).ConfigureAwait(false)
            : "its container doesn't run";

    public override void Dispose()
    {
        foreach (var tunnel in _tunnels) tunnel.Dispose();
        base.Dispose();
    }

    /// <summary>A container that is stopping still counts as running, and nothing would start it afterwards.</summary>
    protected override Task FinishRestartAsync(RecordedNode node, CancellationToken token) => RestartAsync(node, token);

    private static string[] Lines(string text) => text.Split('\n', StringSplitOptions.TrimEntries);

    private async Task<bool> IsRunningAsync(string service, CancellationToken token) =>
        Lines(await Compose.With("ps", "--status", "running", "--services").RunAsync(token).ConfigureAwait(false)).Contains(service);

    private Task<string> UpAsync(string service, bool always, CancellationToken token) =>
        Compose.With("up", "--detach", "--no-deps").With(always ? ["--force-recreate"] : []).With(service).RunAsync(token);
}
