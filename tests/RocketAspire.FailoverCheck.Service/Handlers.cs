using Microsoft.EntityFrameworkCore;
using RocketAspire.Client;

namespace RocketAspire.FailoverCheck.Service;

/// <summary>The worker's ways to write a parcel and to send its follow-up event.</summary>
internal sealed class Packer(Chosen chosen, IRocketMQProducer producer, IServiceScopeFactory scopes) : IRocketMQMessageHandler<Order>
{
    private static readonly TimeSpan Stale = TimeSpan.FromSeconds(8);

    public async ValueTask<ConsumeResult> HandleAsync(Order order, RocketMQReceivedMessage message, CancellationToken cancellationToken)
    {
        if (chosen.Design == Design.GivesUp && DateTimeOffset.UtcNow - message.StoredAt > Stale)
            throw new InvalidOperationException("the order is too old");
        if (chosen.Design == Design.AcknowledgesBeforeWork) _ = PackAsync(order, CancellationToken.None);
        else await PackAsync(order, cancellationToken);
        return ConsumeResult.Success;
    }

    private async Task PackAsync(Order order, CancellationToken token)
    {
        await using var scope = scopes.CreateAsyncScope();
        var db = scope.ServiceProvider.GetRequiredService<ShopDb>();
        var followUp = RocketMQMessage.Of("Parcels", order);
        if (chosen.Design == Design.Careless) db.Parcels.Add(new(0, order.Id));
        else await db.AddParcelOnceAsync(order.Id, token);
        if (chosen.Design == Design.Outbox) db.Publish(followUp);
        await db.SaveChangesAsync(token);

        if (chosen.Design == Design.SwallowsFailedFollowUp) await producer.TrySendAsync(followUp, attempts: 1);
        else if (chosen.Design != Design.Outbox) await producer.SendAsync(followUp, token);
    }
}

internal sealed class Notifier(ShopDb db) : IRocketMQMessageHandler<Order>
{
    public async ValueTask<ConsumeResult> HandleAsync(Order order, RocketMQReceivedMessage message, CancellationToken cancellationToken)
    {
        await db.AddNoticeOnceAsync(order.Id, cancellationToken);
        return ConsumeResult.Success;
    }
}
