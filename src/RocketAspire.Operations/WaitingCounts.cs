using RocketAspire.Client.Admin;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Operations;

/// <summary>Counts the delayed messages and open transactions of each topic. No offset of the topic shows them.</summary>
internal sealed class WaitingCounts
{
    /// <summary>Brokers don't count by topic, so this class reads the messages: so many of each kind and broker at most.</summary>
    private const int UsualMost = 20_000;

    private readonly Dictionary<string, long> _counts = new(StringComparer.Ordinal);
    private readonly HashSet<string> _popping = new(StringComparer.Ordinal);

    /// <summary>False when brokers have more such messages than were read, or didn't show them.</summary>
    public bool IsComplete { get; private set; } = true;

    /// <summary>Whether the delay levels, in which the retries of pulling groups wait, were counted completely.</summary>
    public bool HasAllLevels { get; private set; }

    private int Most { get; init; } = UsualMost;

    /// <summary>For a display that asks again and again: it reads only delay levels, and fewer messages.</summary>
    public static async Task<WaitingCounts> ReadSomeDelayedAsync(OperationContext call, IEnumerable<string> masters)
    {
        var counts = new WaitingCounts { Most = 500 };
        foreach (var master in masters) await counts.TryAsync(() => counts.AddDelayedAsync(call, master)).ConfigureAwait(false);
        counts.HasAllLevels = counts.IsComplete;
        return counts;
    }

    public static async Task<WaitingCounts> ReadAsync(OperationContext call)
    {
        var counts = new WaitingCounts();
        var view = await call.ViewAsync().ConfigureAwait(false);
        if (view.Gaps.Count > 0) counts.Cut();
        var masters = view.Masters.Select(static one => one.Address).ToList();
        foreach (var master in masters) await counts.TryAsync(() => counts.AddDelayedAsync(call, master)).ConfigureAwait(false);
        counts.HasAllLevels = counts.IsComplete;
        foreach (var master in masters) await counts.TryAsync(() => counts.AddHalvesAsync(call, master)).ConfigureAwait(false);
        await counts.TryAsync(() => counts.AddTimedAsync(call)).ConfigureAwait(false);
        return counts;
    }

    /// <summary>Whether Apache's brokers may hold popped messages of the group for a retry, which no request counts.</summary>
    public bool HasPops(string group) => _popping.Contains(group);

    public long Of(string topic) => _counts.GetValueOrDefault(topic);

    private static string TopicOf(MessageRecord record) => MessageProperties.Get(record.Properties.Span, MessageProperties.RealTopic) ?? "";

    private async Task AddDelayedAsync(OperationContext call, string master)
    {
        var settings = await call.Admin.Brokers.GetConfigAsync(master, call.Token).ConfigureAwait(false);
        var levels = WaitingQueues.DelayLevelsOf(settings);
        long left = Most;
        foreach (var (level, from, to) in await WaitingQueues.DelayedAsync(call, master, levels).ConfigureAwait(false))
        {
            if (to - from > left) Cut();
            var topics = await WaitingQueues.PullAsync(
                call, master, (TopicNames.Schedule, level - 1), from, Math.Min(to, from + left), TopicOf)
                .ConfigureAwait(false);
            topics.ForEach(Add);
            left -= topics.Count;
        }
    }

    private async Task AddHalvesAsync(OperationContext call, string master)
    {
        var halves = await WaitingQueues.OpenHalvesAsync(call, master, Most, TopicOf).ConfigureAwait(false);
        foreach (var topic in halves.Read(Cut)) Add(topic);
    }

    private async Task AddTimedAsync(OperationContext call)
    {
        var timed = await WaitingQueues.TimedAsync(
            call, DateTimeOffset.UtcNow, Most, static (record, _) => (TopicOf(record), PoppingGroupOf(record))).ConfigureAwait(false);
        foreach (var (topic, group) in timed.Read(Cut))
        {
            Add(topic);
            if (group is not null) _popping.Add(group);
        }
    }

    /// <summary>A check point of a pop waits in the timer until the message's invisible time ends. Its field c is the group.</summary>
    private static string? PoppingGroupOf(MessageRecord record) =>
        TopicOf(record).StartsWith(PopTopics.ReviveLog(""), StringComparison.Ordinal)
            ? FastJson.Parse(record.Body.Span)["c"].AsString()
            : null;

    private void Add(string topic) => _counts[topic] = Of(topic) + 1;

    private void Cut() => IsComplete = false;

    private async Task TryAsync(Func<Task> count)
    {
        try
        {
            await count().ConfigureAwait(false);
        }
        catch (Exception e) when (AdminCalls.IsRefusal(e) || e is FastJsonException)
        {
            // The account may not read internal topics.
            Cut();
        }
    }
}
