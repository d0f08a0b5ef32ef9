using RocketAspire.Clusters.Drills;
using RocketAspire.Local;

namespace RocketAspire.Tool.Local;

internal sealed class LocalDrillNodes(InProcessCluster cluster, string group) : IDrillNodes
{
    public string Group => group;

    public IReadOnlyDictionary<string, string> Addresses { get; } = cluster.Topology.Brokers
        .Where(node => node.BrokerName == group).ToDictionary(static node => node.Name, static node => node.Address);

    public string StopVerb => "stopped";

    public Task StopAsync(string node, CancellationToken token) => cluster[node].StopAsync();

    public Task StartAsync(string node, CancellationToken token) => cluster[node].StartAsync(token);
}
