using Microsoft.EntityFrameworkCore;
using RocketAspire.Client;

namespace RocketAspire.Samples;

/// <summary>Handles the worker's three message types. When a method returns Success, the inbox saves and commits its changes.</summary>
internal sealed class OrderHandler(WorkerDb db, OrderSettings settings, WorkerCounters counters)
    : IRocketMQMessageHandler<OrderPlaced>, IRocketMQMessageHandler<OrderCancelled>, IRocketMQMessageHandler<OrderPaid>
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(200);

    public async ValueTask<ConsumeResult> HandleAsync(
        OrderPlaced order, RocketMQReceivedMessage message, CancellationToken cancellationToken)
    {
        // Fail some attempts on purpose. The group is ordered, so later orders in this queue wait for the retry.
        if (Random.Shared.Next(100) < settings.FailurePercent)
        {
            counters.CountFailure();
            return ConsumeResult.SuspendAfter(RetryDelay);
        }

        var isLate = await db.Parcels.AnyAsync(other => other.Customer == order.Customer && other.Number > order.Number, cancellationToken);
        db.Parcels.Add(new Parcel(0, order.Id, order.Customer, order.Number, isLate));
        var notice = RocketMQMessage.Of("OrderNotices", new ParcelPacked(order.Id, order.Customer, order.Number));
        db.Publish(notice with { Keys = [order.Id], DelayLevel = settings.NoticeDelayLevel });
        return ConsumeResult.Success;
    }

    public ValueTask<ConsumeResult> HandleAsync(OrderCancelled order, RocketMQReceivedMessage message, CancellationToken cancellationToken)
    {
        db.Cancellations.Add(new Cancellation(0, order.Id));
        return new(ConsumeResult.Success);
    }

    public ValueTask<ConsumeResult> HandleAsync(OrderPaid order, RocketMQReceivedMessage message, CancellationToken cancellationToken)
    {
        db.Payments.Add(new Payment(0, order.Id));
        return new(ConsumeResult.Success);
    }
}
