using System.Text.Json.Nodes;
using Aspire.Hosting.ApplicationModel;
using RocketAspire.Hosting.Faults;
using RocketAspire.Hosting.Nodes;
using RocketAspire.Hosting.Workarounds;

namespace RocketAspire.Hosting.Engines.Containers;

/// <param name="Network">The network on which it has its own address; null when its ports are reached in another way.</param>
internal sealed record NodeContainer(ContainerProgram Program, string Name, string? Network);

/// <summary>
/// The fault commands of a container. Each one acts, asks the engine for the effect, and then writes it to <see cref="NodeStates"/>.
/// Aspire provides start, stop and restart.
/// </summary>
internal sealed class ContainerCommands(IRocketMQNode node, NodeContainer container)
{
    private const int PauseTries = 5;
    private const string State = "{{.State.Status}}";
    private const string Networks = "{{range $name, $_ := .NetworkSettings.Networks}}{{$name}} {{end}}";

    private static readonly TimeSpan BetweenPauses = TimeSpan.FromMilliseconds(300);

    private NodeStates States => node.Cluster.NodeStates;

    /// <summary>Aspire also runs a disabled command when a program calls it.</summary>
    private string Network => container.Network ?? throw new InvalidOperationException(
        $"{node.Name} has no address of its own, so it can't leave its network; use 'pause', or --network bridge on Linux");

    public IEnumerable<NodeCommand> All()
    {
        var ofRun = NodeCommand.OfRun(
            node,
            kill: new("Ends the container at once, as a crash does. Its data stays; Start brings it back.", KillAsync),
            pause: new("Stops the container's processes where they are; its connections stay open and fall silent.", PauseAsync),
            resume: new("Lets a paused container go on.", ResumeAsync));
        foreach (var command in ofRun) yield return command;

        var hasAddress = container.Network is not null;
        var obstacle = hasAddress ? "" : "Not possible here: the container has no address of its own. ";
        var isolate = obstacle + "Takes the container off its network: no node and no client reaches it, and it reaches none.";
        yield return new(
            NodeCommand.Isolate, "Isolate", isolate, IsolateAsync, shown => hasAddress && shown.IsRunning && !node.State.IsDisconnected)
        {
            Confirmation = $"Isolate {node.Name}?",
        };

        var heal = obstacle + "Puts the container on its network again, under the same address.";
        yield return new(NodeCommand.Heal, "Heal", heal, HealAsync, shown => shown.IsRunning && node.State.IsDisconnected);
    }

    private async Task<CommandOutcome> KillAsync(ExecuteCommandContext context)
    {
        await NodeCommand.KillAsync(node, context, () => EngineAsync(context, "kill", container.Name)).ConfigureAwait(false);
        return Outcome($"{node.Name} is killed. Its data stays; 'start' starts it again.");
    }

    private async Task<CommandOutcome> PauseAsync(ExecuteCommandContext context)
    {
        var run = node.State.Run;
        await FreezeAsync(context).ConfigureAwait(false);
        States.NotePaused(node, run);
        return Outcome($"{node.Name} is paused until 'resume'.");
    }

    private async Task<CommandOutcome> ResumeAsync(ExecuteCommandContext context)
    {
        var run = node.State.Run;
        await ThawAsync(context).ConfigureAwait(false);
        // The control plane's earlier report of the pause would bring it back.
        var feed = ClusterParts.Of(context.Services, node.Cluster).Feed;
        await feed.WaitAsync(node, static report => report.IsPaused != true, context.CancellationToken).ConfigureAwait(false);
        States.NoteResumed(node, run);
        return Outcome($"{node.Name} runs again.");
    }

    private async Task<CommandOutcome> IsolateAsync(ExecuteCommandContext context)
    {
        var run = node.State.Run;
        await EngineAsync(context, "network", "disconnect", Network, container.Name).ConfigureAwait(false);
        await ConfirmAsync(context, Networks, names => !names.Contains(Network)).ConfigureAwait(false);
        States.NoteDisconnected(node, run, isDisconnected: true);
        return Outcome($"Nothing passes between {node.Name} and other nodes or clients until 'heal'.");
    }

    private async Task<CommandOutcome> HealAsync(ExecuteCommandContext context)
    {
        var run = node.State.Run;
        var address = node.Address[..node.Address.LastIndexOf(':')];
        await EngineAsync(context, "network", "connect", "--ip", address, Network, container.Name).ConfigureAwait(false);
        await ConfirmAsync(context, Networks, names => names.Contains(Network)).ConfigureAwait(false);
        States.NoteDisconnected(node, run, isDisconnected: false);
        return Outcome($"The network of {node.Name} works again.");
    }

    private CommandOutcome Outcome(string done) => new(done, KeyValuePair.Create("container", (JsonNode?)container.Name));

    /// <summary>
    /// On a busy machine the cgroup freezer doesn't always stop all threads within the engine's timeout. The engine then
    /// resumes the container.
    /// </summary>
    private async Task FreezeAsync(ExecuteCommandContext context)
    {
        for (var tries = 1; ; tries++)
        {
            try
            {
                await EngineAsync(context, "pause", container.Name).ConfigureAwait(false);
                await ConfirmAsync(context, State, static state => state is ["paused"]).ConfigureAwait(false);
                return;
            }
            catch (InvalidOperationException) when (tries < PauseTries)
            {
                await Task.Delay(BetweenPauses, context.CancellationToken).ConfigureAwait(false);
            }
        }
    }

    /// <summary>
    /// On a busy machine the kernel can thaw a paused container. The engine then refuses to resume it, because it already runs.
    /// </summary>
    private async Task ThawAsync(ExecuteCommandContext context)
    {
        try
        {
            await EngineAsync(context, "unpause", container.Name).ConfigureAwait(false);
        }
        catch (InvalidOperationException)
        {
            // The state tells.
        }

        await ConfirmAsync(context, State, static state => state is ["running"]).ConfigureAwait(false);
    }

    /// <summary>Asks the engine for the effect of a command.</summary>
    private async Task ConfirmAsync(ExecuteCommandContext context, string format, Func<string[], bool> isDone)
    {
        var answer = await container.Program.RunAsync(["inspect", "--format", format, container.Name], context.CancellationToken)
            .ConfigureAwait(false);
        if (!answer.IsGood || !isDone(answer.Output.Trim().Split(' ')))
            throw new InvalidOperationException($"the command had no effect; {container.Program.Name} shows: {answer.Reason}");
    }

    private async Task EngineAsync(ExecuteCommandContext context, params IEnumerable<string> arguments)
    {
        var answer = await container.Program.RunAsync(arguments, context.CancellationToken).ConfigureAwait(false);
        if (!answer.IsGood) throw new InvalidOperationException($"{container.Name}: {answer.Reason}");
    }
}
