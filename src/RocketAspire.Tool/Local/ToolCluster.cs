using RocketAspire.Client;
using RocketAspire.Clusters.Declarations;
using RocketAspire.Clusters.Settings;
using RocketAspire.Clusters.Topology;
using RocketAspire.Local;
using RocketAspire.Platform;
using RocketAspire.Protocol.Config;
using RocketAspire.Remoting;
using RocketAspire.Store;

namespace RocketAspire.Tool.Local;

/// <summary>The cluster of <c>rocketmq up</c> and <c>rocketmq run</c> while it runs in this process.</summary>
/// <remarks>
/// It is ready sooner than in an AppHost, which can continue with the same data folder. Its nodes can't be killed one by one.
/// </remarks>
/// <param name="Console">Null when the cluster has none.</param>
internal sealed record ToolCluster(InProcessCluster Nodes, LocalFolder Folder, bool HasProxy, ConsoleProcess? Console)
{
    public ClusterTopology Topology => Nodes.Topology;

    public required NodeWarnings Warnings { get; init; }

    /// <summary>Starts a cluster, calls the function when it is ready, and then removes it.</summary>
    public static async Task<int> UseAsync(
        ToolHost host, RocketMQSettings settings, bool isVerbose, Func<ToolCluster, Task<int>> use, CancellationToken cancellationToken)
    {
        OpenFileWarning.WriteTo(host.Errors);
        // For the gRPC clients of the command that `rocketmq run` starts.
        LoopbackBypass.Apply();
        var topics = LocalPlan.TopicsOf(settings);
        if (host.Variable(TlsConf.ServerMode.Name) == "enforcing")
            host.Errors.WriteLine($"rocketmq: the nodes of a local cluster ignore {TlsConf.ServerMode.Name} and serve plain clients");
        using var folder = LocalFolder.Open(settings.DataPath);
        using var warnings = new NodeWarnings(host.Errors, isVerbose);
        try
        {
            await using var nodes =
                new InProcessCluster(LocalPlan.Place(settings, topics, folder.Path, out var offset), new() { Logs = _ => warnings });
            foreach (var dropped in nodes.DroppedChanges) await host.Errors.WriteLineAsync(dropped);
            await nodes.StartAsync(Timeout.InfiniteTimeSpan, cancellationToken);
            await using var proxy = await LocalProxy.StartAsync(nodes, warnings, host.Errors, cancellationToken);
            var options = LocalPlan.ClientOf(nodes);
            if (topics is not null) await LoadAsync(host, options, nodes.Topology, topics, cancellationToken);
            warnings.Started(isReady: true);
            host.ClusterStarted?.Invoke(nodes);
            await using var console = settings.Console ? StartConsole(host, options, folder, offset) : null;
            try
            {
                return await use(new(nodes, folder, proxy is not null, console) { Warnings = warnings });
            }
            finally
            {
                warnings.KeepOnlyErrors();
            }
        }
        catch (Exception e) when (e is RemotingBindException or StoreException)
        {
            warnings.Started(isReady: false);
            throw new ToolException(ToolExit.Failed, e.Message.ReplaceLineEndings(" "), e);
        }
    }

    /// <summary>
    /// Stops each broker that fails, as the end of its process would under an AppHost, until none is left or the token ends.
    /// </summary>
    /// <returns>One line about the first failure; null when there was none.</returns>
    public async Task<string?> WatchAsync(TextWriter errors, CancellationToken cancellationToken)
    {
        string? first = null;
        var running = Nodes.Brokers.ToDictionary(static node => node.Broker!.Failed);
        while (running.Count > 0)
        {
            await ((Task)Task.WhenAny(running.Keys).WaitAsync(cancellationToken)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (running.Keys.FirstOrDefault(static task => task.IsCompleted) is not { } failed) break;
            running.Remove(failed, out var node);
            var reason = await failed;
            first ??= $"{node!.Name}: {reason}";
            await node!.StopAsync();
            if (running.Count > 0)
                await errors.WriteLineAsync($"{node.Name} has stopped, and the other brokers go on: {reason}");
        }

        return first is null ? null : $"a node has stopped: {first}"
            + (Folder.Stays ? $"; the data stays in {Folder.Path}, and --data-path starts the cluster from it again" : "");
    }

    /// <summary>Each master gets each topic, because the file names the brokers of another cluster.</summary>
    private static async Task LoadAsync(
        ToolHost host, RocketMQClientOptions options, ClusterTopology topology, DeclarationSet file, CancellationToken cancellationToken)
    {
        await using var session = new Connections.ClusterSession(options) { Name = LocalPlan.ClusterName };
        session.NoteFound += text => host.Errors.WriteLine("--topics: " + text);
        if (file.Accounts is [_, ..]) session.AddNote("a local cluster leaves out the accounts of the file");
        await DeclarationChanges.ApplyAsync(session.Connection, topology.Abilities, file, session.AddNote, cancellationToken);
    }

    /// <summary>Null when the console can't start. The cluster runs without it then, and a line says why.</summary>
    private static ConsoleProcess? StartConsole(ToolHost host, RocketMQClientOptions options, LocalFolder folder, int portOffset)
    {
        var (port, data) = (ConsoleProcess.UsualPort + portOffset, folder.IsKept ? Path.Combine(folder.Path, "console") : "off");
        // The nodes of a local cluster make their own certificates.
        var trust = "--trust-any=" + (options.Tls is null ? "false" : "true");
        var url = $"--urls=http://{RocketMQSettings.Loopback}:{port}";
        try
        {
            return PortCheck.OptionalPortTaken(RocketMQSettings.Loopback, port, "console", "web console") is { } taken
                ? throw new ToolException(ToolExit.Failed, taken)
                : ConsoleProcess.Start(options, [url, "--data=" + data, trust], host.Errors);
        }
        catch (ToolException e)
        {
            host.Errors.WriteLine(e.Message);
            return null;
        }
    }
}
