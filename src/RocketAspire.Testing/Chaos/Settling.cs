using RocketAspire.Testing.Injection;
using RocketAspire.Testing.Views;

namespace RocketAspire.Testing.Chaos;

/// <summary>Decides whether a run has come to rest, and moves the brokers' clock when nothing else is left to do.</summary>
internal sealed class Settling(RocketMQTestServer server, IReadOnlyList<ServiceInstances> services, TimeSpan quietTime)
{
    private readonly ClusterView _view = server.View;
    private readonly ClusterFaults _faults = server.Cluster.Faults;

    // A group whose members have crashed, or whose broker has, still has to consume its topics.
    private readonly HashSet<(string Group, string Topic)> _subscriptions = [];

    /// <summary>The topics that the test has sent to; each needs a consumer.</summary>
    public HashSet<string> Inputs { get; } = new(StringComparer.Ordinal);

    private IEnumerable<ServiceInstance> Instances => services.SelectMany(static service => service.All);

    /// <summary>Null when the run has settled, else what is left.</summary>
    public async Task<string?> LookAsync(Func<bool>? isIdle, CancellationToken cancellationToken)
    {
        var left = await WhatRunsAsync(cancellationToken).ConfigureAwait(false);
        if (left is not null) _faults.Plan.Ledger.Touch();
        left ??= await WhatWaitsAsync(cancellationToken).ConfigureAwait(false);
        left ??= isIdle?.Invoke() == false ? "the service isn't idle" : null;
        if (left is not null) _faults.Plan.Ledger.Touch();
        return left ?? (_faults.Plan.Ledger.Silence < quietTime ? "messages are still being sent" : await WhatRunsAsync(cancellationToken)
            .ConfigureAwait(false));
    }

    public IEnumerable<string> Explain() =>
    [
        .. _subscriptions.SelectMany(one => _view.Diagnosis.OfGroup(one.Group, one.Topic)),
        .. _view.Topics.Names().SelectMany(_view.Diagnosis.OfTopic),
    ];

    /// <exception cref="InvalidOperationException">An instance has ended by itself, or can't be replaced.</exception>
    public async Task ThrowIfBrokenAsync()
    {
        foreach (var work in services.Select(static service => service.Replacements).Append(_faults.Failovers))
            if (work.IsCompleted) await work.ConfigureAwait(false);
        // An orchestrator would restart it too, but a service that ends at a fault is worth a report.
        if (Instances.FirstOrDefault(static instance => instance.HasEnded) is { } ended)
            throw new InvalidOperationException($"The host of {ended.Name} has stopped by itself. {ended.Failure?.Message}", ended.Failure);
    }

    private async Task<string?> WhatRunsAsync(CancellationToken cancellationToken)
    {
        await ThrowIfBrokenAsync().ConfigureAwait(false);
        return Instances.FirstOrDefault(static instance => instance.Calls > 0) is { } busy ? $"a handler of {busy.Name} is running"
            : services.Any(static service => !service.Replacements.IsCompleted) ? "an instance is restarting"
            : _faults.IsBusy ? "a fault is under way"
            : _view.Topics.WhyIncomplete() ?? await _view.Clock.CatchUpAsync(cancellationToken).ConfigureAwait(false);
    }

    private async Task<string?> WhatWaitsAsync(CancellationToken cancellationToken)
    {
        var subscriptions =
            from name in _view.Groups.Names() from subscription in _view.Groups.Subscriptions(name) select (name, subscription.Topic);
        _subscriptions.UnionWith(subscriptions);
        _subscriptions.UnionWith(
            _faults.Plan.Ledger.All().SelectMany(static sent => sent.Receivers.Keys, static (sent, by) => (by, sent.Topic)));
        if (Inputs.FirstOrDefault(input => !_subscriptions.Any(one => one.Topic == input)) is { } unread)
            return $"no group subscribes to topic {unread}, to which the test has sent";
        var backlogs = new List<GroupBacklog>();
        foreach (var (group, topic) in _subscriptions)
        {
            var backlog = await _view.Groups.BacklogAsync(group, topic).ConfigureAwait(false);
            if (backlog.Ready > 0) return $"group {group} has {backlog.Ready} messages of topic {topic} left";
            backlogs.Add(backlog);
        }

        var waiting = _view.Delayed.All().Concat(backlogs.SelectMany(static backlog => backlog.Waiting)).ToList();
        if (waiting.Find(static some => some.IsInHand) is { } popped)
            return $"group {popped.Group} has messages of topic {popped.Topic} in hand";
        var open = _view.Topics.Serving().FirstOrDefault(static serving => serving.Node.Pending.OpenTransactions.Any()).Node;
        if (waiting.Count == 0 && open is null) return null;
        if (await WhatRunsAsync(cancellationToken).ConfigureAwait(false) is { } running) return running;
        while (_faults.Sends.Restarts.TryDequeue(out var port))
            if (Instances.FirstOrDefault(instance => instance.HadPort(port))?.Crash() == true) return "an instance is restarting";
        if (open is not null) _view.Clock.Advance(open.Pending.TransactionTimeout);
        else _view.Clock.AdvanceTo(waiting.Min(static some => some.DueMs));
        return open is not null ? "a transaction is open" : $"a message of topic {waiting[0].Topic} comes again and again";
    }
}
