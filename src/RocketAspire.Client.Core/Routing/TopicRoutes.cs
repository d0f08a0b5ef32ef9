using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using RocketAspire.Client.Common;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Client.Routing;

/// <summary>
/// The routes of the topics that a client uses. They are queried every 30 s, immediately after a failure, and every few seconds while a
/// broker is absent. When no name server knows a topic any more, its last route stays in use for an hour, because its brokers may be absent
/// only briefly.
/// </summary>
/// <remarks>
/// A broker comes and goes with all its topics. So between the regular rounds, a few topics in turn stand for all with the same nodes.
/// </remarks>
internal sealed class TopicRoutes : IAsyncDisposable
{
    private const string Work = "querying routes";

    // So many topics are queried within MinRefresh to learn about their brokers.
    private const int Samples = 4;

    // Limits the queries during many simultaneous failures.
    private static readonly TimeSpan MinRefresh = TimeSpan.FromMilliseconds(200);

    // Apache's client keeps such a route, and sends heartbeats to its brokers, until it stops.
    private static readonly TimeSpan GoneRouteRetention = TimeSpan.FromHours(1);

    private readonly ConcurrentDictionary<string, Known> _topics = new(StringComparer.Ordinal);
    private readonly Lock _gate = new();
    private readonly RouteCache _cache;
    private readonly TopicCreator _creator;
    private readonly TimeProvider _time;
    private readonly WakeableLoop _poll;
    private readonly FailureLog _failures;
    private readonly QueryAllowance _afterFailures;

    // By topic, the groups that the next route is compared with. Used under _gate.
    private readonly Dictionary<string, IReadOnlyList<KeyedGroup>> _expected = new(StringComparer.Ordinal);

    // Replaced as a whole under _gate.
    private Dictionary<string, BrokerData> _brokers = new(StringComparer.Ordinal);
    private long _sequence;

    // 1: the next round looks at all brokers, not only at the absent ones.
    private int _isBrokerInDoubt;

    // Only the loop accesses these.
    private long _allQueriedAt;
    private long? _sampledAt;
    private bool _lacksAnswers;

    // Since when no name server answers; long.MinValue: one does.
    private long _unansweredSince = long.MinValue;

    public TopicRoutes(RocketMQConnection connection, ILogger logger)
    {
        _cache = new RouteCache(connection);
        _time = connection.Options.Time;
        _failures = connection.FailureLog;
        _afterFailures = new QueryAllowance(Samples, MinRefresh, _time);
        _cache.Answered += Learn;
        _cache.Unanswered += OnUnanswered;
        _creator = new TopicCreator(connection, _cache);
        Interval = connection.Options.RouteMaxAge;
        _allQueriedAt = _time.GetTimestamp();
        _poll = new WakeableLoop(Work, _time, logger);
        _poll.Start(PollAsync, Interval);
    }

    /// <summary>Raised with the topic whose queues have changed. Null: brokers have changed, which concerns all topics.</summary>
    public event Action<string?>? Changed;

    public TimeSpan Interval { get; }

    public IReadOnlyDictionary<string, BrokerData> Brokers => Volatile.Read(ref _brokers);

    public IEnumerable<RoutedQueues> All => _topics.Values.Select(static known => known.Queues);

    public IEnumerable<(string Topic, TopicRouteData Route)> ByTopic => _topics.Select(static pair => (pair.Key, pair.Value.Queues.Route));

    /// <summary>The broker groups that have left the topic's route in the last minutes.</summary>
    public IEnumerable<string> MissingFrom(string topic) =>
        _topics.GetValueOrDefault(topic)?.Absent.MissingFromRoute.Select(static queues => queues.BrokerName) ?? [];

    /// <summary>The groups in the topic's route; none while the route is unknown.</summary>
    public IEnumerable<KeyedGroup> KeyedGroupsOf(string topic) =>
        _topics.GetValueOrDefault(topic) is { GoneSince: null, Queues: var queues }
            ? queues.Route.QueueDatas.Select(data =>
                new KeyedGroup(data.BrokerName, queues.Keyed.Count(queue => queue.BrokerName == data.BrokerName), _time.GetUtcNow()))
            : [];

