using System.CommandLine;
using RocketAspire.Client;
using RocketAspire.Clusters.Drills;
using RocketAspire.Clusters.Settings;
using RocketAspire.Production.Restarting;
using RocketAspire.Production.Running;
using RocketAspire.Tool.Connections;
using RocketAspire.Tool.Local;
using RocketAspire.Tool.Output;

namespace RocketAspire.Tool.Commands;

internal sealed class DrillCommand(ToolHost host, ConnectionOptions connection, Option<string> output)
{
    private static readonly TimeSpan LocalStartLimit = TimeSpan.FromMinutes(1);

    private readonly Argument<string?> _folder = new("folder")
    {
        Description = "The output folder of a published cluster; without it, pass --topology",
        Arity = ArgumentArity.ZeroOrOne,
    };

    private readonly Option<string?> _topology = SettingOption(ClusterOptions.Topology, "Start a local cluster of this topology");
    private readonly Option<string?> _behaveLike = SettingOption(ClusterOptions.BehaveLike, "The local cluster imitates this release");
    private readonly Option<string?> _group = new("--broker") { Description = "The broker group (default: the first)", HelpName = "GROUP" };
    private readonly Option<bool> _yes = new("--yes") { Description = "Stop a node of the published cluster without asking" };
    private readonly RestartOptions _restart = new();

    public static Command Create(ToolHost host, ConnectionOptions connection, Option<string> output)
    {
        var drill = new DrillCommand(host, connection, output);
        var command = new Command("drill", "Stops a master or leader while messages flow, and reports who took over and what was lost")
        {
            drill._folder, drill._topology, drill._behaveLike, drill._group, drill._yes,
        };
        drill._restart.AddTo(command);
        command.Add(output);
        connection.AddWithoutClusterTo(command);
        command.SetAction(drill.RunAsync);
        return command;
    }

    private static Option<string?> SettingOption(ClusterOption row, string description) =>
        new("--" + row.Name) { Description = description, HelpName = row.ValueName };

    private Task<int> RunAsync(ParseResult line, CancellationToken token)
    {
        var folder = line.GetValue(_folder);
        if (folder is null && line.GetValue(_topology) is null)
            throw ToolException.WrongArgument("name the folder of a published cluster, or try a local one with --topology dledger");
        List<Option> local = [_topology, _behaveLike];
        List<Option> shared = [_group, _yes, output];
        var given = line.CommandResult.Command.Options.Except(shared).Where(option => line.GetResult(option) is { Implicit: false });
        if (folder is not null && given.Intersect(local).FirstOrDefault() is { } ofLocal)
            throw ToolException.WrongArgument($"{ofLocal.Name} is for a local cluster, so leave out either it or the folder");
        if (folder is null && given.Except(local).FirstOrDefault() is { } ofPublished)
            throw ToolException.WrongArgument($"{ofPublished.Name} is for a published cluster; name its folder instead of --topology");
        return folder is null ? OnLocalAsync(line, token) : OnPublishedAsync(line, folder, token);
    }

    private Task<int> OnLocalAsync(ParseResult line, CancellationToken token)
    {
        List<GivenSetting> given = [Given("port-offset", "auto"), Given("console", "false"), Given("proxy", "false")];
        foreach (var option in (Option<string?>[])[_topology, _behaveLike])
            if (line.GetValue(option) is { } value) given.Add(Given(option.Name[2..], value));
        return ToolCluster.UseAsync(host, RocketMQSettings.Read(given), isVerbose: false, DrillAsync, token);

        async Task<int> DrillAsync(ToolCluster cluster)
        {
            // The nodes warn of the outage that the drill causes.
            cluster.Warnings.KeepOnlyErrors();
            var group = GroupOf(line, cluster.Topology.Brokers.Select(static node => node.BrokerName));
            await using var client = new RocketMQConnection(LocalPlan.ClientOf(cluster.Nodes));
            var drill = new FailoverDrill(client, new LocalDrillNodes(cluster.Nodes, group), LocalStartLimit, Say);
            return await ReportAsync(line, drill, token);
        }

        static GivenSetting Given(string name, string value) => new(name, "--" + name, value);
    }

