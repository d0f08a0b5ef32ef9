using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using RocketAspire.TestSupport;

namespace RocketAspire.Publishing.Tests.Guard;

/// <summary>The replication port of one of Apache's brokers. It sends one frame for each report, and heartbeats without a pause.</summary>
internal sealed class StandInReplica : IDisposable
{
    public const int FileBytes = 1 << 20;

    private const int FrameBytes = 1000;

    private readonly CancellationTokenSource _end = new();

    public int Port { get; } = FreePorts.Next();

    /// <summary>The offset of <see cref="Log"/>.</summary>
    public long Start { get; set; }

    public byte[] Log { get; set; } = [];

    /// <summary>Answers wait for this task.</summary>
    public Task Pause { get; set; } = Task.CompletedTask;

    /// <summary>It closes each connection after so many frames.</summary>
    public int MostFrames { get; set; } = int.MaxValue;

    public bool BeginsWithHeartbeat { get; set; }

    public ConcurrentQueue<long> Reports { get; } = new();

    public void Listen()
    {
        var listener = new TcpListener(IPAddress.Loopback, Port);
        listener.Start();
        _ = AcceptAsync(listener, _end.Token);
    }

    public void Dispose()
    {
        _end.Cancel();
        _end.Dispose();
    }

    private async Task AcceptAsync(TcpListener listener, CancellationToken token)
    {
        try
        {
            while (true) _ = ServeAsync(await listener.AcceptSocketAsync(token), token);
        }
        finally
        {
            listener.Dispose();
        }
    }

    private async Task ServeAsync(Socket socket, CancellationToken token)
    {
        await using var stream = new NetworkStream(socket, ownsSocket: true);
        var report = new byte[8];
        try
        {
            for (var sent = 0; sent < MostFrames; sent++)
            {
                await stream.ReadExactlyAsync(report, token);
                var offset = BinaryPrimitives.ReadInt64BigEndian(report);
                Reports.Enqueue(offset);
                await Pause.WaitAsync(token);
                await stream.WriteAsync(FrameFor(offset, isHeartbeat: BeginsWithHeartbeat && sent == 0), token);
            }
        }
        catch (IOException)
        {
            // The script has read enough.
        }
    }

    private byte[] FrameFor(long report, bool isHeartbeat)
    {
        var end = Start + Log.Length;
        var offset = report == 0 ? end - end % FileBytes : report;
        var size = isHeartbeat || offset < Start ? 0 : (int)Math.Clamp(end - offset, 0, FrameBytes);
        var frame = new byte[12 + size];
        BinaryPrimitives.WriteInt64BigEndian(frame, offset);
        BinaryPrimitives.WriteInt32BigEndian(frame.AsSpan(8), size);
        if (size > 0) Log.AsSpan((int)(offset - Start), size).CopyTo(frame.AsSpan(12));
        return frame;
    }
}
