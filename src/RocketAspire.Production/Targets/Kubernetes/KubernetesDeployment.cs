using System.Collections.Concurrent;
using System.Diagnostics;
using System.Text.RegularExpressions;
using RocketAspire.Production.Failures;
using RocketAspire.Production.Programs;
using RocketAspire.Production.Publishing;
using RocketAspire.Production.Publishing.Kubernetes;
using RocketAspire.Production.Publishing.Records;
using RocketAspire.Remoting;
using static RocketAspire.Production.Targets.Kubernetes.KubernetesDriver;

namespace RocketAspire.Production.Targets.Kubernetes;

/// <summary>Reaches pods through <c>kubectl port-forward</c>, and restarts one by deleting it.</summary>
internal sealed partial class KubernetesDeployment(FormerFolder folder, OuterProgram program) : Deployment(folder)
{
    private const string RevisionPath = $"containers[0].env[?(@.name=='{Publication.RevisionVariable}')].value";
    private const string Proxy = "deployment/" + KubernetesPublisher.Proxy;

    private readonly ConcurrentDictionary<(string Target, int Port), (Process Process, string Address)> _tunnels = new();

    /// <summary>One caller at a time opens or closes the tunnels to a target.</summary>
    private readonly ConcurrentDictionary<string, SemaphoreSlim> _gates = new();

    private KubernetesDriver Driver
    {
        get
        {
            var namesNamespace = program.Words.Any(static word => Namespace().IsMatch(word));
            return new(Record.Project is null || namesNamespace ? program : program.With("-n", Record.Project), TimeProvider.System);
        }
    }

    public override Task<string> ReachAsync(RecordedNode node, CancellationToken token) => ReachPeerPortAsync(node, node.Port, token);

    public override async Task<string> ReachPeerPortAsync(RecordedNode node, int port, CancellationToken token)
    {
        var pod = "pod/" + PodOf(node);
        using var turn = await EnterAsync(pod, token);
        return await ForwardAsync(pod, port, token);
    }

    /// <summary>The user applies the folder, because an overlay of the user's may stand on it.</summary>
    public override async Task PrepareAsync(CancellationToken token)
    {
        foreach (var node in Record.Active.DistinctBy(static node => node.Group))
        {
            var set = SetOf(node);
            if (await GetAsync("statefulset/" + set, "spec.template.spec." + RevisionPath, token) != node.Revision)
            {
                throw new ToolException(ToolExit.Failed,
                    $"the set {set} is of another publish; run kubectl apply -k with this folder first");
            }
        }
    }

    /// <summary>A pod with a new claim runs only when it has got its volume.</summary>
    public override async Task PrepareAsync(IEnumerable<RecordedNode> nodes, CancellationToken token)
    {
        await PrepareAsync(token);
        foreach (var pod in nodes.Where(static node => !node.IsNameServer).Select(PodOf))
        {
            var phase = await GetAsync("pod/" + pod, "status.phase", token);
            if (phase == "Running") continue;
            throw new ToolException(ToolExit.Unreachable, $"the pod {pod} doesn't run; run this command again when kubectl get pod shows "
                + "it as Running; if its machine or volume is gone, docs/recovery.md shows how to replace its claim");
        }
    }

    public override StoreShell ShellOf(RecordedNode node, bool isRunning) =>
        new(Driver.Inside(node, "-i").With("bash", "-s"), node.Host);

    /// <summary>Kubernetes starts pods by itself, but it keeps one of an earlier publish that can't start.</summary>
    public override async Task StartAsync(RecordedNode node, CancellationToken token)
    {
        var pod = "pod/" + PodOf(node);
        if (await GetAsync(pod, "status.conditions[?(@.type=='Ready')].status", token) != "True"
            && await GetAsync(pod, "spec." + RevisionPath, token) != node.Revision)
        {
            await RestartAsync(node, token);
        }
    }

    public override Task<ProgramAnswer> AskBesideAsync(RecordedNode broker, string[] command, CancellationToken token) =>
        (Driver.Inside(broker) with { Token = token }).AskAsync(command);

    public override Task DemandNotRefusedAsync(RecordedNode node, CancellationToken token) =>
        DemandNoRefusalFromAsync(Driver.Inside(node).With(StartGuard.VerdictCommand), token);

