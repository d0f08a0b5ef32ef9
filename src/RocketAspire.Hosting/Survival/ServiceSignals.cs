using Aspire.Hosting.ApplicationModel;
using Microsoft.Extensions.Configuration;
using RocketAspire.Hosting.Engines.Containers;
using RocketAspire.Hosting.Workarounds;
using RocketAspire.Platform;

namespace RocketAspire.Hosting.Survival;

/// <summary>Freezes or kills one run of a service. Aspire's <c>stop</c> would let it send what waits in its memory.</summary>
internal sealed class ServiceSignals(ResourceEvent service, IConfiguration configuration)
{
    private const string ContainerIdProperty = "container.id";
    private const int PauseTries = 5;

    private List<int>? _processes;
    private List<int> _paused = [];

    public IResource Service => service.Resource;

    public string ReplicaId => service.ResourceId;

    private string? ContainerId =>
        service.Snapshot.Properties.FirstOrDefault(static one => one.Name == ContainerIdProperty)?.Value as string;

    private ContainerProgram Program => field ??= ContainerProgram.Find(ContainerNodes.RuntimeOf(configuration));

    public async Task PauseAsync()
    {
        if (ContainerId is null)
        {
            _paused = Processes();
            Signal(_paused, SystemProcesses.Current.Pause);
            return;
        }

        // On a busy machine, the cgroup freezer doesn't always succeed at once.
        for (var tries = 1; ; tries++)
        {
            var answer = await Program.RunAsync(["pause", ContainerId]).ConfigureAwait(false);
            if (answer.IsGood) return;
            if (tries == PauseTries) throw new InvalidOperationException($"'pause' of {Service.Name} failed: {answer.Reason}");
        }
    }

    /// <summary>Does nothing to a service that isn't frozen.</summary>
    public async Task ResumeAsync()
    {
        if (ContainerId is { } id) await Program.RunAsync(["unpause", id]).ConfigureAwait(false);
        else Signal(_paused, SystemProcesses.Current.Resume);
    }

    /// <remarks>Only Aspire's report of the end confirms it.</remarks>
    public async Task KillAsync()
    {
        if (ContainerId is { } id) await Program.RunAsync(["kill", id]).ConfigureAwait(false);
        // The service itself is usually the child of a launcher.
        else Signal([.. Enumerable.Reverse(Processes())], SystemProcesses.Current.Kill);
    }

    /// <summary>Empty for a container. Only the first call looks for them, which takes longer than a kill.</summary>
    public List<int> Processes()
    {
        if (ContainerId is not null) return [];
        var first = NodeProcessId.Of(service.Snapshot)
            ?? throw new InvalidOperationException($"Aspire reports no process id of {service.Resource.Name}");
        return _processes ??= SystemProcesses.Current.TreeOf(first);
    }

    private static void Signal(List<int> processes, Action<int> send)
    {
        foreach (var id in processes)
        {
            try
            {
                send(id);
            }
            catch (InvalidOperationException) when (!Lifetime.StartedProcess.Of(id).IsRunning)
            {
                // It has ended, for example with its parent.
            }
        }
    }
}
