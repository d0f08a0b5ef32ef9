using System.Collections.Concurrent;
using RocketAspire.Client;
using RocketAspire.Operations.Lag;

namespace RocketAspire.Console.Cluster;

/// <param name="Delay">How long the oldest message that the group has not consumed has been waiting; null when unknown.</param>
public sealed record TopicBacklog(string Topic, long Backlog, TimeSpan? Delay);

/// <param name="IsPartial">Whether the figures lack a broker.</param>
/// <param name="Rate">Consumed messages per second.</param>
public sealed record GroupRow(
    LagFinding Finding, bool IsPartial, int? Clients, long? Backlog, TimeSpan? Delay, double? Rate, IReadOnlyList<TopicBacklog> Topics)
{
    /// <summary>Whether the group is in trouble, or has a backlog that is not known to be harmless.</summary>
    internal bool NeedsAttention => Finding.IsTrouble || (Backlog > 0 && Finding.State < LagState.Healthy);
}

/// <summary>Keeps the state of all consumer groups. Their offsets come with the poll, and all else is read in turns.</summary>
/// <remarks>
/// The largest backlogs and the rows on an open page come first. Only the page of a group reads messages and thread stacks, so only it
/// notices messages that brokers deleted before they were consumed.
/// </remarks>
internal sealed class GroupRowReader(ClusterGateway gateway, TimeProvider time)
{
    private const int RequestsPerSecond = 10;

    /// <summary>So many of the largest backlogs are read as often as the rows on a page.</summary>
    private const int Largest = 50;

    private readonly ConcurrentDictionary<string, LagReader> _readers = new(StringComparer.Ordinal);
    private readonly RetryCounter _retries = new(time);

    public RequestTurns Turns { get; } = new(RequestsPerSecond, time);

    public static LagSource SourceOf(ClusterSnapshot now, string group, IEnumerable<SubscriptionGroupConfig>? settings) =>
        new(now.Masters, now.UnreadOf.GetValueOrDefault(group) ?? [], [.. settings ?? []], now.KeptDeadLetters.GetValueOrDefault(group))
        {
            Uneven = now.Uneven,
            IsShortened = now.Shortened.Contains(group),
        };

    /// <summary>Creates a reader for the page of a group, which begins with what the list knows.</summary>
    public LagReader Open(string group)
    {
        var reader = new LagReader(group, time) { IsDetailed = true };
        if (_readers.TryGetValue(group, out var known)) reader.Continue(known);
        return reader;
    }

    public async Task<IReadOnlyDictionary<string, GroupRow>> ReadAsync(
        ClusterSnapshot now, IReadOnlyDictionary<string, GroupProgress> offsets, CancellationToken cancellationToken)
    {
        var settings = now.ConsumerGroups.ToDictionary(static one => one.Name, static one => one.Configs.Values, StringComparer.Ordinal);
        var sources = settings.Keys.Union(offsets.Keys)
            .ToDictionary(static name => name, name => SourceOf(now, name, settings.GetValueOrDefault(name)), StringComparer.Ordinal);
        foreach (var gone in _readers.Keys.Except(sources.Keys)) _readers.TryRemove(gone, out _);
        var readers = sources.Keys.ToDictionary(static name => name, name => _readers.GetOrAdd(name, _ => new(name, time)));
        foreach (var (name, reader) in readers) reader.Observe(offsets.GetValueOrDefault(name) ?? new([], 0));

        var call = gateway.Context with { Token = cancellationToken };
        await Turns.RunAsync(Wanted(now, sources), name => readers[name].AskAsync(call, sources[name])).ConfigureAwait(false);
        return sources.ToDictionary(static one => one.Key, one =>
            RowOf(Turns.IsShown(one.Key) ? Explain(readers[one.Key], one.Key, one.Value) : readers[one.Key].Explain(one.Value)));
    }

    /// <summary>The reader's figures, with the retries that wait.</summary>
    public GroupLag Explain(LagReader reader, string group, LagSource source) =>
        _retries.AddTo(reader.Explain(source), group, gateway.Context, source.Masters.Values);

    /// <summary>The groups with the time between two readings, the largest backlog first.</summary>
    private IEnumerable<(string Name, TimeSpan Interval)> Wanted(ClusterSnapshot now, Dictionary<string, LagSource> sources)
    {
        var stored = now.StoredByTopic();
        return sources.Keys.Where(name => Turns.IsShown(name) || !ClusterSnapshot.IsSystemGroup(name))
            .Select(name => (Name: name, Backlog: Math.Max(now.GroupRows.GetValueOrDefault(name)?.Backlog ?? 0, Expected(name))))
            .OrderByDescending(static group => group.Backlog)
            .Select((group, rank) => (group.Name, IntervalOf(group.Name, group.Backlog, rank)));

        // A group that has never run has no offsets, but other groups show the size of the topics that it names.
        long Expected(string name) => now.Backlog.TryGetValue(name, out var backlog) ? backlog : NamedBy(name).Sum(topic =>
            now.TopicRows.GetValueOrDefault(topic)?.Messages ?? stored.GetValueOrDefault(topic));

        IEnumerable<string> NamedBy(string name) =>
            sources[name].Settings.SelectMany(static one => one.SubscriptionDataSet ?? []).Select(static one => one.Topic ?? "").Distinct();

        // The offsets don't show the backlog of these groups.
        bool IsHidden(string name) => sources[name].IsShortened || (!now.Backlog.ContainsKey(name) && NamedBy(name).Any());

        TimeSpan IntervalOf(string name, long backlog, int rank) =>
            Turns.IsShown(name) || (backlog > 0 && rank < Largest) ? RequestTurns.Often
            : backlog > 0 || IsHidden(name) ? RequestTurns.Sometimes
            : RequestTurns.Seldom;
    }

    private static GroupRow RowOf(GroupLag lag)
    {
        IEnumerable<TopicBacklog> topics = lag switch
        {
            { Backlog: null } => [],
            { Queues: [], LiteParent: { } parent, Backlog: { } backlog } => [new(parent, backlog, lag.Delay)],
            _ => lag.Queues.GroupBy(static queue => queue.Queue.Topic)
                .Select(topic => new TopicBacklog(topic.Key, topic.Sum(static queue => queue.Backlog), lag.DelayOf(topic))),
        };
        var clients = lag.Clients?.Connections.Count;
        return new(LagCause.Of(lag), lag.Missing.Count > 0, clients, lag.Backlog, lag.Delay, lag.ConsumeRate, [.. topics]);
    }
}
