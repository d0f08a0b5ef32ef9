using System.Diagnostics;
using System.Runtime.CompilerServices;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;

namespace RocketAspire.EntityFrameworkCore.Publishing;

/// <summary>
/// Follows contexts whose options lack the outbox's interceptors, such as those that a test makes with <c>new</c>. Interceptors can't be
/// added to a context that exists, so this passes EF's diagnostic events to them, from the context's first message on.
/// </summary>
internal sealed class UnconfiguredContexts : IObserver<DiagnosticListener>, IObserver<KeyValuePair<string, object?>>
{
    private static readonly SaveWatch Saves = new();
    private static readonly TransactionWatch Transactions = new();
    private static readonly RollbackWatch Rollbacks = new();
    private static readonly CommitCheck Commits = new();
    private static readonly ConditionalWeakTable<DbContext, DbContext> Watched = [];

    private static readonly Dictionary<string, Action<DbContextEventData>> Actions = new(
    [
        On<DbContextEventData>(CoreEventId.SaveChangesStarting.Name, static e => Saves.SavingChanges(e, default)),
        On<SaveChangesCompletedEventData>(CoreEventId.SaveChangesCompleted.Name, static e => Saves.SavedChanges(e, e.EntitiesSavedCount)),
        On<DbContextErrorEventData>(CoreEventId.SaveChangesFailed.Name, Saves.SaveChangesFailed),
        On<DbContextEventData>(CoreEventId.SaveChangesCanceled.Name, Saves.SaveChangesCanceled),
        On<ConcurrencyExceptionEventData>(
            CoreEventId.OptimisticConcurrencyException.Name, static e => Saves.ThrowingConcurrencyException(e, default)),
        On<DbContextEventData>(CoreEventId.ContextDisposed.Name, static e => PublishedRows.Of(e.Context)?.End()),
        On<TransactionEndEventData>(
            RelationalEventId.TransactionStarted.Name, static e => Transactions.TransactionStarted(null!, e, e.Transaction)),
        On<TransactionEventData>(RelationalEventId.TransactionUsed.Name, static e => Transactions.TransactionUsed(null!, e, e.Transaction)),
        On<TransactionEventData>(
            RelationalEventId.TransactionCommitting.Name, static e => Commits.TransactionCommitting(e.Transaction, e, default)),
        On<TransactionEndEventData>(
            RelationalEventId.TransactionCommitted.Name, static e => Transactions.TransactionCommitted(e.Transaction, e)),
        On<TransactionEndEventData>(
            RelationalEventId.TransactionRolledBack.Name, static e => Rollbacks.TransactionRolledBack(e.Transaction, e)),
        On<TransactionEventData>(
            RelationalEventId.CreatingTransactionSavepoint.Name, static e => Commits.CreatingSavepoint(e.Transaction, e, default)),
        On<TransactionEventData>(
            RelationalEventId.CreatedTransactionSavepoint.Name, static e => Transactions.CreatedSavepoint(e.Transaction, e)),
        On<TransactionEventData>(
            RelationalEventId.ReleasedTransactionSavepoint.Name, static e => Transactions.ReleasedSavepoint(e.Transaction, e)),
        On<TransactionEventData>(
            RelationalEventId.RolledBackToTransactionSavepoint.Name, static e => Rollbacks.RolledBackToSavepoint(e.Transaction, e)),
    ]);

    // It listens until the process ends.
    private static readonly Lazy<IDisposable> Subscription =
        new(static () => DiagnosticListener.AllListeners.Subscribe(new UnconfiguredContexts()));

    public static void Watch(DbContext db)
    {
        _ = Subscription.Value;
        Watched.TryAdd(db, db);
    }

    public void OnNext(DiagnosticListener value)
    {
        if (value.Name == DbLoggerCategory.Name) value.Subscribe(this, Actions.ContainsKey);
    }

    public void OnNext(KeyValuePair<string, object?> value)
    {
        if (value.Value is DbContextEventData { Context: { } db } data && Watched.TryGetValue(db, out _))
            Actions.GetValueOrDefault(value.Key)?.Invoke(data);
    }

    public void OnCompleted()
    {
    }

    public void OnError(Exception error)
    {
    }

    private static KeyValuePair<string, Action<DbContextEventData>> On<T>(string? name, Action<T> action)
        where T : DbContextEventData => new(name!, data => action((T)data));
}
