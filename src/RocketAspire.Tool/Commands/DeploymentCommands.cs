using System.CommandLine;
using RocketAspire.Client;
using RocketAspire.Clusters.Topology;
using RocketAspire.Operations;
using RocketAspire.Production.Publishing.Records;
using RocketAspire.Production.Restarting;
using RocketAspire.Production.Targets;
using RocketAspire.Production.Verifying;
using RocketAspire.Tool.Connections;
using RocketAspire.Tool.Declarations;
using RocketAspire.Tool.Operations;

namespace RocketAspire.Tool.Commands;

internal static class DeploymentCommands
{
    /// <summary>For the programs that <c>verify</c> calls, which only read.</summary>
    private static readonly TimeSpan ReadLimit = TimeSpan.FromMinutes(1);

    public static Command Verify(ToolHost host, ConnectionOptions connection, Option<string> output)
    {
        var (folder, with, prefix) = (Folder(), With(), Prefix());
        var command = new Command("verify", "Compares a running cluster with its published folder; exit code 0 only when they agree")
        {
            folder, with, prefix, output,
        };
        connection.AddWithoutClusterTo(command);
        command.SetAction(async (line, token) =>
        {
            using var deployment = Deployment.Open(line.GetValue(folder)!, line.GetValue(with), ReadLimit, line.GetValue(prefix));
            var options = await DeploymentConnection.OptionsAsync(deployment, connection.Read(line), host, token);
            return await VerifyAsync(deployment, options, host, line.GetValue(output) == RootCommands.Json, token);
        });
        return command;
    }

    public static async Task<int> VerifyAsync(
        Deployment deployment, RocketMQClientOptions options, ToolHost host, bool asJson, CancellationToken token)
    {
        await using var session = new ClusterSession(options) { Name = deployment.Folder.Path };
        var verification = new Verification(deployment, options, CompareAsync);
        var findings = await verification.RunAsync(host.Errors.WriteLine, token);
        return CheckCommands.Report(findings, "verify", host, asJson);

        async Task<List<string>> CompareAsync(OperationContext cluster, string path, DeclarationSet file)
        {
            var values = new InputValues(new Dictionary<string, IReadOnlyList<string>> { ["file"] = [path] });
            var call = new OperationCall(session, values, null, token)
            {
                Connection = cluster.Connection,
                Admin = cluster.Admin,
                Reader = cluster.Reader,
            };
            var drift = await DeclarationOperations.CompareAsync(call, file);
            return [.. drift.Names, .. drift.Obstacles.Select(static one => one.Message)];
        }
    }

    public static Command Restart(ToolHost host, ConnectionOptions connection)
    {
        var (folder, shared) = (Folder(), new RestartOptions());
        var nodes =
            new Argument<string[]>("node") { Description = "Restart these, or proxy (default: each node whose files have changed)" };
        var all = new Option<bool>("--all") { Description = "Restart each node, also one whose files have not changed" };
        var command = new Command("restart", "Restarts a published cluster one node at a time, followers first") { folder, nodes, all };
        shared.AddTo(command);
        connection.AddWithoutClusterTo(command);
        command.SetAction(async (line, token) =>
        {
            using var deployment = shared.Open(line, line.GetValue(folder)!);
            var settings = shared.Read(line, deployment);
            var named = NodesOf(deployment.Record, line.GetValue(nodes) ?? [], line.GetValue(all));
            var options = await DeploymentConnection.OptionsAsync(deployment, connection.Read(line), host, token);
            var restart = new RollingRestart(deployment, options, settings, text => Say(host.Output, text));
            restart.Named.AddRange(named);
            host.Output.WriteLine(await RestartAsync(restart, token));
            return ToolExit.Success;
        });
        return command;
    }

    /// <returns>The last line of a restart that has worked.</returns>
    public static async Task<string> RestartAsync(RollingRestart restart, CancellationToken token)
    {
        var count = await RunAsync(restart, token);
        var done = $"{restart.Started} started, {count} restarted";
        if (restart.Unrepaired.Count == 0) return done + "; all nodes answer and are in sync";
        throw new ToolException(ToolExit.Failed, $"{done}, but {string.Join(". Also, ", restart.Unrepaired)}");
    }

    /// <summary>Adds the way to continue to each failure. A second <c>--all</c> would begin with the first node again.</summary>
    private static async Task<int> RunAsync(RollingRestart restart, CancellationToken token)
    {
        try
        {
            return await restart.RunAsync(token);
        }
        catch (Exception e) when (token.IsCancellationRequested || FailureText.Of(e) is not null)
        {
            var failure = token.IsCancellationRequested ? new(ToolExit.Interrupted, "interrupted") : FailureText.Of(e)!;
            // Another restart would meet the same refusal.
            if (failure.Message.Contains("run rocketmq recover", StringComparison.Ordinal)) throw;
            var again = restart.Named.Count > 0 ? "name the nodes that are left: " + string.Join(' ', restart.Named)
                : "run the command again, without nodes and --all";
            var message = $"{failure.Message.TrimEnd('.')}; no further node was stopped; to continue, {again}";
            throw new ToolException(failure.ExitCode, message, e);
        }
    }

    /// <summary>A closed terminal interrupts the command, which must still start a stopped node and reopen its group.</summary>
    public static void Say(TextWriter output, string text)
    {
        try
        {
            output.WriteLine(text);
        }
        catch (IOException)
        {
            // The progress has no reader any more.
        }
    }

    public static Argument<string> Folder() => new("folder") { Description = "The output folder of the cluster" };

    public static Option<string?> With() =>
        TextOption.Of("--with", "COMMAND", "The command that reaches the deployment (default: ssh root@{host}, docker compose or kubectl)");

    public static Option<string?> Prefix() =>
        TextOption.Of("--prefix", "DIR", "The PREFIX of install.sh on the hosts; {host} is the address");

    private static IEnumerable<string> NodesOf(ClusterRecord record, string[] named, bool all)
    {
        List<string> known =
            [.. record.Active.Select(static node => node.Name), .. record.Proxies.Take(1).Select(static _ => Deployment.ProxyName)];
        return named.Except(known).FirstOrDefault() is { } unknown
            ? throw ToolException.NotFound($"there is no node {unknown}; there are {string.Join(", ", known)}")
            : all ? known : named.Distinct();
    }
}
