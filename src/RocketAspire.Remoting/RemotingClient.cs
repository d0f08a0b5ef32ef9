using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using System.Security.Authentication;
using Microsoft.Extensions.Logging;
using RocketAspire.Platform;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Remoting;

/// <summary>
/// Sends requests to servers. It opens one connection for each address on first use and after a loss; concurrent callers share the attempt.
/// </summary>
internal sealed class RemotingClient : IAsyncDisposable
{
    private readonly ConcurrentDictionary<string, Slot> _slots = new(StringComparer.Ordinal);
    private readonly RemotingClientOptions _options;
    private readonly RequestDispatcher _dispatcher;
    private readonly ConnectionSet _connections;
    private readonly ILogger _logger;
    private int _disposed;

    /// <param name="callbacks">What servers may ask of this side (group changed, check transaction…).</param>
    public RemotingClient(RemotingClientOptions options, ILoggerFactory loggerFactory, IEnumerable<IRequestProcessor>? callbacks = null)
    {
        _options = options;
        _logger = loggerFactory.CreateLogger<RemotingClient>();
        _dispatcher = new RequestDispatcher(callbacks ?? [], _logger);
        _connections = new ConnectionSet(options);
    }

    /// <summary>Raised once for each connection that ended, with the address it was made for.</summary>
    public event Action<string, RemotingConnection>? ConnectionClosed;

    public IReadOnlyCollection<string> ConnectedAddresses =>
        [.. _slots.Where(static entry => entry.Value.Open is not null).Select(static entry => entry.Key)];

    /// <summary>Asks the server at <c>ip:port</c>; the timeout covers connecting too.</summary>
    /// <exception cref="RemotingConnectException">No connection; nothing was sent.</exception>
    /// <exception cref="RemotingTimeoutException">No answer in time.</exception>
    /// <exception cref="RemotingSendException">The connection ended before the answer.</exception>
    public ValueTask<RemotingCommand> InvokeAsync(
        string address,
        RemotingCommand request,
        TimeSpan timeout,
        CancellationToken cancellationToken,
        CallPatience patience = default
    ) =>
        Slots(address).Open is { } open
            ? open.InvokeAsync(request, timeout, cancellationToken, patience)
            : ConnectAndInvokeAsync(address, request, timeout, cancellationToken, patience);

    private async ValueTask<RemotingCommand> ConnectAndInvokeAsync(
        string address,
        RemotingCommand request,
        TimeSpan timeout,
        CancellationToken cancellationToken,
        CallPatience patience
    )
    {
        var started = _options.Time.GetTimestamp();
        var connection = await ConnectAsync(address, timeout, cancellationToken).ConfigureAwait(false);
        var left = timeout == Timeout.InfiniteTimeSpan ? timeout : timeout - _options.Time.GetElapsedTime(started);
        if (left <= TimeSpan.Zero && timeout != Timeout.InfiniteTimeSpan)
            throw new RemotingTimeoutException(address, request.Code, timeout);
        return await connection.InvokeAsync(request, left, cancellationToken, patience).ConfigureAwait(false);
    }

    /// <summary>Sends without wanting an answer; waits only to connect, or while the peer doesn't read.</summary>
    /// <exception cref="RemotingConnectException">No connection; nothing was sent.</exception>
    /// <exception cref="TimeoutException">The peer took nothing in time.</exception>
    public async ValueTask SendOnewayAsync(string address, RemotingCommand request, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var connection = Slots(address).Open ?? await ConnectAsync(address, timeout, cancellationToken).ConfigureAwait(false);
        var writable = connection.WaitUntilWritableAsync();
        if (!writable.IsCompleted) await writable.WaitAsync(timeout, _options.Time, cancellationToken).ConfigureAwait(false);
        connection.SendOneway(request);
    }

    /// <summary>The open connection to that address, made if need be.</summary>
    /// <exception cref="RemotingConnectException">There is none to be had.</exception>
    public async ValueTask<RemotingConnection> ConnectAsync(string address, TimeSpan timeout, CancellationToken cancellationToken)
    {
        ObjectDisposedException.ThrowIf(Volatile.Read(ref _disposed) != 0, this);
        var attempt = Slots(address).Get(() => OpenAsync(address, isSpare: false));
        try
        {
            return await attempt.WaitAsync(timeout, _options.Time, cancellationToken).ConfigureAwait(false);
        }
        catch (TimeoutException)
        {
            throw new RemotingConnectException(address, $"no connection within {timeout.TotalMilliseconds:0} ms");
        }
    }

    /// <summary>Closes the connection to that address, if there is one; what waits on it fails.</summary>
    public void CloseConnection(string address)
    {
        if (_slots.TryGetValue(address, out var slot)) slot.Open?.Close();
    }

    /// <summary>Returns the servers whose silence exceeds the limit of a call to them, and the time of the next check.</summary>
    public (IReadOnlyList<string> Addresses, TimeSpan LookAgain) FindSilent()
    {
        List<string>? silent = null;
        var now = _options.Time.GetTimestamp();
        var next = long.MaxValue;
        foreach (var (address, slot) in _slots)
        {
            if (slot.Open is not { } connection) continue;
            var from = connection.SilentFrom;
            if (from <= now) (silent ??= []).Add(address);
            else next = Math.Min(next, from);
        }

        return (
            silent ?? (IReadOnlyList<string>)[],
            next == long.MaxValue ? Timeout.InfiniteTimeSpan : _options.Time.GetElapsedTime(now, next)
        );
    }

