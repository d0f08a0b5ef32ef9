using Microsoft.Extensions.Logging;
using RocketAspire.Broker.Logs;
using RocketAspire.Remoting;
using RocketAspire.Store;
using RocketAspire.Store.Devices;

namespace RocketAspire.Broker.Tables;

/// <summary>
/// Keeps a table's file in step: changes are counted, and a processor that must not answer before a change is on disk waits here.
/// </summary>
/// <remarks>Waiters are combined into one write, which covers every change made before it began.</remarks>
internal sealed class TableFile : ITableCommit, IDisposable
{
    private static readonly TimeSpan LogSyncTimeout = TimeSpan.FromSeconds(5);

    private readonly IReplicatedTable _table;
    private readonly ITableStorage _file;
    private readonly ILogger _logger;
    private readonly bool _isProgress;
    private readonly SemaphoreSlim _writing = new(1);
    private long _changes;

    // Changes that are on disk; only moved while _writing is held.
    private long _saved;

    /// <param name="directory">The store's <c>config/</c>.</param>
    /// <param name="isProgress">
    /// The table holds only progress. Its loss repeats or skips messages and nothing else, so the broker starts without it.
    /// </param>
    public TableFile(IReplicatedTable table, string directory, IStorageDevice device, ILogger logger, bool isProgress = false)
        : this(
            table, new SingleTableStorage(new(Path.Combine(directory, table.FileName), device) { IsMirrored = !isProgress }), logger,
            isProgress)
    {
    }

    internal TableFile(IReplicatedTable table, ITableStorage storage, ILogger logger, bool isProgress)
    {
        _isProgress = isProgress;
        _table = table;
        _file = storage;
        _logger = logger;
        _table.Changed += OnChanged;
    }

    public bool IsDirty => Volatile.Read(ref _saved) != Volatile.Read(ref _changes);

    /// <summary>The store whose messages the table's progress counts. Its log is synced before each write.</summary>
    internal MessageStore? Store { get; init; }

    /// <summary>Reads the newest intact copy into the table; a file that is not there leaves the table as it is.</summary>
    /// <exception cref="StoreException">No copy can be read, and the broker needs what it held.</exception>
    public async Task LoadAsync(CancellationToken cancellationToken)
    {
        // Reading repairs the copies and marks the table as changed, so a timer's write would use the same temporary files.
        using var turn = await SemaphoreTurn.TakeAsync(_writing, cancellationToken).ConfigureAwait(false);
        await ReadAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Returns when every change made so far is durable; at once when it already is.</summary>
    public ValueTask SaveAsync() => IsDirty ? new ValueTask(WriteAsync()) : ValueTask.CompletedTask;

    /// <summary>A master takes changes whenever it takes messages, so nothing is refused here.</summary>
    public Refusal? Begin(out long ticket)
    {
        ticket = 0;
        return null;
    }

    public ValueTask<Refusal?> CommitAsync(long ticket) => IsDirty ? SavedAsync() : ValueTask.FromResult<Refusal?>(null);

    /// <summary>As <see cref="SaveAsync"/>, but a failure is only logged: the next change or round tries again.</summary>
    public async Task TrySaveAsync()
    {
        try
        {
            await SaveAsync().ConfigureAwait(false);
        }
        catch (IOException e)
        {
            Log.TableNotSaved(_logger, _table.FileName, e.Message);
        }
    }

    public void Dispose()
    {
        _table.Changed -= OnChanged;
        _writing.Dispose();
    }

    /// <summary>As <see cref="SaveAsync"/>, but it also covers a change whose event has not been raised yet.</summary>
    internal Task WriteNowAsync()
    {
        OnChanged();
        return WriteAsync();
    }

    private async Task ReadAsync(CancellationToken cancellationToken)
    {
        var read = await _file.ReadAsync(
            StateFile.Text(content =>
            {
                _table.ReplaceFromJson(content);
                return _table;
            }),
            cancellationToken).ConfigureAwait(false);
        if (read.IsLost)
        {
            if (!_isProgress)
            {
                throw new StoreException(
                    $"config/{_table.FileName} can't be read: {read.Damage}; put a copy in its place, or delete it and its .bak to "
                        + "begin without it");
            }
            // The offsets have two files, and the damaged copy may be a .bak.
            var file = Path.GetFileName(read.Damaged[0].Path).Split('.')[0] + ".json";
            Log.ProgressLost(_logger, file, LostProgress.Describe(read.Damaged), read.Damage);
            return;
        }

        if (read.Value is null) return;
        if (read.Damaged.Count > 0) Log.CopyUsed(_logger, read.Source!, read.Damage);

        // What was just read needs no writing.
        Volatile.Write(ref _saved, Volatile.Read(ref _changes));
    }

    private async ValueTask<Refusal?> SavedAsync()
    {
        await WriteAsync().ConfigureAwait(false);
        return null;
    }

    private async Task WriteAsync()
    {
        var wanted = Volatile.Read(ref _changes);
        using var turn = await SemaphoreTurn.TakeAsync(_writing).ConfigureAwait(false);
        if (_saved >= wanted) return;
        var covered = Volatile.Read(ref _changes);
        var json = _table.ToJson();
        await SyncLogAsync().ConfigureAwait(false);
        await _file.WriteAsync(json).ConfigureAwait(false);
        Volatile.Write(ref _saved, covered);
    }

    /// <summary>After a power loss, progress that is ahead of the log would skip the messages that take the lost places.</summary>
    /// <remarks>When the sync fails or takes more than 5 s, the progress is saved anyway.</remarks>
    private async Task SyncLogAsync()
    {
        if (Store is null) return;
        try
        {
            await Store.WaitFlushedAsync(Store.MaxPhysicalOffset, LogSyncTimeout, CancellationToken.None).ConfigureAwait(false);
        }
        catch (StoreException)
        {
            // The store reports its failure. Consumers still read from a failed or stalled log, so their progress is saved.
        }
    }

    private void OnChanged() => Interlocked.Increment(ref _changes);
}