    /// <summary>Lets groups that left the route before this client saw them keep their sharding keys.</summary>
    public void Expect(string topic, IReadOnlyList<KeyedGroup> groups)
    {
        lock (_gate)
        {
            _expected[topic] = groups;
            if (_topics.GetValueOrDefault(topic) is { GoneSince: null } known) Apply(topic, known.Queues.Route);
        }

        _poll.Wake();
    }

    public bool IsKnown(string topic) => _topics.ContainsKey(topic);

    /// <summary>Returns the topic's queues without a query; null: its route is unknown.</summary>
    public RoutedQueues? Find(string topic) => _topics.GetValueOrDefault(topic)?.Queues;

    /// <summary>Whether the name servers have lost the topic, whose last route stays in use.</summary>
    public bool IsGone(string topic) => _topics.GetValueOrDefault(topic)?.GoneSince is not null;

    /// <summary>
    /// Returns the topic's queues, or null when no name server knows the topic. Completes synchronously when the route is known.
    /// </summary>
    /// <exception cref="RocketMQNameServersUnavailableException">No name server answers, and the topic's route is unknown.</exception>
    public ValueTask<RoutedQueues?> GetAsync(string topic, CancellationToken cancellationToken) =>
        _topics.TryGetValue(topic, out var known) ? new(known.Queues) : RefreshAsync(topic, cancellationToken);

    /// <summary>
    /// Like <see cref="GetAsync"/>, but creates a missing topic. When no broker creates it, the result contains the queues that the topic
    /// would have.
    /// </summary>
    /// <exception cref="RocketMQNameServersUnavailableException">No name server answers, and the topic's route is unknown.</exception>
    /// <exception cref="RocketMQTopicNotFoundException">The topic doesn't exist, and no broker creates it.</exception>
    public ValueTask<RoutedQueues> GetOrCreateAsync(string topic, int queuesPerBroker, CancellationToken cancellationToken) =>
        _topics.TryGetValue(topic, out var known) ? new(known.Queues) : CreateAsync(topic, queuesPerBroker, cancellationToken);

    /// <summary>Queries the route now, unless it was queried a moment ago.</summary>
    /// <exception cref="RocketMQNameServersUnavailableException">No name server answers, and the topic's route is unknown.</exception>
    public async ValueTask<RoutedQueues?> RefreshAsync(string topic, CancellationToken cancellationToken)
    {
        if (!IsFresh(topic)) await _cache.RefreshAsync(topic, cancellationToken).ConfigureAwait(false);
        return Find(topic);
    }

    /// <summary>A broker of the topic has failed. Queries the route now or, when many topics fail together, soon.</summary>
    /// <exception cref="RocketMQNameServersUnavailableException">No name server answers, and the topic's route is unknown.</exception>
    public async ValueTask RefreshBrokersAsync(string topic, CancellationToken cancellationToken)
    {
        if (IsFresh(topic)) return;
        if (_afterFailures.TryTake()) await _cache.RefreshAsync(topic, cancellationToken).ConfigureAwait(false);
        else RefreshSoon();
    }

    /// <summary>Finds out soon whether a broker has appeared or disappeared.</summary>
    public void RefreshSoon()
    {
        Volatile.Write(ref _isBrokerInDoubt, 1);
        _poll.Wake();
    }

    public void Forget(string topic)
    {
        lock (_gate)
        {
            if (_topics.TryRemove(topic, out _)) MergeBrokers(_topics.Values);
        }
    }

    /// <summary>Returns the address of the group's master as <c>ip:port</c>, or null.</summary>
    public string? MasterOf(string brokerName) => Brokers.GetValueOrDefault(brokerName)?.MasterAddress;

    /// <summary>Selects a broker of the group to read from: the requested one, else the master, else any other.</summary>
    /// <param name="brokerId">The requested broker: 0 is the master, other ids are slaves that the master suggested.</param>
    /// <param name="without">The address of a failed broker, which is used only when the group has no other. An id can't identify it,
    /// because the next leader takes over the id.</param>
    public (string Address, long BrokerId)? ReaderOf(string brokerName, long brokerId, string? without = null)
    {
        if (!Brokers.TryGetValue(brokerName, out var broker) || broker.BrokerAddrs.Count == 0) return null;
        if (broker.BrokerAddrs.TryGetValue(brokerId, out var wanted) && wanted != without) return (wanted, brokerId);
        foreach (var (id, address) in broker.BrokerAddrs)
        {
            if (address != without) return (address, id);
        }

        var last = broker.BrokerAddrs.First();
        return (last.Value, last.Key);
    }

