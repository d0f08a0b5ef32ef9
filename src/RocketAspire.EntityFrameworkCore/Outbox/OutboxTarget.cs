using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using RocketAspire.Client;
using RocketAspire.Client.Common;
using RocketAspire.Client.Messages;
using RocketAspire.EntityFrameworkCore.Tables;

namespace RocketAspire.EntityFrameworkCore.Outbox;

/// <summary>The outbox of one context for one cluster: what its publishers, its relay and its health check share.</summary>
internal sealed class OutboxTarget
{
    private readonly IServiceProvider _services;

    // With a clock that stands still, the ids would repeat after 65,536 messages.
    private readonly UniqueKeyGenerator _ids = new(TimeProvider.System);
    private readonly TableOutboxStore _table;
    private readonly Lock _gate = new();
    private IOutboxStore? _chosen;
    private long _lastCommittedId;

    public OutboxTarget(IServiceProvider services, ContextSource contexts, string connection, string? key, RocketMQOutboxSettings settings)
    {
        (_services, Contexts, Connection, Key, Settings) = (services, contexts, connection, key, settings);
        Dates = services.GetService<TimeProvider>() ?? SystemClock.Current;
        Time = WaitClock.Of(Dates);
        Database = new(contexts, Time);
        _table = new TableOutboxStore(contexts, connection, Dates);
    }

    public ContextSource Contexts { get; }

    public RelayDatabase Database { get; }

    public string Connection { get; }

    /// <summary>The key of the producer; null: the application's default one.</summary>
    public string? Key { get; }

    public RocketMQOutboxSettings Settings { get; }

    /// <summary>The application's clock, for the times that it can see: when a message was published, and its age.</summary>
    /// <remarks>
    /// Polls, leases and retries use <c>WaitClock</c>: one test registers a fake clock only for its dates, and another advances it to reach
    /// a retry.
    /// </remarks>
    public TimeProvider Dates { get; }

    /// <summary>The clock for polls, leases and retries, which never stands still.</summary>
    public TimeProvider Time { get; }

    /// <summary>Whether it takes the messages for which no connection is named.</summary>
    public required bool IsDefault { get; init; }

    public required ILogger Logger { get; init; }

    public IOutboxStore Store => Volatile.Read(ref _chosen) ?? _table;

    /// <summary>Whether the relay may use the database. Only a test's database in memory forbids it.</summary>
    public bool UsesTables => Store == _table;

    /// <summary>The highest id of a row that this process has committed; 0: none.</summary>
    public long LastCommittedId => Volatile.Read(ref _lastCommittedId);

    public RelaySignal Signal { get; } = new();

    /// <summary>Created at its first use, because EF's tools create contexts without a connection string for RocketMQ.</summary>
    public IRocketMQProducer Producer => field ??= _services.GetRequiredKeyedService<IRocketMQProducer>(Key);

    /// <summary>The producer that sends; null: the application has replaced it, as a test does.</summary>
    public RocketMQProducer? Client => Producer as RocketMQProducer;

    public OutboxRow RowOf(RocketMQMessage message)
    {
        var intercepted = Client?.BeforeStoring(message) ?? message;
        MessageRules.CheckForProducer(intercepted, Client?.MaxMessageBytes ?? int.MaxValue);
        return OutboxCodec.Write(message, message.MessageId ?? _ids.Next(), Connection, Dates, intercepted);
    }

    /// <summary>Only the first context decides.</summary>
    public void ChooseStore(DbContext db)
    {
        if (Volatile.Read(ref _chosen) is not null) return;
        Interlocked.CompareExchange(ref _chosen, Providers.IsTestDatabase(db) ? new MemoryOutboxStore(Dates) : _table, null);
    }

    public void Committed(List<(long Id, OutboxRow Row)> rows)
    {
        var lastId = Store is MemoryOutboxStore memory
            ? memory.Add(rows.Select(static one => one.Row))
            : rows.Max(static one => one.Id);
        lock (_gate) _lastCommittedId = Math.Max(_lastCommittedId, lastId);
        Signal.Set();
    }

    /// <summary>Notes a row that was saved in a transaction whose commit EF may not see.</summary>
    public void MayCommit(long id)
    {
        if (!UsesTables)
        {
            Log.ForeignTransactionInMemory(Logger, this);
            return;
        }

        lock (_gate) _lastCommittedId = Math.Max(_lastCommittedId, id);
        Signal.Set();
    }

    public override string ToString() => $"the outbox of {Contexts.Name} for {Connection}";
}
