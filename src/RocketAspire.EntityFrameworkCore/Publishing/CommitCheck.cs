using System.Data.Common;
using Microsoft.EntityFrameworkCore.Diagnostics;

namespace RocketAspire.EntityFrameworkCore.Publishing;

/// <summary>Saves the unsaved messages of a context before a commit or a savepoint, or refuses the commit.</summary>
internal sealed class CommitCheck : IDbTransactionInterceptor
{
    public InterceptionResult TransactionCommitting(DbTransaction transaction, TransactionEventData eventData, InterceptionResult result)
    {
        if (PublishedRows.Of(eventData.Context) is not { } rows) return result;
        for (var saves = 0; rows.MustSaveBeforeCommit(saves); saves++) eventData.Context!.SaveChanges();
        return result;
    }

    public async ValueTask<InterceptionResult> TransactionCommittingAsync(
        DbTransaction transaction, TransactionEventData eventData, InterceptionResult result, CancellationToken cancellationToken = default)
    {
        if (PublishedRows.Of(eventData.Context) is not { } rows) return result;
        for (var saves = 0; rows.MustSaveBeforeCommit(saves); saves++)
            await eventData.Context!.SaveChangesAsync(cancellationToken).ConfigureAwait(false);
        return result;
    }

    public InterceptionResult CreatingSavepoint(DbTransaction transaction, TransactionEventData eventData, InterceptionResult result)
    {
        if (PublishedRows.Of(eventData.Context) is not { } rows || rows.ToSaveBeforeSavepoint() is not [_, ..] unsaved) return result;
        eventData.Context!.SaveChanges();
        rows.StopTracking(unsaved);
        return result;
    }

    public async ValueTask<InterceptionResult> CreatingSavepointAsync(
        DbTransaction transaction, TransactionEventData eventData, InterceptionResult result, CancellationToken cancellationToken = default)
    {
        if (PublishedRows.Of(eventData.Context) is not { } rows || rows.ToSaveBeforeSavepoint() is not [_, ..] unsaved) return result;
        await eventData.Context!.SaveChangesAsync(cancellationToken).ConfigureAwait(false);
        rows.StopTracking(unsaved);
        return result;
    }
}
