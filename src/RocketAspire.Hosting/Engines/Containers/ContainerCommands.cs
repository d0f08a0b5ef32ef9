using System.Text.Json.Nodes;
using Aspire.Hosting.ApplicationModel;
using Microsoft.Extensions.DependencyInjection;
using RocketAspire.Hosting.Faults;
using RocketAspire.Hosting.Readiness;

namespace RocketAspire.Hosting.Engines.Containers;

/// <summary>A node's container, as its engine knows it.</summary>
/// <param name="Program">Docker or Podman.</param>
/// <param name="Network">The network on which it has its own address; null when its ports are reached in another way.</param>
internal sealed record NodeContainer(ContainerProgram Program, string Name, string? Network);

/// <summary>The fault commands of a container. Aspire provides start, stop and restart.</summary>
internal sealed class ContainerCommands
{
    private const int PauseTries = 5;
    private const string State = "{{.State.Status}}";
    private const string Networks = "{{range $name, $_ := .NetworkSettings.Networks}}{{$name}} {{end}}";

    private static readonly TimeSpan EndLimit = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan BetweenPauses = TimeSpan.FromMilliseconds(300);

    private readonly IRocketMQNode _node;
    private readonly NodeContainer _container;

    // The start time of the container that was paused or isolated. A restarted container has another, so its fault has ended.
    private DateTime? _paused;
    private DateTime? _isolated;

    private ContainerCommands(IRocketMQNode node, NodeContainer container)
    {
        _node = node;
        _container = container;
    }

    public static void AddTo(IResourceBuilder<IRocketMQNode> builder, NodeContainer container)
    {
        foreach (var command in new ContainerCommands(builder.Resource, container).All()) command.AddTo(builder);
    }

    /// <summary>Aspire also runs a disabled command when a program calls it.</summary>
    private string Network => _container.Network ?? throw new InvalidOperationException(
        $"{_node.Name} has no address of its own, so it can't leave its network; use 'pause', or --network bridge on Linux");

    private IEnumerable<NodeCommand> All()
    {
        yield return Command(
            NodeCommand.Kill,
            "Kill",
            "Ends the container at once, as a crash does. Its data stays; Start brings it back.",
            KillAsync,
            IsRunning
        ) with
        {
            Confirmation = $"Kill {_node.Name}?",
        };
        yield return Command(
            "pause",
            "Pause",
            "Stops the container's processes where they are; its connections stay open and fall silent.",
            async (context, started) =>
            {
                await PauseAsync(context).ConfigureAwait(false);
                _paused = started;
                return $"{_node.Name} is paused until 'resume'.";
            },
            s => IsRunning(s) && s.StartTimeStamp != _paused
        ) with
        {
            Confirmation = $"Pause {_node.Name}?",
        };
        yield return Command(
            "resume",
            "Resume",
            "Lets a paused container go on.",
            async (context, _) =>
            {
                await ResumeAsync(context).ConfigureAwait(false);
                _paused = null;
                return $"{_node.Name} runs again.";
            },
            s => IsRunning(s) && s.StartTimeStamp == _paused
        );
        foreach (var command in NetworkCommands()) yield return command;
    }

    private IEnumerable<NodeCommand> NetworkCommands()
    {
        var onHost = _container.Network is null ? "Not possible here: the container has no address of its own. " : "";
        yield return Command(
            "isolate",
            "Isolate",
            onHost + "Takes the container off its network: no node and no client reaches it, and it reaches none.",
            async (context, started) =>
            {
                await EngineAsync(context, "network", "disconnect", Network, _container.Name).ConfigureAwait(false);
                await ConfirmAsync(context, Networks, names => !names.Contains(_container.Network)).ConfigureAwait(false);
                _isolated = started;
                return $"Nothing passes between {_node.Name} and other nodes or clients until 'heal'.";
            },
            s => _container.Network is not null && IsRunning(s) && s.StartTimeStamp != _isolated
        ) with
        {
            Confirmation = $"Isolate {_node.Name}?",
        };
        yield return Command(
            "heal",
            "Heal",
            onHost + "Puts the container on its network again, under the same address.",
            async (context, _) =>
            {
                var address = _node.Address[.._node.Address.LastIndexOf(':')];
                await EngineAsync(context, "network", "connect", "--ip", address, Network, _container.Name)
                    .ConfigureAwait(false);
                await ConfirmAsync(context, Networks, names => names.Contains(_container.Network)).ConfigureAwait(false);
                _isolated = null;
                return $"The network of {_node.Name} works again.";
            },
            s => _container.Network is not null && IsRunning(s) && s.StartTimeStamp == _isolated
        );
    }

