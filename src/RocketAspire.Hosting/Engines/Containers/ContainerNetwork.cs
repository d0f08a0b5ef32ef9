using System.Globalization;
using System.Net;
using System.Net.Sockets;
using RocketAspire.Clusters.Settings;
using RocketAspire.Hosting.Readiness;
using RocketAspire.Platform;

namespace RocketAspire.Hosting.Engines.Containers;

/// <summary>How this machine and other nodes reach a node. Each node has one address for both.</summary>
internal enum ContainerReach
{
    /// <summary>Each container has an address on a bridge of this machine.</summary>
    OwnAddress,

    /// <summary>All ports are published at one address of this machine.</summary>
    Published,

    /// <summary>Containers share the host's network.</summary>
    Host,

    /// <summary>Containers share the network of one more container, which publishes their ports on the loopback address.</summary>
    Shared,
}

/// <summary>Chooses the addresses that nodes advertise, so that slaves replicate and clients on this machine connect.</summary>
/// <remarks>
/// On a bridge network, nodes advertise their own addresses. Whether a container reaches another one through a published port of the host
/// depends on the address translation of the container engine.
/// </remarks>
/// <param name="Host">The one address of all nodes; null when each has its own.</param>
/// <param name="Why">The choice and its reason, in one line for the user.</param>
internal sealed record ContainerNetwork(ContainerReach Reach, string? Host, string Why)
{
    /// <summary>The first Docker that creates a container with more than one network: its API is 1.44.</summary>
    private const int FirstWithNetworks = 25;

    /// <summary>Whether all nodes have one network namespace, in which they reach each other as processes of one machine do.</summary>
    public bool IsOneNamespace => Reach is ContainerReach.Host or ContainerReach.Shared;

    /// <summary>Whether the nodes' ports are open to other machines.</summary>
    public bool IsOpen => Reach == ContainerReach.Published;

    public static ContainerNetwork Choose(RocketMQSettings settings, ContainerProgram program, ContainerSlot slot)
    {
        if (settings.Containers.OnHostNetwork)
        {
            if (!SystemProcesses.Current.SharesKernelWithContainers)
            {
                throw new RocketMQSettingException(
                    "--network host: containers share the host's network on Linux only; leave the setting out"
                );
            }
            var host = settings.Host ?? RocketMQSettings.Loopback;
            return new(
                ContainerReach.Host,
                host,
                $"container network: host; nodes are reached at {host}, since they share this machine's network"
            );
        }

        if (settings.Containers.Network == "shared" || (settings is { Containers.Network: null, Host: null } && !program.IsLocal))
        {
            return settings.Host is { } other && other != RocketMQSettings.Loopback
                ? throw new RocketMQSettingException($"--host {other}: --network shared has only 127.0.0.1; use --network bridge")
                : new(ContainerReach.Shared, RocketMQSettings.Loopback,
                    "container network: shared; the nodes have one network, whose ports are published only at 127.0.0.1");
        }

        return OnBridge(settings, program, slot);
    }

    private static ContainerNetwork OnBridge(RocketMQSettings settings, ContainerProgram program, ContainerSlot slot)
    {
        if (IsTooOld(program.DockerRelease))
        {
            throw new RocketMQSettingException(
                $"--engine container: Docker {program.DockerRelease} can't put a container on Aspire's network and on the cluster's; "
                    + $"update it to {FirstWithNetworks} or later, or use --network shared, Podman or --engine embedded"
            );
        }
        if (settings.Host is { } wanted)
        {
            var address = IPAddress.Parse(wanted);
            if (IPAddress.IsLoopback(address))
            {
                throw new RocketMQSettingException(
                    $"--host {wanted}: on a bridge network each container would find itself there; name another address of this machine, "
                        + $"leave it out, or use --network host"
                );
            }
            if (!OwnAddresses().Contains(address))
            {
                throw new RocketMQSettingException(
                    $"--host {wanted}: this machine has no such address to publish ports at; it has "
                        + $"{string.Join(", ", OwnAddresses().Where(a => !IPAddress.IsLoopback(a)))}"
                );
            }
            return new(
                ContainerReach.Published,
                wanted,
                $"container network: bridge {slot.Network}; all ports are published at {wanted}, since --host says so"
            );
        }
        if (program.IsLocal)
        {
            return new(
                ContainerReach.OwnAddress,
                null,
                $"container network: bridge {slot.Network}; each node has its own address in {slot.Subnet}, which this machine and the "
                    + $"other containers reach alike"
            );
        }
        var outward = OutwardAddress()
            ?? throw RocketMQSettingException.OfMachine(
                "--engine container: this machine has no address that containers reach; name one with --host ADDRESS");
        return new(
            ContainerReach.Published,
            outward,
            $"container network: bridge {slot.Network}; all ports are published at {outward}, since this machine doesn't reach addresses "
                + $"of {program.Name}'s networks and containers don't reach its loopback"
        );
    }

    /// <summary>Whether a release such as <c>20.10.24+dfsg1</c> is older; an engine built from its source may have none.</summary>
    internal static bool IsTooOld(string? dockerRelease) =>
        int.TryParse(dockerRelease?.Split('.')[0], NumberStyles.None, CultureInfo.InvariantCulture, out var major)
        && major < FirstWithNetworks;

    private static IEnumerable<IPAddress> OwnAddresses() =>
        LocalNetwork.Addresses(AddressFamily.InterNetwork).Select(static own => own.Address);

    /// <summary>Connecting a UDP socket only reads the routing table; it sends nothing.</summary>
    private static string? OutwardAddress()
    {
        try
        {
            using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);
            socket.Connect(new IPEndPoint(IPAddress.Parse("192.0.2.1"), 9));
            return socket.LocalEndPoint is IPEndPoint { Address: var own } && !IPAddress.IsLoopback(own) ? own.ToString() : null;
        }
        catch (SocketException)
        {
            return null;
        }
    }
}
