using System.CommandLine;
using System.ComponentModel;
using System.Diagnostics;
using RocketAspire.Clusters.Settings;
using RocketAspire.Platform;
using RocketAspire.Tool.Connections;
using RocketAspire.Tool.Local;

namespace RocketAspire.Tool.Commands;

/// <summary><c>rocketmq run</c>: a local cluster for as long as one command runs. Standard output belongs to that command.</summary>
internal static class RunCommand
{
    /// <summary>The exit codes of shells for these cases.</summary>
    private const int NotStarted = 126, NoProgram = 127;

    public static Command Create(ToolHost host)
    {
        var words = new Argument<string[]>("command") { Description = "The program and its arguments, after --" };
        var verbose = new Option<bool>("--verbose") { Description = "Show what the nodes log, not only their warnings" };
        var command = new Command("run", "Runs a command with a local cluster on free ports, and returns its exit code") { words, verbose };
        var options = new SettingOptions(
            command, ToolCommands.Up, ("port-offset", "auto"), ("console", "false"), ("topology", LocalPlan.DefaultTopology));
        command.SetAction((line, cancellationToken) =>
        {
            var settings = options.Read(line);
            var start = StartOf(line.GetValue(words) ?? []);
            return ToolCluster.UseAsync(
                host, settings, line.GetValue(verbose), cluster => RunAsync(host, cluster, start, cancellationToken), cancellationToken);
        });
        return command;
    }

    private static ProcessStartInfo StartOf(string[] words) => words switch
    {
        [] => throw ToolException.WrongArgument("the command is missing; for example: rocketmq run -- npm test"),
        [['-', ..] option, ..] => throw ToolException.WrongArgument($"rocketmq run knows no '{option}'; see rocketmq run --help"),
        [var name, .. var arguments] => new(SystemProcesses.Current.FindProgram(name) ?? throw new ToolException(NoProgram,
            $"there is no program {name}; for a line with pipes or variables, name the shell: rocketmq run -- sh -c \"LINE\""), arguments),
    };

    /// <param name="stop">Matters only until the command starts. Then the command decides what a signal means.</param>
    private static async Task<int> RunAsync(ToolHost host, ToolCluster cluster, ProcessStartInfo start, CancellationToken stop)
    {
        foreach (var (name, value) in VariablesOf(cluster))
        {
            if (value is null) start.Environment.Remove(name);
            else start.Environment[name] = value;
        }

        var console = cluster.Console is null ? null : await cluster.Console.WaitAsync(stop);
        host.Errors.WriteLine($"rocketmq: the cluster is ready at {cluster.Topology.NameServerList}"
            + (cluster.HasProxy ? $", its proxy at {cluster.Topology.Proxy!.Address}" : "")
            + (console is null ? "" : $", its console at {console}"));
        using var ended = new CancellationTokenSource();
        var watching = cluster.WatchAsync(host.Errors, ended.Token);
        try
        {
            return await ProcessFamily.RunAsync(start, stop, host.Stop);
        }
        catch (Win32Exception e)
        {
            throw new ToolException(NotStarted, $"{start.FileName} can't be started: {new Win32Exception(e.NativeErrorCode).Message}", e);
        }
        finally
        {
            await ended.CancelAsync();
            if (await watching is { } failure) host.Errors.WriteLine("rocketmq: " + failure);
        }
    }

    /// <summary>
    /// What <c>WithReference</c> gives a service for a cluster named rocketmq. Null removes a variable of another cluster.
    /// </summary>
    private static (string Name, string? Value)[] VariablesOf(ToolCluster cluster)
    {
        var (all, first) = (cluster.Topology.NameServerList, cluster.Topology.NameServers[0].Address);
        var account = LocalPlan.ClientOf(cluster.Nodes).Credentials;
        return
        [
            (ConnectionChoice.NameServersVariable, all),
            ("ConnectionStrings__" + LocalPlan.ClusterName,
                account is null ? all : $"NameServers=\"{all}\";AccessKey=\"{account.AccessKey}\";SecretKey=\"{account.SecretKey}\""),
            ("ROCKETMQ_NAMESERVERS", all),
            ("ROCKETMQ_HOST", first[..first.LastIndexOf(':')]),
            ("ROCKETMQ_PORT", first[(first.LastIndexOf(':') + 1)..]),
            ("ROCKETMQ_PROXYENDPOINT", cluster.HasProxy ? cluster.Topology.Proxy!.Address : null),
            ("ROCKETMQ_PROXYREMOTINGENDPOINT", null),
            ("ROCKETMQ_ACCESSKEY", account?.AccessKey),
            ("ROCKETMQ_SECRETKEY", account?.SecretKey),
        ];
    }
}
