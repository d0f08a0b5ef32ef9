using RocketAspire.Clusters.Waits;

namespace RocketAspire.Hosting.Survival;

/// <summary>Decides from the counts whether a round has failed, and says why and what usually helps.</summary>
/// <param name="topics">The messages of the round, including dead letters.</param>
internal sealed class RoundVerdict(RoundFacts facts, OrderLedger ledger, List<(string Topic, long Count)> topics, TimeSpan waited)
{
    private const string SafeSend =
        "Accept an order only after an awaited send has returned, or save its message in an outbox with the order.";

    private const string HandleOnce =
        "A message can arrive twice, and a handler that runs twice sends its follow-up under two message ids. "
        + "Use a unique key on the order's id, or an inbox and an outbox in each handler.";

    private readonly List<TrackedOrder> _lost = ledger.Orders.FindAll(static order => order.IsLost);
    private readonly List<TrackedOrder> _doubled = ledger.Orders.FindAll(static order => order.IsDoubled);
    private readonly List<(string Topic, long Count)> _letters = topics.FindAll(static one => TopicEnds.IsOfDeadLetters(one.Topic));

    public bool AcceptsOrders { get; init; } = true;

    /// <summary>What the groups haven't finished; null when they have.</summary>
    public string? Unfinished { get; init; }

    public bool IsFailure => Findings().Any();

    /// <summary>Describes the dead letters of the round; null without any.</summary>
    public string? DeadLetters => _letters.Count == 0
        ? null
        : string.Join(", ", _letters.Select(static one => $"{one.Count} dead letters of group {Names.GroupOf(one.Topic)}"));

    private bool IsHealthyRound => facts.Round == FailoverRounds.Healthy;

    /// <summary>A wait that ends early for a doubled order can't tell a lost order from a late one.</summary>
    private List<TrackedOrder> Lost => ledger.HasTooManyEffects ? [] : _lost;

    /// <param name="report">Describes groups, services and nodes.</param>
    public RocketMQFailoverException ToException(string report)
    {
        var findings = Findings().ToList();
        var counts = topics.Except(_letters).Select(static one => $"{one.Topic} {one.Count}").ToList();
        string[] lines =
        [
            $"The application failed the round {facts.Round}. {facts.Story}",
            .. findings.SelectMany(static finding => new[] { finding.What, "  " + finding.Remedy }),
            $"New messages in this round: {(counts.Count == 0 ? "none" : Names.List(counts))}.",
        ];
        var failure = ledger.CountFailure ?? (AcceptsOrders ? null : ledger.PlaceFailure);
        return new(string.Join(Environment.NewLine, lines) + report, failure)
        {
            Round = facts.Round,
            Cause = findings[0].Cause,
            LostIds = Lost.ConvertAll(static order => order.Id),
            DoubledIds = _doubled.ConvertAll(static order => order.Id),
        };
    }

    private static string Ids(IEnumerable<TrackedOrder> orders) => Names.List([.. orders.Select(static order => order.Id)]);

    private IEnumerable<Finding> Findings()
    {
        var any = false;
        foreach (var finding in OfCallbacks().Concat(OfOrders()))
        {
            any = true;
            yield return finding;
        }

        if (any) yield break;
        if (Unfinished is not null)
        {
            yield return new(
                FailoverCause.Service, $"A second effect can still come, because after {SurvivalScope.Seconds(waited)} {Unfinished}.",
                "A handler must return Success for a message that it has handled before. Also stop other load, or raise EffectTimeout.");
        }
        else if (IsHealthyRound && topics.Count == 0)
        {
            yield return new(
                FailoverCause.Callbacks, "The orders sent no message to this cluster.",
                "Let place call a service that sends to it, and let countEffects count the work of a handler.");
        }
    }

