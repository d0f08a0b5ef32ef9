using Microsoft.Extensions.Logging;
using RocketAspire.Broker.Logs;
using RocketAspire.Broker.Replication;
using RocketAspire.Broker.Settings;
using RocketAspire.Broker.Tables;
using RocketAspire.Protocol.Messages;
using RocketAspire.Remoting;
using RocketAspire.Store;
using RocketAspire.Store.Devices;

namespace RocketAspire.Broker.Raft.Metadata;

/// <param name="CommitTimeout">After so long without a majority a change is answered as uncertain.</param>
/// <param name="SaveInterval">How often changed tables are saved; what was committed since is read from the log again.</param>
/// <param name="MaxRecordBytes">Most that the body of one record of the internal topic takes.</param>
internal sealed record MetadataOptions(string ConfigDirectory, TimeSpan CommitTimeout, TimeSpan SaveInterval, int MaxRecordBytes)
{
    private const int MostRecordBytes = 256 * 1024;

    /// <inheritdoc cref="MetadataTables.SelfId"/>
    internal string SelfId { get; init; } = "";

    /// <inheritdoc cref="BrokerOptions.EnableLmq"/>
    internal bool EnableLmq { get; init; }

    /// <inheritdoc cref="ReleaseRules.UsesOneOffsetFile"/>
    internal bool UsesOneOffsetFile { get; init; }

    public static MetadataOptions From(BrokerOptions options) => new(
        options.ConfigDirectory, options.SlaveTimeout, options.FlushConsumerOffsetInterval,
        (int)Math.Min(MostRecordBytes, Math.Min(options.Store.MaxMessageSizeBytes, options.Store.CommitLogFileSizeBytes / 4)))
    {
        SelfId = options.Raft?.Self.Id ?? "",
        EnableLmq = options.EnableLmq,
        UsesOneOffsetFile = options.Rules.UsesOneOffsetFile,
    };
}

/// <summary>
/// Topics, groups and offsets of a DLedger group. They are records of an internal topic, applied when committed. The tables on disk are a
/// projection of the log: they may lag behind it, but never diverge from it.
/// </summary>
internal sealed class GroupMetadata : IRaftTables, IAsyncDisposable
{
    private readonly MessageStore _store;
    private readonly MetadataTables _tables;
    private readonly MetadataProjection _projection;
    private readonly MetadataApplier _applier;
    private readonly MetadataLog _log;
    private readonly ILogger _logger;
    private readonly ITimer _saveTimer;
    private readonly SemaphoreSlim _saving = new(1);
    private readonly Lock _roleGate = new();

    // Tables from before this node joined the group, which the first leader imports. Guarded by _roleGate, as is the newest ended term.
    private IReadOnlyList<TableCopy> _before;
    private int _endedTerm;

    // As of the last save: the queue offset of the first record that a restart would read, and how far the tables covered the log.
    private long _savedNext;
    private long _savedTo;

    private GroupMetadata(
        MetadataOptions options,
        MessageStore store,
        MetadataTables tables,
        MetadataProjection projection,
        IReadOnlyList<TableCopy> before,
        TimeProvider time,
        ILogger logger
    )
    {
        _store = store;
        _tables = tables;
        _projection = projection;
        _before = before;
        _logger = logger;
        (_savedNext, _savedTo) = (tables.Next, tables.CoveredTo);
        _log = new MetadataLog(store, tables, options.MaxRecordBytes, options.CommitTimeout, time, logger);
        _applier = new MetadataApplier(store, tables, _log.OnApplied, time, logger);
        _saveTimer = time.CreateTimer(state => _ = SaveChangedAsync(), null, options.SaveInterval, options.SaveInterval);
    }

    public TableCommits Commits => _log.Commits;

    /// <summary>The committed tables, which the broker registers with the name servers.</summary>
    public ReplicatedTables Committed => _tables.Committed;

    /// <inheritdoc cref="MetadataTables.StoreAtFollower"/>
    internal bool StoreAtFollower(TableDelta delta) => _tables.StoreAtFollower(delta);

