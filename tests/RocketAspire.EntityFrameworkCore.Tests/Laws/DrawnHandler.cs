using System.Collections.Concurrent;
using Microsoft.EntityFrameworkCore;
using RocketAspire.Client;
using RocketAspire.EntityFrameworkCore.Tests.Support;

namespace RocketAspire.EntityFrameworkCore.Tests.Laws;

public sealed class DrawnFailures : ConcurrentDictionary<int, int>;

/// <summary>Makes a parcel, an order and a message in ways that the message's id draws, and fails up to twice at a drawn step.</summary>
public sealed class DrawnHandler(ShopDb db, DrawnFailures failures) : IRocketMQMessageHandler<OrderPlaced>
{
    public async ValueTask<ConsumeResult> HandleAsync(
        OrderPlaced payload, RocketMQReceivedMessage message, CancellationToken cancellationToken)
    {
        var (id, random) = (payload.Id, new Random(payload.Id));
        Func<Task>[] steps =
        [
            () => Task.FromResult(db.Add(new Parcel(0, id))),
            () => db.InsertOrderAsync(id),
            random.Next(2) == 0 ? Publish : PublishAfterSave,
            () => random.Next(2) == 0 ? db.SaveChangesAsync(cancellationToken) : Task.CompletedTask,
        ];
        random.Shuffle(steps);
        var (failingStep, wanted, throws) = (random.Next(steps.Length), random.Next(3), random.Next(2) == 0);
        // The events belong to the entities of an attempt.
        DomainEvents.Forget(db);
        foreach (var (index, step) in steps.Index())
        {
            await step();
            if (index != failingStep || failures.GetValueOrDefault(id) == wanted) continue;
            failures.AddOrUpdate(id, 1, static (_, count) => count + 1);
            return throws ? throw new FormatException("drawn") : ConsumeResult.RetryLater;
        }

        return ConsumeResult.Success;

        Task Publish() => Task.FromResult(db.Publish(new ParcelPacked(id)));

        Task PublishAfterSave()
        {
            DomainEvents.Raise(db, () => db.Publish(new ParcelPacked(id)));
            return Task.CompletedTask;
        }
    }
}
