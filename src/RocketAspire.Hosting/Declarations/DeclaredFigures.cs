using System.Collections.Concurrent;
using RocketAspire.Client;
using RocketAspire.Clusters.Declarations;
using RocketAspire.Operations;
using RocketAspire.Operations.Lag;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Hosting.Declarations;

/// <summary>A number in the dashboard.</summary>
/// <param name="Value">Null: unknown.</param>
/// <param name="Missing">The broker groups that were asked for it in vain.</param>
internal sealed record DeclaredFigure(long? Value, IEnumerable<string> Missing)
{
    public static DeclaredFigure Unknown { get; } = new(null, []);
}

/// <summary>
/// Keeps the figures of declared topics and groups on one set of masters. The backlogs of many groups come with one request per master. All
/// else is read in turns, first for the topics and groups whose offsets have moved.
/// </summary>
/// <param name="masters">The addresses by the names of the broker groups.</param>
/// <param name="groups">The declared topics of each group.</param>
/// <param name="isExisting">An existing cluster may serve production, so it gets fewer requests.</param>
internal sealed class DeclaredFigures(
    IReadOnlyList<KeyValuePair<string, string>> masters,
    IReadOnlyList<string> topics,
    IReadOnlyDictionary<string, List<string>> groups,
    bool isExisting,
    TimeProvider time)
{
    /// <summary>The lists of topics are large and rarely change. A table of progress that has failed rests until they are read.</summary>
    private const int PollsPerLists = 60;

    private readonly RequestTurns _turns = new(requestsPerSecond: isExisting ? 5 : 10, time);
    private readonly ConcurrentDictionary<string, Gathered<List<KeyValuePair<MessageQueue, TopicOffset>>>> _queues = [];
    private readonly ConcurrentDictionary<string, Gathered<GroupProgress>> _progress = [];
    private readonly ConcurrentDictionary<string, Gathered<ConsumerConnections?>> _clients = [];
    private readonly ConcurrentDictionary<string, DeadLetterCount> _counters = [];
    private readonly ConcurrentDictionary<string, long?> _deadLetters = [];
    private UnevenTopics? _uneven;
    private bool _usesTables;
    private int _polls;

    public IReadOnlyList<KeyValuePair<string, string>> Masters => masters;

    private bool HasManyGroups => groups.Count > ProgressTable.FewGroups;

    public DeclaredFigure MessagesOf(string topic) => _queues.TryGetValue(topic, out var queues)
        ? new(queues.Value.Count == 0 ? null : Stored(queues.Value), queues.Gaps.Keys)
        : DeclaredFigure.Unknown;

    public DeclaredFigure MembersOf(string group) => _clients.TryGetValue(group, out var clients)
        ? new(clients.Value?.Connections.Count ?? 0, clients.Gaps.Keys)
        : DeclaredFigure.Unknown;

    public DeclaredFigure DeadLettersOf(string group) => new(_deadLetters.GetValueOrDefault(group), []);

    /// <summary>Where a group has no offsets in a declared topic, all messages of that topic wait for it.</summary>
    public DeclaredFigure BacklogOf(string group)
    {
        if (!_progress.TryGetValue(group, out var progress)) return DeclaredFigure.Unknown;
        var (backlog, missing) = (progress.Value.Backlog, progress.Gaps.Keys);
        var subscribed = _clients.GetValueOrDefault(group)?.Value?.Subscriptions ?? [];
        foreach (var topic in groups[group])
        {
            var started = progress.Value.Queues.Where(queue => queue.Key.Topic == topic).Select(static queue => queue.Key.BrokerName);
            var others = masters.Select(static master => master.Key).Except(started).Except(progress.Gaps.Keys).ToList();
            if (others.Count == 0) continue;
            // Brokers hide the offsets in a topic to which the connected clients don't subscribe.
            var isHidden = subscribed.Count > 0 && subscribed.All(one => one.Topic != topic);
            if (isHidden || !_queues.TryGetValue(topic, out var queues) || queues.Value.Count == 0) return new(null, missing);
            backlog += Stored(queues.Value.Where(queue => others.Contains(queue.Key.BrokerName)));
            missing = missing.Union(others.Intersect(queues.Gaps.Keys));
        }

        return new(backlog, missing);
    }

    /// <summary>Returns null when a master hasn't been read. During a failover, a broker group can have two masters.</summary>
    public static UnevenTopics? UnevenOf(List<DeclaredMaster?> read) => read.Contains(null) ? null : new(
        from master in read.OfType<DeclaredMaster>().DistinctBy(static one => one.Broker.BrokerName)
        from topic in master.StoredTopics.Values
        select KeyValuePair.Create(master.Broker.BrokerName, topic));

    /// <param name="uneven">Null when the caller hasn't read the masters' topics.</param>
    public async Task PollAsync(OperationContext call, UnevenTopics? uneven = null)
    {
        if (masters.Count == 0) return;
        _uneven = uneven ?? _uneven;
        var reader = ReaderOf(call);
        if (_polls % PollsPerLists == 0)
        {
            if (uneven is null) await reader.LoadTopicsAsync().ConfigureAwait(false);
            (_uneven, _usesTables) = (reader.Uneven, HasManyGroups);
        }

        _polls++;
        if (_usesTables && _uneven is not null) _usesTables = (await reader.LoadProgressAsync(_uneven).ConfigureAwait(false)).IsWhole;
        foreach (var group in groups.Keys.Where(reader.HasProgress)) await ReadProgressAsync(reader, group).ConfigureAwait(false);

        var routed = HasManyGroups ? await RoutedTopicsAsync(call).ConfigureAwait(false) : null;
        var readings = new Dictionary<string, Func<Task<int>>>(StringComparer.Ordinal);
        foreach (var topic in topics.Union(groups.Values.SelectMany(static names => names)))
            readings["topic " + topic] = () => ReadTopicAsync(reader, topic);
        foreach (var group in groups.Keys)
        {
            readings["group " + group] = () => ReadGroupAsync(reader, group);
            if (routed?.Contains(TopicNames.Dlq(group)) == false) _deadLetters[group] = 0;
            else readings["letters " + group] = () => ReadDeadLettersAsync(call, group);
        }

        var wanted = readings.Keys
            .Select(name => (name, !HasManyGroups || _turns.IsShown(name) ? RequestTurns.Often : RequestTurns.Seldom));
        await _turns.RunAsync(wanted, name => readings[name]()).ConfigureAwait(false);
    }

    public Task RefreshTopicAsync(OperationContext call, string topic) => ReadTopicAsync(ReaderOf(call), topic);

    public Task RefreshGroupAsync(OperationContext call, string group) =>
        Task.WhenAll(ReadGroupAsync(ReaderOf(call), group), ReadDeadLettersAsync(call, group));

    private static long Stored(IEnumerable<KeyValuePair<MessageQueue, TopicOffset>> queues) =>
        queues.Sum(static queue => queue.Value.MaxOffset - queue.Value.MinOffset);

    /// <returns>Null when the name servers don't tell.</returns>
    private static async Task<HashSet<string>?> RoutedTopicsAsync(OperationContext call)
    {
        try
        {
            return [.. await call.Admin.GetTopicsAsync(call.Token).ConfigureAwait(false)];
        }
        catch (Exception e) when (FigureReader.IsFailure(e))
        {
            return null;
        }
    }

    private FigureReader ReaderOf(OperationContext call) => new(call, masters) { Uneven = _uneven };

    private async Task<int> ReadTopicAsync(FigureReader reader, string topic)
    {
        _queues[topic] = await reader.QueuesAsync(topic).ConfigureAwait(false);
        return masters.Count;
    }

    private async Task<int> ReadGroupAsync(FigureReader reader, string group)
    {
        _clients[group] = (await reader.ClientsAsync(group).ConfigureAwait(false)).Select(FigureReader.Merge);
        if (reader.HasProgress(group)) return masters.Count;
        await ReadProgressAsync(reader, group).ConfigureAwait(false);
        return 2 * masters.Count;
    }

    private async Task ReadProgressAsync(FigureReader reader, string group)
    {
        var progress = await reader.ProgressAsync(group).ConfigureAwait(false);
        foreach (var moved in progress.Value.Queues.Except(_progress.GetValueOrDefault(group, progress).Value.Queues))
            _turns.Show(["topic " + moved.Key.Topic, "group " + group, "letters " + group]);
        _progress[group] = progress;
    }

    private async Task<int> ReadDeadLettersAsync(OperationContext call, string group)
    {
        var counter = _counters.GetOrAdd(group, static name => new(name));
        try
        {
            _deadLetters[group] = await counter.ReadAsync(call).ConfigureAwait(false);
        }
        catch (Exception) when (!call.Token.IsCancellationRequested)
        {
            _deadLetters[group] = null;
        }

        return call.Connection.NameServers.Count + (counter.RequestsPerMaster * masters.Count);
    }
}
