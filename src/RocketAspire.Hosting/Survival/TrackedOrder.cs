namespace RocketAspire.Hosting.Survival;

/// <summary>The moment at which an order is placed. It tells which faults the order has met.</summary>
internal enum OrderMoment
{
    /// <summary>The id is only counted, to test the callback.</summary>
    Never,

    /// <summary>A consumer may not have joined yet, and may begin behind the order's message. So the order may get lost.</summary>
    Early,
    Healthy,
    BeforeOutage,
    DuringOutage,
    DuringElection,
    AroundCrash,
    WithoutSlaves,
}

internal sealed class TrackedOrder(object id, OrderMoment moment)
{
    public object Id => id;

    public OrderMoment Moment => moment;

    public OrderMark Mark => field ??= new(id);

    public bool IsAccepted { get; set; }

    /// <summary>Whether <c>place</c> has returned, instead of throwing.</summary>
    public bool IsAnswered { get; set; }

    /// <summary>The last count; null before the first one, and after one that failed.</summary>
    public int? Effects { get; set; }

    public bool HadEffect { get; set; }

    /// <summary>Whether the law demands an effect if the order is accepted.</summary>
    public bool IsBinding => moment is not (OrderMoment.Never or OrderMoment.Early);

    public bool IsLost => IsBinding && IsAccepted && Effects == 0;

    public bool IsDoubled => moment != OrderMoment.Never && Effects > 1;

    public bool IsInvented => moment == OrderMoment.Never && Effects > 0;

    /// <summary>Whether a wait can still change the verdict on this order.</summary>
    public bool IsOpen => Effects is null || IsLost;

    public override string ToString() => FormattableString.Invariant($"{id}");
}
