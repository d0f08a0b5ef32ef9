using System.Globalization;
using System.Text;
using RocketAspire.Client;
using RocketAspire.Client.Admin;
using RocketAspire.Operations.Reading;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Operations;

internal static class WaitingQueues
{
    /// <summary>The offsets of this group tell how far a broker has checked its transactions.</summary>
    public const string TransactionGroup = "CID_RMQ_SYS_TRANS";

    /// <summary>Returns what <paramref name="keep"/> makes of each timed message and its due time in Unix milliseconds.</summary>
    /// <param name="most">The number of records that it examines. Most of those in the timer's topic are delivered.</param>
    public static async Task<Limited<T>> TimedAsync<T>(
        OperationContext call, DateTimeOffset now, int most, Func<MessageRecord, long, T> keep)
    {
        var found = new List<T>();
        var seen = new HashSet<(string? Target, string Id)>();
        var recalled = new HashSet<string>(StringComparer.Ordinal);
        var examined = 0;
        var records = call.Admin.Messages.ScanAsync(new() { Topic = TopicNames.Timer, NewestFirst = true }, call.Token);
        await foreach (var record in records.ConfigureAwait(false))
        {
            if (examined == most) return new(found, reachedLimit: true);
            examined++;
            var message = new StoredMessage(record).Received;
            if (message.Property(MessageProperties.TimerDeleteUniqKey) is { } deleted)
            {
                recalled.Add(deleted);
                continue;
            }

            var due = TimerDueOf(message) ?? 0;
            if (due <= now.ToUnixTimeMilliseconds() || IsRecalled(message, recalled)) continue;
            // The broker rewrites messages with a distant delivery time; the newest copy is valid.
            // The retries of one message in several groups share its id, and differ in their topic.
            var isNewestCopy = seen.Add((message.Property(MessageProperties.RealTopic), message.MessageId));
            if (isNewestCopy) found.Add(keep(record, due));
        }

        return new(found, reachedLimit: false);
    }

    /// <param name="most">The number of half messages that it examines.</param>
    public static async Task<Limited<T>> OpenHalvesAsync<T>(BrokerReader master, int most, Func<MessageRecord, T> keep)
    {
        var range = await UncheckedAsync(master, TopicNames.TransHalf).ConfigureAwait(false);
        if (range.Count == 0) return new([], reachedLimit: false);
        var halves = await master.PullAsync(range.Take(most), record =>
        {
            var message = new StoredMessage(record);
            return (message.Id, First: FirstOffsetOf(record), record.QueueOffset, Kept: keep(record));
        }).ConfigureAwait(false);
        // Reads the ended transactions after the half messages, so that a transaction that ends in between doesn't appear as open.
        var ended = await EndedAsync(master).ConfigureAwait(false);
        List<T> open = [];
        // The broker writes a new copy of the half message for each check; the newest copy is valid.
        foreach (var copies in halves.GroupBy(static half => half.Id, StringComparer.Ordinal))
        {
            var hasEnded = copies.Any(copy => ended.Contains(copy.QueueOffset) || ended.Contains(copy.First));
            if (!hasEnded) open.Add(copies.Last().Kept);
        }

        return new(open, reachedLimit: range.Count > most);
    }

    /// <summary>Reads once which transactions are open, and returns the test for the copies of one half message.</summary>
    public static async Task<Predicate<IReadOnlyList<MessageRecord>>> OpenTestAsync(BrokerReader master)
    {
        var range = await UncheckedAsync(master, TopicNames.TransHalf).ConfigureAwait(false);
        var ended = range.Count == 0 ? [] : await EndedAsync(master).ConfigureAwait(false);
        return copies => copies.Any(copy => copy.QueueOffset >= range.First)
            && !copies.Any(copy => ended.Contains(copy.QueueOffset) || ended.Contains(FirstOffsetOf(copy)));
    }

    /// <summary>In Unix milliseconds. The broker delivers one timer step after the time in the message's property.</summary>
    public static long? TimerDueOf(RocketMQReceivedMessage message) =>
        Number(message.Property(MessageProperties.TimerOutMs)) + TimerProperties.PrecisionMs;

    /// <summary>Parses a broker's setting messageDelayLevel, such as <c>1s 5s 1m</c>; invalid parts become null.</summary>
    public static IReadOnlyList<TimeSpan?> Levels(string? setting)
    {
        setting ??= "1s 5s 10s 30s 1m 2m 3m 4m 5m 6m 7m 8m 9m 10m 20m 30m 1h 2h";
        return Array.ConvertAll(setting.Split(' ', StringSplitOptions.RemoveEmptyEntries), DelayOf);
    }

    public static long? Number(string? text) =>
        long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var value) ? value : null;

    private static TimeSpan? DelayOf(string level)
    {
        var isNumber = long.TryParse(level.AsSpan(0, level.Length - 1), NumberStyles.None, CultureInfo.InvariantCulture, out var amount);
        if (!isNumber || amount >= 100_000) return null;
        return level[^1] switch
        {
            's' => TimeSpan.FromSeconds(amount),
            'm' => TimeSpan.FromMinutes(amount),
            'h' => TimeSpan.FromHours(amount),
            'd' => TimeSpan.FromDays(amount),
            _ => null,
        };
    }

    /// <summary>The offset of a half message before the broker copied it for a check.</summary>
    private static long FirstOffsetOf(MessageRecord half) =>
        Number(MessageProperties.Get(half.Properties.Span, MessageProperties.TransactionPreparedQueueOffset)) ?? half.QueueOffset;

    /// <summary>A recall names its message by the id, which may follow the topic.</summary>
    private static bool IsRecalled(RocketMQReceivedMessage message, HashSet<string> recalled)
    {
        var topic = message.Property(MessageProperties.RealTopic) ?? "";
        return recalled.Contains(message.MessageId) || recalled.Contains(TimerProperties.DeleteKey(topic, message.MessageId));
    }

    /// <summary>The offsets of the half messages whose transactions have ended.</summary>
    private static async Task<HashSet<long?>> EndedAsync(BrokerReader master)
    {
        var range = await UncheckedAsync(master, TopicNames.TransOpHalf).ConfigureAwait(false);
        var lists = await master.PullAsync(range, static record => Encoding.UTF8.GetString(record.Body.Span)).ConfigureAwait(false);
        // A record has the offset of one half message; brokers of 5.x write several, separated by commas.
        var offsets = lists.SelectMany(static list => list.Split(',', StringSplitOptions.TrimEntries));
        return [.. offsets.Select(Number)];
    }

    /// <summary>The messages that the broker's transaction check has not finished yet.</summary>
    private static async Task<QueueRange> UncheckedAsync(BrokerReader master, string topic)
    {
        var queue = await master.QueueAsync(topic, 0).ConfigureAwait(false);
        if (queue.Count == 0) return queue;
        var call = master.Call;
        var offset = await call.Admin.Groups.GetOffsetAsync(master.Address, topic, 0, TransactionGroup, call.Token).ConfigureAwait(false);
        return queue.From(offset);
    }
}
