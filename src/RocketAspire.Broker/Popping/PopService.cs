using RocketAspire.Broker.Filtering;
using RocketAspire.Broker.Replication;
using RocketAspire.Broker.Roles;
using RocketAspire.Broker.Settings;
using RocketAspire.Broker.Tables;
using RocketAspire.Broker.Writing;
using RocketAspire.Remoting;
using RocketAspire.Store;

namespace RocketAspire.Broker.Popping;

/// <summary>Popping as a whole: puts its parts together, starts and stops them.</summary>
internal sealed class PopService : IAsyncDisposable
{
    private readonly MessageStore _store;
    private readonly PopReadiness _readiness;
    private readonly ReviveLoop _reviveLoop;
    private readonly PopLedger _ledger;
    private readonly PopMetrics _metrics;
    private readonly TableFile _orderFile;
    private readonly ITimer _orderTimer;

    /// <param name="writer">Writes check points, acknowledgements and messages that are delivered again.</param>
    /// <param name="writes">Says whether this node takes writes: only then it hands messages out.</param>
    /// <param name="role">Null outside of DLedger groups.</param>
    /// <param name="filters">Not those of pulls, so that the expressions of pops don't evict theirs from the cache.</param>
    /// <param name="client">To ask name servers for the queues of a topic.</param>
    public PopService(
        BrokerContext context, ReplicatedTables tables, MessageWriter writer, IReplicatedWrites writes, IGroupRole? role,
        FilterFactory filters, RemotingClient client)
    {
        var (address, liveOptions, store, device, time, logger) = context;
        _store = store;
        Modes = new RequestModeTable(liveOptions);
        var folder = liveOptions.Current.ConfigDirectory;
        _orderFile = new TableFile(Orders, folder, device, logger, isProgress: true);
        ModeFile = new TableFile(Modes, folder, device, logger);
        var interval = liveOptions.Current.FlushConsumerOffsetInterval;
        _orderTimer = time.CreateTimer(
            _ =>
            {
                ForgetDeleted();
                _ = _orderFile.TrySaveAsync();
            },
            null, interval, interval);
        HeldPops = new PopHoldTable(time);
        HeldNotifications = new PopHoldTable(time);
        _metrics = new PopMetrics(address);
        var log = new ReviveLog(writer, _metrics, address, liveOptions, time);
        var replay = new ReviveReplay(log, writer.Deleted, store, tables.ConsumerOffsets, logger);
        var rules = liveOptions.Current.Rules;
        var imitation = new PopImitation(rules, time, logger);
        _ledger = new PopLedger(log, replay, _metrics, store, tables.ConsumerOffsets, address, imitation);
        RetryTopics = new PopRetryTopics(tables, liveOptions);
        _readiness = new PopReadiness(_ledger, RetryTopics, store, writes, role);
        var retries = new PopRetryWriter(RetryTopics, store, writer, _metrics, tables, liveOptions, address);
        var reviver = new PopReviver(_ledger, retries, store, writer, liveOptions, time, logger);
        _reviveLoop = new ReviveLoop(_readiness, _ledger, reviver, Orders, HeldPops, time, logger);
        TimedRecords = new TimedPopRecords(_ledger, _readiness, writer.Deleted, time, logger);
        Progress = new PopProgress(_ledger, Orders, liveOptions, time);
        Check = new PopCheck(tables.Topics, tables.Groups, _readiness, filters, liveOptions);
        Commit = new PopCommit(writes);
        Positions = new PopPositions(_ledger, tables.ConsumerOffsets, store, liveOptions);
        var queues = new PopQueueReader(_ledger, Orders, Positions, store, liveOptions, address, time);
        Reader = new PopReader(queues, RetryTopics, tables.Topics, tables.Groups, liveOptions, imitation, time);
        Offsets = new ReportedOffsets(tables.ConsumerOffsets, _ledger, _readiness, rules);
        Acks = new PopAcks(_ledger, Orders, HeldPops, tables.ConsumerOffsets, store, writer.Deleted, time)
        {
            IgnoresLostMessages = rules.LimitsOffsetsToLog,
        };
        tables.ConsumerOffsets.WasReset += Acks.OnReset;
        tables.ConsumerOffsets.Resetting += _readiness.Load;
        tables.ConsumerOffsets.GroupRemoved += ForgetGroup;
        // At once: after an offset in a new topic of that name, the deletion would look like a reset, which keeps invisible messages.
        if (rules.OffsetsIgnoreInvisibleMessages) tables.ConsumerOffsets.TopicRemoved += _readiness.CommitOffsets;
        // At once: messages in hand would block the ordered queues of a new topic of that name.
        tables.Topics.Changed += ForgetDeleted;
        Queues = new TopicQueues(client, tables.Topics, address, liveOptions, time);

        void ForgetDeleted()
        {
            // A slave may not know its master's topics and groups yet.
            if (!liveOptions.IsSlave)
                Orders.Clean((topic, group) => tables.Topics.Find(topic) is not null && tables.Groups.Peek(group) is not null);
        }
    }