    public ValueTask DisposeAsync() => _poll.DisposeAsync();

    private bool IsFresh(string topic) => _topics.TryGetValue(topic, out var known) && _time.GetElapsedTime(known.AskedAt) < MinRefresh;

    private async ValueTask<RoutedQueues> CreateAsync(string topic, int queuesPerBroker, CancellationToken cancellationToken)
    {
        // The broker that receives the message reports why the topic wasn't created.
        var reason = await _creator.EnsureAsync(new(topic, queuesPerBroker)).WaitAsync(cancellationToken).ConfigureAwait(false);
        if (_topics.TryGetValue(topic, out var made)) return made.Queues;
        // A proxy creates no topics, and would blame the message's type.
        if (reason is RocketMQResponseException refused && RefusedCodes.AreAboutUnknownType(refused.Code, refused.Remark))
            throw new RocketMQTopicNotFoundException(topic);
        var template = await _cache.GetAsync(TopicNames.SystemDefault, cancellationToken).ConfigureAwait(false);
        return template is null ? throw new RocketMQTopicNotFoundException(topic) : RoutedQueues.Of(topic, template, queuesPerBroker);
    }

    private async Task<TimeSpan> PollAsync(CancellationToken cancellationToken)
    {
        // The failures of many topics would wake the loop without a pause.
        if (_sampledAt is { } at && MinRefresh - _time.GetElapsedTime(at) is { Ticks: > 0 } rest)
            await Task.Delay(rest, _time, cancellationToken).ConfigureAwait(false);
        var isBrokerInDoubt = Interlocked.Exchange(ref _isBrokerInDoubt, 0) == 1;
        // The loop may wake slightly before the interval ends.
        var all = _lacksAnswers || _time.GetElapsedTime(_allQueriedAt) >= Interval * 0.75;
        if (all) _allQueriedAt = _time.GetTimestamp();
        var due = _topics.Where(topic => all || isBrokerInDoubt || topic.Value.NextQueryDelay(_time, Interval) != Interval);
        foreach (var alike in due.OrderBy(static topic => topic.Value.AskedAt).GroupBy(static topic => topic.Value.Nodes))
            await QueryAsync(alike.Key, [.. alike.Select(static topic => topic.Key)], all, cancellationToken).ConfigureAwait(false);

        var since = Volatile.Read(ref _unansweredSince);
        _lacksAnswers = since != long.MinValue;
        if (_lacksAnswers) return AbsentBrokerGroups.RetryDelay(_time.GetElapsedTime(since), Interval);
        var untilAll = all ? Interval : TimeSpan.FromTicks(Math.Max(0, (Interval - _time.GetElapsedTime(_allQueriedAt)).Ticks));
        return _topics.Values.Select(known => known.NextQueryDelay(_time, Interval)).Append(untilAll).Min();
    }

    /// <summary>Queries the first few of the topics that have these nodes, and the others only when one of them shows a change.</summary>
    private async Task QueryAsync(RouteNodes nodes, List<string> topics, bool all, CancellationToken cancellationToken)
    {
        for (var index = 0; index < topics.Count; index++)
        {
            if (index == Samples && !all)
            {
                _sampledAt = _time.GetTimestamp();
                return;
            }

            var topic = topics[index];
            var work = $"querying the route of {topic}";
            try
            {
                if (IsKnown(topic)) await _cache.RefreshAsync(topic, cancellationToken).ConfigureAwait(false);
                _failures.Ended(work);
            }
            catch (RocketMQException e)
            {
                // The last known route stays in use until the next round.
                _failures.Failed(work, e);
            }

            all |= _topics.GetValueOrDefault(topic)?.Nodes != nodes;
        }
    }

    private void OnUnanswered(Exception error)
    {
        _failures.Failed(Work, error.Message);
        if (Interlocked.CompareExchange(ref _unansweredSince, _time.GetTimestamp(), long.MinValue) == long.MinValue) _poll.Wake();
    }

    private void Learn(string topic, TopicRouteData? route)
    {
        Volatile.Write(ref _unansweredSince, long.MinValue);
        _failures.Ended(Work);
        var before = Brokers;
        var (changed, isIncomplete) = Apply(topic, route);
        if (changed) Changed?.Invoke(isIncomplete || !IsSame(before, Brokers) ? null : topic);
        // An absent broker shortens the interval of the queries.
        if (isIncomplete) _poll.Wake();
    }