    /// <summary>
    /// Why records can't be applied, in one line; otherwise null. A node with a problem can't lead, and one that lacks records needs a
    /// base.
    /// </summary>
    public string? Problem => _applier.Problem;

    /// <summary>Log files that lie wholly before this physical offset may go: what they hold of the tables is saved.</summary>
    public long OldestNeededOffset
    {
        get
        {
            // Read before the queue's end: what is dispatched meanwhile may be needed.
            var dispatched = _store.DispatchedOffset;
            var next = Volatile.Read(ref _savedNext);
            if (_store.QueueBounds(TopicNames.Metadata, 0).Max <= next) return dispatched;
            return _store.Retention.PhysicalOffsetOf(TopicNames.Metadata, 0, next) is >= 0 and var offset ? offset : 0;
        }
    }

    /// <summary>Loads what was saved, and follows the log from there. The live tables are closed until <see cref="Lead"/>.</summary>
    /// <param name="store">Opened and recovered, with manual confirmation. It is disposed after this object.</param>
    /// <param name="live">The tables that the broker works with, in their initial state.</param>
    /// <param name="committed">A second set of the same tables, in their initial state.</param>
    /// <exception cref="StoreException">The saved tables are of another format.</exception>
    public static async Task<GroupMetadata> OpenAsync(
        MetadataOptions options, MessageStore store, ReplicatedTables live, ReplicatedTables committed, IStorageDevice device,
        TimeProvider time, ILoggerFactory loggerFactory, CancellationToken cancellationToken)
    {
        var logger = loggerFactory.CreateLogger("RocketAspire.Broker.Raft.Metadata");
        device.CreateDirectory(options.ConfigDirectory);
        var projection = new MetadataProjection(options, [.. live.All.Select(static table => table.FileName)], device, logger);
        var saved = await projection.LoadAsync(cancellationToken).ConfigureAwait(false);
        if (saved is not null && store.MaxPhysicalOffset == 0)
        {
            // The log is gone. The group will send it again, with everything that belongs in the tables.
            projection.Forget();
            saved = null;
        }

        IReadOnlyList<TableCopy> before = saved is null ? await projection.LoadTablesAsync(cancellationToken).ConfigureAwait(false) : [];
        var isLost =
            saved is null && before.Count == 0 && store.MinPhysicalOffset > 0 && store.QueueBounds(TopicNames.Metadata, 0).Max == 0;

        // Offsets of a log that is gone mean nothing in this one.
        if (store.MaxPhysicalOffset == 0)
            before = [.. before.Where(copy => copy.Name == live.Topics.FileName || copy.Name == live.Groups.FileName)];
        var tables = new MetadataTables(live, committed) { IsIncomplete = isLost, SelfId = options.SelfId };
        tables.OffsetsMissed += leader => ReleaseLog.OffsetsNotCopied(logger, leader);
        try
        {
            if (saved is not null) tables.Load(saved);
        }
        catch (FormatException e)
        {
            throw new StoreException($"config/{MetadataProjection.FileName} can't be read: {e.Message}", e);
        }

        var metadata = new GroupMetadata(options, store, tables, projection, before, time, logger);
        store.Retention.AddBound("topics, groups and offsets that are not saved", () => metadata.OldestNeededOffset);
        metadata._applier.Start();
        return metadata;
    }

    /// <summary>
    /// Completes when everything before the physical offset is committed and in the tables: what a new leader waits for up to its own
    /// term's marker.
    /// </summary>
    /// <exception cref="StoreException">The records can't be read here: see <see cref="Problem"/>.</exception>
    public ValueTask WaitAppliedAsync(long physicalOffset, CancellationToken cancellationToken = default) =>
        _applier.WaitAppliedAsync(physicalOffset, cancellationToken);

    /// <summary>
    /// This node serves as the leader of the term: its tables take changes. Everything up to its marker has been applied. Does nothing when
    /// the term has ended already.
    /// </summary>
    public void Lead(int term)
    {
        lock (_roleGate)
        {
            if (term <= _endedTerm) return;
            _tables.Lead();
            BringIn();
            _log.Open();
        }
    }

