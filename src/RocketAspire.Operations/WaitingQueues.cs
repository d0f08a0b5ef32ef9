using System.Globalization;
using System.Text;
using RocketAspire.Client.Admin;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Operations;

/// <summary>Reads the internal topics in which brokers keep delayed messages and open transactions.</summary>
internal static class WaitingQueues
{
    private const string TransactionGroup = "CID_RMQ_SYS_TRANS";
    private const int PullSize = 32;
    private const int UsualDelayLevels = 18;

    public static int DelayLevelsOf(IReadOnlyDictionary<string, string> settings) =>
        settings.GetValueOrDefault("messageDelayLevel")?.Split(' ', StringSplitOptions.RemoveEmptyEntries).Length ?? UsualDelayLevels;

    /// <summary>Returns the offsets of the waiting messages of each delay level that has some.</summary>
    public static async Task<List<(int Level, long From, long To)>> DelayedAsync(
        OperationContext call, string master, int levels, IReadOnlyDictionary<string, string>? runtime = null)
    {
        runtime ??= await BrokerRuntime.ReadAsync(call.Connection, master, call.Token).ConfigureAwait(false);
        List<(int, long, long)> ranges = [];
        for (var level = 1; level <= levels; level++)
        {
            // The offset of the next delivery. Apache's broker reports it only for levels that have delivered a message.
            var next = Number(runtime.GetValueOrDefault($"scheduleMessageOffset_{level}")?.Split(',')[0]) ?? 0;
            var end = await call.Admin.GetMaxOffsetAsync(master, TopicNames.Schedule, level - 1, call.Token).ConfigureAwait(false);
            if (end > next) ranges.Add((level, next, end));
        }

        return ranges;
    }

    /// <summary>Returns what <paramref name="keep"/> makes of each timed message and its due time in Unix milliseconds.</summary>
    /// <param name="most">The number of records that it examines. Most of those in the timer's topic are delivered.</param>
    public static async Task<Limited<T>> TimedAsync<T>(
        OperationContext call, DateTimeOffset now, int most, Func<MessageRecord, long, T> keep)
    {
        var found = new List<T>();
        var (seen, recalled) = (new HashSet<string>(StringComparer.Ordinal), new HashSet<string>(StringComparer.Ordinal));
        await foreach (var record in call.Admin.Messages.ScanAsync(new() { Topic = TopicNames.Timer, NewestFirst = true }, call.Token)
            .ConfigureAwait(false))
        {
            if (most-- == 0) return new(found, reachedLimit: true);
            var message = new StoredMessage(record).Received;
            if (message.Property(MessageProperties.TimerDeleteUniqKey) is { } deleted)
            {
                recalled.Add(deleted);
                continue;
            }

            // The broker delivers one timer step after the time in this property.
            var due = Number(message.Property(MessageProperties.TimerOutMs)) + TimerProperties.PrecisionMs ?? 0;
            var (id, topic) = (message.MessageId, message.Property(MessageProperties.RealTopic) ?? "");
            if (due <= now.ToUnixTimeMilliseconds() || recalled.Contains(id) || recalled.Contains(TimerProperties.DeleteKey(topic, id)))
                continue;
            // The broker rewrites messages with a distant delivery time; the newest copy is valid.
            if (seen.Add(id)) found.Add(keep(record, due));
        }

        return new(found, reachedLimit: false);
    }

    /// <summary>Returns what <paramref name="keep"/> makes of each open transaction's message.</summary>
    /// <inheritdoc cref="TimedAsync"/>
    public static async Task<Limited<T>> OpenHalvesAsync<T>(OperationContext call, string master, int most, Func<MessageRecord, T> keep)
    {
        var (from, to) = await UncheckedAsync(call, master, TopicNames.TransHalf).ConfigureAwait(false);
        if (to <= from) return new([], reachedLimit: false);
        var isCut = to - from > most;
        var halves = await PullAsync(call, master, (TopicNames.TransHalf, 0), from, Math.Min(to, from + most), record =>
        {
            var message = new StoredMessage(record);
            var first = Number(message.Received.Property(MessageProperties.TransactionPreparedQueueOffset)) ?? record.QueueOffset;
            return (message.Id, First: first, record.QueueOffset, Kept: keep(record));
        }).ConfigureAwait(false);
        // Reads the ended transactions after the half messages, so that a transaction that ends in between doesn't appear as open.
        (from, to) = await UncheckedAsync(call, master, TopicNames.TransOpHalf).ConfigureAwait(false);
        var lists = await PullAsync(call, master, (TopicNames.TransOpHalf, 0), from, to,
            static record => Encoding.UTF8.GetString(record.Body.Span)).ConfigureAwait(false);
        // A record has the offset of one half message; brokers of 5.x write several, separated by commas.
        var ended = lists.SelectMany(static list => list.Split(',', StringSplitOptions.TrimEntries)).Select(Number).ToHashSet();
        // The broker writes a new copy of the half message for each check; the newest copy is valid.
        var open = halves.GroupBy(static half => half.Id, StringComparer.Ordinal)
            .Where(copies => !copies.Any(copy => ended.Contains(copy.QueueOffset) || ended.Contains(copy.First)))
            .Select(static copies => copies.Last().Kept);
        return new([.. open], isCut);
    }

    /// <summary>Keeps only the result of <paramref name="keep"/>, because thousands of bodies could take gigabytes.</summary>
    public static async Task<List<T>> PullAsync<T>(
        OperationContext call, string master, (string Topic, int Id) queue, long from, long to, Func<MessageRecord, T> keep) =>
        from >= to ? [] : await MessageFinder.ReadQueueAsync(call, master, queue, from, PullSize)
            .TakeWhile(record => record.QueueOffset < to).Select(keep).ToListAsync(call.Token).ConfigureAwait(false);

    public static long? Number(string? text) =>
        long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var value) ? value : null;

    /// <summary>The offsets that the broker's transaction check has not finished yet.</summary>
    private static async Task<(long From, long To)> UncheckedAsync(OperationContext call, string master, string topic)
    {
        var to = await call.Admin.GetMaxOffsetAsync(master, topic, 0, call.Token).ConfigureAwait(false);
        if (to <= 0) return (0, 0);
        var first = await call.Admin.GetMinOffsetAsync(master, topic, 0, call.Token).ConfigureAwait(false);
        var at = await call.Admin.Groups.GetOffsetAsync(master, topic, 0, TransactionGroup, call.Token).ConfigureAwait(false);
        return (Math.Max(first, at ?? 0), to);
    }
}
