using RocketAspire.Protocol.Config;

namespace RocketAspire.Clusters.Topology;

internal static class GroupKinds
{
    extension(BrokerSettings settings)
    {
        public bool IsControlled => settings.Get(BrokerConf.EnableControllerMode);

        /// <summary>Whether any node of its group can become the master, so that no file says which one is.</summary>
        public bool HasElectedMaster => settings.Get(BrokerConf.EnableDLegerCommitLog) || settings.IsControlled;

        /// <summary>
        /// Whether it talks with the nodes of <c>dLegerPeers</c>: a DLedger node does, and with controllers a node of our own engine.
        /// </summary>
        public bool HasPeers =>
            settings.Get(BrokerConf.EnableDLegerCommitLog) || (settings.IsControlled && settings.IsSet(BrokerConf.DLegerPeers));
    }
}
