using System.Globalization;
using System.Net;
using System.Net.Sockets;
using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;
using RocketAspire.Clusters.Settings;
using RocketAspire.Clusters.Topology;
using RocketAspire.Hosting.Workarounds;

namespace RocketAspire.Hosting.Engines;

/// <summary>
/// The remoting port of the embedded engine's proxy. It opens only on request, because many applications listen on 8080 themselves and
/// start after the cluster.
/// </summary>
internal static class ProxyRemotingPort
{
    public const string EndpointName = "remoting";

    /// <summary>The default of Apache's proxy.</summary>
    public const int Usual = 8080;

    /// <summary>Adds the endpoint or changes its port.</summary>
    /// <param name="place">The address of its gRPC port.</param>
    public static EndpointReference Add(IResourceBuilder<ExecutableResource> proxy, ProxyPlace place, int port) =>
        proxy
            .WithEndpoint(EndpointName, e => e.ListenAt("tcp", port, place.Host))
            .WithUrlForEndpoint(EndpointName, static url => url.DisplayLocation = UrlDisplayLocation.DetailsOnly)
            .GetEndpoint(EndpointName);

    /// <summary>Null when the proxy has no remoting port.</summary>
    public static EndpointAnnotation? Find(IResource proxy) =>
        proxy.Annotations.OfType<EndpointAnnotation>().FirstOrDefault(static e => e.Name == EndpointName);

    /// <summary>Moves the endpoint to a free port when a process holds its port or another resource declares it.</summary>
    /// <returns>One line that describes the move; null when the port stays.</returns>
    public static string? MoveIfTaken(IResource proxy, IEnumerable<IResource> resources, string bindAddress)
    {
        if (Find(proxy) is not { Port: { } port } endpoint) return null;
        var address = IPAddress.Parse(bindAddress);
        var rival = resources.FirstOrDefault(resource =>
            resource.Annotations.OfType<EndpointAnnotation>()
                .Any(e => e != endpoint && (e.Port == port || (e.TargetPort == port && resource is not ContainerResource)))
        );
        if ((rival is null ? PortCheck.WhyTaken(address, port) : $"belongs to {rival.Name}") is not { } reason) return null;
        endpoint.Port = endpoint.TargetPort = Free(bindAddress);
        return string.Create(CultureInfo.InvariantCulture, $"proxy: port {port} {reason}, so the remoting port is {endpoint.Port}");
    }

    public static int Free(string bindAddress)
    {
        var address = IPAddress.Parse(bindAddress);
        using var probe = new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        probe.Bind(new IPEndPoint(address, 0));
        return ((IPEndPoint)probe.LocalEndPoint!).Port;
    }
}