    /// <param name="name">The name that tools and tests use.</param>
    /// <param name="display">The label of its button.</param>
    /// <param name="run">Gets the container's start time, and returns one sentence about what it did.</param>
    /// <param name="isEnabled">Whether the command applies to a container in this state.</param>
    private NodeCommand Command(
        string name,
        string display,
        string description,
        Func<ExecuteCommandContext, DateTime?, Task<string>> run,
        Func<CustomResourceSnapshot, bool> isEnabled
    ) =>
        new(
            name,
            display,
            description,
            async context =>
            {
                var notifications = context.Services.GetRequiredService<ResourceNotificationService>();
                var started = notifications.TryGetCurrentState(context.ResourceName, out var current)
                    ? current.Snapshot.StartTimeStamp
                    : null;
                var done = await run(context, started).ConfigureAwait(false);
                // Aspire computes the commands' states again after each update.
                await notifications.PublishUpdateAsync(_node, context.ResourceName, static s => s).ConfigureAwait(false);
                return new CommandOutcome(done, KeyValuePair.Create("container", (JsonNode?)_container.Name));
            },
            isEnabled
        );

    private async Task<string> KillAsync(ExecuteCommandContext context, DateTime? started)
    {
        await EngineAsync(context, "kill", _container.Name).ConfigureAwait(false);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(context.CancellationToken);
        limit.CancelAfter(EndLimit);
        // A user who kills a node starts it next, which works once Aspire has seen that it ended.
        await context
            .Services.GetRequiredService<ResourceNotificationService>()
            .WaitForResourceAsync(_node.Name, e => !IsRunning(e.Snapshot) || e.Snapshot.StartTimeStamp != started, limit.Token)
            .ConfigureAwait(false);
        return $"{_node.Name} is killed. Its data stays; 'start' starts it again.";
    }

    /// <summary>
    /// On a busy machine the cgroup freezer doesn't always stop all threads within the engine's timeout. The engine then
    /// resumes the container.
    /// </summary>
    private async Task PauseAsync(ExecuteCommandContext context)
    {
        for (var tries = 1; ; tries++)
        {
            try
            {
                await EngineAsync(context, "pause", _container.Name).ConfigureAwait(false);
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
    private async Task ResumeAsync(ExecuteCommandContext context)
    {
        try
        {
            await EngineAsync(context, "unpause", _container.Name).ConfigureAwait(false);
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
        var answer = await _container.Program.RunAsync(["inspect", "--format", format, _container.Name], context.CancellationToken)
            .ConfigureAwait(false);
        if (!answer.IsGood || !isDone(answer.Output.Trim().Split(' ')))
            throw new InvalidOperationException($"the command had no effect; {_container.Program.Name} shows: {answer.Reason}");
    }

    private async Task EngineAsync(ExecuteCommandContext context, params IEnumerable<string> arguments)
    {
        var answer = await _container.Program.RunAsync(arguments, context.CancellationToken).ConfigureAwait(false);
        if (!answer.IsGood) throw new InvalidOperationException($"{_container.Name}: {answer.Reason}");
    }

    private static bool IsRunning(CustomResourceSnapshot snapshot) => NodeStates.IsRunning(snapshot);
}
