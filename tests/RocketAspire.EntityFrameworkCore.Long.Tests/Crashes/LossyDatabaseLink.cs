using System.Net;
using System.Net.Sockets;
using RocketAspire.TestSupport;

namespace RocketAspire.EntityFrameworkCore.Long.Tests.Crashes;

/// <summary>Passes each commit on to PostgreSQL, and drops the connection in place of some answers.</summary>
internal sealed class LossyDatabaseLink : IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, FreePorts.Next());
    private readonly int _databasePort;
    private readonly int _every;
    private int _commits;
    private int _lost;

    public LossyDatabaseLink(int databasePort, int every)
    {
        (_databasePort, _every) = (databasePort, every);
        _listener.Start();
        _ = AcceptAsync();
    }

    public int Port => ((IPEndPoint)_listener.LocalEndpoint).Port;

    public int LostAnswers => Volatile.Read(ref _lost);

    /// <summary>The tag of the message CommandComplete.</summary>
    private static ReadOnlySpan<byte> Committed => "COMMIT\0"u8;

    public void Dispose() => _listener.Dispose();

    private async Task AcceptAsync()
    {
        while (true) _ = ServeAsync(await _listener.AcceptSocketAsync());
    }

    private async Task ServeAsync(Socket accepted)
    {
        using var near = accepted;
        using var far = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        near.NoDelay = true;
        await far.ConnectAsync(IPAddress.Loopback, _databasePort);
        await Task.WhenAny(CopyAsync(near, far, isAnswer: false), CopyAsync(far, near, isAnswer: true));
    }

    private async Task CopyAsync(Socket from, Socket to, bool isAnswer)
    {
        var buffer = new byte[64 * 1024];
        while (await from.ReceiveAsync(buffer) is > 0 and var count)
        {
            if (isAnswer && buffer.AsSpan(0, count).IndexOf(Committed) >= 0 && Interlocked.Increment(ref _commits) % _every == 0)
            {
                Interlocked.Increment(ref _lost);
                return;
            }

            await to.SendAsync(buffer.AsMemory(0, count));
        }
    }
}
