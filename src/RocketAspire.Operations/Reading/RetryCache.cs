using System.Collections.Concurrent;
using RocketAspire.Client;
using RocketAspire.Client.Admin;
using RocketAspire.Remoting;

namespace RocketAspire.Operations.Reading;

/// <summary>
/// Remembers the retries that counts have found in the queues of a cluster, so that each message is pulled once. It keeps only what the
/// messages say, and no conclusion. Its size follows the number of retries and pops, not that of other messages.
/// </summary>
/// <param name="mostPages">How many pages one reading pulls at most. The next reading continues with the others.</param>
internal sealed class RetryCache(int mostPages = 512)
{
    /// <summary>The offsets of a page begin at a multiple of this number.</summary>
    public const int PageSize = 256;

    private readonly ConcurrentDictionary<(string Address, string Topic, int Id), CachedQueue> _queues = new();

    /// <exception cref="InvalidDataException">The broker doesn't hand out all messages of the range.</exception>
    public async Task<Limited<RetryRecord>> ReadAsync(BrokerReader broker, QueueRange range)
    {
        if (range.Count == 0) return new([], reachedLimit: false);
        var queue = _queues.GetOrAdd((broker.Address, range.Topic, range.Id), static _ => new());
        using var turn = await SemaphoreTurn.TakeAsync(queue.Gate, broker.Call.Token).ConfigureAwait(false);
        await ForgetOtherLogAsync(broker, range, queue).ConfigureAwait(false);
        var parts = PartsOf(range);
        var missing = parts.FindAll(part => !queue.Has(part));
        await broker.Call.ChangeEachAsync(missing.Take(mostPages), part => FillAsync(broker, part, queue)).ConfigureAwait(false);
        return new([.. parts.SelectMany(queue.RecordsOf)], reachedLimit: missing.Count > mostPages);
    }

    /// <summary>Splits a range into its part of each page, the newest first.</summary>
    private static List<QueueRange> PartsOf(QueueRange range)
    {
        List<QueueRange> parts = [];
        for (var page = (range.End - 1) / PageSize; page >= range.First / PageSize; page--)
            parts.Add(range.From(page * PageSize).Before((page + 1) * PageSize));
        return parts;
    }

    /// <summary>A failover or a new store can put other messages at the same offsets. Either also replaces the newest message.</summary>
    private static async Task ForgetOtherLogAsync(BrokerReader broker, QueueRange range, CachedQueue queue)
    {
        if (queue.Pages.IsEmpty) return;
        var newest = queue.Pages.MaxBy(static page => page.Key).Value.Last;
        var place = range with { First = newest.Offset, End = newest.Offset + 1 };
        var found = await broker.PullAsync(place, Mark.Of).ConfigureAwait(false);
        if (!found.Contains(newest)) queue.Pages.Clear();
    }

    private static async Task FillAsync(BrokerReader broker, QueueRange part, CachedQueue queue)
    {
        var known = queue.PageOf(part);
        var unread = known is null ? part : part with { First = known.Last.Offset + 1 };
        var pulled = await broker.PullAllAsync(unread, static one => (Mark: Mark.Of(one), Record: RetryRecord.Of(one)))
            .ConfigureAwait(false);
        if (pulled.Count == 0) return;
        var added = pulled.Select(static one => one.Record).OfType<RetryRecord>();
        queue.Pages[part.First / PageSize] = new(known?.First ?? part.First, pulled[^1].Mark, [.. known?.Records ?? [], .. added]);
    }

    /// <summary>Tells one stored message from each other one at its offset.</summary>
    private readonly record struct Mark(long Offset, long LogOffset, long StoredMs)
    {
        public static Mark Of(MessageRecord message) => new(message.QueueOffset, message.PhysicalOffset, message.StoreTimestamp);
    }

    /// <summary>The retries among the messages from <paramref name="First"/> to <paramref name="Last"/>.</summary>
    private sealed record Page(long First, Mark Last, RetryRecord[] Records);

    private sealed class CachedQueue
    {
        public SemaphoreSlim Gate { get; } = new(1, 1);

        public ConcurrentDictionary<long, Page> Pages { get; } = new();

        /// <summary>Null when the page is missing, or begins later than the part.</summary>
        public Page? PageOf(QueueRange part)
        {
            var page = Pages.GetValueOrDefault(part.First / PageSize);
            return page?.First <= part.First ? page : null;
        }

        public bool Has(QueueRange part) => PageOf(part)?.Last.Offset >= part.End - 1;

        public IEnumerable<RetryRecord> RecordsOf(QueueRange part)
        {
            var records = PageOf(part)?.Records ?? [];
            return records.Where(record => record.Offset >= part.First && record.Offset < part.End);
        }
    }
}
