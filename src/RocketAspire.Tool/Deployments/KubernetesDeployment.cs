using System.Collections.Concurrent;
using System.Diagnostics;
using System.Text.RegularExpressions;
using RocketAspire.Hosting.Publishing;
using RocketAspire.Hosting.Publishing.Kubernetes;
using RocketAspire.Hosting.Publishing.Records;

namespace RocketAspire.Tool.Deployments;

/// <summary>Reaches pods through <c>kubectl port-forward</c>, and restarts one by deleting it.</summary>
internal sealed partial class KubernetesDeployment(FormerFolder folder, OuterProgram program) : Deployment(folder)
{
    private const string RevisionPath = $"containers[0].env[?(@.name=='{Publication.RevisionVariable}')].value";
    private const string Proxy = "deployment/" + KubernetesPublisher.Proxy;

    private readonly ConcurrentDictionary<string, (Process Process, string Address)> _tunnels = new(StringComparer.Ordinal);

    private OuterProgram Kubectl => Record.Project is null || program.Words.Any(static word => Namespace().IsMatch(word))
        ? program
        : program.With("-n", Record.Project);

    public override async Task<string> ReachAsync(RecordedNode node, CancellationToken token)
    {
        if (_tunnels.TryGetValue(node.Name, out var open) && !open.Process.HasExited) return open.Address;
        Close(node.Name);
        var process = Kubectl.With("port-forward", "--address", "127.0.0.1", "pod/" + PodOf(node), $":{node.Port}").Start();
        _tunnels[node.Name] = (process, "");
        var errors = process.StandardError.ReadToEndAsync(CancellationToken.None);
        if (Forwarded().Match(await process.StandardOutput.ReadLineAsync(token).ConfigureAwait(false) ?? "") is not { Success: true } found)
        {
            Stop(process);
            var reason = await errors.ConfigureAwait(false);
            Close(node.Name);
            throw new ToolException(ToolExit.Unreachable, "kubectl port-forward: " + reason.ReplaceLineEndings(" ").Trim());
        }

        // It writes a line for each connection, and would stop at a full pipe.
        _ = process.StandardOutput.BaseStream.CopyToAsync(Stream.Null, CancellationToken.None);
        _tunnels[node.Name] = (process, found.Value);
        return found.Value;
    }

    /// <summary>The user applies the folder, because an overlay of the user's may stand on it.</summary>
    public override async Task PrepareAsync(CancellationToken token)
    {
        foreach (var node in Record.Active.DistinctBy(static node => node.Group))
        {
            var set = node.Group ?? KubernetesPlacement.NameServers;
            if (await GetAsync("statefulset/" + set, "spec.template.spec." + RevisionPath, token).ConfigureAwait(false) != node.Revision)
            {
                throw new ToolException(ToolExit.Failed,
                    $"the set {set} is of another publish; run kubectl apply -k with this folder first");
            }
        }
    }

    /// <summary>Kubernetes starts pods by itself, but it keeps one of an earlier publish that can't start.</summary>
    public override async Task StartAsync(RecordedNode node, CancellationToken token)
    {
        var pod = "pod/" + PodOf(node);
        if (await GetAsync(pod, "status.conditions[?(@.type=='Ready')].status", token).ConfigureAwait(false) != "True"
            && await GetAsync(pod, "spec." + RevisionPath, token).ConfigureAwait(false) != node.Revision)
        {
            await RestartAsync(node, token).ConfigureAwait(false);
        }
    }

    public override async Task RestartAsync(RecordedNode node, CancellationToken token)
    {
        await Kubectl.With("delete", "pod/" + PodOf(node), "--ignore-not-found").RunAsync(token).ConfigureAwait(false);
        Close(node.Name);
    }

    /// <summary>A Deployment replaces changed pods by itself, one at a time.</summary>
    public override async Task RenewProxyAsync(string proxy, bool always, CancellationToken token)
    {
        if (always) await Kubectl.With("rollout", "restart", Proxy).RunAsync(token).ConfigureAwait(false);
        await Kubectl.With("rollout", "status", Proxy, "--timeout=10m").RunAsync(token).ConfigureAwait(false);
    }

    public override async Task<string?> WhyNoProxyAsync(string proxy, CancellationToken token) =>
        await GetAsync(Proxy, "status.availableReplicas", token).ConfigureAwait(false) is "" or "0" ? "none of its pods is ready" : null;

    public override void Dispose()
    {
        foreach (var node in _tunnels.Keys) Close(node);
        base.Dispose();
    }

    private static string PodOf(RecordedNode node) => KubernetesPublisher.PodOf(node.Host);

    private static void Stop(Process process)
    {
        process.Kill(entireProcessTree: true);
        process.WaitForExit(TimeSpan.FromSeconds(5));
    }

    private async Task<string> GetAsync(string name, string path, CancellationToken token) =>
        (await Kubectl.With("get", name, "--ignore-not-found", "-o", $"jsonpath={{.{path}}}").RunAsync(token).ConfigureAwait(false)).Trim();

    private void Close(string node)
    {
        if (!_tunnels.TryRemove(node, out var tunnel)) return;
        Stop(tunnel.Process);
        tunnel.Process.Dispose();
    }

    [GeneratedRegex(@"127\.0\.0\.1:\d+")]
    private static partial Regex Forwarded();

    [GeneratedRegex("^(-n|--namespace)(=|$)")]
    private static partial Regex Namespace();
}
