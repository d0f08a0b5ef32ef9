using Microsoft.Extensions.Logging;
using RocketAspire.Broker.Tables;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;
using RocketAspire.Store;

namespace RocketAspire.Broker.Replication;

/// <summary>
/// A master's part. It listens for slaves from the start, but a master that may have lost confirmed bytes (its store was
/// empty, or the machine stopped uncleanly) and that has slaves takes no write before it has heard them and copied back
/// what it lacks. A new group's master is released as soon as its equally empty slave has asked. A new SYNC_MASTER
/// without its slave therefore answers 14, not 11: it can't know that it is new. From then on a missing slave means 11.
/// </summary>
internal sealed class MasterReplication : IMasterSlaveReplication, IReplicatedWrites, IHaServerOwner
{
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(1);

    private readonly ReplicationOptions _options;
    private readonly MessageStore _store;
    private readonly ReplicationStateFile _state;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly SlaveAcks _acks;
    private readonly TableWatch _watch;
    private readonly MasterCatchUp _catchUp;
    private readonly HaServer _server;
    private readonly CancellationTokenSource _stopping = new();
    private ITimer? _uncleanGrace;
    private Task _opening = Task.CompletedTask;

    public MasterReplication(
        ReplicationOptions options, MessageStore store, IReadOnlyList<IReplicatedTable> tables, ReplicationStateFile state,
        Func<IReplicatedTable, bool> isUrgent, TimeProvider time, ILogger logger)
    {
        _options = options;
        _store = store;
        _state = state;
        _time = time;
        _logger = logger;
        _acks = new(options.AcksNeeded, options.HaSlaveFallbehindMaxBytes, options.SlaveTimeout, time)
        {
            WaitsForMissingSlave = options.WaitsForMissingSlave,
        };
        store.Retention.AddBound("a connected slave", () => _acks.NearestAck);
        _watch = new(tables, isUrgent, time);
        _server = new(store, options, _acks, this, time, logger);
        _catchUp = new(options, store, tables, state, _server, time, logger);
        var returned = options.WasDeletedAfter is { } wasDeleted && tables.OfType<ConsumerOffsetTable>().FirstOrDefault() is { } offsets
            && tables.OfType<SubscriptionGroupTable>().FirstOrDefault() is { } groups
            ? new ReturnedOffsets(offsets, groups, store, wasDeleted)
            : null;
        var requests = new CatchUpRequests(_catchUp);
        Processors =
        [
            Processor.Of(RequestCode.ReplicationHandshake, requests.HandshakeAsync),
            Processor.Of(RequestCode.ReplicationCopyBack, requests.CopyBackAsync),
            new TableWatchProcessor(_watch, store, () => _catchUp.IsOpen, time, returned),
        ];
    }

    public ReplicationRole Role => ReplicationRole.Master;

    public IReplicatedWrites Writes => this;

    public bool CoversDisk => false;

    public string? HaServerAddress => $"{_options.AdvertisedHaHost}:{_server.Port}";

    public bool WantsMaster => false;

    public IReadOnlyList<IRequestProcessor> Processors { get; }

    public async Task StartAsync(CancellationToken cancellationToken)
    {
        await _state.LoadAsync(_logger, cancellationToken).ConfigureAwait(false);
        _server.Listen();
        await _catchUp.StartAsync(cancellationToken).ConfigureAwait(false);
        _server.Accept();
        if (!_catchUp.IsOpen) _opening = RetryUntilOpenAsync();
        if (_options.AllowUncleanMaster)
            _uncleanGrace = _time.CreateTimer(_ => _ = OpenUncleanlyAsync(), null, _options.UncleanMasterGrace, Timeout.InfiniteTimeSpan);
    }

    public bool AcceptsWrites(out string reason)
    {
        reason = _catchUp.Reason;
        return _catchUp.IsOpen;
    }

    /// <inheritdoc cref="MasterCatchUp.WhyQueuesAreOutdated"/>
    public string? WhyQueuesAreOutdated() => _catchUp.WhyQueuesAreOutdated();

    public ValueTask<ReplicationAck> WaitReplicatedAsync(AppendResult appended, CancellationToken cancellationToken, bool onlyAnswers) =>
        _acks.WaitAsync(appended.EndOffset, cancellationToken, onlyAnswers);

    public HaRuntimeInfo HaStatus() => new() { MasterCommitLogMaxOffset = _store.MaxPhysicalOffset, Connections = _server.Status() };

    public void OnRegistered(string? masterAddress, string? haServerAddress)
    {
    }

    public async ValueTask DisposeAsync()
    {
        if (_uncleanGrace is not null) await _uncleanGrace.DisposeAsync().ConfigureAwait(false);
        _acks.Dispose();
        _watch.Dispose();
        await _stopping.CancelAsync().ConfigureAwait(false);
        await _catchUp.StopAsync().ConfigureAwait(false);
        await _opening.ConfigureAwait(false);
        await _server.DisposeAsync().ConfigureAwait(false);
        _catchUp.Dispose();
        _state.Dispose();
        _stopping.Dispose();
    }

    bool IHaServerOwner.IsOpen => _catchUp.IsOpen;

    async ValueTask IHaServerOwner.OnPlainSlaveAsync(long slaveId, long reportedOffset) =>
        await _catchUp.OnPlainSlaveAsync(slaveId, reportedOffset).ConfigureAwait(false);

    async ValueTask IHaServerOwner.OnSlaveStreamingAsync(long slaveId, CancellationToken cancellationToken)
    {
        if (slaveId > 0 && !_state.Current.KnownSlaves.Contains(slaveId))
        {
            await _state
                .UpdateAsync(state => state with { KnownSlaves = [.. state.KnownSlaves, slaveId] }, cancellationToken)
                .ConfigureAwait(false);
        }
    }

    /// <summary>A master that starts on a full disk begins its term when retention or an operator has made room.</summary>
    private async Task RetryUntilOpenAsync()
    {
        var (isOpen, told) = (false, "");
        while (!isOpen)
        {
            try
            {
                await Task.Delay(RetryInterval, _time, _stopping.Token).ConfigureAwait(false);
                isOpen = await _catchUp.RetryAsync().ConfigureAwait(false);
            }
            catch (OperationCanceledException)
            {
                return;
            }
            catch (IOException e)
            {
                if (e.Message != told) ReplicationLog.CannotOpen(_logger, told = e.Message);
            }
        }
    }

    private async Task OpenUncleanlyAsync()
    {
        try
        {
            await _catchUp.OpenUncleanlyAsync().ConfigureAwait(false);
        }
        catch (Exception e) when (e is OperationCanceledException or ObjectDisposedException or IOException)
        {
            ReplicationLog.CannotOpen(_logger, e.Message);
        }
    }
}