    public PopProgress Progress { get; }

    public TimedPopRecords TimedRecords { get; }

    public ReportedOffsets Offsets { get; }

    public PopCheck Check { get; }

    public PopCommit Commit { get; }

    public PopReader Reader { get; }

    public PopRetryTopics RetryTopics { get; }

    public PopAcks Acks { get; }

    public PopPositions Positions { get; }

    public OrderInfoTable Orders { get; } = new();

    public PopHoldTable HeldPops { get; }

    public PopHoldTable HeldNotifications { get; }

    public TopicQueues Queues { get; }

    public RequestModeTable Modes { get; }

    public TableFile ModeFile { get; }

    /// <summary>Reads its two files; check points are read from the log when they are needed.</summary>
    public async Task LoadAsync(CancellationToken cancellationToken)
    {
        await _orderFile.LoadAsync(cancellationToken).ConfigureAwait(false);
        await ModeFile.LoadAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>
    /// Forgets ordered messages in hand that the log has lost, whose acknowledgements would count for the next messages. Check points
    /// need no such step: each stands behind its messages in the log, and is lost with them.
    /// </summary>
    /// <param name="ends">See <see cref="MessageStore.NextQueueOffsets"/>.</param>
    /// <exception cref="IOException">The change can't be saved, so the master must wait.</exception>
    public ValueTask LimitToLogAsync(IReadOnlyDictionary<(string Topic, int QueueId), long> ends)
    {
        Orders.ReleaseBeyond(ends);
        return _orderFile.SaveAsync();
    }

    public void Start()
    {
        _store.Arrived += HeldPops.OnArrived;
        _store.Arrived += HeldNotifications.OnArrived;
        _store.Retention.AddBound("popped messages", _ledger.NeedsFrom);
        _readiness.Start();
        _reviveLoop.Start();
    }

    /// <summary>Makes the messages visible again whose time is over.</summary>
    public Task ReviveAsync() => _reviveLoop.StepAsync();

    public void OnConnectionClosed(RemotingConnection connection)
    {
        HeldPops.RemoveConnection(connection);
        HeldNotifications.RemoveConnection(connection);
    }

    /// <summary>Runs before the deletion's answer, so that neither a late acknowledgement nor a replay brings the progress back.</summary>
    private void ForgetGroup(string group)
    {
        Orders.Clean((_, other) => other != group);
        _readiness.CommitOffsets();
    }

    public async ValueTask DisposeAsync()
    {
        _store.Arrived -= HeldPops.OnArrived;
        _store.Arrived -= HeldNotifications.OnArrived;
        await _reviveLoop.DisposeAsync().ConfigureAwait(false);
        _readiness.Stop();
        await HeldPops.DisposeAsync().ConfigureAwait(false);
        await HeldNotifications.DisposeAsync().ConfigureAwait(false);
        await _orderTimer.DisposeAsync().ConfigureAwait(false);
        await _orderFile.TrySaveAsync().ConfigureAwait(false);
        _orderFile.Dispose();
        ModeFile.Dispose();
        _metrics.Dispose();
    }
}
