using System.Data;
using System.Data.Common;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Storage;
using RocketAspire.EntityFrameworkCore.Tables;

namespace RocketAspire.EntityFrameworkCore.Publishing;

/// <summary>
/// Rolls back explicitly when it is disposed with unsaved messages. The provider refuses that if the application has committed its
/// transaction directly, which no event of EF reveals.
/// </summary>
/// <remarks>EF's event follows the disposal, when a rollback and a direct commit look the same.</remarks>
internal sealed class GuardedTransaction(
    RelationalTransaction inner, IRelationalConnection connection, IDiagnosticsLogger<DbLoggerCategory.Database.Transaction> logger,
    ISqlGenerationHelper sql)
    : RelationalTransaction(connection, inner.GetDbTransaction(), inner.TransactionId, logger, transactionOwned: false, sql)
{
    // EF's events don't name the savepoint of a rollback.
    private readonly Dictionary<string, long> _savepointSteps = [];

    public override bool SupportsSavepoints => inner.SupportsSavepoints;

    private WatchedContext? Watched => WatchedContext.Find(Connection.Context);

    public override void Commit() => inner.Commit();

    public override Task CommitAsync(CancellationToken cancellationToken = default) => inner.CommitAsync(cancellationToken);

    public override void Rollback() => inner.Rollback();

    public override Task RollbackAsync(CancellationToken cancellationToken = default) => inner.RollbackAsync(cancellationToken);

    public override void CreateSavepoint(string name)
    {
        inner.CreateSavepoint(name);
        _savepointSteps[name] = Watched?.Step ?? 0;
    }

    public override async Task CreateSavepointAsync(string name, CancellationToken cancellationToken = default)
    {
        await inner.CreateSavepointAsync(name, cancellationToken).ConfigureAwait(false);
        _savepointSteps[name] = Watched?.Step ?? 0;
    }

    public override void RollbackToSavepoint(string name)
    {
        inner.RollbackToSavepoint(name);
        Watched?.LostSavesAfter(_savepointSteps.GetValueOrDefault(name));
    }

    public override async Task RollbackToSavepointAsync(string name, CancellationToken cancellationToken = default)
    {
        await inner.RollbackToSavepointAsync(name, cancellationToken).ConfigureAwait(false);
        Watched?.LostSavesAfter(_savepointSteps.GetValueOrDefault(name));
    }

    public override void ReleaseSavepoint(string name) => inner.ReleaseSavepoint(name);

    public override Task ReleaseSavepointAsync(string name, CancellationToken cancellationToken = default) =>
        inner.ReleaseSavepointAsync(name, cancellationToken);

#pragma warning disable CA2215 // The inner transaction releases the connection. The base class would release it a second time.
    public override void Dispose()
    {
        using var disposal = inner;
        if (Watched?.FindMissingIn(TransactionId) is not { } message) return;
        try
        {
            inner.GetDbTransaction().Rollback();
        }
        catch (Exception e) when (e is InvalidOperationException or DbException)
        {
            ThrowIfEndedByApplication(e, message);
            return;
        }

        Watched?.TransactionDisposed(TransactionId, isRollback: true);
    }

    public override async ValueTask DisposeAsync()
    {
        await using var disposal = inner.ConfigureAwait(false);
        if (Watched?.FindMissingIn(TransactionId) is not { } message) return;
        try
        {
            await inner.GetDbTransaction().RollbackAsync().ConfigureAwait(false);
        }
        catch (Exception e) when (e is InvalidOperationException or DbException)
        {
            ThrowIfEndedByApplication(e, message);
            return;
        }

        Watched?.TransactionDisposed(TransactionId, isRollback: true);
    }
#pragma warning restore CA2215

    /// <summary>After a failure of the database, an exception here would hide the one that a strategy retries.</summary>
    private void ThrowIfEndedByApplication(Exception refusal, PublishedRow message)
    {
        var hasEnded = refusal is InvalidOperationException && Connection.DbConnection.State == ConnectionState.Open;
        // Its driver also ends the transaction object after a deadlock.
        var mayBeEndedByServer = Providers.IsSqlServer(Connection.Context);
        if (hasEnded && !mayBeEndedByServer) throw Breach.EndedOutside.For(Connection.Context, message);
    }
}
