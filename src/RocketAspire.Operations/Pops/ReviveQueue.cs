using RocketAspire.Protocol.Messages;

namespace RocketAspire.Operations.Pops;

/// <summary>One queue of the log in which Apache's broker matches pops with their acknowledgements when they become due.</summary>
/// <param name="settled">The offset of the last record that the broker has dealt with.</param>
internal sealed class ReviveQueue(OperationContext call, string broker, (string Topic, int Id) queue, long settled)
{
    private const int Batch = 32;

    /// <summary>A broker deals with a record within about 15 s. The rest allows for a busy broker, and for clocks that differ.</summary>
    private static readonly TimeSpan Margin = TimeSpan.FromMinutes(2);

    private static readonly TimeSpan ForAcknowledgement = TimeSpan.FromSeconds(30);

    /// <summary>Returns the deliveries that the broker had to retry around its outages.</summary>
    /// <param name="outages">One moment of each.</param>
    public async Task<List<PopDelivery>> UnacknowledgedAsync(IEnumerable<DateTimeOffset> outages)
    {
        List<PopDelivery> found = [];
        var next = 0L;
        foreach (var outage in outages.Order())
        {
            var from = Math.Max(next, await StartBeforeAsync(outage).ConfigureAwait(false));
            next = Math.Min(settled + 1, await OffsetAtAsync(outage + Margin).ConfigureAwait(false));
            if (from < next) found.AddRange(await UnacknowledgedAsync(from, next).ConfigureAwait(false));
        }

        return found;
    }

    /// <summary>The queue gets no record during an outage, so the record before it shows when it began.</summary>
    private async Task<long> StartBeforeAsync(DateTimeOffset outage)
    {
        var after = await OffsetAtAsync(outage - Margin).ConfigureAwait(false);
        var began = await StoredAtAsync(after - 1).ConfigureAwait(false);
        return began is { } time ? await OffsetAtAsync(time - Margin).ConfigureAwait(false) : after;
    }

    private async Task<IEnumerable<PopDelivery>> UnacknowledgedAsync(long from, long to)
    {
        // An acknowledgement follows its check point by a second, unless an outage separates them. Due ones can also change places.
        var beforeOutage = await ShortlyAfterAsync(to).ConfigureAwait(false);
        var end = await ShortlyAfterAsync(beforeOutage).ConfigureAwait(false);
        var pops = new OpenPops(static (_, _) => true);
        await foreach (var record in ReadAsync(Math.Max(0, from - Batch)).TakeWhile(one => one.QueueOffset < end).ConfigureAwait(false))
        {
            var isInRange = record.QueueOffset >= from && record.QueueOffset < to;
            if (isInRange || !PopRecord.IsCheckPoint(record)) pops.Add(record, isSettled: false);
            call.Advance();
        }

        return pops.Deliveries;
    }

    private async Task<long> ShortlyAfterAsync(long offset)
    {
        var storedAt = await StoredAtAsync(offset).ConfigureAwait(false);
        return storedAt is { } time ? await OffsetAtAsync(time + ForAcknowledgement).ConfigureAwait(false) : offset;
    }

    private async Task<DateTimeOffset?> StoredAtAsync(long offset)
    {
        if (offset < 0) return null;
        var record = await ReadAsync(offset).FirstOrDefaultAsync(call.Token).ConfigureAwait(false);
        return record is null ? null : DateTimeOffset.FromUnixTimeMilliseconds(record.StoreTimestamp);
    }

    private Task<long> OffsetAtAsync(DateTimeOffset time) =>
        call.Admin.Topics.SearchOffsetAsync(broker, queue.Topic, queue.Id, time, call.Token);

    private IAsyncEnumerable<MessageRecord> ReadAsync(long from) => MessageFinder.ReadQueueAsync(call, broker, queue, from, Batch);
}
