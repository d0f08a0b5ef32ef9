using System.CommandLine;
using System.Diagnostics;
using RocketAspire.Client;
using RocketAspire.Hosting.Declarations;
using RocketAspire.Hosting.Settings;
using RocketAspire.Hosting.Topology;
using RocketAspire.Local;
using RocketAspire.Remoting;
using RocketAspire.Store;
using RocketAspire.Tool.Connections;
using RocketAspire.Tool.Local;
using RocketAspire.Tool.Operations;
using RocketAspire.Tool.Output;

namespace RocketAspire.Tool.Commands;

/// <summary><c>rocketmq up</c>: a local cluster in this process, until it is told to stop.</summary>
internal sealed class UpCommand
{
    private readonly SettingOptions _settings;
    private readonly Option<bool> _verbose = new("--verbose") { Description = "Show what the nodes log, not only their warnings" };
    private readonly Option<string> _output;
    private readonly ToolHost _host;

    private UpCommand(ToolHost host, Option<string> output, Command command)
    {
        _settings = new SettingOptions(command, ToolCommands.Up);
        _host = host;
        _output = output;
    }

    public static Command Create(ToolHost host, Option<string> output)
    {
        var command = new Command("up", "Starts a local cluster and runs it until Ctrl+C");
        var up = new UpCommand(host, output, command);
        command.Options.Add(up._verbose);
        command.Options.Add(output);
        command.SetAction(up.RunAsync);
        return command;
    }

    private async Task<int> RunAsync(ParseResult line, CancellationToken cancellationToken)
    {
        var settings = _settings.Read(line);
        var topics = LocalPlan.TopicsOf(settings);
        using var folder = LocalFolder.Open(settings.DataPath);
        using var warnings = new NodeWarnings(_host.Errors, line.GetValue(_verbose));
        try
        {
            await using var cluster =
                new InProcessCluster(LocalPlan.Place(settings, topics, folder.Path, out var offset), new() { Logs = _ => warnings });
            foreach (var dropped in cluster.DroppedChanges) await _host.Errors.WriteLineAsync(dropped).ConfigureAwait(false);
            await cluster.StartAsync(Timeout.InfiniteTimeSpan, cancellationToken).ConfigureAwait(false);
            await using var proxy = await LocalProxy.StartAsync(cluster, warnings, _host.Errors, cancellationToken).ConfigureAwait(false);
            var options = LocalPlan.ClientOf(cluster);
            if (topics is not null) await LoadAsync(options, cluster.Topology, topics, cancellationToken).ConfigureAwait(false);
            warnings.Started(isReady: true);
            _host.ClusterStarted?.Invoke(cluster);
            await using var console = settings.Console ? StartConsole(options, folder, offset) : null;
            // Users feel the time since the start of the process.
            var answer = Describe(cluster.Topology, folder, proxy is not null, Stopwatch.GetElapsedTime(_host.StartedAt));
            await AnswerAsync(answer, console, line.GetValue(_output) == RootCommands.Json, cancellationToken).ConfigureAwait(false);
            if (_host.IsTerminal) await _host.Errors.WriteLineAsync(NextStep(cluster.Topology, offset)).ConfigureAwait(false);
            var failure = await WatchAsync(cluster, cancellationToken).ConfigureAwait(false);
            if (failure is null) return ToolExit.Success;
            var data = folder.Stays ? $"; the data stays in {folder.Path}, and --data-path starts the cluster from it again" : "";
            throw new ToolException(ToolExit.Failed, $"a node has stopped: {failure}{data}");
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            return ToolExit.Success;
        }
        catch (Exception e) when (e is RemotingBindException or StoreException)
        {
            warnings.Started(isReady: false);
            throw new ToolException(ToolExit.Failed, e.Message.ReplaceLineEndings(" "), e);
        }
    }

