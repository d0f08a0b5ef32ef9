using Microsoft.Extensions.Hosting;

namespace RocketAspire.Hosting.Workarounds;

/// <summary>Subscribes to events after Aspire's orchestrator has done so, and before it starts the first resource.</summary>
internal sealed class LateSubscriptions(Action subscribe) : IHostedLifecycleService
{
    public Task StartingAsync(CancellationToken cancellationToken) => Task.Run(subscribe, cancellationToken);

    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StartedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;
}
