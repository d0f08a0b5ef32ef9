using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using RocketAspire.Client.Common;
using RocketAspire.Client.Consuming;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Client.Popping;

/// <param name="added">Called for each new source. Must return without waiting.</param>
internal sealed class PopSources(PopSession session, Action<PopSource> added, ILogger logger)
{
    private static readonly TimeSpan CompareInterval = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);

    private readonly ConcurrentDictionary<(string Topic, string Broker), PopSource> _sources = new();
    private readonly SettledTopics _settled = new();
    private readonly WakeableLoop _loop = new("finding the brokers of topics", session.Client.Time, logger);
    private readonly WakeableLoop _comparing = new("comparing subscriptions", session.Client.Time, logger);
    private readonly SubscriptionWatch _watch = new(session, logger) { OnlySharedTopics = true };

    // Only the loop accesses these. The topics were logged as missing.
    private readonly HashSet<string> _missing = new(StringComparer.Ordinal);
    private int _incompleteRounds;

    public ICollection<PopSource> All => _sources.Values;

    public async Task StartAsync(CancellationToken cancellationToken)
    {
        await RoundAsync(cancellationToken).ConfigureAwait(false);
        session.Client.Routes.Changed += OnRouteChanged;
        _loop.Start(RoundAsync, TimeSpan.Zero);
        _comparing.Start(CompareAsync, CompareInterval);
    }

    public void Wake()
    {
        _loop.Wake();
        _comparing.Wake();
    }

    public void Change(string topic) => _settled.Change(topic);

    public Task WaitUntilKnownAsync(CancellationToken cancellationToken) =>
        _settled.WaitForAsync(() => session.Subscriptions.Select(static subscription => subscription.Topic), cancellationToken);

    public async ValueTask StopAsync()
    {
        session.Client.Routes.Changed -= OnRouteChanged;
        await _loop.DisposeAsync().ConfigureAwait(false);
        await _comparing.DisposeAsync().ConfigureAwait(false);
        _settled.Cancel();
        foreach (var source in All) source.Retire();
    }

    private void OnRouteChanged(string? topic)
    {
        if (session.IsConcernedBy(topic)) _loop.Wake();
    }

    /// <summary>A pop passes the messages that its filter doesn't select, also for the members that subscribe to them.</summary>
    private async Task<TimeSpan> CompareAsync(CancellationToken cancellationToken)
    {
        var routes = session.Client.Routes;
        if (All.FirstOrDefault(source => routes.IsKnown(source.Topic)) is { } known
            && await routes.GetAsync(known.Topic, cancellationToken).ConfigureAwait(false) is { } topic
            && await session.Calls.MembersAsync(topic, cancellationToken).ConfigureAwait(false) is { } members)
        {
            await _watch.CheckAsync(members, cancellationToken).ConfigureAwait(false);
        }

        return CompareInterval;
    }

    private async Task<TimeSpan> RoundAsync(CancellationToken cancellationToken)
    {
        _settled.TakeChanged();
        var topics = session.Subscriptions.Select(static subscription => subscription.Topic).ToList();
        var (queues, isComplete) = (new HashSet<MessageQueue>(), true);
        foreach (var topic in topics)
        {
            var readable = await QueuesOfAsync(topic, cancellationToken).ConfigureAwait(false);
            isComplete &= readable is not null;
            queues.UnionWith(readable ?? []);
        }

        // Each broker creates the retry topic for itself, and the route may show that only much later.
        if (TopicNames.Retry(session.Settings.Group) is var retry && topics.Contains(retry))
            queues.UnionWith([.. queues.Select(queue => new MessageQueue(retry, queue.BrokerName, 0))]);
        Apply(queues.Order().ToLookup(static queue => (queue.Topic, queue.BrokerName)));
        topics.ForEach(_settled.Add);
        _settled.EndRound();
        _incompleteRounds = isComplete ? 0 : Math.Min(_incompleteRounds + 1, 10);
        return isComplete ? session.Client.Routes.Interval : RetryDelay * _incompleteRounds;
    }

    /// <summary>Null: the topic doesn't exist, or no name server answers.</summary>
    private async ValueTask<MessageQueue[]?> QueuesOfAsync(string topic, CancellationToken cancellationToken)
    {
        try
        {
            var queues = await session.Client.Routes.GetAsync(topic, cancellationToken).ConfigureAwait(false);
            session.Client.FailureLog.Ended($"querying the route of {topic}");
            // Logs only after a second, because the first message may be creating the topic.
            if (queues is not null) _missing.Remove(topic);
            else if (_incompleteRounds > 1 && !PopTopics.IsRetry(topic) && _missing.Add(topic)) Log.TopicMissing(logger, topic);
            return queues?.Readable;
        }
        catch (RocketMQException e)
        {
            session.Client.FailureLog.Failed($"querying the route of {topic}", e);
            return null;
        }
    }

    private void Apply(ILookup<(string Topic, string Broker), MessageQueue> wanted)
    {
        foreach (var (key, source) in _sources)
        {
            if (wanted.Contains(key)) continue;
            source.Retire();
            _sources.TryRemove(key, out _);
        }

        foreach (var queues in wanted)
        {
            var known = _sources.GetValueOrDefault(queues.Key);
            var source = known ?? new PopSource(session, queues.Key.Topic, queues.Key.Broker);
            source.Queues = [.. queues];
            if (known is not null) continue;
            _sources[queues.Key] = source;
            added(source);
        }
    }
}
