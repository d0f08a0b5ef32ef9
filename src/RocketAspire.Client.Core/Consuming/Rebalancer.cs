using Microsoft.Extensions.Logging;
using RocketAspire.Client.Common;
using RocketAspire.Client.Routing;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Client.Consuming;

/// <summary>
/// Computes which queues are assigned to this member: every 20 s, and immediately after a change of the group or the routes.
/// </summary>
/// <param name="claims">Null: the member never locks queues.</param>
internal sealed class Rebalancer(
    ConsumerSession session, RebalanceSettings settings, DuplicateIdWatch duplicateIds, QueueClaims? claims, ILogger logger)
    : IAsyncDisposable
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);

    private readonly RocketMQClient _client = session.Client;
    private readonly AssignedQueues _queues = session.Queues;
    private readonly ConsumerGroupCalls _calls = session.Calls;
    private readonly SubscriptionWatch _subscriptionWatch = new(session, logger);
    private readonly WakeableLoop _loop = new("rebalancing queues", session.Client.Time, logger);
    private IReadOnlyList<string> _members = [];
    private int _failedRounds;
    private long _closedAt;

    // Topics that were logged as missing. Only the loop accesses it.
    private readonly HashSet<string> _missing = new(StringComparer.Ordinal);

    public SettledTopics Settled { get; } = new();

    /// <inheritdoc cref="ConsumerGroupCalls.WhyMissingAsync"/>
    public RocketMQResponseException? Refusal { get; private set; }

    public void Start()
    {
        _client.Routes.Changed += OnRouteChanged;
        _client.Connection.ConnectionClosed += OnConnectionClosed;
        _loop.Start(RoundAsync, TimeSpan.Zero);
    }

    public void Wake() => _loop.Wake();

    public async ValueTask DisposeAsync()
    {
        _client.Routes.Changed -= OnRouteChanged;
        _client.Connection.ConnectionClosed -= OnConnectionClosed;
        await _loop.DisposeAsync().ConfigureAwait(false);
        Settled.Cancel();
    }

    private void OnRouteChanged(string? topic)
    {
        if (session.IsConcernedBy(topic)) _loop.Wake();
    }

    /// <summary>
    /// A dead connection may have swallowed the notice of a changed group. The pause keeps a node that closes each connection at once from
    /// driving the loop.
    /// </summary>
    private void OnConnectionClosed(string address)
    {
        if (_client.Time.GetElapsedTime(Interlocked.Exchange(ref _closedAt, _client.Time.GetTimestamp())) > RetryDelay) _loop.Wake();
    }

    private async Task<TimeSpan> RoundAsync(CancellationToken cancellationToken)
    {
        var complete = true;
        // Their queues are fetched with the former filter.
        foreach (var topic in Settled.TakeChanged()) await _queues.SetAsync(topic, [], cancellationToken).ConfigureAwait(false);
        var topics = session.Subscriptions.Select(static subscription => subscription.Topic).ToHashSet(StringComparer.Ordinal);
        foreach (var topic in topics) complete &= await RebalanceAsync(topic, cancellationToken).ConfigureAwait(false);
        foreach (var topic in _queues.Topics.Where(topic => !topics.Contains(topic)).ToList())
            await _queues.SetAsync(topic, [], cancellationToken).ConfigureAwait(false);
        Settled.EndRound();
        if (complete && settings.Model == MessageModel.Clustering)
        {
            await duplicateIds.CheckAsync(cancellationToken).ConfigureAwait(false);
            await _subscriptionWatch.CheckAsync(_members, cancellationToken).ConfigureAwait(false);
        }

        _failedRounds = complete ? 0 : Math.Min(_failedRounds + 1, 5);
        // The delay grows while a topic is missing.
        var pause = RetryDelay * _failedRounds;
        return !complete && pause < settings.Interval ? pause : settings.Interval;
    }

    /// <summary>False: the members or some queues aren't available yet.</summary>
    private async ValueTask<bool> RebalanceAsync(string topic, CancellationToken cancellationToken)
    {
        var work = FailureLog.Assigning(_calls.Group, topic);
        RoutedQueues? queues;
        try
        {
            queues = await _client.Routes.GetAsync(topic, cancellationToken).ConfigureAwait(false);
        }
        catch (RocketMQException e)
        {
            _client.FailureLog.Failed(work, e);
            return false;
        }

        if (queues is null || settings.Model == MessageModel.Broadcasting) _client.FailureLog.Ended(work);
        if (queues is null)
        {
            // Logs only from the second round on, because the first message may be creating the topic. The broker creates the retry topic
            // at the first heartbeat.
            if (_failedRounds > 0 && !topic.StartsWith(TopicNames.RetryPrefix, StringComparison.Ordinal) && _missing.Add(topic))
                Log.TopicMissing(logger, topic);
            // A deleted topic has no queues to read.
            await _queues.SetAsync(topic, [], cancellationToken).ConfigureAwait(false);
            // The group reads a topic that is created later from its first message.
            Settled.Add(topic);
            return false;
        }

        _missing.Remove(topic);
        await _queues.Order.TryLearnAsync(queues.Readable).WaitAsync(cancellationToken).ConfigureAwait(false);
        if (settings.Model == MessageModel.Broadcasting)
        {
            if (!await _queues.SetAsync(topic, queues.Readable, cancellationToken).ConfigureAwait(false)) return false;
            Settled.Add(topic);
            return true;
        }

        // Each topic would wait for the same timeouts, and hold up the topics of the other brokers.
        if (queues.Route.BrokerDatas.SelectMany(static broker => broker.BrokerAddrs.Values).All(_client.Heartbeats.HasJustTimedOut))
        {
            _client.FailureLog.Failed(work, "no broker of the topic answers");
            return false;
        }

        var members = await MembersAsync(queues, cancellationToken).ConfigureAwait(false);
        Refusal = members is null ? await _calls.WhyMissingAsync(queues, cancellationToken).ConfigureAwait(false) : null;
        if (members is null)
        {
            if (Refusal is { } refusal) _client.FailureLog.Failed(work, refusal);
            else _client.FailureLog.Failed(work, "no broker returned the group's members");
            return false;
        }

        _client.FailureLog.Ended(work);
        // A broker may list a member once per connection. Duplicates would assign some queues to no member.
        _members = members = [.. members.Distinct(StringComparer.Ordinal)];
        var isMember = members.Contains(_client.ClientId);
        var mine = isMember ? settings.Strategy.Allocate(_client.ClientId, queues.Readable, members) : [];
        var reread = isMember
            ? await session.Tails.ToRereadAsync(queues.Readable, mine, _queues.Find, cancellationToken).ConfigureAwait(false)
            : [];
        var hasAll = await TakeAsync(topic, mine, reread, cancellationToken).ConfigureAwait(false);
        if (!hasAll || !isMember) return false;
        Settled.Add(topic);
        // The member gives these queues back as soon as it can.
        return reread.Count == 0;
    }

    private async ValueTask<bool> TakeAsync(
        string topic, IReadOnlyCollection<MessageQueue> own, IReadOnlyCollection<MessageQueue> reread, CancellationToken cancellationToken)
    {
        var work = $"taking over queues of {topic} in group {_calls.Group}";
        var unclaimed = own.Where(queue => claims?.IsClaimed(queue) != true).ToList();
        var hasAll = await _queues.SetAsync(topic, unclaimed, reread, cancellationToken).ConfigureAwait(false);
        if (claims is not null && _queues.Order.IsOrdered)
            await claims.SetAsync(topic, [.. reread.Where(queue => _queues.Find(queue) is null)], cancellationToken).ConfigureAwait(false);
        if (hasAll) _client.FailureLog.Ended(work);
        else _client.FailureLog.Failed(work, "their last owner hasn't released them. The lock of a killed member ends within a minute");
        return hasAll;
    }

    /// <summary>
    /// Returns the group's members. When the broker doesn't list this client, it has lost the registration: a heartbeat registers the
    /// client again before it would release its queues.
    /// </summary>
    private async ValueTask<List<string>?> MembersAsync(RoutedQueues queues, CancellationToken cancellationToken)
    {
        var members = await _calls.MembersAsync(queues, cancellationToken).ConfigureAwait(false);
        if (members?.Contains(_client.ClientId) == true) return members;
        await _client.Heartbeats.AnnounceAsync(_calls.Group, cancellationToken).ConfigureAwait(false);
        return await _calls.MembersAsync(queues, cancellationToken).ConfigureAwait(false);
    }
}

internal sealed record RebalanceSettings(MessageModel Model, IAllocateStrategy Strategy, TimeSpan Interval);
