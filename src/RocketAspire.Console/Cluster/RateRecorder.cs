using RocketAspire.Client;
using RocketAspire.Operations;
using RocketAspire.Operations.Lag;

namespace RocketAspire.Console.Cluster;

public sealed class RateRecorder(ClusterGateway gateway, RateHistory history, HistoryKeeper keeper)
{
    /// <summary>The time between two readings of topic rates, which take one request per topic and broker.</summary>
    private static readonly TimeSpan TopicInterval = TimeSpan.FromSeconds(10);

    /// <summary>
    /// Each reading covers the busiest topics and some of the others in turn, which limits the number of requests in large clusters.
    /// </summary>
    private const int BusyTopics = 30;

    private const int OtherTopics = 20;

    /// <summary>The recorder removes series without a measurement in this period, which is the longest that charts show.</summary>
    private static readonly TimeSpan Retention = TimeSpan.FromDays(14);

    private readonly PutTimesReader _putTimes = new();
    private readonly Dictionary<string, double> _busy = new(StringComparer.Ordinal);
    private Dictionary<(string Group, string Topic), long> _consumed = [];
    private Dictionary<string, long> _stored = [];
    private string _cluster = "";
    private DateTimeOffset _topicsAt;
    private DateTimeOffset _progressAt;
    private int _turn;

    public async Task RecordAsync(ClusterSnapshot snapshot, CancellationToken cancellationToken)
    {
        if (snapshot.Groups.Count == 0) return;
        UseHistoryOf(snapshot);
        foreach (var node in snapshot.Nodes.Where(static node => node.Health == BrokerHealth.Up)) RecordNode(node, snapshot.At);
        RecordProgress(snapshot);
        var elapsed = snapshot.At - _topicsAt;
        if (elapsed >= TopicInterval)
        {
            _topicsAt = snapshot.At;
            await RecordTopicsAsync(snapshot, elapsed, cancellationToken).ConfigureAwait(false);
        }

        history.DropOlderThan(snapshot.At - Retention);
    }

    private void UseHistoryOf(ClusterSnapshot snapshot)
    {
        var cluster =
            string.Join(',', snapshot.Groups.Select(static group => group.Cluster).Distinct().Order(StringComparer.Ordinal))
            + " at "
            + string.Join(';', gateway.NameServers.Order(StringComparer.Ordinal));
        if (cluster == _cluster) return;
        _cluster = cluster;
        _putTimes.Clear();
        _busy.Clear();
        _stored.Clear();
        _consumed.Clear();
        keeper.SwitchTo(cluster);
    }

    private void RecordNode(BrokerState node, DateTimeOffset at)
    {
        // An unknown rate leaves a gap in its chart.
        if (node is { IsMaster: true, PutRate: { } putRate }) history.Add(SeriesPrefix.In + node.Group, at, putRate);
        if (node.GetRate is { } getRate && (node.IsMaster || getRate > 0))
            history.Add(SeriesPrefix.Out + (node.IsMaster ? node.Group : $"{node.Group} {node.Address}"), at, getRate);
        var counts = node.Runtime.GetValueOrDefault("putMessageDistributeTime");
        if (!node.IsMaster || _putTimes.Read(node.Address, counts, node.Runtime.CountsPutTimesSinceStart) is not { } times) return;
        history.Add(SeriesPrefix.PutMean + node.Group, at, times.Mean);
        history.Add(SeriesPrefix.PutSlow + node.Group, at, times.Slow);
    }

    private void RecordProgress(ClusterSnapshot snapshot)
    {
        if (snapshot.ProgressAt == _progressAt) return;
        RecordConsumption(snapshot, snapshot.ProgressAt - _progressAt);
        _progressAt = snapshot.ProgressAt;
        // A figure that is unknown or lacks a broker leaves a gap in its chart.
        foreach (var (group, row) in snapshot.GroupRows)
        {
            if (row.IsPartial || ClusterSnapshot.IsSystemGroup(group)) continue;
            if (row.Backlog is { } backlog) AddUnlessAlwaysZero(SeriesPrefix.Backlog + group, snapshot.At, backlog);
            if (row.Delay is { } delay) AddUnlessAlwaysZero(SeriesPrefix.Delay + group, snapshot.At, delay.TotalSeconds);
        }
    }

