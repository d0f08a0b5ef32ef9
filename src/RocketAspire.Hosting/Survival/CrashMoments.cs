using System.Diagnostics;
using Aspire.Hosting.ApplicationModel;
using RocketAspire.Clusters.Waits;

namespace RocketAspire.Hosting.Survival;

/// <summary>Brings the next send and the next acknowledgement of a plan about, and records in it which of them a crash has met.</summary>
internal sealed class CrashMoments
{
    /// <summary>A held consumer asks again after a second. A client repeats an unanswered send after three.</summary>
    private static readonly TimeSpan TimeForAcknowledgement = TimeSpan.FromSeconds(2);

    /// <summary>Outlasts the 3 s after which Apache's Java client asks again. A later send needs a handler of another service.</summary>
    private static readonly TimeSpan TimeForOwnSend = TimeSpan.FromSeconds(5);

    /// <summary>A later kill gets a note, because a timer of the handler has a fair chance to come first.</summary>
    private static readonly TimeSpan Prompt = TimeSpan.FromMilliseconds(100);

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(2);

    private readonly SurvivalStage _stage;
    private readonly SurvivalScope _scope;
    private readonly CrashPlan _plan;
    private readonly IResource _service;
    private readonly UnansweredSend? _send;
    private readonly AcknowledgementWatch? _watch;
    private bool _sawAcknowledgement;

    /// <param name="marks">The held groups, with the ends of their queues before the backlog.</param>
    public CrashMoments(SurvivalStage stage, CrashPlan plan, Dictionary<ActiveGroup, TopicEnds> marks)
    {
        (_stage, _scope, _plan, _service) = (stage, stage.Scope, plan, plan.Service);
        while (plan.Group is { } unfed && !marks.ContainsKey(unfed)) plan.EndAcknowledgement();
        if (plan.Topic is { } topic) _send = new(stage, _service, topic);
        // A master with a frozen slave answers after 3 s, which leaves no time for an acknowledgement.
        var hasTime = _send is null || stage.Answers.HasFault;
        if (hasTime && plan.Group is { } group) _watch = new(stage, _service, group, marks[group]);
    }

    public bool IsEmpty => _send is null && _watch is null;

    /// <summary>False when the send has needed the handlers of other services, which have then lost their backlog.</summary>
    public bool AreOthersHeld { get; private set; } = true;

    public ActiveGroup? Group => _watch?.Progress.Group;

    public UnansweredSend? Unanswered => _send is { IsStored: true } ? _send : null;

    public Task HoldAnswersAsync(CancellationToken token) => _send?.HoldAsync(token) ?? Task.CompletedTask;

    /// <returns>A timestamp before the acknowledgement that the crash follows; null when it follows none.</returns>
    public async Task<long?> UntilAsync(IReadOnlyCollection<ActiveGroup> groups, CancellationToken token)
    {
        var limit = _scope.Begin(_scope.TimeToTopic);
        if (_send is not null) await UntilStoredAsync(_send, groups, limit, token).ConfigureAwait(false);
        if (_watch is null || _send is { IsStored: false }) return null;
        if (_send is null) return await UntilAcknowledgedAsync(_watch, limit, token).ConfigureAwait(false);
        // An acknowledgement before the send is too old by now.
        await _watch.ReadAsync(token).ConfigureAwait(false);
        return await UntilAcknowledgedAsync(_watch, _scope.Begin(TimeForAcknowledgement), token).ConfigureAwait(false);
    }

    /// <summary>Call it when the service is dead.</summary>
    public async Task CloseAsync(CancellationToken token)
    {
        if (_send is not null) await _send.CloseAsync(token).ConfigureAwait(false);
        await _stage.Answers.ReleaseAsync().ConfigureAwait(false);
        if (_watch is not null) await _watch.Progress.CommitAsync(_stage.Brokers, token).ConfigureAwait(false);
    }

    /// <summary>Moves the plan on.</summary>
    /// <param name="age">The longest time between the acknowledgement and the kill.</param>
    /// <returns>Empty, or a blank and the moments in words.</returns>
    public string Conclude(TimeSpan? age)
    {
        string?[] moments = [_send is null ? null : ConcludeSend(_send), Group is null ? null : ConcludeAcknowledgement(Group, age)];
        return string.Join(", and", moments.OfType<string>().Select(static moment => " " + moment));
    }

    private async Task UntilStoredAsync(
        UnansweredSend send, IReadOnlyCollection<ActiveGroup> groups, WaitLimit limit, CancellationToken token)
    {
        var forOwnSend = _scope.Begin(TimeForOwnSend);
        while (!limit.HasPassed())
        {
            if (AreOthersHeld && forOwnSend.HasPassed())
            {
                AreOthersHeld = false;
                await _stage.Hold.ReleaseOnMastersAsync(groups, token).ConfigureAwait(false);
            }

            await send.ReadAsync(token).ConfigureAwait(false);
            if (send.IsStored) return;
            await Task.Delay(Pause, token).ConfigureAwait(false);
        }
    }

    /// <summary>After an acknowledgement that is seen too late, a better one gets only a short time.</summary>
    private async Task<long?> UntilAcknowledgedAsync(AcknowledgementWatch watch, WaitLimit limit, CancellationToken token)
    {
        while (!limit.HasPassed())
        {
            if (await watch.ReadAsync(token).ConfigureAwait(false) is { } since)
            {
                if (Stopwatch.GetElapsedTime(since) <= _plan.Tolerance) return since;
                // A client soon repeats a send that has no answer.
                var mayWaitAgain = !_sawAcknowledgement && _send is null;
                if (mayWaitAgain) limit = _scope.Begin(TimeForAcknowledgement);
                _sawAcknowledgement = true;
            }

            await Task.Delay(Pause, token).ConfigureAwait(false);
        }

        return null;
    }

    /// <returns>The moment in words; null when the crash has missed it.</returns>
    private string? ConcludeSend(UnansweredSend send)
    {
        _plan.EndSend();
        if (!send.IsStored) return Missing($"between a send to topic {send.Topic} and its answer", "it awaited no such send");
        if (send.IsCertain) return $"before it heard that its send to topic {send.Topic} was stored";
        _scope.Note(
            $"The call can't tell which service sends to topic {send.Topic}, so a send that is repeated late is untested. "
            + "Give only its sender a reference to that topic.");
        return $"while a send to topic {send.Topic} had no answer";
    }

    /// <inheritdoc cref="ConcludeSend"/>
    private string? ConcludeAcknowledgement(ActiveGroup group, TimeSpan? age)
    {
        // The held send may have blocked the handlers, so the next crash tries again.
        if (age is null && _send is not null) return null;
        if (age is null && _sawAcknowledgement)
        {
            _plan.NoteLateness();
            return null;
        }

        _plan.EndAcknowledgement();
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