    private (bool Changed, bool IsIncomplete) Apply(string topic, TopicRouteData? route)
    {
        bool changed;
        bool isIncomplete;
        lock (_gate)
        {
            var old = _topics.GetValueOrDefault(topic);
            if (route is null)
            {
                if (old is null) return (false, false);
                var now = _time.GetTimestamp();
                var gone = old with { AskedAt = now, GoneSince = old.GoneSince ?? now };
                changed = _time.GetElapsedTime(gone.GoneSince!.Value, now) >= GoneRouteRetention;
                isIncomplete = old.GoneSince is null;
                if (changed) Forget(topic);
                else _topics[topic] = gone;
            }
            else
            {
                var last = old?.Absent ?? AbsentBrokerGroups.None;
                if (_expected.Remove(topic, out var expected)) last = last.With(expected, _time);
                var absent = AbsentBrokerGroups.Of(route, old?.Queues.Route, last, _time);
                if (!PopTopics.IsRetry(topic)) ReportAbsent(topic, absent, old?.Absent ?? AbsentBrokerGroups.None);
                isIncomplete = !absent.HasSameNames(old?.Absent ?? AbsentBrokerGroups.None);
                changed = old is null || isIncomplete || !IsSame(old.Queues.Route, route);
                var queues = changed ? RoutedQueues.Of(topic, route, absent: absent) : old!.Queues;
                var known = new Known(queues, absent, _time.GetTimestamp(), ++_sequence);
                // Addresses first: a send that sees the queues looks for their masters at once.
                if (changed) MergeBrokers(_topics.Values.Where(other => !ReferenceEquals(other, old)).Append(known));
                _topics[topic] = known;
            }
        }

        return (changed, isIncomplete);
    }

    /// <summary>No request fails for a broker that the route has lost, although its messages wait.</summary>
    private void ReportAbsent(string topic, AbsentBrokerGroups absent, AbsentBrokerGroups before)
    {
        foreach (var name in absent.Names.Union(before.Names))
        {
            var work = $"finding the master of {name} for {topic}";
            if (absent.Names.Contains(name)) _failures.Failed(work, "the name servers no longer list it");
            else _failures.Ended(work);
        }
    }

    /// <summary>Merges the brokers of all routes. The newest route overrides older ones.</summary>
    private void MergeBrokers(IEnumerable<Known> routes)
    {
        var brokers = new Dictionary<string, BrokerData>(StringComparer.Ordinal);
        foreach (var known in routes.OrderBy(static known => known.Sequence))
        {
            foreach (var broker in known.Queues.Route.BrokerDatas) brokers[broker.BrokerName] = broker;
        }

        Volatile.Write(ref _brokers, brokers);
    }

    private static bool IsSame(IReadOnlyDictionary<string, BrokerData> a, IReadOnlyDictionary<string, BrokerData> b) =>
        a.Count == b.Count && a.All(broker => broker.Value.Equals(b.GetValueOrDefault(broker.Key)));

    private static bool IsSame(TopicRouteData a, TopicRouteData b) =>
        a.OrderTopicConf == b.OrderTopicConf
        && a.QueueDatas.OrderBy(static data => data.BrokerName, StringComparer.Ordinal)
            .SequenceEqual(b.QueueDatas.OrderBy(static data => data.BrokerName, StringComparer.Ordinal))
        && a.BrokerDatas.OrderBy(static data => data.BrokerName, StringComparer.Ordinal)
            .SequenceEqual(b.BrokerDatas.OrderBy(static data => data.BrokerName, StringComparer.Ordinal));

    private sealed record Known(RoutedQueues Queues, AbsentBrokerGroups Absent, long AskedAt, long Sequence)
    {
        /// <summary>When the name servers lost the topic; null: they know it.</summary>
        public long? GoneSince { get; init; }

        public RouteNodes Nodes => new(Queues.Route.BrokerDatas, Absent, GoneSince is not null);

        public TimeSpan NextQueryDelay(TimeProvider time, TimeSpan most) =>
            GoneSince is { } since ? AbsentBrokerGroups.RetryDelay(time.GetElapsedTime(since), most) : Absent.NextQueryDelay(time, most);
    }
}
