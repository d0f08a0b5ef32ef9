using Microsoft.Extensions.Logging;
using RocketAspire.Broker.Clients;
using RocketAspire.Broker.Logs;
using RocketAspire.Broker.Settings;
using RocketAspire.Broker.Tables;
using RocketAspire.Broker.Writing;
using RocketAspire.Store;

namespace RocketAspire.Broker.Transactions;

/// <summary>
/// Runs a round of checks every transactionCheckInterval, while this node takes writes. <see cref="Start"/> and <see cref="StopAsync"/> may
/// follow each other as its role changes.
/// </summary>
/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-4.9.8/broker/src/main/java/org/apache/rocketmq/broker/transaction/TransactionalMessageCheckService.java
/// </remarks>
internal sealed class TransactionCheckService : IAsyncDisposable
{
    private readonly Lock _gate = new();
    private readonly TransactionCheckRound _round;
    private readonly MessageWriter _writer;
    private readonly LiveOptions _liveOptions;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private TaskCompletionSource _wake = new(TaskCreationOptions.RunContinuationsAsynchronously);

    // Completes after the next round; null while no caller waits for one.
    private TaskCompletionSource<bool>? _nextRound;
    private CancellationTokenSource? _stop;
    private Task _loop = Task.CompletedTask;

    public TransactionCheckService(
        MessageStore store,
        MessageWriter writer,
        ReplicatedTables tables,
        ProducerTable producers,
        LiveOptions liveOptions,
        TimeProvider time,
        ILogger logger
    )
    {
        _round = new(store, writer, tables, new ProducerCheck(producers, logger), liveOptions, time, logger);
        _writer = writer;
        _liveOptions = liveOptions;
        _time = time;
        _logger = logger;
    }

    public TransactionTable Table => _round.Table;

    public void Start()
    {
        lock (_gate)
        {
            if (_stop is not null) return;
            _round.Prepare();
            _stop = new CancellationTokenSource();
            var token = _stop.Token;
            _loop = Task.Run(() => RunAsync(token), CancellationToken.None);
        }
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

    /// <summary>Returns when no round runs any more; what was known of the log is forgotten.</summary>
    public async Task StopAsync()
    {
        CancellationTokenSource? stop;
        Task loop;
        lock (_gate)
        {
            stop = _stop;
            loop = _loop;
            _stop = null;
        }

        if (stop is null) return;
        await stop.CancelAsync().ConfigureAwait(false);
        await loop.ConfigureAwait(false);
        Table.Forget();
        stop.Dispose();
    }

    public async ValueTask DisposeAsync() => await StopAsync().ConfigureAwait(false);

    private async Task RunAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            try
            {
                await PauseAsync(cancellationToken).ConfigureAwait(false);
                var (awaited, checks) = (Interlocked.Exchange(ref _nextRound, null), _round.Checks);
                if (_writer.AcceptsWrites(out _)) await _round.RunAsync(cancellationToken).ConfigureAwait(false);
                awaited?.SetResult(_round.Checks > checks);
            }
            catch (OperationCanceledException)
            {
                return;
            }
            catch (Exception e) when (e is IOException or FormatException or ObjectDisposedException)
            {
                // The next round looks again.
                Log.BackgroundFailed(_logger, "Checking transactions", e.Message, e);
            }
        }
    }

    private async Task PauseAsync(CancellationToken cancellationToken)
    {
        await Volatile.Read(ref _wake).Task.WaitAsync(_liveOptions.Current.TransactionCheckInterval, _time, cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        cancellationToken.ThrowIfCancellationRequested();
        // Replaced before the round: a wake during it begins another one.
        if (_wake.Task.IsCompleted) Volatile.Write(ref _wake, new(TaskCreationOptions.RunContinuationsAsynchronously));
    }
}
