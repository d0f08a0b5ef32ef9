using System.Diagnostics;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;

namespace RocketAspire.EntityFrameworkCore.Publishing;

/// <summary>
/// Reports the results of saves and transactions. EF raises its diagnostic events before it calls any interceptor, so the outbox knows a
/// result before the application reacts to it with a message, a save or an exception.
/// </summary>
internal sealed class ContextEvents : IObserver<DiagnosticListener>, IObserver<KeyValuePair<string, object?>>
{
    private static readonly LastCheck Check = new();

    private static readonly Dictionary<string, Action<WatchedContext, DbContextEventData>> Results = new()
    {
        [CoreEventId.SaveChangesCompleted.Name!] = static (db, e) => db.Saved(((SaveChangesCompletedEventData)e).EntitiesSavedCount),
        [CoreEventId.SaveChangesFailed.Name!] = static (db, _) => db.SaveFailed(isConflict: false),
        [CoreEventId.SaveChangesCanceled.Name!] = static (db, _) => db.SaveFailed(isConflict: false),
        [CoreEventId.OptimisticConcurrencyException.Name!] = static (db, _) => db.SaveFailed(isConflict: true),
        [CoreEventId.ContextDisposed.Name!] = static (db, _) => db.End(),
        [RelationalEventId.TransactionStarted.Name!] = static (db, e) => db.Enter(IdOf(e)),
        [RelationalEventId.TransactionUsed.Name!] = static (db, e) => db.Enter(IdOf(e))?.IsForeign = true,
        [RelationalEventId.TransactionCommitted.Name!] = static (db, e) => db.TransactionEnded(IdOf(e), isCommitted: true),
        [RelationalEventId.TransactionRolledBack.Name!] = static (db, e) => db.TransactionEnded(IdOf(e), isCommitted: false),
        [RelationalEventId.TransactionDisposed.Name!] = static (db, e) => db.TransactionDisposed(IdOf(e), isRollback: false),
        [RelationalEventId.CreatedTransactionSavepoint.Name!] = static (db, _) => db.CreatedSavepoint(),
        [RelationalEventId.ReleasedTransactionSavepoint.Name!] = static (db, _) => db.ReleasedSavepoint(),
        [RelationalEventId.RolledBackToTransactionSavepoint.Name!] = static (db, _) => db.RolledBackToSavepoint(),
    };

    // These replace the interceptor in a context whose options lack it, such as one that a test makes with new.
    private static readonly Dictionary<string, Action<WatchedContext, DbContextEventData>> Checks = new()
    {
        [CoreEventId.SaveChangesStarting.Name!] = static (db, _) => db.Saving(),
        [CoreEventId.SaveChangesFailed.Name!] = static (_, e) => Check.SaveChangesFailed((DbContextErrorEventData)e),
        [RelationalEventId.TransactionCommitting.Name!] = static (db, _) => LastCheck.Save(db.SavesBeforeCommit()),
        [RelationalEventId.CreatingTransactionSavepoint.Name!] = static (db, _) => LastCheck.Save(db.SavesBeforeSavepoint()),
    };

    // It listens until the process ends.
    private static readonly Lazy<IDisposable> Subscription =
        new(static () => DiagnosticListener.AllListeners.Subscribe(new ContextEvents()));

    public static void Listen() => _ = Subscription.Value;

    public void OnNext(DiagnosticListener value)
    {
        if (value.Name == DbLoggerCategory.Name) value.Subscribe(this, static key => Results.ContainsKey(key) || Checks.ContainsKey(key));
    }

    public void OnNext(KeyValuePair<string, object?> value)
    {
        if (value.Value is not DbContextEventData { Context: { } db } data) return;
        TriedChanges.Follow(data.EventId, db);
        if (data is TransactionEventData transaction) SharedTransactions.Follow(transaction, db);
        var begins = data.EventId == RelationalEventId.TransactionUsed && OutboxExtension.Of(db) is not null;
        if ((begins ? WatchedContext.Of(db) : WatchedContext.Find(db)) is not { } watched) return;
        Results.GetValueOrDefault(value.Key)?.Invoke(watched, data);
        if (!watched.HasInterceptor) Checks.GetValueOrDefault(value.Key)?.Invoke(watched, data);
    }

    public void OnCompleted()
    {
    }

    public void OnError(Exception error)
    {
    }

    private static Guid IdOf(DbContextEventData data) => ((TransactionEventData)data).TransactionId;
}
