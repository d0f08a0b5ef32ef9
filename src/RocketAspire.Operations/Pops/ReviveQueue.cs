using RocketAspire.Client;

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
        var readUpTo = 0L;
        foreach (var outage in outages.Order())
        {
            var start = await StartBeforeAsync(outage).ConfigureAwait(false);
            var end = await OffsetAtAsync(outage + Margin).ConfigureAwait(false);
            var from = Math.Max(start, readUpTo);
            var to = Math.Min(end, settled + 1);
            if (from < to) found.AddRange(await UnacknowledgedBetweenAsync(from, to).ConfigureAwait(false));
            readUpTo = to;
        }

        return found;
    }

    /// <summary>The queue gets no record during an outage, so the record before it shows when it began.</summary>
    private async Task<long> StartBeforeAsync(DateTimeOffset outage)
    {
        var firstAfterGap = await OffsetAtAsync(outage - Margin).ConfigureAwait(false);
        if (await StoredAtAsync(firstAfterGap - 1).ConfigureAwait(false) is not { } began) return firstAfterGap;
        return await OffsetAtAsync(began - Margin).ConfigureAwait(false);
    }

    /// <summary>Takes the check points of this range, and looks for their acknowledgements also around it.</summary>
    private async Task<IEnumerable<PopDelivery>> UnacknowledgedBetweenAsync(long from, long to)
    {
        // Due records can change places.
        var searchFrom = Math.Max(0, from - Batch);
        // An acknowledgement follows its check point by a second. The second step passes an outage between them.
        var searchTo = await ShortlyAfterAsync(to).ConfigureAwait(false);
        searchTo = await ShortlyAfterAsync(searchTo).ConfigureAwait(false);
        var pops = new OpenPops(static (_, _) => true);
        await foreach (var record in ReadAsync(searchFrom).ConfigureAwait(false))
        {
            if (record.QueueOffset >= searchTo) break;
            var isInRange = record.QueueOffset >= from && record.QueueOffset < to;
            var isAcknowledgement = !PopRecord.IsCheckPoint(record);
            if (isInRange || isAcknowledgement) pops.Add(record, isSettled: false);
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
