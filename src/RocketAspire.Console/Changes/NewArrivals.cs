namespace RocketAspire.Console.Changes;

/// <summary>Notices messages that arrive between the previews of one deletion.</summary>
/// <remarks>The answer stays true, so that traffic costs one more confirmation and can't prevent the deletion.</remarks>
internal sealed class NewArrivals
{
    private long? _last;
    private bool _hasGrown;

    /// <param name="total">The number of messages that were ever stored.</param>
    public bool HaveBeenSeen(long total)
    {
        _hasGrown |= total > _last;
        _last = total;
        return _hasGrown;
    }
}