    public override Task StopAsync(RecordedNode node, CancellationToken token) => RestartAsync(node, token);

    public override async Task RestartAsync(RecordedNode node, CancellationToken token)
    {
        var pod = "pod/" + PodOf(node);
        await Driver.Delete(pod).RunAsync(token);
        using var turn = await EnterAsync(pod, token);
        foreach (var key in _tunnels.Keys.Where(key => key.Target == pod)) Close(key);
    }

    /// <summary>A Deployment replaces changed pods by itself, one at a time.</summary>
    public override async Task RenewProxyAsync(string proxy, bool always, CancellationToken token)
    {
        if (always) await Driver.Rollout("restart", Proxy).RunAsync(token);
        await Driver.Rollout("status", Proxy).With($"--timeout={program.LimitSeconds}s").RunAsync(token);
    }

    /// <summary>Kubernetes calls a frozen pod ready for another minute, so one of the pods is asked too.</summary>
    public override async Task<string?> WhyNoProxyAsync(string proxy, CancellationToken token)
    {
        if (await GetAsync(Proxy, "status.availableReplicas", token) is "" or "0") return "none of its pods is ready";
        var missing = await GetAsync(Proxy, "status.unavailableReplicas", token);
        if (missing is not ("" or "0")) return $"not all of its pods are ready: {missing} missing";
        try
        {
            var address = await ForwardAsync(Proxy, ProxyFile.GrpcPort, token);
            return await ProxyProbe.WhyNotAsync(address, token);
        }
        catch (ToolException e) when (e.ExitCode == ToolExit.Unreachable)
        {
            return e.Message;
        }
        finally
        {
            Close((Proxy, ProxyFile.GrpcPort));
        }
    }

    public override void Dispose()
    {
        foreach (var key in _tunnels.Keys) Close(key);
        base.Dispose();
    }

    private static void Stop(Process process)
    {
        process.Kill(entireProcessTree: true);
        process.WaitForExit(TimeSpan.FromSeconds(5));
    }

    private ValueTask<SemaphoreTurn> EnterAsync(string target, CancellationToken token) =>
        SemaphoreTurn.TakeAsync(_gates.GetOrAdd(target, static _ => new(1)), token);

    private async Task<string> GetAsync(string name, string path, CancellationToken token) =>
        (await Driver.Field(name, path).RunAsync(token)).Trim();

    private async Task<string> ForwardAsync(string target, int port, CancellationToken token)
    {
        var key = (target, port);
        if (_tunnels.TryGetValue(key, out var open) && open.Address.Length > 0 && !open.Process.HasExited) return open.Address;
        Close(key);
        var process = Driver.Forward(target, port).Start();
        _tunnels[key] = (process, "");
        var errors = process.StandardError.ReadToEndAsync(CancellationToken.None);
        if (Forwarded().Match(await FirstLineAsync(process, token) ?? "") is not { Success: true } found)
        {
            Stop(process);
            var said = (await errors).ReplaceLineEndings(" ").Trim();
            Close(key);
            throw new ToolException(ToolExit.Unreachable, "kubectl port-forward: " + (said.Length > 0 ? said : "it has opened no port"));
        }

        // It writes a line for each connection, and would stop at a full pipe.
        _ = process.StandardOutput.BaseStream.CopyToAsync(Stream.Null, CancellationToken.None);
        _tunnels[key] = (process, found.Value);
        return found.Value;
    }

    /// <returns>Null when the program ends, or is silent up to the limit.</returns>
    private async Task<string?> FirstLineAsync(Process process, CancellationToken token)
    {
        try
        {
            return await process.StandardOutput.ReadLineAsync(token).AsTask().WaitAsync(program.Limit, token);
        }
        catch (TimeoutException)
        {
            return null;
        }
    }

    private void Close((string Target, int Port) key)
    {
        if (!_tunnels.TryRemove(key, out var tunnel)) return;
        Stop(tunnel.Process);
        tunnel.Process.Dispose();
    }

    [GeneratedRegex(@"127\.0\.0\.1:\d+")]
    private static partial Regex Forwarded();

    [GeneratedRegex("^(-n|--namespace)(=|$)")]
    private static partial Regex Namespace();
}
