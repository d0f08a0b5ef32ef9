using System.Globalization;
using System.Threading.Channels;
using Microsoft.EntityFrameworkCore;
using RocketAspire.Client;

namespace RocketAspire.FailoverCheck.Service;

internal sealed record Chosen(Design Design)
{
    public bool HasOutbox => Design is Design.Outbox or Design.CoarseKey or Design.CoarseKeyInOneTopic;
}

/// <summary>The API's ways to send an order. An order is accepted when <see cref="PlaceAsync"/> doesn't throw.</summary>
internal sealed class Desk(Chosen chosen, IRocketMQProducer producer) : BackgroundService
{
    private readonly Channel<RocketMQMessage> _waiting = Channel.CreateUnbounded<RocketMQMessage>();

    public async Task PlaceAsync(Order order, ShopDb db)
    {
        var message = RocketMQMessage.Of("Orders", order) with { Tag = "placed" };
        switch (chosen.Design)
        {
            case var _ when chosen.HasOutbox:
                db.Publish(message);
                await db.SaveChangesAsync();
                break;
            case Design.RelaysWithLease or Design.RelaysWithNewId:
                db.Outgoing.Add(new($"order-{order.Id}", order.Id, LeasedUntilMs: 0));
                await db.SaveChangesAsync();
                break;
            case Design.Ordered:
                await producer.SendAsync(message with { ShardingKey = order.Id.ToString(CultureInfo.InvariantCulture) });
                break;
            case Design.SwallowsFailedSend:
                await producer.TrySendAsync(message, attempts: 1);
                break;
            case Design.SendsOneWay:
                await producer.SendOnewayAsync(message);
                break;
            case Design.QueuesInMemory:
                _waiting.Writer.TryWrite(message);
                break;
            default:
                await producer.SendAsync(message);
                break;
        }
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        await foreach (var message in _waiting.Reader.ReadAllAsync(stoppingToken)) await producer.TrySendAsync(message, attempts: 3);
    }
}

internal static class CarelessSends
{
    public static async Task<bool> TrySendAsync(this IRocketMQProducer producer, RocketMQMessage message, int attempts)
    {
        try
        {
            await producer.SendAsync(message);
            return true;
        }
        catch (RocketMQException)
        {
            return attempts > 1 && await producer.TrySendAsync(message, attempts - 1);
        }
    }
}
