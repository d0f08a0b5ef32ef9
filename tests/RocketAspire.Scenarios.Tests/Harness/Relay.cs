using System.Buffers;
using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using System.Text;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Scenarios.Tests.Harness;

/// <summary>Stands before a proxy and changes the requests of clients, so that they look like those of a client with a defect.</summary>
internal sealed class Relay : IAsyncDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly CancellationTokenSource _stopping = new();
    private readonly string _proxy;
    private readonly Func<RemotingCommand, RemotingCommand> _change;
    private readonly Task _accepting;

    public Relay(string proxy, Func<RemotingCommand, RemotingCommand> change)
    {
        (_proxy, _change) = (proxy, change);
        _listener.Start();
        Address = _listener.LocalEndpoint.ToString()!;
        _accepting = AcceptAsync();
    }

    public string Address { get; }

    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        await _accepting;
        _listener.Dispose();
        _stopping.Dispose();
    }

    private async Task AcceptAsync()
    {
        var connections = new List<Task>();
        try
        {
            while (true) connections.Add(ServeAsync(await _listener.AcceptTcpClientAsync(_stopping.Token)));
        }
        catch (OperationCanceledException)
        {
            await Task.WhenAll(connections);
        }
    }

    private async Task ServeAsync(TcpClient accepted)
    {
        using var client = accepted;
        using var proxy = new TcpClient();
        await proxy.ConnectAsync(IPEndPoint.Parse(_proxy));
        var (near, far) = (client.GetStream(), proxy.GetStream());
        await Task.WhenAny(CopyAsync(near, far, _change), CopyAsync(far, near, NameRelayInRoutes));
    }

    /// <summary>Ends with an exception when a side closes its connection.</summary>
    private async Task CopyAsync(Stream from, Stream to, Func<RemotingCommand, RemotingCommand> change)
    {
        var (length, writer) = (new byte[4], new RemotingFrameWriter());
        while (true)
        {
            await from.ReadExactlyAsync(length, _stopping.Token);
            byte[] frame = [.. length, .. new byte[BinaryPrimitives.ReadInt32BigEndian(length)]];
            await from.ReadExactlyAsync(frame.AsMemory(4), _stopping.Token);
            ReadOnlyMemory<byte> unread = frame;
            Assert.True(RemotingFrame.TryReadInPlace(ref unread, RemotingFrame.MaxLength, out var command));
            var output = new ArrayBufferWriter<byte>();
            writer.Write(output, change(command));
            await to.WriteAsync(output.WrittenMemory, _stopping.Token);
        }
    }

    private RemotingCommand NameRelayInRoutes(RemotingCommand answer)
    {
        if (answer.Body.Span.StartsWith("{"u8))
            answer.Body = Wire.Bytes(Encoding.UTF8.GetString(answer.Body.Span).Replace(_proxy, Address, StringComparison.Ordinal));
        return answer;
    }
}
