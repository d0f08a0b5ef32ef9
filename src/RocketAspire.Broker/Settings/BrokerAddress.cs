using System.Net;

namespace RocketAspire.Broker.Settings;

/// <param name="BrokerName">The group's name, which master and slaves share.</param>
/// <param name="BrokerId">0 for the master.</param>
/// <param name="Text">ip:port as clients are told.</param>
/// <param name="Host">The same as an endpoint: written into every record as its storeHost, and so into offsetMsgIds.</param>
internal sealed record BrokerAddress(string ClusterName, string BrokerName, long BrokerId, string Text, IPEndPoint Host);
