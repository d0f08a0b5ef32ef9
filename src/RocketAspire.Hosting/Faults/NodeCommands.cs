using System.Globalization;
using System.Text.Json.Nodes;
using Aspire.Hosting.ApplicationModel;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RocketAspire.Hosting.Readiness;
using RocketAspire.Platform;

namespace RocketAspire.Hosting.Faults;

/// <summary>
/// The fault commands of a node's resource. Users run them in the dashboard, and tests run them by name.
/// </summary>
internal sealed class NodeCommands
{
    private const int NoProcess = 0;

    private static readonly TimeSpan EndLimit = TimeSpan.FromSeconds(10);

    private readonly IRocketMQNode _node;

    // The id of the paused process. A restarted node has another id, so it isn't paused.
    private volatile int _paused = NoProcess;

    private NodeCommands(IRocketMQNode node) => _node = node;

    /// <summary>The commands that work on any process, ours or Apache's.</summary>
    public static void AddProcessCommandsTo(IResourceBuilder<IRocketMQNode> builder)
    {
        foreach (var command in new NodeCommands(builder.Resource).ProcessCommands()) command.AddTo(builder);
    }

    /// <param name="others">The other nodes of its group by their names as peers; none for a name server.</param>
    public static void AddTo(IResourceBuilder<IRocketMQNode> builder, IReadOnlyList<(string Node, string Peer)> others)
    {
        var node = new NodeCommands(builder.Resource);
        foreach (var command in node.ProcessCommands()) command.AddTo(builder);
        if (builder.Resource.IsNameServer) return;
        var faults = new BrokerFaultCommands(builder.Resource, others, s => IsRunning(s) && !node.IsPaused(s));
        foreach (var command in faults.All()) command.AddTo(builder);
    }

    private IEnumerable<NodeCommand> ProcessCommands()
    {
        yield return new NodeCommand(
            NodeCommand.Kill,
            "Kill",
            "Ends the process at once, as a crash does. Its data stays; Start brings it back.",
            KillAsync,
            IsRunning
        )
        {
            Confirmation = $"Kill {_node.Name}?",
        };
        yield return new NodeCommand(
            "pause",
            "Pause",
            "Stops the process where it is; its connections stay open and fall silent.",
            context => SignalAsync(context, SystemProcesses.Current.Pause, pauses: true),
            s => IsRunning(s) && !IsPaused(s)
        )
        {
            Confirmation = $"Pause {_node.Name}?",
        };
        yield return new NodeCommand(
            "resume",
            "Resume",
            "Lets a paused process go on.",
            context => SignalAsync(context, SystemProcesses.Current.Resume, pauses: false),
            s => IsRunning(s) && IsPaused(s)
        );
    }

    private async Task<CommandOutcome> KillAsync(ExecuteCommandContext context)
    {
        var notifications = context.Services.GetRequiredService<ResourceNotificationService>();
        var processId = ProcessIdOf(context, notifications);
        SystemProcesses.Current.Kill(processId);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(context.CancellationToken);
        limit.CancelAfter(EndLimit);
        // A user who kills a node starts it next, which works once Aspire has seen that it ended.
        await notifications
            .WaitForResourceAsync(_node.Name, e => !IsRunning(e.Snapshot) || ProcessIdOf(e.Snapshot) != processId, limit.Token)
            .ConfigureAwait(false);
        return Outcome($"{_node.Name} is killed. Its data stays; 'start' starts it again.", processId);
    }

    private async Task<CommandOutcome> SignalAsync(ExecuteCommandContext context, Action<int> send, bool pauses)
    {
        var notifications = context.Services.GetRequiredService<ResourceNotificationService>();
        var processId = ProcessIdOf(context, notifications);
        send(processId);
        _paused = pauses ? processId : NoProcess;
        if (pauses) context.Services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping.Register(() => Wake(processId));
        // Aspire computes the commands' states again after each update.
        await notifications.PublishUpdateAsync(_node, context.ResourceName, static s => s).ConfigureAwait(false);
        return Outcome(pauses ? $"{_node.Name} is paused until 'resume'." : $"{_node.Name} runs again.", processId);
    }

    private static CommandOutcome Outcome(string done, int processId) => new(done, KeyValuePair.Create("processId", (JsonNode?)processId));

    private static bool IsRunning(CustomResourceSnapshot snapshot) => NodeStates.IsRunning(snapshot);

    private static int ProcessIdOf(ExecuteCommandContext context, ResourceNotificationService notifications) =>
        notifications.TryGetCurrentState(context.ResourceName, out var current)
        && ProcessIdOf(current.Snapshot) is not NoProcess and var processId
            ? processId
            : throw new InvalidOperationException($"{context.ResourceName} publishes no process id");

    private static int ProcessIdOf(CustomResourceSnapshot snapshot) =>
        snapshot.Properties.FirstOrDefault(static p => p.Name == "executable.pid")?.Value is { } value
            ? Convert.ToInt32(value, CultureInfo.InvariantCulture)
            : NoProcess;

    /// <summary>A paused process can't end gracefully, and would hold its ports after the AppHost's end.</summary>
    private void Wake(int processId)
    {
        try
        {
            if (_paused == processId) SystemProcesses.Current.Resume(processId);
        }
        catch (InvalidOperationException)
        {
            // A command has killed it.
        }
    }

    private bool IsPaused(CustomResourceSnapshot snapshot) => _paused != NoProcess && ProcessIdOf(snapshot) == _paused;
}
