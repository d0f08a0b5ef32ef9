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

    /// <summary>A later kill gets a note, because a timer of the handler has a fair chance to come first.</summary>
    private static readonly TimeSpan Prompt = TimeSpan.FromMilliseconds(100);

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
        var own = OwnGroups(marks.Keys);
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
            var othersHaveBacklog = _areOthersHeld && own.TrueForAll(IsSurelyOwn);
            if (!plan.WasMissed && othersHaveBacklog) await downtime.RunAsync(ofOthers, token).ConfigureAwait(false);
        }
        finally
        {
            flow.Stop();
        }

        await stage.RestoreAsync().ConfigureAwait(false);
        await flow.DisposeAsync().ConfigureAwait(false);
        return Conclude(age, downtime) with { EarlierErrors = errors };
    }

    /// <summary>A moment needs each group that may be the service's. A crash without one holds back all that may be another's.</summary>
    private List<ActiveGroup> OwnGroups(IEnumerable<ActiveGroup> groups)
    {
        var hasMoment = _send is not null || _watch is not null;
        return [.. groups.Where(group => hasMoment ? stage.Roles.ConsumersOf(group).Contains(_service) : IsSurelyOwn(group))];
    }

    private bool IsSurelyOwn(ActiveGroup group) => stage.Roles.ConsumersOf(group).SequenceEqual([_service]);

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
        string?[] moments = [_send is null ? null : ConcludeSend(_send), group is null ? null : ConcludeAcknowledgement(group, age)];
        var when = string.Join(", and", moments.OfType<string>().Select(static moment => " " + moment));
        plan.WasMissed |= downtime.HasRun;
        return new(FailoverRounds.Crash, $"{_service.Name} died alone{when}.{downtime.Story}")
        {
            Crashed = [_service],
            Acknowledged = age is null ? null : group,
            HasFailedCalls = downtime.HasRun && stage.Services.IsReferenced(_service),
            Unanswered = _send is { IsStored: true } ? _send : null,
        };
    }

    /// <returns>The moment in words; null when the crash has missed it.</returns>
    private string? ConcludeSend(UnansweredSend send)
    {
        plan.EndSend();
        if (!send.IsStored) return Missing($"between a send to topic {send.Topic} and its answer", "it awaited no such send");
        if (!send.IsCertain) _scope.Note($"The call can't tell who sends to topic {send.Topic}, so it awaited no repeated send there.");
        return $"before {(send.IsCertain ? "it" : "a service")} heard that its send to topic {send.Topic} was stored";
    }

    /// <inheritdoc cref="ConcludeSend"/>
    private string? ConcludeAcknowledgement(ActiveGroup group, TimeSpan? age)
    {
        // The held send may have blocked the handlers, so the next crash tries again.
        if (age is null && _send is not null) return null;
        if (age is null && _sawAcknowledgement)
        {
            plan.NoteLateness();
            return null;
        }

        plan.EndAcknowledgement();
        if (age is not { } known) return Missing($"after an acknowledgement in group {group.Name}", "none was seen");
        var time = $"{(long)known.TotalMilliseconds + 1} ms";
        if (known > Prompt)
            _scope.Note($"Work that group {group.Name} puts off for less than {time} is untested, as the kill was late.");
        return $"within {time} of an acknowledgement in group {group.Name}";
    }

    private string? Missing(string moment, string reason)
    {
        _scope.Note($"{_service.Name} didn't crash {moment}, because {reason} in {SurvivalScope.Seconds(_scope.TimeToTopic)}.");
        return null;
    }
}