    /// <summary>
    /// Stops each broker that fails, as the end of its process would under an AppHost, until none is left or the user ends the command.
    /// </summary>
    /// <returns>The first failure; null when there was none.</returns>
    private async Task<string?> WatchAsync(InProcessCluster cluster, CancellationToken cancellationToken)
    {
        string? first = null;
        var running = cluster.Brokers.ToDictionary(static node => node.Broker!.Failed);
        while (running.Count > 0)
        {
            await ((Task)Task.WhenAny(running.Keys).WaitAsync(cancellationToken)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (running.Keys.FirstOrDefault(static task => task.IsCompleted) is not { } failed) break;
            running.Remove(failed, out var node);
            var reason = await failed.ConfigureAwait(false);
            first ??= $"{node!.Name}: {reason}";
            await node!.StopAsync().ConfigureAwait(false);
            if (running.Count > 0)
                await _host.Errors.WriteLineAsync($"{node.Name} has stopped, and the other brokers go on: {reason}").ConfigureAwait(false);
        }

        return first;
    }

    /// <summary>Each master gets each topic, because the file names the brokers of another cluster.</summary>
    private async Task LoadAsync(
        RocketMQClientOptions options, ClusterTopology topology, DeclarationSet file, CancellationToken cancellationToken)
    {
        await using var session = new ClusterSession(options) { Name = LocalPlan.ClusterName };
        session.NoteFound += text => _host.Errors.WriteLine("--topics: " + text);
        var call = new OperationCall(session, new(new Dictionary<string, IReadOnlyList<string>>()), _host, cancellationToken);
        if (file.Accounts is [_, ..]) call.Note("a local cluster leaves out the accounts of the file");
        await DeclarationChanges.ApplyAsync(call.Connection, topology.Abilities, file, call.Note, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Null when the console can't start. The cluster runs without it then, and a line says why.</summary>
    private ConsoleProcess? StartConsole(RocketMQClientOptions options, LocalFolder folder, int portOffset)
    {
        var port = ConsoleProcess.UsualPort + portOffset;
        try
        {
            return PortCheck.OptionalPortTaken(RocketMQSettings.Loopback, port, "console", "web console") is { } taken
                ? throw new ToolException(ToolExit.Failed, taken)
                : ConsoleProcess.Start(options,
                    [$"--urls=http://{RocketMQSettings.Loopback}:{port}", "--data="
                        + (folder.IsKept ? Path.Combine(folder.Path, "console") : "off")],
                    _host.Errors);
        }
        catch (ToolException e)
        {
            _host.Errors.WriteLine(e.Message);
            return null;
        }
    }

    /// <summary>
    /// People see the cluster's addresses at once and the console's when it answers. JSON is one object, which waits for both.
    /// </summary>
    private async Task AnswerAsync(AnswerFacts answer, ConsoleProcess? console, bool asJson, CancellationToken cancellationToken)
    {
        var writer = new AnswerWriter(_host, asJson);
        if (!asJson) await writer.WriteAsync(answer, cancellationToken).ConfigureAwait(false);
        var url = console is null ? null : await console.WaitAsync(cancellationToken).ConfigureAwait(false);
        if (console is not null && url is null) _host.Errors.WriteLine("console: it has not started, so the cluster runs without it");
        if (asJson) await writer.WriteAsync(answer.With("console", url), cancellationToken).ConfigureAwait(false);
        else if (url is not null) _host.Output.WriteLine("console: " + url);
        await _host.Output.FlushAsync(cancellationToken).ConfigureAwait(false);
    }

    private static AnswerFacts Describe(ClusterTopology topology, LocalFolder folder, bool hasProxy, TimeSpan took)
    {
        var nodes = new AnswerTable("none", "node", "address", "role");
        foreach (var node in topology.NameServers) nodes.Add(node.Name, node.Address, "name server");
        foreach (var node in topology.Brokers) nodes.Add(node.Name, node.Address, KindOf(node));
        return new AnswerFacts($"ready after {took.TotalSeconds:0.00} s with {LocalPlan.Count(topology.NameServers.Length, "name server")} and "
                + $"{LocalPlan.Count(topology.Brokers.Length, "broker")}; Ctrl+C ends it")
            .With("nameServers", topology.NameServerList)
            .With("proxy", hasProxy ? topology.Proxy!.Address : null)
            .With("data", folder.Path)
            .With("dataIsKept", folder.IsKept)
            .With("nodes", nodes);
    }

    private static string NextStep(ClusterTopology topology, int portOffset)
    {
        var cluster = portOffset == 0 ? "" : $" -n {topology.NameServers[0].Address}";
        return $"""
            next: send a first message and see it, in another terminal with the installed tool:
                  rocketmq topic create Hello{cluster}
                  rocketmq message send Hello "Hello, RocketMQ"{cluster}
                  rocketmq message find Hello{cluster}
            """;
    }

    private static string KindOf(BrokerNode node) =>
        node.IsDLedger ? "DLedger"
        : node.IsControlled ? "replica"
        : node.IsMaster ? "master"
        : "slave";
}
