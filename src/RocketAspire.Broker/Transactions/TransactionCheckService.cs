using Microsoft.Extensions.Logging;
using RocketAspire.Broker.Clients;
using RocketAspire.Broker.Logs;
using RocketAspire.Broker.Settings;
using RocketAspire.Broker.Tables;
using RocketAspire.Broker.Writing;
using RocketAspire.Store;

namespace RocketAspire.Broker.Transactions;

/// <summary>Runs a round of checks every transactionCheckInterval, while this node takes writes.</summary>
/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-4.9.8/broker/src/main/java/org/apache/rocketmq/broker/transaction/TransactionalMessageCheckService.java
/// </remarks>
internal sealed class TransactionCheckService(
    MessageStore store, MessageWriter writer, ReplicatedTables tables, ProducerTable producers, LiveOptions liveOptions, TimeProvider time,
    ILogger logger) : IAsyncDisposable
{
    private readonly CancellationTokenSource _stop = new();
    private readonly TransactionCheckRound _round = new(store, writer, tables, new(producers, logger), liveOptions, time, logger);
    private TaskCompletionSource _wake = new(TaskCreationOptions.RunContinuationsAsynchronously);

    // Completes after the next round; null while no caller waits for one.
    private TaskCompletionSource<bool>? _nextRound;
    private Task _loop = Task.CompletedTask;

    public TransactionTable Table => _round.Table;

    public void Start()
    {
        _round.Prepare();
        _loop = Task.Run(() => RunAsync(_stop.Token), CancellationToken.None);
    }

    public void Wake() => Volatile.Read(ref _wake).TrySetResult();

    /// <summary>Runs a round, and says whether it asked a producer. It never completes when the service stops first.</summary>
    public Task<bool> StepAsync()
    {
        var fresh = new TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously);
        var next = Interlocked.CompareExchange(ref _nextRound, fresh, null) ?? fresh;
        Wake();
        return next.Task;
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync().ConfigureAwait(false);
        await _loop.ConfigureAwait(false);
        _stop.Dispose();
    }

    private async Task RunAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            try
            {
                await PauseAsync(cancellationToken).ConfigureAwait(false);
                var (awaited, checks) = (Interlocked.Exchange(ref _nextRound, null), _round.Checks);
                if (writer.AcceptsWrites(out _)) await _round.RunAsync(cancellationToken).ConfigureAwait(false);
                awaited?.SetResult(_round.Checks > checks);
            }
            catch (OperationCanceledException)
            {
                return;
            }
            catch (Exception e) when (e is IOException or FormatException or ObjectDisposedException)
            {
                // The next round looks again.
                Log.BackgroundFailed(logger, "Checking transactions", e.Message, e);
            }
        }
    }

    private async Task PauseAsync(CancellationToken cancellationToken)
    {
        await Volatile.Read(ref _wake).Task.WaitAsync(liveOptions.Current.TransactionCheckInterval, time, cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        cancellationToken.ThrowIfCancellationRequested();
        // Replaced before the round: a wake during it begins another one.
        if (_wake.Task.IsCompleted) Volatile.Write(ref _wake, new(TaskCreationOptions.RunContinuationsAsynchronously));
    }
}
