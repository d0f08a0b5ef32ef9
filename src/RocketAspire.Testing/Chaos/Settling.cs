using System.Collections.Concurrent;
using System.Diagnostics;
using RocketAspire.Broker;
using RocketAspire.Clusters.Waits;
using RocketAspire.Testing.Injection;
using RocketAspire.Testing.Views;

namespace RocketAspire.Testing.Chaos;

/// <summary>Decides whether a run has come to rest, and moves the brokers' clock when nothing else is left to do.</summary>
internal sealed class Settling(RocketMQTestServer server, IReadOnlyCollection<ServiceInstances> services, TimeSpan quietTime)
{
    private static readonly TimeSpan WorkTime = TimeSpan.FromSeconds(1);

    private readonly ServerView _view = server.View;
    private readonly ClusterFaults _faults = server.Cluster.Faults;

    // A group whose members have crashed, or whose broker has, still has to consume its topics.
    private readonly ConcurrentDictionary<(string Group, string Topic), bool> _subscriptions = new();

    /// <summary>The topics that the test has sent to; each needs a consumer.</summary>
    public ConcurrentDictionary<string, bool> Inputs { get; } = new(StringComparer.Ordinal);

    /// <summary>Whether an instance or a broker that has crashed isn't back yet.</summary>
    public bool IsRestarting => !_faults.Failovers.IsCompleted || services.Any(static service => !service.Replacements.IsCompleted);

    private IEnumerable<ServiceInstance> Instances => services.SelectMany(static service => service.All);

    /// <summary>Null when the run has settled, else what is left.</summary>
    /// <param name="isLast">The test won't settle again, so the late duplicates are due.</param>
    public async Task<string?> LookAsync(Func<Task<bool>>? isIdle, bool isLast, CancellationToken cancellationToken)
    {
        var (waiting, ledger) = (new List<PendingMessages>(), _faults.Plan.Ledger);
        var changedAt = ledger.ChangedAt;
        var left = await WhatRunsAsync(cancellationToken).ConfigureAwait(false) ?? await WhatIsReadyAsync(waiting).ConfigureAwait(false);
        var open = _view.Topics.Serving().FirstOrDefault(static serving => serving.Node.Pending.MayHaveOpenTransactions).Node;
        foreach (var service in services) left ??= await service.DescribeOutboxesAsync(cancellationToken).ConfigureAwait(false);
        left ??= await WhatRunsAsync(cancellationToken).ConfigureAwait(false);
        var isWorking = left is null && isIdle is not null && !await Waiter.CallTestAsync(isIdle).ConfigureAwait(false);
        var needsTime = waiting.Count > 0 || open is not null;
        if (left is not null || (isWorking && !needsTime))
        {
            ledger.Touch();
            return left ?? "the service isn't idle";
        }

        // Background work comes before a later time. The service may also wait for that time, so its work gets only a limited one.
        // A message that moved during this look may have passed between two of its parts.
        var isQuiet = ledger.ChangedAt == changedAt
            && Stopwatch.GetElapsedTime(changedAt) >= (isWorking ? quietTime + WorkTime : quietTime);
        if (needsTime)
        {
            if (isQuiet) MoveOn(waiting, open);
            return open is not null ? "a transaction is open" : $"a message of topic {waiting[0].Topic} comes again and again";
        }

        return !isQuiet || (isLast && await _faults.Sends.Late.SendAsync(cancellationToken).ConfigureAwait(false))
            ? "messages are still being sent"
            : null;
    }

    /// <summary>Called before each step of the test, because a broker that crashes forgets its consumers for a moment.</summary>
    public void NoteSubscriptions()
    {
        foreach (var group in _view.Groups.Names())
            foreach (var subscription in _view.Groups.Subscriptions(group)) _subscriptions[(group, subscription.Topic)] = true;
    }

    public IEnumerable<string> Explain() =>
    [
        .. _subscriptions.Keys.SelectMany(one => _view.Diagnosis.OfGroup(one.Group, one.Topic)),
        .. _view.Topics.Names().SelectMany(_view.Diagnosis.OfTopic),
    ];

    public async Task ThrowIfBrokenAsync()
    {
        foreach (var work in services.Select(static service => service.Replacements).Append(_faults.Failovers))
            if (work.IsCompleted) await work.ConfigureAwait(false);
        // An orchestrator would restart it too, but a service that ends at a fault is worth a report.
        if (Instances.FirstOrDefault(static instance => instance.HasEnded) is { Name: var name, Host.Failure: var failure })
            throw new InvalidOperationException($"The host of {name} has stopped by itself. {failure?.Message}", failure);
    }

    private async Task<string?> WhatRunsAsync(CancellationToken cancellationToken)
    {
        await ThrowIfBrokenAsync().ConfigureAwait(false);
        return Instances.FirstOrDefault(static instance => instance.Calls > 0) is { } busy ? $"a handler of {busy.Name} is running"
            : services.Any(static service => !service.Replacements.IsCompleted) ? "an instance is restarting"
            : _faults.IsBusy ? "a fault is under way"
            : _view.Topics.WhyIncomplete() ?? await _view.Clock.CatchUpAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Null when no consumer has work. It adds the messages that wait for their time to the list.</summary>
    private async Task<string?> WhatIsReadyAsync(List<PendingMessages> waiting)
    {
        NoteSubscriptions();
        foreach (var sent in _faults.Plan.Ledger.All())
            foreach (var group in sent.Receivers.Keys) _subscriptions[(group, sent.Topic)] = true;
        if (Inputs.Keys.FirstOrDefault(input => !_subscriptions.Keys.Any(one => one.Topic == input)) is { } unread)
            return $"no group subscribes to topic {unread}, to which the test has sent";
        foreach (var (group, topic) in _subscriptions.Keys)
        {
            var backlog = await _view.Groups.BacklogAsync(group, topic).ConfigureAwait(false);
            if (backlog.HasWork) return $"group {group} has {backlog.Ready} messages of topic {topic} left";
            waiting.AddRange(backlog.Waiting);
        }

        waiting.AddRange(_view.Delayed.All());
        return waiting.Find(static some => some.IsInHand) is { } popped
            ? $"group {popped.Group} has messages of topic {popped.Topic} in flight"
            : null;
    }

    private void MoveOn(List<PendingMessages> waiting, EmbeddedBroker? withTransaction)
    {
        _faults.Plan.Ledger.Touch();
        while (_faults.Sends.Restarts.TryDequeue(out var port))
            if (Instances.FirstOrDefault(instance => instance.HadPort(port))?.Crash() == true) return;
        if (withTransaction is not null) _view.Clock.Advance(withTransaction.Pending.TransactionTimeout);
        else _view.Clock.AdvanceTo(waiting.Min(static some => some.DueMs));
    }
}
