using RocketAspire.Clusters.Doctor;
using RocketAspire.Clusters.Waits;

namespace RocketAspire.Hosting.Survival;

/// <summary>Decides from the counts whether a round has failed, and says why and what usually helps.</summary>
/// <param name="topics">The messages of the round, including dead letters.</param>
internal sealed class RoundVerdict(RoundFacts facts, OrderLedger ledger, List<(string Topic, long Count)> topics, TimeSpan waited)
{
    private const string NoMessage = "The orders sent no message to this cluster.";

    private const string NoMessageRemedy =
        "Let place call a service that sends to it, look for that service's errors, and let countEffects count the work of a handler.";

    private readonly List<TrackedOrder> _lost = ledger.Orders.FindAll(static order => order.IsLost);
    private readonly List<TrackedOrder> _doubled = ledger.Orders.FindAll(static order => order.IsDoubled);
    private readonly List<(string Topic, long Count)> _letters = topics.FindAll(static one => TopicEnds.IsOfDeadLetters(one.Topic));

    public bool AcceptsOrders { get; init; } = true;

    /// <summary>What the groups haven't finished; null when they have.</summary>
    public string? Unfinished { get; init; }

    public int Accepted { get; init; }

    public bool IsFailure => _doubled.Count > 0 || _lost.Count > 0 || OfCallbacks().Any() || OfRest().Any();

    /// <summary>The orders whose hops <see cref="ToException"/> needs: one that is doubled, and one lost order of each moment.</summary>
    public List<TrackedOrder> Followed => HasInvented ? [] : [.. _doubled.Take(1), .. LostByMoment.Select(static orders => orders.First())];

    /// <summary>Describes the dead letters of the round; null without any.</summary>
    public string? DeadLetters => _letters.Count == 0
        ? null
        : string.Join(", ", _letters.Select(DescribeLetters));

    private bool HasInvented => ledger.Orders.Exists(static order => order.IsInvented);

    private bool IsHealthyRound => facts.Round == FailoverRounds.Healthy;

    /// <summary>A wait that ends early for a doubled order can't tell a lost order from a late one.</summary>
    private List<TrackedOrder> Lost => ledger.HasTooManyEffects ? [] : _lost;

    private IEnumerable<IGrouping<OrderMoment, TrackedOrder>> LostByMoment =>
        Lost.Where(static order => !order.HadEffect).GroupBy(static order => order.Moment);

    /// <param name="report">Describes groups and services.</param>
    public RocketMQFailoverException ToException(IReadOnlyDictionary<TrackedOrder, Hop> hops, string report)
    {
        List<Finding> findings = [.. OfCallbacks(), .. OfOrders(hops)];
        if (findings.Count == 0) findings.AddRange(OfRest());
        var counts = topics.Except(_letters).Select(static one => $"{one.Topic} {one.Count}").ToList();
        string[] lines =
        [
            $"The application failed the round {facts.Round}. {facts.Story}",
            .. findings.SelectMany(static finding => finding.Details.Select(static line => "  " + line).Prepend(finding.What)),
            $"This round has {Accepted} accepted orders. Its new messages: {(counts.Count == 0 ? "none" : Names.List(counts))}.",
        ];
        var failure = ledger.CountFailure ?? (AcceptsOrders ? null : ledger.PlaceFailure);
        return new(string.Join(Environment.NewLine, lines) + report, failure)
        {
            Round = facts.Round,
            Cause = findings[0].Cause,
            LostOrders = Lost.ConvertAll(static order => order.Id),
            DoubledOrders = _doubled.ConvertAll(static order => order.Id),
        };
    }

    private static string Ids(IEnumerable<TrackedOrder> orders) => Names.List([.. orders]);

    private static string DescribeLetters((string Topic, long Count) letters) =>
        $"{DoctorChecks.Count(letters.Count, "dead letter")} of group {Names.GroupOf(letters.Topic)}";

    private static string Trail(TrackedOrder order, Hop hop) => hop.Kind == HopKind.Unknown
        ? $"The call can't recognize the messages of order {order}, so compare the counts below."
        : $"Order {order} {hop.Text}";

