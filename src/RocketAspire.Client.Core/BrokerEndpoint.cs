namespace RocketAspire.Client;

/// <summary>Identifies one broker, which is the master or a slave of its broker group.</summary>
/// <param name="Cluster">The cluster's name.</param>
/// <param name="BrokerName">The broker group's name.</param>
/// <param name="BrokerId">
/// The broker's id in its group. The master has the id 0, and a former master that a name server still lists as such has -1.
/// </param>
/// <param name="Address">The broker's address as <c>ip:port</c>.</param>
public sealed record BrokerEndpoint(string Cluster, string BrokerName, long BrokerId, string Address)
{
    /// <summary>Whether this broker is the master of its group.</summary>
    public bool IsMaster => BrokerId == 0;
}
