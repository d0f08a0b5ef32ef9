namespace RocketAspire.Client.Admin;

/// <summary>The result of a read that has a limit. It isn't a list itself, so that a caller can't get the items without the cut.</summary>
/// <remarks>
/// A caller could overlook a flag beside a list. Public searches return plain lists, and log a warning. Brokers don't report a cut, so a
/// full answer counts as cut: 64 messages by key, 32 by id. A broker whose settings lower these limits cuts unnoticed.
/// </remarks>
internal sealed class Limited<T>(IReadOnlyList<T> found, bool reachedLimit)
{
    private readonly IReadOnlyList<T> _items = found;
    private readonly bool _isCut = reachedLimit;

    /// <summary>Joins the results of several reads. The whole is cut when one of them is.</summary>
    public Limited(IReadOnlyList<Limited<T>> parts)
        : this([.. parts.SelectMany(static part => part._items)], parts.Any(static part => part._isCut))
    {
    }

    public void Deconstruct(out IReadOnlyList<T> items, out bool isCut) => (items, isCut) = (_items, _isCut);

    public IReadOnlyList<T> Read(Action onCut)
    {
        if (_isCut) onCut();
        return _items;
    }

    /// <summary>Filters, sorts or converts the items, and keeps the cut.</summary>
    public Limited<TResult> Map<TResult>(Func<IReadOnlyList<T>, IEnumerable<TResult>> map) => new([.. map(_items)], _isCut);
}
