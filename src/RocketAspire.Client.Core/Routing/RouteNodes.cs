namespace RocketAspire.Client.Routing;

/// <summary>The brokers of a route, in any order. A broker's failure or return changes the routes with equal nodes alike.</summary>
/// <param name="Absent">Tells the topics that wait for a broker from those that never had it.</param>
/// <param name="IsGone">The name servers have lost the topic, and these are its last brokers.</param>
internal readonly record struct RouteNodes(IReadOnlyList<BrokerData> Brokers, AbsentBrokerGroups Absent, bool IsGone)
{
    public bool Equals(RouteNodes other) =>
        IsGone == other.IsGone && Absent.HasSameNames(other.Absent)
        && Brokers.Count == other.Brokers.Count && Brokers.All(other.Brokers.Contains);

    public override int GetHashCode() => Brokers.Aggregate(0, static (sum, broker) => sum ^ broker.GetHashCode());
}
