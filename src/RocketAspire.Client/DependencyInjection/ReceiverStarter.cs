using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using RocketAspire.Client.Common;
using RocketAspire.Client.Liveness;

namespace RocketAspire.Client.DependencyInjection;

/// <summary>
/// Lets a receiver join its group when the application starts, which fails on a cluster without pop. While the cluster is away, the
/// application starts, and the receiver joins in the background, because an application that isn't ready may never use it.
/// Services that stop later may still settle messages, so the container disposes the receiver.
/// </summary>
internal sealed class ReceiverStarter(IServiceProvider services, string name, object? key, bool isLast) : IHostedService
{
    private readonly CancellationTokenSource _stop = new();

    public async Task StartAsync(CancellationToken cancellationToken)
    {
        var receiver = services.GetRequiredKeyedService<RocketMQReceiver>(key);
        var running = services.GetRequiredService<RunningConsumers>();
        var logger = services.GetRequiredService<ILogger<RocketMQReceiver>>();
        var postponed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        running.SetJoining(name, receiver.Group, null);
        ClientScope.Current?.ExpectConsumer();
        var joined = JoinRetries.RunAsync(receiver.Group, AttemptAsync, Retries, receiver.Client.Time, logger, _stop.Token);
        var attempt = Task.WhenAny(Failures.Observed(joined), postponed.Task).Unwrap();
        await running.Starts.AddAsync(attempt, receiver.Client.Connection.Options.RequestTimeout, cancellationToken).ConfigureAwait(false);
        if (isLast) await running.Starts.EndAsync(cancellationToken).ConfigureAwait(false);

        async ValueTask<RocketMQReceiver> AttemptAsync()
        {
            await receiver.JoinAsync(_stop.Token).ConfigureAwait(false);
            running.Add(name, receiver);
            return receiver;
        }

        bool Retries(Exception failure)
        {
            running.SetJoining(name, receiver.Group, failure);
            if (!Failures.IsCluster(failure) || (failure is RocketMQNotSupportedException && !postponed.Task.IsCompleted)) return false;
            postponed.TrySetResult();
            return true;
        }
    }

    public Task StopAsync(CancellationToken cancellationToken) => _stop.CancelAsync();
}
