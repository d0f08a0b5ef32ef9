using RocketAspire.Client;

namespace RocketAspire.Hosting.Workarounds;

/// <summary>Subscribes to events after Aspire's orchestrator has done so, and before it starts the first resource.</summary>
internal sealed class LateSubscriptions(Action subscribe) : LifecycleService
{
    public override Task StartingAsync(CancellationToken cancellationToken) => Task.Run(subscribe, cancellationToken);
}
