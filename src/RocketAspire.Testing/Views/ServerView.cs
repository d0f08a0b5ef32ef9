using System.Diagnostics;
using RocketAspire.Client;
using RocketAspire.Testing.Injection;

namespace RocketAspire.Testing.Views;

/// <summary>The checks behind a test server's helpers. Names include their namespace. Each look first delivers what is due.</summary>
internal sealed class ServerView
{
    private readonly ClusterFaults _faults;

    public ServerView(TestCluster cluster, RocketMQTestServerOptions options, CancellationToken disposed)
    {
        Waiter = new Waiter(options.WaitTimeout, cluster.Logs, disposed);
        Topics = new TopicView(cluster.Brokers, options.Namespace);
        Clock = new ServerClock(cluster.Shifted, Topics);
        Delayed = new DelayedView(Topics, Clock, options.PopHandlerTime);
        Groups = new GroupView(Topics, Delayed, () => cluster.Faults.Plan.IsActive);
        Diagnosis = new Diagnosis(Topics, Groups, Delayed, Clock);
        _faults = cluster.Faults;
    }

    public Waiter Waiter { get; }

    public TopicView Topics { get; }

    public ServerClock Clock { get; }

    public DelayedView Delayed { get; }

    public GroupView Groups { get; }

    public Diagnosis Diagnosis { get; }

    public Task CatchUpAsync(CancellationToken cancellationToken) =>
        Waiter.UntilAsync("the brokers to deliver what is due", Clock.CatchUpAsync, static () => [], null, cancellationToken);

    /// <summary>Null unless a fault has killed a broker that doesn't run again yet.</summary>
    /// <exception cref="RocketMQTestServerException">That broker can't start.</exception>
    public async Task<string?> WhyDownAsync()
    {
        var failovers = _faults.Failovers;
        if (!failovers.IsCompleted) return "a broker that a fault has killed is restarting";
        await failovers.ConfigureAwait(false);
        return null;
    }

    /// <exception cref="RocketMQTestServerException">The topic is unknown, or a broker with a part of it doesn't run.</exception>
    public async Task<IReadOnlyList<RocketMQReceivedMessage>> GetAsync(string topic, CancellationToken cancellationToken)
    {
        IReadOnlyList<RocketMQReceivedMessage> messages = [];
        await Waiter.UntilAsync(
            $"the brokers to show topic {topic}",
            async token =>
            {
                if (await WhyDownAsync().ConfigureAwait(false) is { } down) return down;
                if (await Clock.CatchUpAsync(token).ConfigureAwait(false) is { } late) return late;
                messages = Topics.Read(topic);
                // After the read, so that a broker that stops meanwhile counts.
                return Diagnosis.WhyUnreadable(topic) is { } problem
                    ? throw new RocketMQTestServerException(
                        $"Topic {topic} can't be read: {problem}.{Waiter.Lines(() => Diagnosis.OfTopic(topic))}")
                    : null;
            },
            () => Diagnosis.OfTopic(topic), null, cancellationToken).ConfigureAwait(false);
        return messages;
    }

    public async Task<IReadOnlyList<RocketMQReceivedMessage>> WaitForAsync(
        string topic, int count, TimeSpan? timeout, CancellationToken cancellationToken)
    {
        if (count == 0) return await GetAsync(topic, cancellationToken).ConfigureAwait(false);
        IReadOnlyList<RocketMQReceivedMessage> messages = [];
        await Waiter.UntilAsync(
            $"{count} messages in topic {topic}",
            async token =>
            {
                await Clock.CatchUpAsync(token).ConfigureAwait(false);
                return Missing(Topics.Count(topic), count) ?? Missing((messages = Topics.Read(topic)).Count, count);
            },
            () => Diagnosis.OfTopic(topic), timeout, cancellationToken).ConfigureAwait(false);
        return messages;
    }

    public async Task<RocketMQReceivedMessage> WaitForAsync(
        string topic, Func<RocketMQReceivedMessage, bool> matches, TimeSpan? timeout, CancellationToken cancellationToken)
    {
        var (found, seen) = (default(RocketMQReceivedMessage), 0L);
        await Waiter.UntilAsync(
            $"a matching message in topic {topic}",
            async token =>
            {
                await Clock.CatchUpAsync(token).ConfigureAwait(false);
                var messages = Topics.Count(topic) == seen ? null : Topics.Read(topic);
                seen = messages?.Count ?? seen;
                found = Waiter.CallTest(() => messages?.FirstOrDefault(matches));
                return found is null ? $"there are {seen}, and none matches" : null;
            },
            () => Diagnosis.OfTopic(topic), timeout, cancellationToken).ConfigureAwait(false);
        return found!;
    }

    /// <exception cref="RocketMQTestServerException">A message is there, or the topic can't be read.</exception>
    public async Task ExpectNoneAsync(
        string topic, TimeSpan during, Func<RocketMQReceivedMessage, bool> matches, CancellationToken cancellationToken)
    {
        for (var started = Stopwatch.GetTimestamp(); ; await Task.Delay(10, cancellationToken).ConfigureAwait(false))
        {
            var isLast = Stopwatch.GetElapsedTime(started) >= during;
            var found = (await GetAsync(topic, cancellationToken).ConfigureAwait(false)).Where(matches).ToList();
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
        _ => Task.FromResult(Missing(Groups.Members(group).Count, count) ?? Diagnosis.WhyUnknownGroup(group)),
        () => Diagnosis.OfGroup(group, null), timeout, cancellationToken);

    public Task WaitForDelayedAsync(string topic, int count, TimeSpan? timeout, CancellationToken cancellationToken) => Waiter.UntilAsync(
        $"{count} delayed messages of topic {topic}",
        async token => await Clock.CatchUpAsync(token).ConfigureAwait(false)
            ?? Missing(Delayed.All().Where(some => some.Topic == topic && !some.IsInHand).Sum(static some => some.Count), count)
            ?? (count > 0 ? null : Diagnosis.WhyUnreadable(topic)),
        () => Diagnosis.OfTopic(topic), timeout, cancellationToken);

    /// <param name="runsRetries">Whether the clock moves to each retry of the group.</param>
    public Task WaitUntilConsumedAsync(
        string topic, string group, bool runsRetries, TimeSpan? timeout, CancellationToken cancellationToken) => Waiter.UntilAsync(
        $"group {group} to consume topic {topic}",
        async token =>
        {
            if (await Clock.CatchUpAsync(token).ConfigureAwait(false) is { } late) return late;
            var wasUnderWay = _faults.IsBusy;
            var backlog = await Groups.BacklogAsync(group, topic).ConfigureAwait(false);
            if ((Diagnosis.WhyUnreadable(topic) ?? Diagnosis.WhyUnknownGroup(group)) is { } problem) return problem;
            if (runsRetries && backlog.NeedsTime) Clock.AdvanceTo(backlog.Waiting.Min(static some => some.DueMs));
            return backlog.Count > 0 ? $"{backlog.Count} messages are left"
                : Topics.Count(topic) == 0 ? $"topic {topic} has no message"
                : wasUnderWay || _faults.IsBusy ? "a fault is delivering a message again"
                : null;
        },
        () => Diagnosis.OfGroup(group, topic), timeout, cancellationToken);

    private static string? Missing(long there, int count)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(count);
        return there >= count ? null : $"there are {there}";
    }
}
