using System.Text.Json.Nodes;
using Aspire.Hosting.ApplicationModel;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RocketAspire.Hosting.Nodes;
using RocketAspire.Platform;

namespace RocketAspire.Hosting.Faults;

/// <summary>
/// The fault commands of a node's process, ours or Apache's. Users run them in the dashboard, and tests run them by name. Each one sends
/// a signal, and writes the effect to <see cref="NodeStates"/>. <see cref="NodeCommand"/> then waits until Aspire shows it.
/// </summary>
internal sealed class ProcessCommands(IRocketMQNode node)
{
    public IEnumerable<NodeCommand> All() => NodeCommand.OfRun(
        node,
        kill: new("Ends the process at once, as a crash does. Its data stays; Start brings it back.", KillAsync),
        pause: new("Stops the process where it is; its connections stay open and fall silent.", PauseAsync),
        resume: new("Lets a paused process go on.", ResumeAsync));

    private static CommandOutcome Outcome(string done, int processId) => new(done, KeyValuePair.Create("processId", (JsonNode?)processId));

    private Task<CommandOutcome> PauseAsync(ExecuteCommandContext context)
    {
        var run = node.State.Run;
        var processId = ProcessIdOf(run);
        SystemProcesses.Current.Pause(processId);
        node.Cluster.NodeStates.NotePaused(node, run);
        context.Services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping.Register(() => Wake(run));
        return Task.FromResult(Outcome($"{node.Name} is paused until 'resume'.", processId));
    }

    private Task<CommandOutcome> ResumeAsync(ExecuteCommandContext context)
    {
        var run = node.State.Run;
        var processId = ProcessIdOf(run);
        SystemProcesses.Current.Resume(processId);
        node.Cluster.NodeStates.NoteResumed(node, run);
        return Task.FromResult(Outcome($"{node.Name} runs again.", processId));
    }

    private async Task<CommandOutcome> KillAsync(ExecuteCommandContext context)
    {
        var processId = ProcessIdOf(node.State.Run);
        await NodeCommand.KillAsync(node, context, Kill).ConfigureAwait(false);
        return Outcome($"{node.Name} is killed. Its data stays; 'start' starts it again.", processId);

        Task Kill()
        {
            SystemProcesses.Current.Kill(processId);
            return Task.CompletedTask;
        }
    }

    private int ProcessIdOf(NodeRun run) => run.ProcessId ?? throw new InvalidOperationException($"{node.Name} publishes no process id");

    /// <summary>A paused process can't end gracefully, and would hold its ports after the AppHost's end.</summary>
    private void Wake(NodeRun run)
    {
        var state = node.State;
        var isStillPaused = state.Run == run && state.Pause == NodePause.ByCommand;
        if (!isStillPaused) return;
        try
        {
            SystemProcesses.Current.Resume(ProcessIdOf(run));
        }
        catch (InvalidOperationException)
        {
            // It has just been killed.
        }
    }
}
