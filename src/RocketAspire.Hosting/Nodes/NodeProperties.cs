using RocketAspire.Clusters.Topology;

namespace RocketAspire.Hosting.Nodes;

internal static class NodeProperties
{
    extension(IRocketMQNode node)
    {
        public NodeState State => node.Cluster.NodeStates.Of(node);

        /// <summary>The node in the cluster's topology; null for a name server.</summary>
        public BrokerNode? Broker => node.Cluster.Topology?.Brokers.FirstOrDefault(broker => broker.Address == node.Address);
    }
}
