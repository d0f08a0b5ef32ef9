using System.Diagnostics;
using Aspire.Hosting.ApplicationModel;

namespace RocketAspire.Hosting.Survival;

/// <summary>
/// Kills one service at the next moments of its plan, while orders flow and the brokers stay well. Each group first gets a backlog: that of
/// the service brings the moments about, and that of the others waits until the service is dead.
/// </summary>
internal sealed class CrashRound(SurvivalStage stage, CrashPlan plan)
{
    private readonly IResource _service = plan.Service;

    public async Task<RoundFacts?> RunAsync(CancellationToken token)
    {
        // The ids of the services' processes have changed since the last crash.
        await stage.Roles.LearnAsync(stage.Traffic, token).ConfigureAwait(false);
        var marks = await stage.Backlog.BuildAsync(OrderMoment.AroundCrash, token).ConfigureAwait(false);
        if (stage.Backlog.HasEarlyEffects) return RoundFacts.OfEarlyEffects(FailoverRounds.Crash);
        var moments = new CrashMoments(stage, plan, marks);
        // A moment needs each group that may be the service's. A crash without one holds back all that may be another's.
        var own = marks.Keys.Where(group => moments.IsEmpty ? IsSurelyOwn(group) : MayBeOwn(group)).ToList();
        var victims = stage.Services.Aim(one => one == _service);
        await moments.HoldAnswersAsync(token).ConfigureAwait(false);

        TimeSpan? age;
        var flow = new OrderFlow(stage.Ledger, token);
        try
        {
            await stage.Hold.ReleaseOnMastersAsync(own, token).ConfigureAwait(false);
            var acknowledged = await moments.UntilAsync(marks.Keys, token).ConfigureAwait(false);
            await stage.Services.KillAsync(victims).ConfigureAwait(false);
            age = acknowledged is { } since ? Stopwatch.GetElapsedTime(since) : null;
        }
        finally
        {
            flow.Stop();
        }

        await stage.Services.UntilEndedAsync(victims).ConfigureAwait(false);
        await moments.CloseAsync(token).ConfigureAwait(false);
        var errors = await FaultNoise.ErrorsBeforeCrashAsync(stage.Scope, [_service]).ConfigureAwait(false);
        var downtime = new Downtime(stage, _service);
        var staysDown = !plan.WasMissed && moments.AreOthersHeld && own.TrueForAll(IsSurelyOwn);
        if (staysDown) await downtime.RunAsync(marks.ExceptBy(own, static one => one.Key), token).ConfigureAwait(false);
        plan.WasMissed |= staysDown;

        await stage.RestoreAsync().ConfigureAwait(false);
        await flow.EndAsync().ConfigureAwait(false);
        var replicas = victims.Count > 1 ? $" ({victims.Count} replicas)" : "";
        return new(FailoverRounds.Crash, $"{_service.Name}{replicas} died alone{moments.Conclude(age)}.{downtime.Story}")
        {
            Crashed = [_service],
            EarlierErrors = errors,
            Acknowledged = age is null ? null : moments.Group,
            HasFailedCalls = staysDown && stage.Services.IsReferenced(_service),
            Unanswered = moments.Unanswered,
        };
    }

    private bool MayBeOwn(ActiveGroup group) => stage.Roles.ConsumersOf(group).Contains(_service);

    private bool IsSurelyOwn(ActiveGroup group) => stage.Roles.ConsumersOf(group).SequenceEqual([_service]);
}
