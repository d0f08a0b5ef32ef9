using System.Diagnostics;
using System.Runtime.CompilerServices;

namespace RocketAspire.Client.Popping;

/// <summary>
/// Knows which messages a receiver's application has renewed. A broker gets the same request for a renewal and for a retry, so a test
/// server asks here before it moves its clock.
/// </summary>
internal sealed class PopRenewals
{
    // Weak, because an application may drop a message without settling it.
    private readonly ConditionalWeakTable<PopLease, StrongBox<long>> _renewedAt = [];

    public Task RenewAsync(PopLease lease, TimeSpan time)
    {
        Note(lease);
        return lease.RenewAsync(time);
    }

    public void Note(PopLease lease) => _renewedAt.AddOrUpdate(lease, new(Stopwatch.GetTimestamp()));

    /// <summary>The topics of the unsettled messages that were renewed within this time.</summary>
    public IEnumerable<string> TopicsWithin(TimeSpan time) => _renewedAt
        .Where(pair => !pair.Key.IsSettled && Stopwatch.GetElapsedTime(pair.Value.Value) < time)
        .SelectMany(static pair => pair.Key.Topics);
}