    /// <summary>
    /// Ends leadership of the term: refuses changes, rolls back uncommitted ones, and fails their callers. Does nothing on a node that
    /// wasn't leader.
    /// </summary>
    public void Follow(int term)
    {
        lock (_roleGate)
        {
            _endedTerm = Math.Max(_endedTerm, term);
            _log.Close();
        }
    }

    /// <summary>Commits the delayed offsets before a leadership transfer. Returns when they are committed, or can't be.</summary>
    public async Task FlushAsync()
    {
        foreach (var commit in (ITableCommit[])[Commits.ConsumerOffsets, Commits.DelayOffsets])
        {
            if (commit.Begin(out var ticket) is null) await commit.CommitAsync(ticket).ConfigureAwait(false);
        }
    }

    /// <summary>The committed tables with their position, for a node that begins anew.</summary>
    public ReadOnlyMemory<byte> Export() => _tables.Snapshot().Encode();

    /// <summary>
    /// Durably installs what another node exported. The caller resets the log afterwards: tables ahead of their log are complete, while a
    /// new log without its tables is not.
    /// </summary>
    /// <exception cref="FormatException">Damaged, or of another format.</exception>
    /// <exception cref="IOException">Not durable; may be tried again.</exception>
    public async Task ImportAsync(ReadOnlyMemory<byte> exported)
    {
        _tables.Install(MetadataSnapshot.Decode(exported.Span));
        lock (_roleGate) _before = [];
        await SaveAppliedAsync().ConfigureAwait(false);
        _applier.Wake();
    }

    void IRaftTables.Import(ReadOnlyMemory<byte> tables) => ImportAsync(tables).GetAwaiter().GetResult();

    public async ValueTask DisposeAsync()
    {
        await _saveTimer.DisposeAsync().ConfigureAwait(false);
        _log.Dispose();
        await _applier.DisposeAsync().ConfigureAwait(false);
        await SaveChangedAsync().ConfigureAwait(false);
    }

    internal async Task SaveAppliedAsync()
    {
        using var turn = await SemaphoreTurn.TakeAsync(_saving).ConfigureAwait(false);
        var snapshot = _tables.TakeUnsaved(out var changed);
        if (changed.Count == 0 && snapshot.Next == _savedNext && snapshot.CoveredTo == _savedTo) return;
        try
        {
            await _projection.WriteAsync(snapshot, changed).ConfigureAwait(false);
        }
        catch (IOException)
        {
            _tables.PutBackUnsaved(changed);
            throw;
        }

        Volatile.Write(ref _savedNext, snapshot.Next);
        _savedTo = snapshot.CoveredTo;
    }

    private async Task SaveChangedAsync()
    {
        try
        {
            if (_tables.HasUnsaved) await SaveAppliedAsync().ConfigureAwait(false);
        }
        catch (IOException e)
        {
            MetadataEvents.NotSaved(_logger, MetadataProjection.FileName, e.Message);
        }
    }

    /// <summary>Appends records for the entries that this leader's tables have and the log lacks.</summary>
    private void BringIn()
    {
        var max = _store.QueueBounds(TopicNames.Metadata, 0).Max;
        if (_tables.Next > max)
        {
            MetadataEvents.AheadOfLog(_logger, max, _tables.Next);
            _tables.GoOnAt(max, _store.DispatchedOffset);
            NoteAll();
        }

        if (max == 0 && _before.Count > 0)
        {
            MetadataEvents.Adopted(_logger);
            foreach (var copy in _before) _tables.Live.All.First(table => table.FileName == copy.Name).ReplaceFromJson(copy.Content.Span);
            NoteAll();
        }

        // The followers may lack offsets of an earlier term, and get them unless a consumer pulls first.
        if (_tables.Live.ConsumerOffsets.Copies.StopAfterPull) _tables.Live.ConsumerOffsets.Note();
        _before = [];
    }

    private void NoteAll()
    {
        foreach (var table in _tables.Live.All) table.Note();
    }
}
