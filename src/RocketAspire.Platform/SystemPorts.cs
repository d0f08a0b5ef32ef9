using System.Net;
using System.Net.Sockets;
using RocketAspire.Platform.Linux;
using RocketAspire.Platform.Mac;
using RocketAspire.Platform.Windows;

namespace RocketAspire.Platform;

internal abstract class SystemPorts
{
    public static SystemPorts Current { get; } =
        OperatingSystem.IsWindows() ? new WindowsPorts()
        : OperatingSystem.IsLinux() ? new LinuxPorts()
        : new MacPorts();

    /// <summary>Whether TLS needs a certificate's key in the system's key store, so that a key in memory doesn't work.</summary>
    public virtual bool TlsNeedsStoredKey => false;

    /// <summary>The system gives no lower port to an outgoing connection. Linux's default is lower than that of the others.</summary>
    public virtual int FirstEphemeralPort => 32_768;

    /// <summary>The process that listens on the port, such as <c>process 4711 (java)</c>; null when none is known.</summary>
    public virtual string? DescribeListener(int port) => null;

    public virtual string Explain(SocketException error) => error.Message;

    /// <summary>Lets a connection to a closed port of this machine fail at once.</summary>
    public virtual void PrepareConnect(Socket socket, EndPoint target)
    {
    }

    /// <summary>Returns the endpoint for a bind, unless a listener has its port in a way that the bind would not notice.</summary>
    /// <exception cref="SocketException">The port is in use.</exception>
    public EndPoint CheckBind(EndPoint endpoint) =>
        endpoint is IPEndPoint ip && Overlaps(ip) ? throw new SocketException((int)SocketError.AddressAlreadyInUse) : endpoint;

    /// <summary>Why a server can't listen there; null when it can.</summary>
    public SocketException? Probe(IPEndPoint endpoint) =>
        Overlaps(endpoint) ? new SocketException((int)SocketError.AddressAlreadyInUse) : TryBind(endpoint);

    /// <summary>
    /// Whether a listener shares addresses with the endpoint although the system would bind it. Windows and macOS bind one address
    /// while another program has the port on all of them, or the other way round, and then divide the connections between the two.
    /// </summary>
    protected abstract bool HasOverlappingListener(IPEndPoint endpoint);

    protected static bool IsAny(IPAddress address) => address.Equals(IPAddress.Any) || address.Equals(IPAddress.IPv6Any);

    /// <summary>The socket never listens, so it takes no connection and no firewall asks about it.</summary>
    protected static SocketException? TryBind(IPEndPoint endpoint)
    {
        try
        {
            using var socket = new Socket(endpoint.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
            socket.Bind(endpoint);
            return null;
        }
        catch (SocketException e)
        {
            return e;
        }
    }

    private bool Overlaps(IPEndPoint endpoint) => endpoint.Port != 0 && HasOverlappingListener(endpoint);
}
