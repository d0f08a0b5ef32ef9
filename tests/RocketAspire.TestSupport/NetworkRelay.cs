using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Text;
using RocketAspire.Protocol.Bodies;

namespace RocketAspire.TestSupport;

/// <summary>
/// Stands between clients and the nodes of a cluster, as a NAT or a load balancer does, and fails on request. Routes that pass it name the
/// relay in place of each node. The methods take the real address of one node, or null for all nodes.
/// </summary>
public sealed class NetworkRelay : IAsyncDisposable
{
    private static readonly TimeSpan ReleaseLimit = TimeSpan.FromSeconds(2);

    private readonly Lock _gate = new();
    private readonly Dictionary<string, Port> _ports;
    private readonly List<Task> _running = [];

    /// <param name="nameServers">Name servers, or the remoting port of a proxy, as <c>ip:port;ip:port</c>.</param>
    /// <param name="brokers">The addresses that routes name.</param>
    public NetworkRelay(string nameServers, params IEnumerable<string> brokers)
    {
        _ports = nameServers.Split(';').Union(brokers).ToDictionary(static node => node, static node => new Port(node));
        NameServers = string.Join(';', nameServers.Split(';').Select(AddressOf));
        Restore();
    }

    /// <summary>The connection string for clients.</summary>
    public string NameServers { get; }

    /// <summary>The code of each frame that clients have sent.</summary>
    public ConcurrentQueue<int> SentCodes { get; } = [];

    /// <summary>The address at which clients reach a node.</summary>
    public string AddressOf(string node) => _ports[node].Endpoint.ToString();

    public int Accepted(string? node = null)
    {
        lock (_gate) return PortsOf(node).Sum(static port => port.Links.Count);
    }

    /// <summary>
    /// Drops all further data of the existing connections, and accepts new ones. Neither side learns of it: a node keeps its side also
    /// after the client has closed the other.
    /// </summary>
    public void Silence(string? node = null) => Change(node, static port => port.Links.ForEach(static link => link.IsSilent = true));

    /// <summary>Holds back the data of existing and new connections until <see cref="Restore"/>, as a paused node does.</summary>
    public void Freeze(string? node = null) =>
        Change(node, static port => port.Frozen ??= new(TaskCreationOptions.RunContinuationsAsynchronously));

    /// <summary>Closes the existing connections, and refuses new ones until <see cref="Restore"/>.</summary>
    public void Refuse(string? node = null) => Change(node, static port =>
    {
        port.Listener?.Dispose();
        port.Listener = null;
        port.Links.ForEach(static link => link.Dispose());
        port.Thaw();
    });

    /// <summary>Ends <see cref="Refuse"/> and <see cref="Freeze"/>. Silenced connections stay dead.</summary>
    public void Restore(string? node = null) => Change(node, port =>
    {
        port.Thaw();
        if (port.Listener is not null) return;
        var listener = port.Listener = new TcpListener(port.Endpoint);
        Start(listener);
        _running.Add(Task.Run(() => AcceptAsync(port, listener)));
    });

    public async ValueTask DisposeAsync()
    {
        Refuse();
        await Task.WhenAll(_running);
    }

    /// <summary>Under Wine, a listener that was closed while it began to accept keeps its port for some milliseconds.</summary>
    private static void Start(TcpListener listener)
    {
        var waited = Stopwatch.StartNew();
        while (true)
        {
            try
            {
                listener.Start();
                return;
            }
            catch (SocketException e) when (e.SocketErrorCode == SocketError.AddressAlreadyInUse && waited.Elapsed < ReleaseLimit)
            {
                Thread.Yield();
            }
        }
    }

    private static bool IsClosed(Exception e) => e is IOException or SocketException or InvalidOperationException;

    private IEnumerable<Port> PortsOf(string? node) => node is null ? _ports.Values : [_ports[node]];