    /// <summary>These count only without other findings.</summary>
    private IEnumerable<Finding> OfRest()
    {
        if (Unfinished is not null)
        {
            yield return new(
                FailoverCause.Service, $"A second effect can still come, because after {SurvivalScope.Seconds(waited)} {Unfinished}.",
                "A handler must return Success for a message that it has handled before. Also stop other load, or raise EffectTimeout.");
        }
        else if (IsHealthyRound && topics.Count == 0)
        {
            yield return new(FailoverCause.Callbacks, NoMessage, NoMessageRemedy);
        }
    }

    private IEnumerable<Finding> OfCallbacks()
    {
        if (ledger.Orders.Find(static order => order.IsInvented) is { } invented)
        {
            yield return new(
                FailoverCause.Callbacks, $"countEffects returned {invented.Effects} for the id {invented}, which was never placed.",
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

    private IEnumerable<Finding> OfOrders(IReadOnlyDictionary<TrackedOrder, Hop> hops)
    {
        if (HasInvented) yield break;
        if (_doubled.Count > 0) yield return OfDoubled(hops[_doubled[0]]);

        var vanished = Lost.FindAll(static order => order.HadEffect);
        if (vanished.Count > 0)
        {
            yield return new(
                FailoverCause.Service, $"Lost: the orders {Ids(vanished)} had an effect, which is gone.",
                "Keep the effects in a database. If a service keeps them in memory only for this test, name it in SparedServices.");
        }

        foreach (var orders in LostByMoment) yield return OfLost(orders, hops[orders.First()]);
    }

    private Finding OfDoubled(Hop hop)
    {
        var what = $"Doubled: the orders {Ids(_doubled)} have more than one effect.";
        return IsHealthyRound
            ? new(FailoverCause.Callbacks, what, "No fault has run yet. Count something that one order causes exactly once.")
            : new(FailoverCause.Service, what, Trail(_doubled[0], hop), Remedies.OfDoubled(hop, facts));
    }

    private Finding OfLost(IGrouping<OrderMoment, TrackedOrder> orders, Hop hop)
    {
        var when = orders.Key switch
        {
            OrderMoment.BeforeOutage => " before the outage",
            OrderMoment.DuringOutage => " during the outage",
            OrderMoment.DuringElection => " during the election",
            OrderMoment.AroundCrash => " around the crash",
            OrderMoment.WithoutSlaves => " while the slaves were down",
            _ => "",
        };
        var what = $"Lost: the orders {Ids(orders)} were accepted{when}, and have no effect after {SurvivalScope.Seconds(waited)}.";
        if (IsHealthyRound && topics.Count == 0) return new(FailoverCause.Callbacks, what, NoMessage, NoMessageRemedy);
        var trail = Trail(orders.First(), hop);
        var mayBeLetters = hop.Kind == HopKind.Unknown && _letters.Sum(static one => one.Count) >= Lost.Count;
        if (hop.Kind == HopKind.DeadLetter || mayBeLetters)
        {
            return new(FailoverCause.DeadLetters, what, trail,
                $"The brokers have {DeadLetters}, so a handler used up its retries. Fix its error, or allow more retries.");
        }

        if (orders.Key == OrderMoment.WithoutSlaves && facts.LoneMasters.Count > 0 && hop.Kind is HopKind.Send or HopKind.Unknown)
        {
            return new(FailoverCause.Topology, what,
                $"The topology lost them: {Names.List(facts.LoneMasters)} acknowledged messages without a slave. "
                    + "Use synchronous masters (2m-2s-sync), or leave out the round LostDisk.");
        }

        if (IsHealthyRound && !ledger.Orders.Exists(static order => order.HadEffect))
        {
            return new(FailoverCause.Callbacks, what, trail,
                "No fault has run yet. Check that place passes the id on, and that countEffects looks for the same id.");
        }

        var mayBeLate = Unfinished is not null && hop.Kind != HopKind.Unfinished;
        var late = mayBeLate ? $" They may be only late, because {Unfinished}; then raise EffectTimeout." : "";
        return new(FailoverCause.Service, what, trail, Remedies.OfLost(hop, orders.First(), facts) + late);
    }

    /// <param name="Details">They end with the remedy.</param>
    private sealed record Finding(FailoverCause Cause, string What, params string[] Details);
}
