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
internal sealed class ReceiverStarter(IServiceProvider services, string name, object? key) : IHostedLifecycleService
{
    private readonly CancellationTokenSource _stop = new();
    private Task _firstAttempt = Task.CompletedTask;

    public async Task StartAsync(CancellationToken cancellationToken)
    {
        var receiver = services.GetRequiredKeyedService<RocketMQReceiver>(key);
        var running = services.GetRequiredService<RunningConsumers>();
        var logger = services.GetRequiredService<ILogger<RocketMQReceiver>>();
        var postponed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        running.SetJoining(name, receiver.Group, null);
        ClientScope.Current?.ExpectConsumer();
        var joined = JoinRetries.RunAsync(receiver.Group, AttemptAsync, Retries, receiver.Client.Time, logger, _stop.Token);
        _firstAttempt = Task.WhenAny(Failures.Observed(joined), postponed.Task).Unwrap();
        var timeout = receiver.Client.Connection.Options.RequestTimeout;
        await running.Starts.WaitAsync(_firstAttempt, timeout, cancellationToken).ConfigureAwait(false);
        // Without a host, the application starts its services itself and calls only this method.
        if (_firstAttempt.IsCompleted || services.GetService<IHostApplicationLifetime>() is null)
            await StartedAsync(cancellationToken).ConfigureAwait(false);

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

    public Task StartedAsync(CancellationToken cancellationToken) => _firstAttempt.WaitAsync(cancellationToken);

    public Task StopAsync(CancellationToken cancellationToken) => _stop.CancelAsync();

    public Task StartingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;
}