    private async Task<int> OnPublishedAsync(ParseResult line, string folder, CancellationToken token)
    {
        using var deployment = _restart.Open(line, folder);
        var settings = _restart.Read(line, deployment);
        var group = GroupOf(line, deployment.Record.Active.Select(static node => node.Group).OfType<string>());
        var options = await DeploymentConnection.OptionsAsync(deployment, connection.Read(line), host, token);
        await using var cluster = await RunningCluster.LookAsync(deployment, options, token);
        var leader = LeaderOf(cluster, group);
        var silent = cluster.Nodes.Where(static one => one.Failure is not null).Select(static one => one.Name).ToList();
        if (silent.Count > 0) Say($"these nodes don't answer already: {string.Join(", ", silent)}");
        if (!line.GetValue(_yes)) await ConfirmAsync(leader, token);
        await deployment.PrepareAsync(token);
        var nodes = new DeployedDrillNodes(deployment, cluster, group, settings, Say);
        return await ReportAsync(line, new(cluster.Connection, nodes, settings.Limit, Say), token);
    }

    /// <summary>A node that runs with other files would come back changed, and one that was started by hand wouldn't stop.</summary>
    private static RunningNode LeaderOf(RunningCluster cluster, string group)
    {
        var nodes = cluster.Groups.First(one => one.Key == group);
        if (nodes.FirstOrDefault(static one => one.Failure is { ExitCode: not ToolExit.Unreachable })?.Failure is { } refusal)
            throw refusal;
        if (nodes.FirstOrDefault(static one => one is { Failure: null, IsOutdated: true }) is { } outdated)
            throw NotMeasured($"{outdated.Name} doesn't run with the files of this publish; run rocketmq restart first");
        return cluster.LeaderOf(nodes.Key) ?? throw NotMeasured($"{group} has no master or leader that answers; see rocketmq verify");
    }

    private static ToolException NotMeasured(string why, Exception? cause = null) =>
        new(ToolExit.Failed, "the drill couldn't measure: " + why, cause);

    private string GroupOf(ParseResult line, IEnumerable<string> ofNodes)
    {
        var groups = ofNodes.Distinct().ToList();
        var group = line.GetValue(_group) ?? groups[0];
        return groups.Contains(group) ? group
            : throw ToolException.NotFound($"there is no broker group {group}; there are {string.Join(", ", groups)}");
    }

    private async Task ConfirmAsync(RunningNode leader, CancellationToken token)
    {
        var group = leader.Node.Group;
        var question = $"The drill stops the node that leads {group}, now {leader.Name}, and starts it again. Until {group} has a "
            + "master, sends of your services to it fail. Continue?";
        if (await host.ConfirmAsync(question, token)) return;
        throw NotMeasured("no node was stopped; answer y, or pass --yes");
    }

    private async Task<int> ReportAsync(ParseResult line, FailoverDrill drill, CancellationToken token)
    {
        DrillVerdict verdict;
        try
        {
            verdict = await drill.RunAsync(token);
        }
        catch (Exception e) when (e is DrillException || (!token.IsCancellationRequested && FailureText.Of(e) is not null))
        {
            throw NotMeasured(e.Message, e);
        }
        catch (OperationCanceledException) when (token.IsCancellationRequested)
        {
            Say("the drill was interrupted, so it has no verdict");
            throw;
        }

        if (line.GetValue(output) == RootCommands.Json)
        {
            var facts = new AnswerFacts(verdict.Conclusion);
            foreach (var (name, value) in verdict.Values) facts.With(name, value);
            host.Output.WriteLine(JsonText.Of(facts));
        }
        else
        {
            foreach (var text in verdict.Lines) host.Output.WriteLine(text);
        }

        return verdict.IsPassed ? ToolExit.Success : ToolExit.Failed;
    }

    private void Say(string text) => DeploymentCommands.Say(host.Errors, text);
}
