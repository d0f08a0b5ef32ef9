using RocketAspire.Client;

namespace RocketAspire.FailoverCheck.Service;

/// <summary>The worker's ways to answer a message.</summary>
internal sealed class Packer(Chosen chosen, Workbench bench) : IRocketMQMessageHandler<Order>
{
    private static readonly TimeSpan Stale = TimeSpan.FromSeconds(8);

    public async ValueTask<ConsumeResult> HandleAsync(Order order, RocketMQReceivedMessage message, CancellationToken cancellationToken)
    {
        if (chosen.Design == Design.GivesUp && DateTimeOffset.UtcNow - message.StoredAt > Stale)
            throw new InvalidOperationException("the order is too old");
        if (chosen.Design == Design.SavesByTimer) bench.Queued.Enqueue(order);
        else if (chosen.Design == Design.AcknowledgesBeforeWork) _ = bench.PackAsync(order, message.MessageId, CancellationToken.None);
        else await bench.PackAsync(order, message.MessageId, cancellationToken);
        return ConsumeResult.Success;
    }
}

internal sealed class Notifier(Chosen chosen, ShopDb db, IHttpClientFactory clients) : IRocketMQMessageHandler<Order>
{
    public async ValueTask<ConsumeResult> HandleAsync(Order order, RocketMQReceivedMessage message, CancellationToken cancellationToken)
    {
        if (chosen.Design is Design.CallsApi or Design.HidesFailedCall) await CallApiAsync(order, cancellationToken);
        else await db.AddNoticeOnceAsync(order.Id, cancellationToken);
        return ConsumeResult.Success;
    }

    private async Task CallApiAsync(Order order, CancellationToken token)
    {
        try
        {
            using var response = await clients.CreateClient("api").PostAsJsonAsync("/notices", order, token);
            response.EnsureSuccessStatusCode();
        }
        catch (Exception e) when (chosen.Design == Design.HidesFailedCall)
        {
            await Console.Error.WriteLineAsync($"error: the API took no notice of order {order.Id}: {e.Message}");
        }
    }
}