    private void RecordConsumption(ClusterSnapshot snapshot, TimeSpan elapsed)
    {
        var before = _consumed;
        var rows = snapshot.Unread.Count > 0 ? [] : snapshot.Progress.Where(static row => !ClusterSnapshot.IsSystemGroup(row.Group));
        _consumed = rows.ToDictionary(static row => (row.Group, row.Topic), static row => row.Consumed);
        if (elapsed <= TimeSpan.Zero) return;
        foreach (var topic in rows.Where(row => before.ContainsKey((row.Group, row.Topic))).GroupBy(static row => row.Topic))
            AddUnlessAlwaysZero(SeriesPrefix.TopicOut + topic.Key, snapshot.At, topic.Sum(ConsumedSince) / elapsed.TotalSeconds);

        // The offsets of a group that consumes nothing move only when an administrator moves them.
        long ConsumedSince(TopicProgress row) =>
            snapshot.GroupRows.GetValueOrDefault(row.Group)?.Rate == 0 ? 0 : Math.Max(0, row.Consumed - before[(row.Group, row.Topic)]);
    }

    private async Task RecordTopicsAsync(ClusterSnapshot snapshot, TimeSpan elapsed, CancellationToken cancellationToken)
    {
        var reader = new FigureReader(gateway.Context with { Token = cancellationToken }, snapshot.Masters);
        foreach (var topic in SelectTopics(snapshot, elapsed))
        {
            var rate = await reader.RateAsync("TOPIC_PUT_NUMS", topic.Name, topic.Configs.ContainsKey).ConfigureAwait(false);
            // The charts show a gap. The next poll reports the broker's state.
            if (rate.Gaps.Count > 0) return;
            if (!rate.HasAnswer) continue;
            AddUnlessAlwaysZero(SeriesPrefix.Topic + topic.Name, snapshot.At, rate.Value);
            if (rate.Value > 0) _busy[topic.Name] = rate.Value;
            else _busy.Remove(topic.Name);
        }
    }

    private List<TopicSummary> SelectTopics(ClusterSnapshot snapshot, TimeSpan elapsed)
    {
        var all = snapshot.Topics.Where(static topic => topic.Kind is not (TopicKind.System or TopicKind.Retry)).ToList();
        // The groups' offsets show without a request which topics have become busy.
        var stored = snapshot.StoredByTopic();
        foreach (var (topic, end) in stored)
        {
            var rate = (end - _stored.GetValueOrDefault(topic, end)) / elapsed.TotalSeconds;
            if (rate > _busy.GetValueOrDefault(topic)) _busy[topic] = rate;
        }

        _stored = stored;
        foreach (var gone in _busy.Keys.Except(all.Select(static topic => topic.Name)).ToList()) _busy.Remove(gone);
        var busy = _busy
            .OrderByDescending(static pair => pair.Value)
            .Take(BusyTopics)
            .Select(static pair => pair.Key)
            .ToHashSet(StringComparer.Ordinal);
        var others = Enumerable.Range(_turn, Math.Min(OtherTopics, all.Count)).Select(i => all[i % all.Count]).ToList();
        _turn = all.Count == 0 ? 0 : (_turn + others.Count) % all.Count;
        return [.. all.Where(topic => busy.Contains(topic.Name)).Union(others)];
    }

    /// <summary>Creates a series only for a value above zero, because many topics and groups are never used.</summary>
    private void AddUnlessAlwaysZero(string series, DateTimeOffset at, double value)
    {
        if (value > 0 || history.Has(series)) history.Add(series, at, value);
    }
}

/// <summary>Prefixes of series names. The stored history contains them.</summary>
public static class SeriesPrefix
{
    public const string In = "in/";
    public const string Out = "out/";
    public const string Topic = "topic/";
    public const string TopicOut = "topic-out/";
    public const string Backlog = "backlog/";

    /// <summary>The time in ms that brokers take to store a message: the mean, and in PutSlow the 99th percentile.</summary>
    public const string PutMean = "put-mean/";
    public const string PutSlow = "put-slow/";

    /// <summary>The age in seconds of the oldest message that a group has not consumed.</summary>
    public const string Delay = "delay/";
}
