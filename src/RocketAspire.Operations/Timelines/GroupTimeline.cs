using RocketAspire.Protocol.Bodies;

namespace RocketAspire.Operations.Timelines;

/// <param name="Leads">Whether it takes its group's messages, as master or as elected leader.</param>
/// <param name="Takeover">What a leader of our engine reports about its election.</param>
internal sealed record SeenNode(string Name, bool Answers, bool Leads = false, Takeover? Takeover = null);

/// <summary>Turns the looks at one group into events: a node was lost or is back, another one leads. Not thread-safe.</summary>
/// <remarks>
/// An election is shorter than a poll, and terminal and console must show the same figure. So a leader of the engine reports when it began
/// to serve and last heard of a leader, which includes up to one heartbeat (75 ms) before the loss. For Apache's brokers and for masters,
/// the gap is what the polls have seen, and the line says "about" or "less than".
/// </remarks>
/// <param name="group">Empty for the name servers.</param>
internal sealed class GroupTimeline(string group)
{
    /// <summary>How late a leader's report can arrive on a busy machine.</summary>
    private static readonly TimeSpan Tolerance = TimeSpan.FromSeconds(2);

    /// <summary>Readers see whole seconds, so a loss that was noticed within this time needs no correction.</summary>
    private static readonly TimeSpan Rounding = TimeSpan.FromMilliseconds(500);

    private readonly Dictionary<string, bool> _answers = new(StringComparer.Ordinal);
    private SeenNode? _leader;
    private DateTimeOffset? _lookedAt;
    private DateTimeOffset? _leaderlessSince;
    private DateTimeOffset _lostAt;
    private bool _wasLeaderLost;

    // The loss with which the present time without a leader began.
    private NodeEvent? _loss;

    /// <summary>Whether a look has found a leader. At the first look, its probe may still take it for a follower.</summary>
    public bool HasSeenLeader => _leader is not null;

    /// <param name="elects">Whether any node of the group can become its leader.</param>
    /// <returns>What has changed since the last look, the oldest first.</returns>
    public IReadOnlyList<NodeEvent> Look(DateTimeOffset now, bool elects, IReadOnlyList<SeenNode> nodes)
    {
        // For a moment after a change, the former leader may not have been asked again.
        var leaders = nodes.Where(static node => node is { Answers: true, Leads: true }).ToList();
        var next = leaders is [var one] && IsNew(one) ? one : null;
        var correction = CorrectLoss(next?.Takeover, now);
        if (correction is not null) _lostAt = correction.At;
        var change = next is null ? null : ChangeTo(next, now, elects);
        var events = nodes.Select(node => ChangeOf(node, now, change)).Prepend(correction).OfType<NodeEvent>().ToList();
        if (change is not null) events.Add(change);

        foreach (var node in nodes) _answers[node.Name] = node.Answers;
        if (leaders.Count == 0) _leaderlessSince ??= now;
        if (leaders is [var leader])
        {
            _leader = leader with { Takeover = leader.Takeover ?? (next is null ? _leader?.Takeover : null) };
            _leaderlessSince = null;
            _wasLeaderLost = false;
            _loss = null;
        }

        _lookedAt = now;
        return [.. events.OrderBy(static entry => entry.At)];
    }

    private static TimeSpan AtLeastASecond(TimeSpan time) => TimeSpan.FromSeconds(Math.Max(1, time.TotalSeconds));

    /// <summary>
    /// The same node leads anew with another term, or after it was lost. Otherwise only its name servers may have lost sight of it.
    /// </summary>
    private bool IsNew(SeenNode leader)
    {
        if (_leader?.Name != leader.Name) return true;
        return (_leader.Takeover, leader.Takeover) is ({ } before, { } now) ? before.Term != now.Term : _wasLeaderLost;
    }

    /// <summary>A look notices a loss late. The next leader knows when it last heard of the former one.</summary>
    private NodeEvent? CorrectLoss(Takeover? takeover, DateTimeOffset now)
    {
        if (_loss is null || takeover is not { Gap: { } gap }) return null;
        var lostAt = now - takeover.Age - gap;
        return _loss.At - lostAt > Rounding ? _loss with { At = lostAt, Corrects = _loss } : null;
    }

    private NodeEvent? ChangeTo(SeenNode leader, DateTimeOffset now, bool elects)
    {
        var seenGap = now - _leaderlessSince;
        if (!elects)
        {
            return seenGap is not { } length ? null
                : new(now, EventTexts.MasterAgain, leader.Name, group) { Gap = KnownGap(EventTexts.MasterGap, AtLeastASecond(length)) };
        }

        if (leader.Takeover is { } takeover)
        {
            // An election can end before the loss that has caused it is noticed.
            var since = now - takeover.Age > _lostAt ? now - takeover.Age : _lostAt;
            // A node that was frozen reads the former leader's last heartbeat when it wakes, and so measures too little.
            var least = _wasLeaderLost ? since - _lostAt - Tolerance : TimeSpan.Zero;
            var observed = ObservedGap(_leaderlessSince is null ? now : since);
            var gap = takeover.Gap is { } measured && measured >= least ? (EventTexts.MeasuredGap, measured) : observed;
            return new(since, EventTexts.LeadsSince, leader.Name, group) { Gap = gap, Term = takeover.Term };
        }

        return new(now, _lookedAt is null ? EventTexts.Leads : EventTexts.LeadsSince, leader.Name, group) { Gap = ObservedGap(now) };
    }

    private (string, TimeSpan)? ObservedGap(DateTimeOffset now) => _leaderlessSince is { } since
        ? KnownGap(EventTexts.SeenGap, AtLeastASecond(now - since))
        : KnownGap(EventTexts.UnseenGap, TimeSpan.FromSeconds(Math.Floor((now - (_lookedAt ?? now)).TotalSeconds) + 1));

    /// <summary>A gap that began before the first look has no known length.</summary>
    private (string, TimeSpan)? KnownGap(string text, TimeSpan length) => _leader is null ? null : (text, length);

    /// <param name="change">The new leader that this look has found.</param>
    private NodeEvent? ChangeOf(SeenNode node, DateTimeOffset now, NodeEvent? change)
    {
        if (!_answers.TryGetValue(node.Name, out var answered)) return node.Answers ? null : new(now, EventTexts.Down, node.Name, group);
        if (answered == node.Answers) return null;
        if (node.Answers) return change?.Node == node.Name ? null : new(now, EventTexts.Back, node.Name, group);
        if (node.Name != _leader?.Name) return new(now, EventTexts.Lost, node.Name, group);
        _wasLeaderLost = true;
        _lostAt = change?.Gap is (EventTexts.MeasuredGap, var gap) ? change.At - gap : now;
        var loss = new NodeEvent(_lostAt, EventTexts.Lost, node.Name, group);
        if (_leaderlessSince is null) _loss = loss;
        return loss;
    }
}