    private IEnumerable<Finding> OfCallbacks()
    {
        if (ledger.Orders.Find(static order => order.IsInvented) is { } invented)
        {
            yield return new(
                FailoverCause.Callbacks, $"countEffects returned {invented.Effects} for the id {invented.Id}, which was never placed.",
                "Count only the effects of the given id.");
        }

        if (facts.HasEarlyEffects)
        {
            yield return new(
                FailoverCause.Callbacks, "Orders had their effect although no handler got a message, so a lost message would go unseen.",
                "Let countEffects count what the last handler does, and not what the API saves or sends.");
        }

        if (!AcceptsOrders)
        {
            var last = ledger.PlaceFailure is { } failure ? $"threw {failure.GetType().Name}: {failure.Message}" : "returned false.";
            yield return new(
                IsHealthyRound ? FailoverCause.Callbacks : FailoverCause.Service,
                $"No order was accepted in {SurvivalScope.Seconds(waited)}, although the cluster is healthy. The last place {last}",
                IsHealthyRound ? "Check the request that place sends." : "A service must accept orders again when the brokers are back.");
        }

        if (ledger.CountFailure is { } thrown)
        {
            yield return new(
                FailoverCause.Callbacks, $"countEffects kept failing with {thrown.GetType().Name}: {thrown.Message}",
                "It must return 0 for an order without an effect, also for an unknown id.");
        }
    }

    private IEnumerable<Finding> OfOrders()
    {
        if (ledger.Orders.Exists(static order => order.IsInvented)) yield break;
        if (_doubled.Count > 0)
        {
            var what = $"Doubled: the orders {Ids(_doubled)} have more than one effect.";
            yield return IsHealthyRound
                ? new(FailoverCause.Callbacks, what, "No fault has run yet. Count something that one order causes exactly once.")
                : new(FailoverCause.Service, what, HandleOnce);
        }

        var vanished = Lost.FindAll(static order => order.HadEffect);
        if (vanished.Count > 0)
        {
            yield return new(
                FailoverCause.Service, $"Lost: the orders {Ids(vanished)} had an effect, which is gone.",
                "Keep the effects in a database. If a service keeps them in memory only for this test, name it in SparedServices.");
        }

        foreach (var orders in Lost.Except(vanished).GroupBy(static order => order.Moment)) yield return OfLost(orders);
    }

    private Finding OfLost(IGrouping<OrderMoment, TrackedOrder> orders)
    {
        var when = orders.Key switch
        {
            OrderMoment.BeforeOutage => " before the outage",
            OrderMoment.DuringOutage => " during the outage",
            OrderMoment.DuringElection => " during the election",
            OrderMoment.WithoutSlaves => " while the slaves were down",
            _ => "",
        };
        var what = $"Lost: the orders {Ids(orders)} were accepted{when}, and have no effect after {SurvivalScope.Seconds(waited)}.";
        if (_letters.Sum(static one => one.Count) >= Lost.Count)
        {
            return new(FailoverCause.DeadLetters, what,
                $"The brokers have {DeadLetters}, so a handler used up its retries. Fix its error, or allow more retries.");
        }

        if (orders.Key == OrderMoment.WithoutSlaves && facts.LoneMasters.Count > 0)
        {
            return new(FailoverCause.Topology, what,
                $"The topology lost them: {Names.List(facts.LoneMasters)} acknowledged messages without a slave. "
                    + "Use synchronous masters (2m-2s-sync), or leave out the round LostDisk.");
        }

        var late = Unfinished is null ? "" : $" They may be only late, because {Unfinished}; then raise EffectTimeout.";
        return new(IsHealthyRound ? FailoverCause.Callbacks : FailoverCause.Service, what, RemedyOf(orders.Key) + late);
    }

    private string RemedyOf(OrderMoment moment) => moment switch
    {
        OrderMoment.BeforeOutage =>
            "The brokers had their messages. A handler must finish its work before it returns Success, and must not swallow a failed send.",
        OrderMoment.DuringOutage => "No broker had their messages: a send failed unnoticed, or waited in memory. " + SafeSend,
        OrderMoment.WithoutSlaves =>
            "No broker acknowledged their messages: a send was one-way, or its exception or IsAcknowledged was ignored. " + SafeSend,
        _ when IsHealthyRound => "No fault has run yet. Check that place passes the id on, and that countEffects looks for the same id.",
        _ => "The cluster is healthy again. Look for a sender or consumer in the background that has ended at the fault.",
    };

    private sealed record Finding(FailoverCause Cause, string What, string Remedy);
}