    private void Change(string? node, Action<Port> change)
    {
        lock (_gate)
        {
            foreach (var port in PortsOf(node)) change(port);
        }
    }

    private async Task AcceptAsync(Port port, TcpListener listener)
    {
        List<Task> serving = [];
        while (port.Listener == listener)
        {
            try
            {
                var link = new Link(await listener.AcceptSocketAsync());
                lock (_gate)
                {
                    port.Links.Add(link);
                    if (port.Listener != listener) link.Dispose();
                }

                serving.Add(ServeAsync(port, link));
            }
            catch (Exception e) when (IsClosed(e))
            {
                // The listener has stopped, or a client gave up while it connected.
            }
        }

        await Task.WhenAll(serving);
    }

    private async Task ServeAsync(Port port, Link link)
    {
        try
        {
            link.Near.NoDelay = link.Far.NoDelay = true;
            await link.Far.ConnectAsync(IPEndPoint.Parse(port.Node));
            await using NetworkStream near = new(link.Near), far = new(link.Far);
            await Task.WhenAll(CopyAsync(port, link, near, far, NoteCode), CopyAsync(port, link, far, near, NameRelay));
        }
        catch (Exception e) when (IsClosed(e))
        {
            link.Dispose();
        }
    }

    private static async Task CopyAsync(Port port, Link link, Stream from, Stream to, Func<byte[], byte[]> change)
    {
        var length = new byte[4];
        try
        {
            while (true)
            {
                await from.ReadExactlyAsync(length);
                if (length[0] > 3) throw new IOException("not a remoting frame");
                var frame = new byte[4 + BinaryPrimitives.ReadInt32BigEndian(length)];
                await from.ReadExactlyAsync(frame.AsMemory(4));
                frame = change(frame);
                BinaryPrimitives.WriteInt32BigEndian(frame, frame.Length - 4);
                if (port.Frozen is { } frozen) await frozen.Task;
                if (!link.IsSilent) await to.WriteAsync(frame);
            }
        }
        catch (Exception e) when (IsClosed(e))
        {
            if (!link.IsSilent) link.Dispose();
        }
    }

    // A frame has its length (4 bytes), the header's format (1) and length (3), the header and the body.
    private byte[] NameRelay(byte[] frame)
    {
        var start = 8 + (BinaryPrimitives.ReadInt32BigEndian(frame.AsSpan(4)) & 0xFFFFFF);
        if (!frame.AsSpan(start).StartsWith("{"u8)) return frame;
        var body = _ports.Keys.Aggregate(
            Encoding.UTF8.GetString(frame.AsSpan(start)),
            (text, node) => text.Replace($"\"{node}\"", $"\"{AddressOf(node)}\"", StringComparison.Ordinal));
        return [.. frame.AsSpan(0, start), .. Encoding.UTF8.GetBytes(body)];
    }

    private byte[] NoteCode(byte[] frame)
    {
        var header = frame.AsSpan(8, BinaryPrimitives.ReadInt32BigEndian(frame.AsSpan(4)) & 0xFFFFFF);
        SentCodes.Enqueue(frame[4] == 0 ? FastJson.Parse(header)["code"].AsInt32() : BinaryPrimitives.ReadInt16BigEndian(header));
        return frame;
    }

    private sealed class Port(string node)
    {
        public string Node => node;

        public IPEndPoint Endpoint { get; } = new(IPAddress.Loopback, FreePorts.Next());

        public List<Link> Links { get; } = [];

        public TcpListener? Listener { get; set; }

        public TaskCompletionSource? Frozen { get; set; }

        public void Thaw()
        {
            Frozen?.SetResult();
            Frozen = null;
        }
    }

    private sealed class Link(Socket near) : IDisposable
    {
        public Socket Near => near;

        public Socket Far { get; } = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);

        public bool IsSilent { get; set; }

        public void Dispose()
        {
            Near.Dispose();
            Far.Dispose();
        }
    }
}
