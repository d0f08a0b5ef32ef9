using Aspire.Hosting.ApplicationModel;

namespace RocketAspire.Hosting.Workarounds;

/// <summary>Nodes and proxies tell clients their own addresses, so Aspire must not put a port in front of them.</summary>
internal static class DirectEndpoint
{
    /// <param name="host">Null keeps the endpoint's.</param>
    public static void ListenAt(this EndpointAnnotation endpoint, string scheme, int? port, string? host = null)
    {
        (endpoint.Port, endpoint.TargetPort, endpoint.UriScheme, endpoint.IsProxied) = (port, port, scheme, false);
        if (host is not null) endpoint.TargetHost = host;
    }
}
