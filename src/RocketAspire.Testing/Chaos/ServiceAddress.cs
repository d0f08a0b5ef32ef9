using System.Net;
using System.Net.Sockets;

namespace RocketAspire.Testing.Chaos;

/// <summary>
/// The one address of a service. It passes each connection to the next running instance and repeats nothing, so callers meet each failure.
/// </summary>
internal sealed class ServiceAddress : IAsyncDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly CancellationTokenSource _ended = new();
    private readonly Func<ServiceInstance?> _nextInstance;
    private readonly Task _accepting;

    /// <param name="nextInstance">Returns null while no instance runs.</param>
    public ServiceAddress(Func<ServiceInstance?> nextInstance)
    {
        _nextInstance = nextInstance;
        _listener.Start();
        Uri = new Uri($"http://{_listener.LocalEndpoint}");
        _accepting = AcceptAsync();
    }

    public Uri Uri { get; }

    public async ValueTask DisposeAsync()
    {
        await _ended.CancelAsync().ConfigureAwait(false);
        await _accepting.ConfigureAwait(false);
        _listener.Dispose();
        _ended.Dispose();
    }

    private static bool IsEndOfConnection(Exception e) => e is SocketException or IOException or OperationCanceledException;

    private static async Task CopyAsync(Socket from, Socket to, CancellationTokenSource connection)
    {
        try
        {
            using var source = new NetworkStream(from);
            using var target = new NetworkStream(to);
            await source.CopyToAsync(target, connection.Token).ConfigureAwait(false);
            to.Shutdown(SocketShutdown.Send);
        }
        catch (Exception e) when (IsEndOfConnection(e))
        {
            await connection.CancelAsync().ConfigureAwait(false);
        }
    }

    private async Task AcceptAsync()
    {
        List<Task> connections = [];
        while (!_ended.IsCancellationRequested)
        {
            try
            {
                var caller = await _listener.AcceptSocketAsync(_ended.Token).ConfigureAwait(false);
                connections.RemoveAll(static connection => connection.IsCompletedSuccessfully);
                connections.Add(ForwardAsync(caller));
            }
            catch (Exception e) when (IsEndOfConnection(e))
            {
                // A caller has left before it was accepted, or the run ends.
            }
        }

        await Task.WhenAll(connections).ConfigureAwait(false);
    }

    private async Task ForwardAsync(Socket accepted)
    {
        using var caller = accepted;
        var instance = _nextInstance();
        if (instance?.Host.Address is not { } address) return;
        using var connection = CancellationTokenSource.CreateLinkedTokenSource(_ended.Token, instance.CrashToken);
        using var callee = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            caller.NoDelay = true;
            await callee.ConnectAsync(address.IdnHost, address.Port, connection.Token).ConfigureAwait(false);
        }
        catch (Exception e) when (IsEndOfConnection(e))
        {
            return;
        }

        await Task.WhenAll(CopyAsync(caller, callee, connection), CopyAsync(callee, caller, connection)).ConfigureAwait(false);
    }
}
