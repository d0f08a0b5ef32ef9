using Microsoft.EntityFrameworkCore;
using Polly.Timeout;
using RocketAspire.Client;

namespace RocketAspire.Samples;

/// <summary>
/// Shows RocketMQ's own alternative to an outbox: a transactional message. The broker stores the message first, and delivers it only if the
/// database commits. Unlike the outbox, this needs a running broker.
/// </summary>
internal sealed class Payments(IServiceScopeFactory scopes)
{
    private long _refused;

    public long Refused => Interlocked.Read(ref _refused);

    /// <summary>Returns false if the payment isn't confirmed. It is safe to repeat the call.</summary>
    public async Task<bool> PayAsync(IRocketMQProducer producer, Order order, CancellationToken cancellationToken)
    {
        if (order.IsPaid) return true;
        var paid = new OrderPaid(order.Id, Guid.NewGuid());
        var message = producer.CreateMessage(paid) with { Keys = [order.Id] };
        try
        {
            var result = await producer.SendInTransactionAsync(
                message, (_, token) => DecideAsync(paid, commits: true, token), cancellationToken);
            if (result.State == TransactionState.Commit) return true;
        }
        catch (Exception e) when (e is RocketMQException { IsTransient: true } or TimeoutRejectedException)
        {
            // No broker has confirmed the message, so the database is unchanged.
        }

        Interlocked.Increment(ref _refused);
        return false;
    }

    /// <summary>Answers a broker that missed the outcome. If the payment isn't saved yet, this records a rollback to block it.</summary>
    public ValueTask<TransactionState> CheckAsync(RocketMQReceivedMessage half, CancellationToken cancellationToken) =>
        DecideAsync(half.Read<OrderPaid>(), commits: false, cancellationToken);

    /// <summary>If two calls race, one fails on the primary key. Its result is then unknown, and the broker asks again.</summary>
    private async ValueTask<TransactionState> DecideAsync(OrderPaid paid, bool commits, CancellationToken cancellationToken)
    {
        await using var scope = scopes.CreateAsyncScope();
        var db = scope.ServiceProvider.GetRequiredService<OrdersDb>();
        var decision = await db.Decisions.FindAsync([paid.Attempt], cancellationToken);
        if (decision is null)
        {
            var order = await db.Orders.SingleOrDefaultAsync(order => order.Id == paid.Id, cancellationToken);
            decision = db.Decisions.Add(new PaymentDecision(paid.Attempt, commits && order is { IsPaid: false })).Entity;
            if (decision.Commits) order!.IsPaid = true;
        }

        decision.WasAsked |= !commits;
        await db.SaveChangesAsync(cancellationToken);
        return decision.Commits ? TransactionState.Commit : TransactionState.Rollback;
    }
}
