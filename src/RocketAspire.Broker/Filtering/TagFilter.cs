using System.Numerics;
using RocketAspire.Store;

namespace RocketAspire.Broker.Filtering;

/// <summary>
/// Keeps messages by the hash of their tag. Two tags may share a hash: the consumer compares the strings again, as with Apache.
/// </summary>
internal sealed class TagFilter(IReadOnlyList<int> codes) : IQueueFilter
{
    /// <summary>Null when the subscription takes all messages.</summary>
    public static TagFilter? For(SubscriptionData subscription) =>
        subscription.ClassFilterMode || subscription.SubString == SubscriptionData.All ? null : new TagFilter(subscription.Codes);

    public bool MatchesTagsCode(long tagsCode) => HasCodeWithin(0, tagsCode);

    public bool NearlyMatchesTagsCode(long tagsCode) => HasCodeWithin(1, tagsCode);

    private bool HasCodeWithin(int bits, long tagsCode)
    {
        for (var i = 0; i < codes.Count; i++)
        {
            if (BitOperations.PopCount((uint)(codes[i] ^ (int)tagsCode)) <= bits) return true;
        }

        return false;
    }
}
