using System.Diagnostics;
using Aspire.Hosting.ApplicationModel;
using RocketAspire.Clusters.Waits;

namespace RocketAspire.Hosting.Survival;

/// <summary>
/// Kills one service at the next moments of its plan, while orders flow and the brokers stay well. Each group first gets a backlog: that of
/// the service brings the moments about, and that of the others waits until the service is dead.
/// </summary>
internal sealed class CrashRound(SurvivalStage stage, CrashPlan plan)
{
    /// <summary>A held consumer asks again after a second. A client repeats an unanswered send after three.</summary>
    private static readonly TimeSpan TimeForAcknowledgement = TimeSpan.FromSeconds(2);

    /// <summary>Outlasts the 3 s after which Apache's Java client asks again. A later send needs a handler of another service.</summary>
    private static readonly TimeSpan TimeForOwnSend = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(2);

    private readonly SurvivalScope _scope = stage.Scope;
    private readonly IResource _service = plan.Service;
    private readonly UnansweredSend? _send = plan.Topic is { } topic ? new(stage, plan.Service, topic) : null;
    private AcknowledgementWatch? _watch;
    private bool _areOthersHeld = true;
    private bool _sawAcknowledgement;

    public async Task<RoundFacts?> RunAsync(CancellationToken token)
    {
        // The ids of the services' processes have changed since the last crash.
        await stage.Roles.LearnAsync(stage.Traffic, token).ConfigureAwait(false);
        var marks = await stage.Backlog.BuildAsync(OrderMoment.AroundCrash, token).ConfigureAwait(false);
        if (stage.Backlog.HasEarlyEffects) return RoundFacts.OfEarlyEffects(FailoverRounds.Crash);
        while (plan.Group is { } unfed && !marks.ContainsKey(unfed)) plan.EndAcknowledgement();
        if (plan.Group is { } group) _watch = new(stage, _service, group, marks[group]);
        var own = marks.Keys.Where(one => stage.Roles.ConsumersOf(one).Contains(_service)).ToList();
        var victims = stage.Services.Aim(one => one == _service);
        if (_send is not null) await _send.HoldAsync(token).ConfigureAwait(false);

        TimeSpan? age;
        string errors;
        var downtime = new Downtime(stage, _service);
        var flow = new OrderFlow(stage.Ledger, token);
        try
        {
            await stage.Hold.ReleaseOnMastersAsync(own, token).ConfigureAwait(false);
            var acknowledged = await UntilMomentsAsync(marks.Keys, token).ConfigureAwait(false);
            await stage.Services.KillAsync(victims).ConfigureAwait(false);
            age = acknowledged is { } since ? Stopwatch.GetElapsedTime(since) : null;
            flow.Stop();
            errors = await AfterKillAsync(victims, token).ConfigureAwait(false);
            var ofOthers = marks.ExceptBy(own, static one => one.Key);
            if (!plan.WasMissed && _areOthersHeld) await downtime.RunAsync(ofOthers, token).ConfigureAwait(false);
        }
        finally
        {
            flow.Stop();
        }

        await stage.RestoreAsync().ConfigureAwait(false);
        await flow.DisposeAsync().ConfigureAwait(false);
        return Conclude(age, downtime) with { EarlierErrors = errors };
    }

    /// <returns>A timestamp before the acknowledgement that the crash follows; null when it follows none.</returns>
    private async Task<long?> UntilMomentsAsync(IReadOnlyCollection<ActiveGroup> groups, CancellationToken token)
    {
        var (forOwnSend, forAnything) = (_scope.Begin(TimeForOwnSend), _scope.Begin(_scope.TimeToTopic));
        WaitLimit? forAcknowledgement = null;
        while (!(forAcknowledgement ?? forAnything).HasPassed())
        {
            if (_send is { IsStored: false })
            {
                if (_areOthersHeld && forOwnSend.HasPassed()) await ReleaseOthersAsync().ConfigureAwait(false);
                await _send.ReadAsync(token).ConfigureAwait(false);
                // An acknowledgement before the send is too old by now.
                if (_send.IsStored && _watch is not null) await _watch.ReadAsync(token).ConfigureAwait(false);
            }
            else if (_watch is null)
            {
                return null;
            }
            else
            {
                var acknowledged = await _watch.ReadAsync(token).ConfigureAwait(false);
                if (acknowledged is { } since && Stopwatch.GetElapsedTime(since) <= plan.Tolerance) return since;
                _sawAcknowledgement |= acknowledged is not null;
                if (_sawAcknowledgement || _send is not null) forAcknowledgement ??= _scope.Begin(TimeForAcknowledgement);
            }

            await Task.Delay(Pause, token).ConfigureAwait(false);
        }

        return null;

        Task ReleaseOthersAsync()
        {
            _areOthersHeld = false;
            return stage.Hold.ReleaseOnMastersAsync(groups, token);
        }
    }

    /// <returns>The service's errors, which Aspire drops at its next start.</returns>
    private async Task<string> AfterKillAsync(List<ServiceSignals> victims, CancellationToken token)
    {
        await stage.Services.UntilEndedAsync(victims).ConfigureAwait(false);
        if (_send is not null) await _send.CloseAsync(token).ConfigureAwait(false);
        await stage.Answers.ReleaseAsync().ConfigureAwait(false);
        if (_watch is not null) await _watch.Progress.CommitAsync(stage.Brokers, token).ConfigureAwait(false);
        return await FaultNoise.ErrorsBeforeCrashAsync(_scope, [_service]).ConfigureAwait(false);
    }

    /// <summary>Moves the plan on, and says what the crash has covered.</summary>
    /// <param name="age">The longest time between the acknowledgement and the kill.</param>
    private RoundFacts Conclude(TimeSpan? age, Downtime downtime)
    {
        var group = _watch?.Progress.Group;
        List<string> moments = [];
        var sender = _send is { IsCertain: true } ? "it" : "a service";
        if (_send is { IsStored: true }) moments.Add($"before {sender} heard that its send to topic {_send.Topic} was stored");
        else if (_send is not null) NoteMissing($"between a send to topic {_send.Topic} and its answer", "it awaited no such send");
        if (_send is not null) plan.EndSend();

        var wasTriedAlone = group is not null && _send is null;
        if (age is { } known) moments.Add($"within {(long)known.TotalMilliseconds + 1} ms of an acknowledgement in group {group!.Name}");
        else if (wasTriedAlone && !_sawAcknowledgement) NoteMissing($"after an acknowledgement in group {group!.Name}", "none was seen");
        if (age is null && wasTriedAlone && _sawAcknowledgement) plan.NoteLateness();
        else if (age is not null || wasTriedAlone) plan.EndAcknowledgement();

        plan.WasMissed |= downtime.HasRun;
        var story = $"{_service.Name} died alone{(moments.Count == 0 ? "" : ", ")}{string.Join(", and ", moments)}.{downtime.Story}";
        return new(FailoverRounds.Crash, story)
        {
            Crashed = [_service],
            Acknowledged = age is null ? null : group,
            Unanswered = _send is { IsStored: true } ? _send : null,
        };

        void NoteMissing(string moment, string reason) =>
            _scope.Note($"{_service.Name} didn't crash {moment}, because {reason} in {SurvivalScope.Seconds(_scope.TimeToTopic)}.");
    }
}
