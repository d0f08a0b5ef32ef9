using RocketAspire.Client;
using RocketAspire.Client.Admin;
using RocketAspire.Operations.Pops;
using RocketAspire.Operations.Reading;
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
    private readonly List<ReadGap> _gaps = [];

    /// <summary>The brokers that have more such messages than were read, or that didn't show them.</summary>
    public IReadOnlyList<ReadGap> Gaps => _gaps;

    public bool IsComplete => Gaps.Count == 0;

    /// <summary>Whether the delay levels, in which the retries of pulling groups wait, were counted completely.</summary>
    public bool HasAllLevels { get; private set; }

    private int Most { get; init; } = UsualMost;

    /// <summary>For a display that asks again and again: it reads only delay levels, and fewer messages.</summary>
    public static async Task<WaitingCounts> ReadSomeDelayedAsync(OperationContext call, IEnumerable<string> masters)
    {
        var counts = new WaitingCounts { Most = 500 };
        foreach (var address in masters)
        {
            var master = new BrokerReader(call, address);
            await counts.TryAsync(master, () => counts.AddDelayedAsync(master)).ConfigureAwait(false);
        }

        counts.HasAllLevels = counts.IsComplete;
        return counts;
    }

    public static async Task<WaitingCounts> ReadAsync(OperationContext call)
    {
        var counts = new WaitingCounts();
        var view = await call.ViewAsync().ConfigureAwait(false);
        foreach (var gap in view.Gaps) counts._gaps.Add(new(GapReason.Failed, gap.Group, Failure: gap.Reason));
        var masters = view.Masters.Select(one => new BrokerReader(call, one.Address) { Group = one.BrokerName }).ToList();
        foreach (var master in masters) await counts.TryAsync(master, () => counts.AddDelayedAsync(master)).ConfigureAwait(false);
        counts.HasAllLevels = counts.IsComplete;
        foreach (var master in masters) await counts.TryAsync(master, () => counts.AddHalvesAsync(master)).ConfigureAwait(false);
        await counts.TryAsync(master: null, () => counts.AddTimedAsync(call)).ConfigureAwait(false);
        return counts;
    }

    /// <summary>Whether Apache's brokers may hold popped messages of the group for a retry, which no request counts.</summary>
    public bool HasPops(string group) => _popping.Contains(group);

    public long Of(string topic) => _counts.GetValueOrDefault(topic);

    private static string TopicOf(MessageRecord record) => MessageProperties.Get(record.Properties.Span, MessageProperties.RealTopic) ?? "";

    /// <summary>A check point of a pop waits in the timer until the message's invisible time ends.</summary>
    private static string? PoppingGroupOf(MessageRecord record)
    {
        var isOfPop = TopicOf(record).StartsWith(PopTopics.ReviveLog(""), StringComparison.Ordinal);
        return isOfPop ? PopRecord.Of(record)?.Group : null;
    }

    private async Task AddDelayedAsync(BrokerReader master)
    {
        var setup = await master.Setup.ConfigureAwait(false);
        var levels = await master.DelayedAsync(BrokerReader.DelayLevelsOf(setup.Settings)).ConfigureAwait(false);
        if (levels.Sum(static level => level.Count) > Most) _gaps.Add(master.GapOf(GapReason.Limit));
        long left = Most;
        foreach (var level in levels)
        {
            var topics = await master.PullAsync(level.Take(left), TopicOf).ConfigureAwait(false);
            topics.ForEach(Add);
            left -= topics.Count;
        }
    }

    private async Task AddHalvesAsync(BrokerReader master)
    {
        var (topics, isCut) = await WaitingQueues.OpenHalvesAsync(master, Most, TopicOf).ConfigureAwait(false);
        if (isCut) _gaps.Add(master.GapOf(GapReason.Limit));
        foreach (var topic in topics) Add(topic);
    }

    private async Task AddTimedAsync(OperationContext call)
    {
        var (timed, isCut) = await WaitingQueues.TimedAsync(
            call, DateTimeOffset.UtcNow, Most, static (record, _) => (TopicOf(record), PoppingGroupOf(record))).ConfigureAwait(false);
        if (isCut) _gaps.Add(new(GapReason.Limit));
        foreach (var (topic, group) in timed)
        {
            Add(topic);
            if (group is not null) _popping.Add(group);
        }
    }

    private void Add(string topic) => _counts[topic] = Of(topic) + 1;

    /// <param name="master">Null for a count that reads all brokers together.</param>
    private async Task TryAsync(BrokerReader? master, Func<Task> count)
    {
        try
        {
            await count().ConfigureAwait(false);
        }
        catch (Exception e) when (AdminCalls.IsRefusal(e) || e is FastJsonException)
        {
            // The account may not read internal topics.
            _gaps.Add(new(GapReason.Failed, master?.Group, master?.Name, e));
        }
    }
}
