using System.Collections.Concurrent;
using Microsoft.EntityFrameworkCore;
using RocketAspire.Client;

namespace RocketAspire.FailoverCheck.Service;

/// <summary>The worker's ways to write a parcel and to send its follow-up event.</summary>
internal sealed class Workbench(Chosen chosen, IRocketMQProducer producer, IServiceScopeFactory scopes) : BackgroundService
{
    private const int Customers = 13;

    private readonly ConcurrentDictionary<int, bool> _remembered = [];

    /// <summary>The orders that the timer has yet to pack.</summary>
    public ConcurrentQueue<Order> Queued { get; } = [];

    public async Task PackAsync(Order order, string messageId, CancellationToken token)
    {
        await using var scope = scopes.CreateAsyncScope();
        var db = scope.ServiceProvider.GetRequiredService<ShopDb>();
        if (!await AddParcelAsync(db, order.Id, messageId, token)) return;
        var topic = chosen.Design == Design.CoarseKeyInOneTopic ? "Orders" : "Parcels";
        var followUp = RocketMQMessage.Of(topic, order) with { Tag = "packed" };
        if (chosen.HasOutbox) db.Publish(followUp);
        await db.SaveChangesAsync(token);

        if (chosen.Design == Design.SwallowsFailedFollowUp) await producer.TrySendAsync(followUp, attempts: 1);
        else if (!chosen.HasOutbox) await producer.SendAsync(followUp, token);
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromSeconds(1));
        while (await timer.WaitForNextTickAsync(stoppingToken))
        {
            while (Queued.TryDequeue(out var order)) await PackAsync(order, messageId: "", stoppingToken);
        }
    }

    /// <returns>Whether the follow-up is sent.</returns>
    private async Task<bool> AddParcelAsync(ShopDb db, int id, string messageId, CancellationToken token)
    {
        switch (chosen.Design)
        {
            // The check counts up from a multiple of 10,000, so the orders of the outage have the customers of the first ones.
            case Design.CoarseKey or Design.CoarseKeyInOneTopic:
                return await db.TryAddParcelAsync(id, $"customer {id % 10_000 % Customers}", token);
            case Design.SkipsRetry:
                return await db.TryAddParcelAsync(id, messageId, token);
            case Design.RelaysWithLease or Design.RelaysWithNewId:
                await db.TryAddParcelAsync(id, messageId, token);
                return true;
            case Design.RemembersInMemory when !_remembered.TryAdd(id, true):
                return true;
            case Design.Careless or Design.RemembersInMemory:
                db.Parcels.Add(new(0, id));
                return true;
            default:
                await db.AddParcelOnceAsync(id, token);
                return true;
        }
    }
}
