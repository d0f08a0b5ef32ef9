using RocketAspire.Client;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Operations.Pops;

/// <summary>
/// Makes a master of Apache write the retries of pops that it has dropped while it refused writes. A delivery whose message has a later
/// copy in a retry topic needs none, so a second run repeats nothing.
/// </summary>
internal sealed class DroppedRetries(OperationContext call, BrokerEndpoint master)
{
    /// <param name="due">Deliveries without an acknowledgement, which the master will not look at again.</param>
    /// <returns>How many messages each group gets again; groups without one are left out.</returns>
    /// <exception cref="OperationException">A retry has not appeared in time.</exception>
    /// <exception cref="RocketMQResponseException">The master has refused some, as of a write-only topic. The others are back.</exception>
    public async Task<Dictionary<string, int>> RepeatAsync(IEnumerable<PopDelivery> due)
    {
        var tables = await MasterTables.ReadAsync(call, master.Address).ConfigureAwait(false);
        var latest = due.Where(one => StillExists(one, tables))
            .OrderByDescending(static one => one.PoppedAtMs)
            .DistinctBy(static one => one with { PoppedAtMs = 0 });
        Dictionary<string, PopRevival> revivals = [];
        RocketMQResponseException? refusal = null;
        foreach (var delivery in latest)
        {
            call.Advance();
            try
            {
                var dropped = await DroppedAsync(delivery, tables).ConfigureAwait(false);
                if (dropped is null) continue;
                revivals.TryAdd(delivery.Group, new(call, delivery.Group));
                await revivals[delivery.Group].RequestAsync((master, dropped)).ConfigureAwait(false);
            }
            catch (RocketMQResponseException e)
            {
                refusal ??= e;
            }
        }

        Dictionary<string, int> counts = [];
        foreach (var (group, revival) in revivals) counts[group] = (await revival.ConfirmAsync().ConfigureAwait(false)).Count;
        return refusal is null ? counts : throw refusal;
    }

    private static bool StillExists(PopDelivery delivery, MasterTables tables) =>
        tables.Groups.ContainsKey(delivery.Group)
        && tables.Topics.ContainsKey(PopTopics.Normal(delivery.Topic, delivery.Group))
        && delivery.QueueId < tables.Topics.GetValueOrDefault(delivery.Topic)?.ReadQueueNums;

    /// <returns>Null when the message has its retry, or has expired.</returns>
    private async Task<StoredMessage?> DroppedAsync(PopDelivery delivery, MasterTables tables)
    {
        var record = await MessageFinder.ReadQueueAsync(call, master.Address, (delivery.Topic, delivery.QueueId), delivery.Offset, batch: 1)
            .FirstOrDefaultAsync(call.Token).ConfigureAwait(false);
        if (record?.QueueOffset != delivery.Offset) return null;

        var message = new StoredMessage(record);
        foreach (var topic in PopRevival.RetryTopics(delivery.Topic, delivery.Group).Where(tables.Topics.ContainsKey))
        {
            var copies = await call.Admin.Messages.FindAtAsync(master.Address, topic, message.Id, call.Token).ConfigureAwait(false);
            if (copies.Exists(IsRetry)) return null;
        }

        return message;

        // Messages that an application sent with one id may differ.
        bool IsRetry(MessageRecord copy) =>
            copy.PhysicalOffset > record.PhysicalOffset
            && copy.StoreTimestamp >= delivery.PoppedAtMs
            && copy.Body.Span.SequenceEqual(record.Body.Span);
    }
}
