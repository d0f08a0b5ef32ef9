using RocketAspire.Clusters.Topology;
using RocketAspire.Local;

namespace RocketAspire.TestSupport.Processes;

public static class ProcessClusters
{
    /// <summary>Runs the server that was built with the tests.</summary>
    internal static ProcessOptions BuiltServer { get; } = new(Checkout.Program("src/RocketAspire.Server"));

    extension(ProcessCluster cluster)
    {
        /// <summary>The values of <c>brokerName</c>.</summary>
        internal string[] Groups => [.. cluster.Brokers.Select(static broker => broker.Group).Distinct(StringComparer.Ordinal)];

        internal IReadOnlyList<NodeProcess> BrokersOf(string group) => [.. cluster.Brokers.Where(broker => broker.Group == group)];

        /// <summary>The state and the last lines of each node, for a failure's message.</summary>
        internal string LastLines() =>
            string.Join('\n', cluster.Nodes.Select(static node => $"--- {node.Name}, {node.State}\n{node.LastLines(30)}"));
    }

    extension(NodeProcess broker)
    {
        internal BrokerNode Node => broker.Broker ?? throw new InvalidOperationException($"{broker.Name} is a name server");

        internal string Group => broker.Node.BrokerName;

        internal string Store => broker.Node.StoreDirectory;
    }
}
