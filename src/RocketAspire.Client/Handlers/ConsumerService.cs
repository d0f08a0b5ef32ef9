using System.Runtime.ExceptionServices;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using RocketAspire.Client.Common;
using RocketAspire.Client.Consuming;
using RocketAspire.Client.DependencyInjection;
using RocketAspire.Client.Liveness;

namespace RocketAspire.Client.Handlers;

/// <summary>
/// Runs a consumer while its application runs. It waits for a cluster that isn't available yet, and finishes running deliveries before the
/// application stops. All consumers begin to stop together, although the host waits for one after the other.
/// </summary>
/// <param name="plan">Returns the member to run; null: the service of a later registration runs this one's handler.</param>
internal sealed class ConsumerService(
    Func<HostedMember?> plan, RunningConsumers running, ILogger<RocketMQConsumer> logger, TimeProvider time, bool isLast)
    : BackgroundService, IHostedLifecycleService
{
    // What the cluster lacks, as far as the first attempt to join shows.
    private readonly TaskCompletionSource<RocketMQNotSupportedException?> _firstAttempt =
        new(TaskCreationOptions.RunContinuationsAsynchronously);

    private HostedMember? _member;

    /// <exception cref="InvalidOperationException">A setting is missing or wrong, which stops the application's start.</exception>
    /// <exception cref="RocketMQNotSupportedException">The consumer pops, and the cluster doesn't offer that.</exception>
    public override async Task StartAsync(CancellationToken cancellationToken)
    {
        _member = plan();
        // Only a consumer that pops waits for its first attempt, so each other one keeps its place behind the earlier members.
        if (_member is not { Options.Pop: true }) await running.Starts.EndAsync(cancellationToken).ConfigureAwait(false);
        if (_member?.Options is not { } options) return;
        IgnoredOptions.CheckStart(options);
        running.Expect(options.Group);
        running.SetJoining(_member.ConnectionName, options.Group, null);
        ClientScope.Current?.ExpectConsumer();
        if (options.StartPaused) running.Pause(options.Group);
        await base.StartAsync(cancellationToken).ConfigureAwait(false);
        if (!options.Pop) return;
        await running.Starts.AddAsync(DemandPopAsync(), options.RequestTimeout, cancellationToken).ConfigureAwait(false);
        if (isLast) await running.Starts.EndAsync(cancellationToken).ConfigureAwait(false);

        async Task DemandPopAsync()
        {
            if (await _firstAttempt.Task.WaitAsync(cancellationToken).ConfigureAwait(false) is not { } unsupported) return;
            await StopAsync(cancellationToken).ConfigureAwait(false);
            ExceptionDispatchInfo.Throw(unsupported);
        }
    }

    public Task StoppingAsync(CancellationToken cancellationToken)
    {
        // The host's own call of StopAsync waits for the end.
        _ = StopAsync(cancellationToken);
        return Task.CompletedTask;
    }

    public Task StartingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StartedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        var (wanted, name) = (_member!.Options, _member.ConnectionName);
        try
        {
            var consumer = await JoinAsync(name, wanted, stoppingToken).ConfigureAwait(false);
            await using (consumer.ConfigureAwait(false))
            {
                running.Add(name, consumer);
                _firstAttempt.TrySetResult(null);
                try
                {
                    await Task.Delay(Timeout.InfiniteTimeSpan, time, stoppingToken).ConfigureAwait(false);
                }
                finally
                {
                    running.Remove(consumer);
                }
            }
        }
        catch (OperationCanceledException) when (stoppingToken.IsCancellationRequested)
        {
            // The application stops, and the consumer has been disposed.
        }
        finally
        {
            _firstAttempt.TrySetResult(null);
        }
    }

    private Task<RocketMQConsumer> JoinAsync(string name, RocketMQConsumerOptions wanted, CancellationToken cancellationToken)
    {
        return JoinRetries.RunAsync(wanted.Group, AttemptAsync, Retries, time, logger, cancellationToken);

        ValueTask<RocketMQConsumer> AttemptAsync() => _member!.StartAsync(running.IsPaused(wanted.Group), cancellationToken);

        bool Retries(Exception failure)
        {
            running.SetJoining(name, wanted.Group, failure);
            _firstAttempt.TrySetResult(failure as RocketMQNotSupportedException);
            return Failures.IsCluster(failure);
        }
    }
}
