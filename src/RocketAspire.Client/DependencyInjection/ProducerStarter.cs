using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace RocketAspire.Client.DependencyInjection;

/// <summary>
/// Creates a producer with its application instead of at its first use, so that a producer with a checker completes the transactions of an
/// earlier run. It runs after the other services have started, because the checker may need them.
/// </summary>
internal sealed class ProducerStarter(IServiceProvider services, string name, object? key) : LifecycleService
{
    /// <summary>Without a host, the application starts its services itself and calls only this method.</summary>
    public override Task StartAsync(CancellationToken cancellationToken) =>
        services.GetService<IHostApplicationLifetime>() is null ? StartedAsync(cancellationToken) : Task.CompletedTask;

    public override Task StartedAsync(CancellationToken cancellationToken)
    {
        try
        {
            services.GetRequiredKeyedService<RocketMQProducer>(key);
        }
        catch (Exception e) when (e != services.GetRequiredService<MemberConflicts>().Conflict)
        {
            // An application that never uses its producer needs no valid settings. The first use throws the exception again.
            Log.ProducerNotStarted(services.GetRequiredService<ILogger<RocketMQProducer>>(), name, e);
        }

        return Task.CompletedTask;
    }
}
