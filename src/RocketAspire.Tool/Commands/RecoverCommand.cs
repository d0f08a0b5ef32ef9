using System.CommandLine;
using RocketAspire.Client;
using RocketAspire.Production.Recovery;
using RocketAspire.Production.Running;
using RocketAspire.Production.Targets;
using RocketAspire.Tool.Connections;

namespace RocketAspire.Tool.Commands;

internal sealed class RecoverCommand(ToolHost host, ConnectionOptions connection)
{
    private readonly Argument<string> _folder = DeploymentCommands.Folder();

    private readonly Argument<string[]> _names = new("host|node")
    {
        Description = "The hosts or nodes to bring back; a node that runs with a full copy keeps its store",
        Arity = ArgumentArity.OneOrMore,
    };

    private readonly Option<string[]> _setAside = new("--set-aside")
    {
        Description = "Replace this broker's store although it may have messages that the survivor lacks; repeat it for several",
        HelpName = "NODE",
    };

    private readonly Option<bool> _rebuildQueues = new("--rebuild-queues")
    {
        Description = "Let the named masters and slaves that run build their queues from the log again, also without a proven fault",
    };

    private readonly Option<bool> _dryRun = new("--dry-run") { Description = "Only make the checks, and show the plan" };
    private readonly Option<bool> _yes = new("--yes") { Description = "Carry out the plan without asking" };
    private readonly RestartOptions _restart = new();

    public static Command Create(ToolHost host, ConnectionOptions connection)
    {
        var recover = new RecoverCommand(host, connection);
        var command = new Command("recover", "Rebuilds the nodes of a lost host or disk from the survivors of their groups")
        {
            recover._folder, recover._names, recover._dryRun, recover._yes, recover._setAside, recover._rebuildQueues,
        };
        recover._restart.AddTo(command);
        connection.AddWithoutClusterTo(command);
        command.SetAction(recover.RunAsync);
        return command;
    }

    private async Task<int> RunAsync(ParseResult line, CancellationToken token)
    {
        using var deployment = _restart.Open(line, line.GetValue(_folder)!);
        var settings = _restart.Read(line, deployment);
        var targets = RecoveryTargets.Of(deployment.Record, line.GetValue(_names)!, line.GetValue(_setAside) ?? []);
        targets = targets with { RebuildsQueues = line.GetValue(_rebuildQueues) };
        var options = await DeploymentConnection.OptionsAsync(deployment, connection.Read(line), host, token);
        var plan = await PlanAsync(deployment, options, targets, token);
        if (line.GetValue(_dryRun)) return ToolExit.Success;
        var isConfirmed = line.GetValue(_yes) || await host.ConfirmAsync("Continue?", token);
        if (!isConfirmed) throw new ToolException(ToolExit.Failed, "nothing was changed; answer y, or pass --yes");

        var recovery = new ClusterRecovery(deployment, options, settings, Say, token);
        try
        {
            await recovery.RunAsync(plan);
            return await DeploymentCommands.VerifyAsync(deployment, options, host, asJson: false, token);
        }
        catch (Exception e) when (token.IsCancellationRequested || FailureText.Of(e) is not null)
        {
            var failure = token.IsCancellationRequested ? new(ToolExit.Interrupted, "interrupted") : FailureText.Of(e)!;
            var earlier = recovery.Outcome.Failures.Where(one => !failure.Message.Contains(one, StringComparison.Ordinal));
            var all = string.Join("; ", earlier.Append(failure.Message.TrimEnd('.')));
            throw new ToolException(failure.ExitCode, $"{all}; to continue, run the command again", e);
        }
        finally
        {
            foreach (var note in plan.Warnings.Concat(recovery.Outcome.Notes)) Say("note: " + note);
        }
    }

    private async Task<RecoveryPlan> PlanAsync(
        Deployment deployment, RocketMQClientOptions options, RecoveryTargets targets, CancellationToken token)
    {
        await using var cluster = await RunningCluster.LookAsync(deployment, options, token);
        var plan = await new RecoveryPlanner(deployment, cluster, Say, token).PlanAsync(targets);
        Say("plan:");
        var restart = $"if all nodes answer, finish as {deployment.Command("restart")} does: restart the nodes and proxies whose files "
            + "have changed, one at a time, and repeat the dropped retries of pops";
        foreach (var step in plan.Lines.Concat([restart, "verify the cluster"])) Say("  " + step);
        foreach (var warning in plan.Warnings) Say("WARNING: " + warning);
        return plan;
    }

    private void Say(string text) => DeploymentCommands.Say(host.Output, text);
}
