using System.Diagnostics;
using RocketAspire.Client;
using RocketAspire.Clusters.Waits;
using RocketAspire.Testing.Injection;

namespace RocketAspire.Testing.Views;

/// <summary>The checks behind a test server's helpers. Names include their namespace. Each look first delivers what is due.</summary>
/// <remarks>
/// The helpers work with consumers that pull, pop, broadcast or read Lite topics. A group is known after it is created, or after one of its
/// consumers subscribes to an existing topic. Reads of messages throw while all nodes of a broker group are down.
/// </remarks>
internal sealed class ServerView : IMessageSource
{
    private readonly ClusterFaults _faults;

    public ServerView(TestCluster cluster, RocketMQTestServerOptions options, CancellationToken disposed)
    {
        Waiter = new Waiter(options.WaitTimeout, () => Task.FromResult(cluster.Logs.Excerpt()), RocketMQTestServer.Disposed, disposed);
        Messages = new MessageWaits(this, Waiter);
        Topics = new TopicView(cluster.Brokers, options.Namespace);
        Clock = new ServerClock(cluster.Shifted, Topics);
        Delayed = new DelayedView(Topics, Clock, options.PopHandlerTime);
        Groups = new GroupView(Topics, Delayed, () => cluster.Faults.Plan.IsActive);
        Diagnosis = new Diagnosis(Topics, Groups, Delayed, Clock);
        _faults = cluster.Faults;
    }

    public Waiter Waiter { get; }

    public MessageWaits Messages { get; }

    public TopicView Topics { get; }

    public ServerClock Clock { get; }

    public DelayedView Delayed { get; }

    public GroupView Groups { get; }

    public Diagnosis Diagnosis { get; }

    public Task CatchUpAsync(CancellationToken cancellationToken) =>
        Waiter.UntilAsync("the brokers to deliver what is due", Clock.CatchUpAsync, static () => [], null, cancellationToken);

    /// <summary>Null unless a fault has killed a broker that doesn't run again yet.</summary>
    public async Task<string?> WhyDownAsync()
    {
        var failovers = _faults.Failovers;
        if (!failovers.IsCompleted) return "a broker that a fault has killed is restarting";
        await failovers.ConfigureAwait(false);
        return null;
    }

    public async Task<string?> WhyLateAsync(CancellationToken cancellationToken) =>
        await WhyDownAsync().ConfigureAwait(false) ?? await Clock.CatchUpAsync(cancellationToken).ConfigureAwait(false);

    public async Task<long> CountAsync(string topic, CancellationToken cancellationToken)
    {
        await Clock.CatchUpAsync(cancellationToken).ConfigureAwait(false);
        return Topics.Count(topic);
    }

    /// <summary>Looks for a gap after the read, so that a broker that stops meanwhile counts.</summary>
    public Task<TopicContents> ReadAsync(string topic, CancellationToken cancellationToken) =>
        Task.FromResult(new TopicContents(Topics.Read(topic), Diagnosis.WhyUnreadable(topic)));

    public Task<MessagesLeft> BacklogAsync(string topic, string group, CancellationToken cancellationToken) =>
        BacklogAsync(topic, group, runsRetries: false, cancellationToken);

    public Task<IEnumerable<string>> ExplainAsync(string topic, string? group) =>
        Task.FromResult(group is null ? Diagnosis.OfTopic(topic) : Diagnosis.OfGroup(group, topic));

    public Exception Failure(string message) => new RocketMQTestServerException(message);

    public async Task ExpectNoneAsync(
        string topic, TimeSpan during, Func<RocketMQReceivedMessage, bool> matches, CancellationToken cancellationToken)
    {
        IReadOnlyList<RocketMQReceivedMessage> read = [];
        for (var started = Stopwatch.GetTimestamp(); ; await Task.Delay(10, cancellationToken).ConfigureAwait(false))
        {
            var isLast = Stopwatch.GetElapsedTime(started) >= during;
            // The last look always reads, because a crash can replace messages without changing their number.
            var maySkip = !isLast && read.Count > 0;
            if (maySkip && await CountSafelyAsync(topic, cancellationToken).ConfigureAwait(false) == read.Count) continue;
            read = await Messages.GetAsync(topic, cancellationToken).ConfigureAwait(false);
            var found = read.Where(matches).ToList();
            if (found is [var first, ..])
            {
                throw new RocketMQTestServerException(
                    $"Expected no such message in topic {topic}, but there are {found.Count}. The first: {MessageLine.Of(first)}");
            }

            if (isLast) return;
        }
    }

    public Task WaitForConsumersAsync(string group, int count, TimeSpan? timeout, CancellationToken cancellationToken) => Waiter.UntilAsync(
        $"{count} consumers in group {group}",
        _ => Task.FromResult(MessageWaits.Missing(Groups.Members(group).Count, count) ?? Diagnosis.WhyUnknownGroup(group)),
        () => Diagnosis.OfGroup(group, null), timeout, cancellationToken);

    public Task WaitForDelayedAsync(string topic, int count, TimeSpan? timeout, CancellationToken cancellationToken) => Waiter.UntilAsync(
        $"{count} delayed messages of topic {topic}",
        async token => await Clock.CatchUpAsync(token).ConfigureAwait(false)
            ?? MessageWaits.Missing(
                Delayed.All().Where(some => some.Topic == topic && !some.IsInHand).Sum(static some => some.Count), count)
            ?? (count > 0 ? null : Diagnosis.WhyUnreadable(topic)),
        () => Diagnosis.OfTopic(topic), timeout, cancellationToken);

    /// <summary>Waits until the group has consumed the topic, and moves the clock to each of its retries.</summary>
    public Task RunRetriesAsync(string topic, string group, TimeSpan? timeout, CancellationToken cancellationToken) =>
        Messages.UntilConsumedAsync(
            topic, group, token => BacklogAsync(topic, group, runsRetries: true, token), timeout, cancellationToken);

    /// <summary>As <see cref="CountAsync"/>, but it tries again when a broker stops at that moment.</summary>
    private async Task<long> CountSafelyAsync(string topic, CancellationToken cancellationToken)
    {
        var count = 0L;
        await Waiter.UntilAsync(
            $"the brokers to show topic {topic}",
            async token =>
            {
                count = await CountAsync(topic, token).ConfigureAwait(false);
                return null;
            },
            () => Diagnosis.OfTopic(topic), null, cancellationToken).ConfigureAwait(false);
        return count;
    }

    private async Task<MessagesLeft> BacklogAsync(string topic, string group, bool runsRetries, CancellationToken cancellationToken)
    {
        if (await Clock.CatchUpAsync(cancellationToken).ConfigureAwait(false) is { } late) return new(0, late);
        var wasUnderWay = _faults.IsBusy;
        var backlog = await Groups.BacklogAsync(group, topic).ConfigureAwait(false);
        if ((Diagnosis.WhyUnreadable(topic) ?? Diagnosis.WhyUnknownGroup(group)) is { } problem) return new(0, problem);
        if (runsRetries && backlog.NeedsTime) Clock.AdvanceTo(backlog.Waiting.Min(static some => some.DueMs));
        var isRepeating = backlog.Count == 0 && (wasUnderWay || _faults.IsBusy);
        return new(backlog.Count, isRepeating ? "a fault is delivering a message again" : null);
    }
}
