using Aspire.Hosting.ApplicationModel;
using RocketAspire.Hosting.Faults;

namespace RocketAspire.Hosting;

/// <summary>Describes a name server or broker, independently of the engine that runs it.</summary>
/// <param name="Cluster">The cluster that the node belongs to.</param>
/// <param name="Role">
/// The configured role, such as <c>NAMESRV</c>, <c>SYNC_MASTER</c>, <c>SLAVE</c> or <c>DLEDGER n0</c>. A failover doesn't change it.
/// </param>
/// <param name="Address">The address that clients connect to, as <c>ip:port</c>.</param>
/// <param name="IsNameServer">True for a name server, and false for a broker.</param>
/// <param name="PeerName">
/// The broker's id within its group, for the <c>peer</c> parameters of <see cref="NodeFaults"/>. It is the <c>dLegerSelfId</c> of a DLedger
/// broker and of an embedded broker in a controller group, the <c>brokerId</c> of another broker, and empty for a name server.
/// </param>
/// <param name="Faults">
/// Injects faults into the running broker. It is null for a name server, on engines other than the embedded one, and when the path of the
/// control socket would be too long.
/// </param>
public sealed record RocketMQNodeIdentity(
    RocketMQClusterResource Cluster,
    string Role,
    string Address,
    bool IsNameServer,
    string PeerName,
    NodeFaults? Faults
);

/// <summary>The Aspire resource of one name server or broker, on any engine.</summary>
public interface IRocketMQNode : IResourceWithEndpoints, IResourceWithEnvironment, IResourceWithArgs, IResourceWithWaitSupport
{
    /// <summary>The name of the endpoint at which the node serves RocketMQ's remoting protocol.</summary>
    const string EndpointName = "remoting";

    /// <summary>The values behind the other properties of this interface. Use those properties instead.</summary>
    RocketMQNodeIdentity Identity { get; }

    /// <inheritdoc cref="RocketMQNodeIdentity.Cluster"/>
    RocketMQClusterResource Cluster => Identity.Cluster;

    /// <inheritdoc cref="RocketMQNodeIdentity.Role"/>
    string Role => Identity.Role;

    /// <inheritdoc cref="RocketMQNodeIdentity.Address"/>
    string Address => Identity.Address;

    /// <inheritdoc cref="RocketMQNodeIdentity.IsNameServer"/>
    bool IsNameServer => Identity.IsNameServer;

    /// <inheritdoc cref="RocketMQNodeIdentity.PeerName"/>
    string PeerName => Identity.PeerName;

    /// <inheritdoc cref="RocketMQNodeIdentity.Faults"/>
    NodeFaults? Faults => Identity.Faults;

    /// <summary>The endpoint at which the node serves RocketMQ's remoting protocol.</summary>
    EndpointReference Endpoint => new(this, EndpointName);
}

/// <summary>A name server or broker that runs in a Docker or Podman container.</summary>
public sealed class RocketMQContainerResource : ContainerResource, IRocketMQNode
{
    internal RocketMQContainerResource(string name, RocketMQNodeIdentity identity) : base(name) => Identity = identity;

    /// <summary>The node's cluster, role and address.</summary>
    public RocketMQNodeIdentity Identity { get; internal set; }
}

/// <summary>
/// A name server or broker that runs as a process on this machine. A container on the <c>host</c> or <c>shared</c> network also has this
/// type, because the AppHost runs it through the program of Docker or Podman.
/// </summary>
public sealed class RocketMQProcessResource : ExecutableResource, IRocketMQNode
{
    internal RocketMQProcessResource(string name, RocketMQNodeIdentity identity, string command, string workingDirectory)
        : base(name, command, workingDirectory) => Identity = identity;

    /// <summary>The node's cluster, role, address and fault injection.</summary>
    public RocketMQNodeIdentity Identity { get; internal set; }
}
