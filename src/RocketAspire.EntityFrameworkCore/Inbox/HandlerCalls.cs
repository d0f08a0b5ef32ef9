using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using RocketAspire.Client;

namespace RocketAspire.EntityFrameworkCore.Inbox;

/// <summary>
/// Runs between a handler and the middleware that follows UseInbox. If that middleware repeats the handler, the transaction would commit
/// the changes of all attempts.
/// </summary>
internal sealed class HandlerCalls<TContext>(RocketMQConsumerSettings consumer)
    where TContext : DbContext
{
    private const string Savepoint = "RocketMQHandler";

    // UseInbox adds its own middleware next.
    private readonly int _outerCount = consumer.Middleware.Count + 1;
    private bool _hasReported;

    public ValueTask<ConsumeResult> InvokeAsync(
        RocketMQHandlerContext context, RocketMQHandlerDelegate next, CancellationToken cancellationToken) =>
        consumer.Middleware.Count == _outerCount
            ? next(context, cancellationToken)
            : RunBehindMiddlewareAsync(context, next, cancellationToken);

    /// <summary>A savepoint undoes statements, also those of Dapper. Nothing undoes changes to entities that services hold.</summary>
    private static async Task PrepareAsync(
        DbContext db, OpenKey key, IReadOnlyList<RocketMQReceivedMessage> messages, CancellationToken token)
    {
        var transaction = key.Transaction is { SupportsSavepoints: true } ? key.Transaction : null;
        if (!key.Attempts.HasFailedWithAny(messages))
        {
            if (transaction is not null) await transaction.CreateSavepointAsync(Savepoint, token).ConfigureAwait(false);
            return;
        }

        // SQL Server has no savepoints with MultipleActiveResultSets.
        if (key.Transaction is { SupportsSavepoints: false }) throw key.RefuseRepetition();
        if (!key.Attempts.CanUndoFor(messages) || db.ChangeTracker.HasChanges()) throw key.RefuseRepetition();
        if (transaction is not null) await transaction.RollbackToSavepointAsync(Savepoint, token).ConfigureAwait(false);
        key.Attempts.LastIsUndone();
    }

    /// <summary>A handler that saves by itself has its effect at least once. Any other would have none, despite its stored key.</summary>
    private static async Task<ConsumeResult> RunOutsideAsync(
        DbContext db, RocketMQHandlerContext call, RocketMQHandlerDelegate handler, CancellationToken token)
    {
        var result = await handler(call, token).ConfigureAwait(false);
        if (result.Action != ConsumeAction.Success || !db.ChangeTracker.HasChanges()) return result;
        throw new InvalidOperationException(
            $"a middleware gives the handler another {typeof(TContext).Name} than the inbox has, whose changes the inbox can't save: add "
            + "this middleware before UseInbox");
    }

    private async ValueTask<ConsumeResult> RunBehindMiddlewareAsync(
        RocketMQHandlerContext call, RocketMQHandlerDelegate handler, CancellationToken token)
    {
        var db = call.Services.GetRequiredService<TContext>();
        if (InboxGuard.KeyOf(db) is not { } key)
        {
            ReportOnce(call, Log.HandlerOutsideInbox);
            return await RunOutsideAsync(db, call, handler, token).ConfigureAwait(false);
        }

        // A middleware may do this on purpose, for example once for each tenant.
        if (key.Attempts.HasSucceededWithAny(call.Messages)) ReportOnce(call, Log.HandlerRepeated);
        await PrepareAsync(db, key, call.Messages, token).ConfigureAwait(false);
        key.Attempts.Begin(call.Messages);
        var result = await handler(call, token).ConfigureAwait(false);
        if (result.Action == ConsumeAction.Success) key.Attempts.LastHasSucceeded();
        return result;
    }

    private void ReportOnce(RocketMQHandlerContext call, Action<ILogger, string> log)
    {
        if (_hasReported) return;
        _hasReported = true;
        log(call.Services.GetRequiredService<ILogger<RocketMQInbox<TContext>>>(), call.Group);
    }
}
