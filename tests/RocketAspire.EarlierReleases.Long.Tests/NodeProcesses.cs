using System.Diagnostics;
using RocketAspire.EarlierReleases.Tests.Stores;
using RocketAspire.TestSupport;

namespace RocketAspire.EarlierReleases.Long.Tests;

/// <summary>Each node is a process of the server.</summary>
/// <param name="programs">Whose server runs the nodes.</param>
internal sealed class NodeProcesses(
    Executables programs, string topology, string folder, IEnumerable<KeyValuePair<string, string>> settings)
    : ClusterNodes(topology, folder, settings)
{
    private readonly Dictionary<string, RunningProgram> _running = new(StringComparer.Ordinal);

    /// <summary>Ends nodes as a crash does.</summary>
    /// <param name="isMeant">By their names.</param>
    public async Task KillAsync(Func<string, bool> isMeant)
    {
        foreach (var name in _running.Keys.Where(isMeant).ToList())
        {
            _running.Remove(name, out var program);
            program!.Kill();
            await program.ExitAsync(Limit);
            program.Dispose();
        }
    }

    /// <summary>Ends all nodes that run, and insists on clean ends.</summary>
    public override async Task StopAsync()
    {
        foreach (var node in _running.Values) node.Process.AskToStop();
        foreach (var (name, node) in _running)
        {
            var code = await node.ExitAsync(Limit);
            if (code != 0) throw new InvalidOperationException($"{name} ended with {code}: {node.Output}{node.Errors}");
            node.Dispose();
        }

        _running.Clear();
    }

    public override ValueTask DisposeAsync()
    {
        foreach (var node in _running.Values) node.Dispose();
        return base.DisposeAsync();
    }

    protected override Task StartNodesAsync()
    {
        foreach (var node in Topology.NameServers) Start(node.Name, ["namesrv", "-c", Write(node.Name, "namesrv.conf", node.Conf.Write())]);
        foreach (var node in Topology.Brokers)
        {
            string[] leader = node.LeaderAddress is { } address ? ["--leader-address", address] : [];
            Start(node.Name, ["broker", "-c", Write(node.Name, "broker.conf", node.Conf.Write()), .. leader]);
        }

        return Task.CompletedTask;
    }

    protected override void ThrowIfEnded()
    {
        foreach (var (name, node) in _running)
            if (node.HasExited) throw new InvalidOperationException($"{name} ended: {node.Output}{node.Errors}");
    }

    private void Start(string name, string[] arguments)
    {
        if (_running.ContainsKey(name)) return;
        var start = new ProcessStartInfo(programs["RocketAspire.Server"], arguments);
        start.Environment.Remove("OTEL_EXPORTER_OTLP_ENDPOINT");
        _running[name] = RunningProgram.WithClosedInput(start.Stoppable());
    }

    private string Write(string node, string file, string text)
    {
        var path = Path.Combine(Folder, node, file);
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.WriteAllText(path, text);
        return path;
    }
}
