using Aspire.Hosting.ApplicationModel;
using RocketAspire.Hosting.Connections;

namespace RocketAspire.Hosting;

/// <summary>A cluster that runs without the AppHost.</summary>
/// <param name="NameServers"><c>ip:port;ip:port</c>.</param>
/// <param name="Account">Null when its brokers ask for none.</param>
internal sealed record ExistingCluster(ParameterResource NameServers, ConnectionAccount? Account);
