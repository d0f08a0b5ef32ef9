using Microsoft.EntityFrameworkCore;
using RocketAspire.Client;

namespace RocketAspire.OutboxCrash.Service;

[RocketMQTopic("Sales")]
public sealed record Sold(int Id);

[RocketMQTopic("Packings")]
public sealed record Packed(int SaleId);

internal sealed class Packer(SalesDb db) : IRocketMQMessageHandler<Sold>
{
    public ValueTask<ConsumeResult> HandleAsync(Sold payload, RocketMQReceivedMessage message, CancellationToken cancellationToken)
    {
        db.Add(new Packing(0, payload.Id));
        db.Publish(new Packed(payload.Id));
        return new(ConsumeResult.Success);
    }
}

internal sealed class Notifier(SalesDb db) : IRocketMQBatchHandler<Packed>
{
    public async ValueTask<ConsumeResult> HandleAsync(
        IReadOnlyList<Packed> payloads, IReadOnlyList<RocketMQReceivedMessage> messages, CancellationToken cancellationToken)
    {
        db.AddRange(payloads.Select(static packed => new Notice(0, packed.SaleId)));
        await db.SaveChangesAsync(cancellationToken);
        return ConsumeResult.Success;
    }
}
