using RocketAspire.Platform;

namespace RocketAspire.Remoting;

/// <summary>Names the process that listens on a TCP port of this machine, on Linux and Windows.</summary>
internal static class PortHolder
{
    /// <summary>Such as <c>process 4711 (java)</c>; null when no process listens there or the system doesn't tell.</summary>
    public static string? Describe(int port) => SystemPorts.Current.DescribeListener(port);
}