    /// <summary>Ends the calls with a silence limit to a server that doesn't respond, as if they had timed out.</summary>
    /// <param name="address">As <c>ip:port</c>.</param>
    /// <param name="replaced">Another server has taken its place: calls end too that can be answered by no other server.</param>
    /// <returns>How many.</returns>
    public int GiveUp(string address, bool replaced) => _slots.GetValueOrDefault(address)?.Open?.GiveUp(replaced) ?? 0;

    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _disposed, 1) != 0) return;
        foreach (var connection in _connections.Connections) connection.Close();
        await _connections.StopAsync(TimeSpan.FromSeconds(1)).ConfigureAwait(false);
        _connections.Dispose();
    }

    /// <summary>Returns the open connections, and for each whether a caller has used its address since the last call.</summary>
    internal IEnumerable<(RemotingConnection Connection, bool WasUsed)> TakeUsage()
    {
        foreach (var (_, slot) in _slots)
        {
            if (slot.Open is not { } connection) continue;
            var wasUsed = slot.WasUsed;
            slot.WasUsed = false;
            yield return (connection, wasUsed);
        }
    }

    /// <summary>Opens a second connection that only the caller uses and closes. It raises no <see cref="ConnectionClosed"/>.</summary>
    internal Task<RemotingConnection> OpenSpareAsync(string address) => OpenAsync(address, isSpare: true);

    private Slot Slots(string address)
    {
        var slot = _slots.GetOrAdd(address, static _ => new Slot());
        if (!slot.WasUsed) slot.WasUsed = true;
        return slot;
    }

    /// <summary>Each call resolves a host name again, because the name may have moved to another node.</summary>
    private async Task<RemotingConnection> OpenAsync(string address, bool isSpare)
    {
        var endpoint = ParseAddress(address);
        var socket = endpoint is IPEndPoint ip
            ? new Socket(ip.AddressFamily, SocketType.Stream, ProtocolType.Tcp)
            : new Socket(SocketType.Stream, ProtocolType.Tcp);
        try
        {
            socket.NoDelay = true;
            SystemPorts.Current.PrepareConnect(socket, endpoint);
            using var limit = new CancellationTokenSource(_options.ConnectTimeout, _options.Time);
            var stream = await _options.Network.ConnectAsync(socket, endpoint, _options.PeerOf(address), limit.Token).ConfigureAwait(false);
            if (_options.Tls is { } tls) stream = await tls.ConnectAsync(stream, Host(address), limit.Token).ConfigureAwait(false);
            ObjectDisposedException.ThrowIf(Volatile.Read(ref _disposed) != 0, this);
            var connection = new RemotingConnection(socket, stream, _dispatcher, _options, _logger)
            {
                PeerAddress = address,
                MaxFrameLength = RemotingFrame.MaxAnswerLength,
            };
            if (!isSpare) connection.Closed += ended => ConnectionClosed?.Invoke(address, ended);
            RemotingLog.Connected(_logger, address);
            _connections.Run(connection);
            return connection;
        }
        catch (Exception e)
        {
            socket.Dispose();
            var reason = e switch
            {
                OperationCanceledException => $"no connection within {_options.ConnectTimeout.TotalMilliseconds:0} ms",
                AuthenticationException or IOException => "TLS: " + (e.InnerException ?? e).Message.ReplaceLineEndings(" "),
                SocketException => e.Message,
                _ => null,
            };
            if (reason is null) throw;
            throw new RemotingConnectException(address, reason, e);
        }
    }

    private static EndPoint ParseAddress(string address)
    {
        var colon = address.LastIndexOf(':');
        if (colon <= 0 || !ushort.TryParse(address.AsSpan(colon + 1), out var port) || port == 0)
            throw new RemotingConnectException(address, "the address is not of the form ip:port");
        var host = Host(address);
        return IPAddress.TryParse(host, out var ip) ? new IPEndPoint(ip, port) : new DnsEndPoint(host, port);
    }

    private static string Host(string address) => address[..address.LastIndexOf(':')].Trim('[', ']');

    private sealed class Slot
    {
        private readonly Lock _gate = new();
        private Task<RemotingConnection>? _attempt;

        public bool WasUsed { get; set; }

        public RemotingConnection? Open =>
            Volatile.Read(ref _attempt) is { IsCompletedSuccessfully: true } done && done.Result.IsOpen ? done.Result : null;

        public Task<RemotingConnection> Get(Func<Task<RemotingConnection>> open)
        {
            lock (_gate)
            {
                // A finished attempt that failed, or whose connection has ended, is replaced.
                if (_attempt is { } current && (!current.IsCompleted || Open is not null)) return current;
                _attempt = Task.Run(open);
                // A caller may give up before the connection fails.
                _attempt.ContinueWith(
                    static failed => failed.Exception,
                    CancellationToken.None,
                    TaskContinuationOptions.OnlyOnFaulted | TaskContinuationOptions.ExecuteSynchronously,
                    TaskScheduler.Default
                );
                return _attempt;
            }
        }
    }
}
