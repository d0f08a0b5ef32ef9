using Microsoft.Extensions.Logging;
using RocketAspire.Broker.Tables;
using RocketAspire.Remoting;
using RocketAspire.Store;

namespace RocketAspire.Broker.Replication;

/// <summary>A slave's part: finds its master, agrees with it about the log, follows it, and starts over when it is lost.</summary>
internal sealed class SlaveReplication(
    ReplicationOptions options, MessageStore store, IReadOnlyList<IReplicatedTable> tables, ReplicationStateFile state,
    RemotingClient client, TimeProvider time, ILogger logger) : IMasterSlaveReplication, IReplicatedWrites
{
    private static readonly TimeSpan FirstRetry = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan LongestRetry = TimeSpan.FromSeconds(1);

    private readonly SlaveSession _session = new(options, store, tables, state, client, time, logger);
    private readonly CancellationTokenSource _stopping = new();
    private readonly Lock _lock = new();
    private MasterAddresses? _master = options.HaMasterAddress is { Length: > 0 } configured ? MasterAddresses.FromHa(configured) : null;
    private TaskCompletionSource _masterChanged = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private Task _following = Task.CompletedTask;

    public ReplicationRole Role => ReplicationRole.Slave;

    public IReplicatedWrites Writes => this;

    bool IReplicatedWrites.NeverAcceptsWrites => true;

    public bool CoversDisk => false;

    public string? HaServerAddress => null;

    public bool WantsMaster => Current().Master is null;

    public IReadOnlyList<IRequestProcessor> Processors => [];

    public async Task StartAsync(CancellationToken cancellationToken)
    {
        await state.LoadAsync(logger, cancellationToken).ConfigureAwait(false);
        _following = Task.Run(FollowAsync, cancellationToken);
    }

    public bool AcceptsWrites(out string reason)
    {
        reason = "this broker is a slave";
        return false;
    }

    public ValueTask<ReplicationAck> WaitReplicatedAsync(AppendResult appended, CancellationToken cancellationToken, bool onlyAnswers) =>
        new(ReplicationAck.Ok);

    public HaRuntimeInfo HaStatus() => new() { Client = _session.Status(Current().Master?.Ha) };

    public void OnRegistered(string? masterAddress, string? haServerAddress)
    {
        // When a name server knows no master because it is down, the slave keeps trying the last known address.
        if (MasterAddresses.From(masterAddress, haServerAddress) is not { } told || options.HaMasterAddress is { Length: > 0 }) return;
        lock (_lock)
        {
            if (_master == told) return;
            _master = told;
            _masterChanged.SetResult();
            _masterChanged = new(TaskCreationOptions.RunContinuationsAsynchronously);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync().ConfigureAwait(false);
        await _following.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        state.Dispose();
        _stopping.Dispose();
    }

    private async Task FollowAsync()
    {
        var retry = FirstRetry;
        while (!_stopping.IsCancellationRequested)
        {
            var (master, changed) = Current();
            if (master is null)
            {
                await changed.WaitAsync(_stopping.Token).ConfigureAwait(false);
                continue;
            }
            using var moved = CancellationTokenSource.CreateLinkedTokenSource(_stopping.Token);
            var outcome = await RunSessionAsync(master, changed, moved).ConfigureAwait(false);
            retry = outcome == SessionOutcome.Followed ? FirstRetry : retry;
            if (outcome != SessionOutcome.AskAgain)
            {
                await changed.WaitAsync(retry, time, _stopping.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                retry = retry * 2 < LongestRetry ? retry * 2 : LongestRetry;
            }
        }
    }

    private async Task<SessionOutcome> RunSessionAsync(MasterAddresses master, Task changed, CancellationTokenSource moved)
    {
        var running = _session.RunAsync(master, moved.Token);
        if (await Task.WhenAny(running, changed).ConfigureAwait(false) == changed) await moved.CancelAsync().ConfigureAwait(false);
        try
        {
            return await running.ConfigureAwait(false);
        }
        catch (OperationCanceledException)
        {
            return SessionOutcome.AskAgain;
        }
        catch (Exception e)
        {
            // The store is poisoned or full. This is logged each time and retried at the longest interval.
            ReplicationLog.MasterLost(logger, master.Remoting, e.Message);
            return SessionOutcome.Failed;
        }
    }

    private (MasterAddresses? Master, Task Changed) Current()
    {
        lock (_lock) return (_master, _masterChanged.Task);
    }
}

/// <summary>Where a slave's master listens, both as <c>ip:port</c>.</summary>
internal sealed record MasterAddresses(string Remoting, string Ha)
{
    /// <summary>
    /// From a name server's answer: what it doesn't say is one port further, as it is unless haListenPort was set. Null when it says
    /// nothing usable.
    /// </summary>
    public static MasterAddresses? From(string? masterAddress, string? haServerAddress) => (masterAddress, haServerAddress) switch
    {
        ({ Length: > 0 }, { Length: > 0 }) => new(masterAddress, haServerAddress),
        ({ Length: > 0 }, _) when Shift(masterAddress, 1) is { } ha => new(masterAddress, ha),
        (_, { Length: > 0 }) => FromHa(haServerAddress),
        _ => null,
    };

    public static MasterAddresses? FromHa(string haAddress) => Shift(haAddress, -1) is { } remoting ? new(remoting, haAddress) : null;

    private static string? Shift(string address, int by)
    {
        var colon = address.LastIndexOf(':');
        return colon > 0 && ushort.TryParse(address.AsSpan(colon + 1), out var port) && port + by is > 0 and <= ushort.MaxValue
            ? $"{address.AsSpan(0, colon)}:{port + by}"
            : null;
    }
}
