using System.CommandLine;
using System.Diagnostics;
using RocketAspire.Clusters.Settings;
using RocketAspire.Clusters.Topology;
using RocketAspire.Tool.Local;
using RocketAspire.Tool.Output;

namespace RocketAspire.Tool.Commands;

internal sealed class UpCommand(ToolHost host, Option<string> output, SettingOptions settings)
{
    private readonly Option<bool> _verbose = new("--verbose") { Description = "Show what the nodes log, not only their warnings" };

    public static Command Create(ToolHost host, Option<string> output)
    {
        var command = new Command("up", "Starts a local cluster and runs it until Ctrl+C");
        var up = new UpCommand(host, output, new(command, ToolCommands.Up));
        command.Options.Add(up._verbose);
        command.Options.Add(output);
        command.SetAction(up.RunAsync);
        return command;
    }

    private async Task<int> RunAsync(ParseResult line, CancellationToken cancellationToken)
    {
        try
        {
            return await ToolCluster.UseAsync(host, settings.Read(line), line.GetValue(_verbose), ServeAsync, cancellationToken);
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            return ToolExit.Success;
        }

        async Task<int> ServeAsync(ToolCluster cluster)
        {
            // Users feel the time since the start of the process.
            var answer = Describe(cluster.Topology, cluster.Folder, cluster.HasProxy, Stopwatch.GetElapsedTime(host.StartedAt));
            await AnswerAsync(answer, cluster.Console, line.GetValue(output) == RootCommands.Json, cancellationToken);
            if (host.IsTerminal) await host.Errors.WriteLineAsync(NextStep(cluster.Topology));
            return await cluster.WatchAsync(host.Errors, cancellationToken) is { } failure
                ? throw new ToolException(ToolExit.Failed, failure)
                : ToolExit.Success;
        }
    }

    /// <summary>
    /// People see the cluster's addresses at once and the console's when it answers. JSON is one object, which waits for both.
    /// </summary>
    private async Task AnswerAsync(AnswerFacts answer, ConsoleProcess? console, bool asJson, CancellationToken cancellationToken)
    {
        var writer = new AnswerWriter(host, asJson);
        if (!asJson) await writer.WriteAsync(answer, cancellationToken);
        var url = console is null ? null : await console.WaitAsync(cancellationToken);
        if (console is not null && url is null) host.Errors.WriteLine("console: it has not started, so the cluster runs without it");
        if (asJson) await writer.WriteAsync(answer.With("console", url), cancellationToken);
        else if (url is not null) host.Output.WriteLine("console: " + url);
        await host.Output.FlushAsync(cancellationToken);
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

    private static string NextStep(ClusterTopology topology)
    {
        // Without it, a saved context or NAMESRV_ADDR would send these commands to another cluster.
        var cluster = $" -n {topology.NameServers[0].Address}";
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
