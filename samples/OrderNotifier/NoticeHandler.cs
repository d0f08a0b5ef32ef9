using RocketAspire.Client;

namespace RocketAspire.Samples;

/// <summary>Puts a notice into the customer's mailbox.</summary>
internal sealed class NoticeHandler(NoticesDb db) : IRocketMQMessageHandler<ParcelPacked>
{
    public ValueTask<ConsumeResult> HandleAsync(ParcelPacked parcel, RocketMQReceivedMessage message, CancellationToken cancellationToken)
    {
        db.Notices.Add(new Notice(0, parcel.Customer, parcel.Number));
        return new(ConsumeResult.Success);
    }
}
