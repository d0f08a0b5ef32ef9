namespace RocketAspire.Operations;

/// <param name="MayBeMore">A part couldn't be counted, so a count of 0 proves nothing.</param>
internal readonly record struct Unread(long Count, bool MayBeMore = false)
{
    public static Unread Unknown => new(0, MayBeMore: true);

    public bool IsNone => Count == 0 && !MayBeMore;

    public static Unread operator +(Unread left, Unread right) => new(left.Count + right.Count, left.MayBeMore || right.MayBeMore);

    public static Unread SkippedBy(IEnumerable<OffsetMove> moves) => new(moves.Sum(static one => one.Skipped));

    public override string ToString() =>
        !MayBeMore ? $"{Count} unread messages" : Count > 0 ? $"at least {Count} unread messages" : "an unknown number of unread messages";
}
