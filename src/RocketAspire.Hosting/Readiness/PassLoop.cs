using Aspire.Hosting.ApplicationModel;
using Microsoft.Extensions.DependencyInjection;
using RocketAspire.Platform;

namespace RocketAspire.Hosting.Readiness;

/// <summary>
/// Runs a pass after each change of a cluster's resources, and at least twice a second. One pass follows the other, so that an older
/// result never replaces a newer one. The loop logs a pass that fails, and goes on.
/// </summary>
/// <param name="name">The subject of the log line.</param>
internal sealed class PassLoop(IServiceProvider services, string name, Func<Task> pass)
{
    private static readonly TimeSpan LongestPause = TimeSpan.FromMilliseconds(500);

    private readonly WakeSignal _wake = new(TimeProvider.System);
    private readonly Lock _gate = new();
    private Task _last = Task.CompletedTask;

    public void Wake() => _wake.Set();

    /// <summary>Returns when a pass that begins after this call has ended.</summary>
    public Task PassAsync(CancellationToken cancellationToken)
    {
        lock (_gate) _last = _last.ContinueWith(_ => HostTask.TryAsync(services, name, pass), TaskScheduler.Default).Unwrap();
        return Volatile.Read(ref _last).WaitAsync(cancellationToken);
    }

    public void Start(RocketMQClusterResource cluster)
    {
        ClusterReadiness.Of(cluster).Changed += Wake;
        HostTask.Start(services, name, async stopping =>
        {
            await foreach (var e in services.GetRequiredService<ResourceNotificationService>().WatchAsync(stopping).ConfigureAwait(false))
                if (e.Resource == cluster || cluster.Nodes.Contains(e.Resource) || cluster.Declared.Contains(e.Resource)) Wake();
        });
        HostTask.Start(services, name, async stopping =>
        {
            while (true)
            {
                await _wake.WaitAsync(Beat.Next(LongestPause), stopping).ConfigureAwait(false);
                await PassAsync(stopping).ConfigureAwait(false);
            }
        });
    }
}
