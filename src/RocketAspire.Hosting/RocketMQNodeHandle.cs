using Aspire.Hosting.ApplicationModel;
using RocketAspire.Hosting.Faults;
using RocketAspire.Hosting.Lifetime;
using RocketAspire.Hosting.Nodes;

namespace RocketAspire.Hosting;

/// <summary>
/// Controls one name server or broker of a running application. When a call returns, the resource's state and health already show its
/// effect.
/// </summary>
public sealed class RocketMQNodeHandle
{
    private readonly RocketMQClusterHandle _cluster;

    internal RocketMQNodeHandle(RocketMQClusterHandle cluster, IRocketMQNode resource) => (_cluster, Resource) = (cluster, resource);

    /// <summary>
    /// The node's Aspire resource. Its <see cref="IRocketMQNode.Faults"/> property injects disk, clock and network faults.
    /// </summary>
    public IRocketMQNode Resource { get; }

    /// <summary>The name of the node's resource, such as <c>broker-a-n1</c>.</summary>
    public string Name => Resource.Name;

    /// <summary>The address that clients connect to, as <c>ip:port</c>.</summary>
    public string Address => Resource.Address;

    /// <summary>Kills the node without a graceful shutdown, as a crash does. The node keeps its data.</summary>
    /// <exception cref="InvalidOperationException">The command failed, for example because the node isn't running.</exception>
    public Task KillAsync(CancellationToken cancellationToken = default) => RunAsync(NodeCommand.Kill, cancellationToken);

    /// <summary>
    /// Shuts the node down gracefully and waits until it has exited. It resumes a paused node first. The node keeps its data.
    /// </summary>
    /// <exception cref="InvalidOperationException">The stop command failed.</exception>
    /// <exception cref="TimeoutException">The node didn't exit within <see cref="RocketMQClusterHandle.WaitTimeout"/>.</exception>
    public async Task StopAsync(CancellationToken cancellationToken = default)
    {
        // A paused process can't end gracefully.
        if (State.IsPaused) await ResumeAsync(cancellationToken).ConfigureAwait(false);
        if (!IsStopped) await RunAsync(KnownResourceCommands.StopCommand, cancellationToken).ConfigureAwait(false);
        await _cluster.WaitAsync($"{Name} to end", [Resource], () => IsStopped, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>
    /// Starts a stopped node with its data and waits until its process runs. The node may become healthy only after other nodes have
    /// started.
    /// </summary>
    /// <exception cref="InvalidOperationException">The node can't start. The message gives the reason.</exception>
    /// <exception cref="TimeoutException">The node didn't run within <see cref="RocketMQClusterHandle.WaitTimeout"/>.</exception>
    public async Task StartAsync(CancellationToken cancellationToken = default)
    {
        // Aspire reports the end of a killed launcher only when its JVM has shut down, which takes seconds.
        if (HasEndedUnreported()) await WaitForEndAsync(State.Run, cancellationToken).ConfigureAwait(false);
        // Aspire would replace a node that is starting.
        if (IsStopped) await RunAsync(KnownResourceCommands.StartCommand, cancellationToken).ConfigureAwait(false);
        await _cluster.WaitAsync($"{Name} to run", [Resource], RunsOrIsRefused, cancellationToken).ConfigureAwait(false);
        if (State.Refusal is { } refusal) throw new InvalidOperationException($"{Name} can't start: {refusal}");

        bool RunsOrIsRefused() => State.IsRunning || State.Refusal is not null;
    }

    /// <summary>Freezes the node until <see cref="ResumeAsync"/>. Its connections stay open, but it answers nothing.</summary>
    /// <exception cref="InvalidOperationException">The command failed, for example because the node isn't running.</exception>
    public Task PauseAsync(CancellationToken cancellationToken = default) => RunAsync(NodeCommand.Pause, cancellationToken);

    /// <summary>Resumes a node that <see cref="PauseAsync"/> has frozen.</summary>
    /// <exception cref="InvalidOperationException">The command failed, for example because the node isn't running.</exception>
    public Task ResumeAsync(CancellationToken cancellationToken = default) => RunAsync(NodeCommand.Resume, cancellationToken);

    /// <summary>
    /// Partitions the node until <see cref="HealAsync"/>. An embedded broker loses contact with its group and the name servers, but clients
    /// still reach it. A container is disconnected from its network, so clients don't.
    /// </summary>
    /// <exception cref="InvalidOperationException">The engine can't isolate this node, or the command failed.</exception>
    public Task IsolateAsync(CancellationToken cancellationToken = default) => RunAsync(NodeCommand.Isolate, cancellationToken);

    /// <summary>Ends all network faults of the node.</summary>
    /// <exception cref="InvalidOperationException">The engine has no network faults for this node, or the command failed.</exception>
    public Task HealAsync(CancellationToken cancellationToken = default) => RunAsync(NodeCommand.Heal, cancellationToken);

    public override string ToString() => Name;

    internal NodeState State => _cluster.StateOf(Resource);

    private bool IsStopped => State is { HasEnded: true } or { Phase: NodePhase.NotStarted };

    private bool HasEndedUnreported()
    {
        var state = State;
        if (!state.IsRunning || state.Run.ProcessId is not { } processId) return false;
        return !StartedProcess.Of(processId).IsRunning;
    }

    private Task WaitForEndAsync(NodeRun run, CancellationToken cancellationToken) =>
        _cluster.WaitAsync($"{Name} to end", [Resource], () => State.HasEnded || State.Run != run, cancellationToken);

    /// <summary>
    /// Runs the command that the dashboard's button runs. The fault commands are in <see cref="ProcessCommands"/>,
    /// <see cref="BrokerFaultCommands"/> and <see cref="Engines.Containers.ContainerCommands"/>.
    /// </summary>
    private async Task RunAsync(string command, CancellationToken cancellationToken)
    {
        if (State.Phase == NodePhase.Unreported)
            throw new InvalidOperationException($"{Name} has not started: await the application's StartAsync first");
        var hasCommand = Resource.Annotations.OfType<ResourceCommandAnnotation>().Any(one => one.Name == command);
        var why = Resource.IsNameServer ? "as a name server of this engine" : "with this engine";
        if (!hasCommand) throw new InvalidOperationException($"{Name} has no command '{command}' {why}");
        var result = await _cluster.Commands.ExecuteCommandAsync(Name, command, cancellationToken).ConfigureAwait(false);
        cancellationToken.ThrowIfCancellationRequested();
        if (!result.Success) throw new InvalidOperationException($"'{command}' of {Name} failed: {result.Message}");
    }
}
