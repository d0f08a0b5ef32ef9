using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using RocketAspire.Client;
using RocketAspire.Client.Common;
using RocketAspire.Client.Messages;
using RocketAspire.EntityFrameworkCore.Publishing;
using RocketAspire.EntityFrameworkCore.Tables;

namespace RocketAspire.EntityFrameworkCore.Inbox;

/// <summary>Runs a handler call in one transaction with the keys of its messages.</summary>
/// <remarks>
/// It inserts the keys before it calls the handler, so that a second instance waits and its handler doesn't run at all. After a transient
/// error of the database it returns <c>RetryLater</c>, unless it finds that the commit succeeded. A middleware inside the inbox may repeat
/// the handler only while a savepoint can undo the attempt.
/// </remarks>
internal sealed class InboxTransaction<TContext>(ILogger<RocketMQInbox<TContext>> logger, TimeProvider? time = null)
    where TContext : DbContext
{
    private readonly SharedKeyWatch _sharedKeys = new(logger);

    public InboxGroups Groups { get; } = new(typeof(TContext));

    /// <param name="keyOf">Null: the key is the message's id.</param>
    public async ValueTask<ConsumeResult> RunAsync(
        RocketMQHandlerContext call, RocketMQHandlerDelegate next, Func<RocketMQReceivedMessage, string>? keyOf, TimeSpan retention,
        CancellationToken token)
    {
        var db = call.Services.GetRequiredService<TContext>();
        if (db.Database.CurrentTransaction is not null || db.ChangeTracker.HasChanges())
        {
            throw new InvalidOperationException(
                $"a middleware has begun a transaction or left unsaved changes in {typeof(TContext).Name}, which the inbox can't repeat: "
                + $"call UseInbox<{typeof(TContext).Name}>() in the handler's registration, and add this middleware after UseInbox");
        }

        SqliteFile.Demand(db);
        var usesIds = keyOf is null;
        keyOf ??= DefaultKeyOf;
        var nowMs = (time ?? SystemClock.Current).GetUtcNow().ToUnixTimeMilliseconds();
        var all = call.Messages.Select(message => (Message: message, Row: RowOf(message))).ToList();
        if (!usesIds) all.ForEach(one => _sharedKeys.Check(one.Message, one.Row));
        var hasRun = false;
        try
        {
            // When the answer to a commit is lost, the strategy's next attempt finds the keys and skips the handler.
            return await db.Database.CreateExecutionStrategy().ExecuteAsync(
                attempt => AttemptAsync(db, call, HandleOnce, all, usesIds, attempt), token).ConfigureAwait(false);
        }
        catch (Exception e) when (ContextSource.WhyTableIsMissing(db, e) is { } remedy)
        {
            throw new InvalidOperationException(remedy, e);
        }

        // The scope's services may keep entities of the failed attempt, and nothing saves those. A redelivery gets a new scope.
        ValueTask<ConsumeResult> HandleOnce(RocketMQHandlerContext fresh, CancellationToken attempt)
        {
            if (hasRun)
            {
                Log.TransactionFailed(logger, call.Group, fresh.Messages[0].MessageId);
                return new(ConsumeResult.RetryLater);
            }

            hasRun = true;
            return next(fresh, attempt);
        }

        InboxRow RowOf(RocketMQReceivedMessage message) => keyOf(message) is { } key && !string.IsNullOrWhiteSpace(key)
            ? new InboxRow
            {
                Id = InboxKeys.IdOf(call.Group, key),
                ConsumerGroup = call.Group,
                MessageKey = ModelCheck.Cut<InboxRow>(
                    db, nameof(InboxRow.MessageKey), DeadLetters.Fit(usesIds ? SharedIds.TextOf(key, message) : key)),
                HandledAtMs = nowMs,
                ExpiresAtMs = nowMs + (long)retention.TotalMilliseconds,
            }
            : throw new InvalidOperationException(
                $"the inbox key of message {message.MessageId} is empty: let the function of UseInbox return a key for each message");
    }

    private static string DefaultKeyOf(RocketMQReceivedMessage message) =>
        message.IsDeadLetter ? DeadLetters.KeyOf(message) : message.MessageId;

    private async Task<ConsumeResult> AttemptAsync(
        TContext db, RocketMQHandlerContext call, RocketMQHandlerDelegate next, List<(RocketMQReceivedMessage Message, InboxRow Row)> all,
        bool usesIds, CancellationToken token)
    {
        var keys = all.DistinctBy(static one => one.Row.Id).ToList();
        var isCommitted = false;
        try
        {
            var fresh = await InboxKeys.BeginAsync(db, keys.ConvertAll(static one => one.Row), token).ConfigureAwait(false);
            if (fresh.Count < call.Messages.Count)
            {
                if (usesIds) await SharedIds.RefuseAsync(db, all.Select(static one => one.Row), fresh, token).ConfigureAwait(false);
                Log.DuplicatesSkipped(logger, call.Group, call.Messages.Count - fresh.Count, call.Messages[0].MessageId);
                if (fresh.Count == 0) return ConsumeResult.Success;
                call = call with { Messages = [.. keys.Where(one => fresh.Contains(one.Row)).Select(static one => one.Message)] };
            }

            var key = new OpenKey(db, fresh[0], call.Messages[0].MessageId);
            var result = await HandleAsync(db, key, call, next, token).ConfigureAwait(false);
            if (result.Action != ConsumeAction.Success) return result;
            // After the commit, a retry would skip the handler.
            UnsavedContexts.Refuse(call, inbox: db);
            await key.CheckBeforeSaveAsync(token).ConfigureAwait(false);
            if (key.Transaction is null) fresh.ForEach(row => AddedColumns.Fill(db.Add(row)));
            var hasWritten = await SaveAsync(db, token).ConfigureAwait(false);
            if (!hasWritten) await key.CheckBeforeCommitAsync(token).ConfigureAwait(false);
            if (key.Transaction is { } transaction) await transaction.CommitAsync(token).ConfigureAwait(false);
            isCommitted = true;
            return result;
        }
        finally
        {
            // Neither the next attempt nor an outer middleware may save what this attempt has left.
            if (!isCommitted) db.ChangeTracker.Clear();
            if (db.Database.CurrentTransaction is { } open) await open.DisposeAsync().ConfigureAwait(false);
        }
    }

    private static async Task<ConsumeResult> HandleAsync(
        TContext db, OpenKey key, RocketMQHandlerContext call, RocketMQHandlerDelegate next, CancellationToken token)
    {
        InboxGuard.Enter(db, key);
        db.SavedChanges += key.Attempts.OnSaved;
        try
        {
            var result = await next(call, token).ConfigureAwait(false);
            return key.Refusal is { } refusal ? throw refusal : result;
        }
        finally
        {
            db.SavedChanges -= key.Attempts.OnSaved;
            InboxGuard.Leave(db);
        }
    }

    /// <summary>Saves until nothing is left, because an interceptor may handle domain events after a save.</summary>
    /// <returns>Whether the last save has written something.</returns>
    private static async Task<bool> SaveAsync(TContext db, CancellationToken token)
    {
        // A failure rolls back the whole transaction, so a savepoint would only cost a round trip.
        var usesSavepoints = db.Database.AutoSavepointsEnabled;
        db.Database.AutoSavepointsEnabled = false;
        try
        {
            for (var saves = 0; saves < WatchedContext.MostSavesPerCommit; saves++)
            {
                var written = await db.SaveChangesAsync(token).ConfigureAwait(false);
                if (!db.ChangeTracker.HasChanges()) return written > 0;
            }
        }
        finally
        {
            db.Database.AutoSavepointsEnabled = usesSavepoints;
        }

        throw new InvalidOperationException(
            $"{typeof(TContext).Name} still has changes after {WatchedContext.MostSavesPerCommit} saves, so the inbox can't commit: let no "
            + "interceptor change entities after each save");
    }
}
