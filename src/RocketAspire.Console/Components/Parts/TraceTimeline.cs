using RocketAspire.Client;
using RocketAspire.Console.Text;

namespace RocketAspire.Console.Components.Parts;

public enum MarkState
{
    Good,
    Bad,
    Open,
}

/// <param name="Start">Unix milliseconds.</param>
/// <param name="End">Unix milliseconds; equal to <paramref name="Start"/> for an event without duration.</param>
public sealed record TimelineMark(long Start, long End, MarkState State, string Label);

/// <summary>The events of one participant: a producer, a broker, the transaction or a consumer group.</summary>
public sealed record TimelineLane(string Role, string Name, IReadOnlyList<TimelineMark> Marks);

/// <summary>The period between two consecutive starts or ends of events.</summary>
/// <param name="From">Unix milliseconds.</param>
/// <param name="To">Unix milliseconds.</param>
/// <param name="IsIdle">Whether no event covers the period.</param>
public sealed record TimelineStretch(long From, long To, double X, double Width, bool IsIdle);

/// <summary>
/// Computes the positions in the chart of a message's trace. A send takes a millisecond, but a retry follows after minutes. The width of
/// a period is therefore logarithmic in its length, so that both are visible.
/// </summary>
public sealed class TraceTimeline
{
    private const double Edge = 10;

    private readonly List<TimelineStretch> _stretches = [];

    public TraceTimeline(IReadOnlyList<TimelineLane> lanes, double width)
    {
        Lanes = lanes;
        var marks = lanes.SelectMany(static lane => lane.Marks).ToList();
        long[] moments = [.. marks.SelectMany(static mark => (long[])[mark.Start, mark.End]).Distinct().Order()];
        if (moments.Length == 0) return;
        (Start, End) = (moments[0], moments[^1]);
        var total = moments.Zip(moments.Skip(1), static (from, to) => Weight(to - from)).Sum();
        var x = Edge;
        for (var i = 0; i + 1 < moments.Length; i++)
        {
            var (from, to) = (moments[i], moments[i + 1]);
            var wide = Weight(to - from) / total * (width - (2 * Edge));
            _stretches.Add(new TimelineStretch(from, to, x, wide, !marks.Exists(mark => mark.Start <= from && mark.End >= to)));
            x += wide;
        }
    }

    public IReadOnlyList<TimelineLane> Lanes { get; }

    public IReadOnlyList<TimelineStretch> Stretches => _stretches;

    /// <summary>Unix milliseconds.</summary>
    public long Start { get; }

    /// <summary>Unix milliseconds.</summary>
    public long End { get; }

    public double X(long moment)
    {
        foreach (var stretch in _stretches)
        {
            if (moment <= stretch.To) return stretch.X + (stretch.Width * Math.Max(0, moment - stretch.From) / (stretch.To - stretch.From));
        }

        return _stretches.Count > 0 ? _stretches[^1].X + _stretches[^1].Width : Edge;
    }

    /// <summary>Returns the moments to label, at least <paramref name="apart"/> units from each other.</summary>
    public IEnumerable<(long Moment, double X)> Ticks(double apart)
    {
        var last = double.NegativeInfinity;
        var end = X(End);
        foreach (var moment in _stretches.Select(static stretch => stretch.From).Append(End).Distinct())
        {
            var x = X(moment);
            if (x - last < apart || (moment != End && end - x < apart && x > Edge)) continue;
            last = x;
            yield return (moment, x);
        }
    }

    /// <summary>Returns the lanes of a trace: producers, the storing broker, the transaction, and each consumer group.</summary>
    /// <param name="stored">The store time and the broker; null when unknown.</param>
    public static IReadOnlyList<TimelineLane> LanesOf(MessageTrace trace, (long At, string Where)? stored, Preferences l)
    {
        List<TimelineLane> lanes = [];
        foreach (var sends in trace.Sends.GroupBy(static send => send.Group ?? "?"))
            lanes.Add(new(l["Producer"], sends.Key, [.. sends.Select(MarkOfSend)]));
        if (stored is { } at) lanes.Add(new(l["Broker"], at.Where, [Moment(at.At, MarkState.Good)]));

        var ends = trace.TransactionEnds.Select(end => Moment(end.Time, StateOf(end.State), l[NameOf(end.State)])).ToList();
        if (ends.Count > 0) lanes.Add(new(l["Transaction"], "", ends));

        var recalls = trace.Recalls.Select(static recall => Moment(recall.Time, StateOf(recall))).ToList();
        if (recalls.Count > 0) lanes.Add(new(l["Recalled"], trace.Recalls[0].Group ?? "", recalls));

        var begun = trace.Deliveries.Where(static delivery => delivery.Start is not null);
        foreach (var group in begun.GroupBy(static delivery => delivery.Group ?? "?"))
            lanes.Add(new(l["Consumer group"], group.Key, [.. group.Select(MarkOfDelivery)]));
        return lanes;
    }

    /// <summary>Returns the English text of a transaction's state, which the caller translates.</summary>
    public static string NameOf(TransactionState? state) =>
        state switch
        {
            TransactionState.Commit => "committed",
            TransactionState.Rollback => "rolled back",
            _ => "still open",
        };

    public static MarkState StateOf(TransactionState? state) =>
        state switch
        {
            TransactionState.Commit => MarkState.Good,
            TransactionState.Rollback => MarkState.Bad,
            _ => MarkState.Open,
        };

    public static MarkState StateOf(TraceOutcome outcome) =>
        outcome switch
        {
            TraceOutcome.Success => MarkState.Good,
            TraceOutcome.Unknown => MarkState.Open,
            _ => MarkState.Bad,
        };

    public static MarkState StateOf(TraceEvent step) => step.IsSuccess ? MarkState.Good : MarkState.Bad;

    private static TimelineMark Moment(long? at, MarkState state, string label = "") => new(at ?? 0, at ?? 0, state, label);

    private static TimelineMark MarkOfSend(TraceEvent send) =>
        new(send.Time ?? 0, (send.Time ?? 0) + Ms(send.Took), StateOf(send), Format.Span(send.Took));

    private static TimelineMark MarkOfDelivery(TraceDelivery delivery) =>
        new(delivery.Start!.Value, delivery.Start.Value + Ms(delivery.Took ?? default), StateOf(delivery.Outcome), LabelOf(delivery));

    private static string LabelOf(TraceDelivery delivery) =>
        $"{(delivery.Retries > 0 ? $"#{delivery.Retries + 1} " : "")}{(delivery.Took is { } took ? Format.Span(took) : "…")}";

    private static long Ms(TimeSpan span) => (long)span.TotalMilliseconds;

    private static double Weight(long ms) => 1 + (2 * Math.Log10(1 + ms));
}
