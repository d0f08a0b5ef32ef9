using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Runtime.CompilerServices;
using System.Security.Authentication;
using Microsoft.Extensions.Logging;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting.Tls;

namespace RocketAspire.Remoting;

/// <summary>One TCP connection that speaks remoting, the same on both sides: either may ask, either may answer.</summary>
internal sealed class RemotingConnection
{
    private static readonly TimeSpan LastSendGrace = TimeSpan.FromSeconds(1);

    private readonly Socket _socket;
    private readonly Stream _wire;

    // What is read and written: the wire, or TLS over it.
    private Stream _stream;
    private readonly CancellationTokenSource _closed = new();
    private readonly RemotingOptions _options;
    private readonly ILogger _logger;
    private readonly CallTable _calls;
    private readonly OutputQueue _output;
    private readonly FramePump _pump;
    private readonly TagBag _tags = new();
    private readonly RemotingClientOptions? _client;
    private string? _closeReason;
    private long _lastActivity;
    private long _lastHeard;

    /// <param name="socket">Connected.</param>
    /// <param name="stream">What is read and written: the socket itself, or what the peer network put around it. Owns the socket.</param>
    internal RemotingConnection(Socket socket, Stream stream, RequestDispatcher dispatcher, RemotingOptions options, ILogger logger)
    {
        _socket = socket;
        _wire = _stream = stream;
        _options = options;
        _logger = logger;
        _client = options as RemotingClientOptions;
        RemoteEndPoint = Unmapped(socket.RemoteEndPoint);
        LocalEndPoint = Unmapped(socket.LocalEndPoint);
        RemoteAddress = RemoteEndPoint.ToString();
        _calls = new CallTable(options.Time, RemoteAddress);
        _output = new OutputQueue(_stream, options);
        _pump = new FramePump(this, _stream, _output, _calls, dispatcher, options, logger);
        // Taken now: the source is disposed of at the end, its token stays good.
        ConnectionClosed = _closed.Token;
        Heard();
    }

    /// <summary>Raised once, after the connection has ended and all its calls have failed.</summary>
    public event Action<RemotingConnection>? Closed;

    public IPEndPoint RemoteEndPoint { get; }

    public IPEndPoint LocalEndPoint { get; }

    /// <summary>The peer as <c>ip:port</c>.</summary>
    public string RemoteAddress { get; }

    /// <summary>
    /// The address for which a client opened the connection, which may be a host name; on a server <see cref="RemoteAddress"/>. Routes and
    /// certificates name a node in this way, and a load balancer may give another connection to another node.
    /// </summary>
    public string PeerAddress { get => field ?? RemoteAddress; internal init; }

    internal int MaxFrameLength { get; init; } = RemotingFrame.MaxLength;

    public bool IsOpen => Volatile.Read(ref _closeReason) is null;

    public CancellationToken ConnectionClosed { get; }

    internal IReadOnlyList<KeyValuePair<string, object?>> MetricLabels => (_options as RemotingServerOptions)?.MetricLabels ?? [];

    /// <summary>Requests in work or waiting for an answer.</summary>
    internal int Busy => _pump.InFlight + _calls.Count;

    internal TimeSpan IdleFor => _options.Time.GetElapsedTime(Volatile.Read(ref _lastActivity));

    /// <summary>The timestamp of the last data from the peer, or of the connection's start.</summary>
    internal long LastHeard => Volatile.Read(ref _lastHeard);

    /// <summary>A call has timed out, and the peer has sent nothing since that call began.</summary>
    internal bool IsUnanswered => _calls.LastUnanswered >= LastHeard;

    /// <summary>Data has arrived that this process was too busy to read.</summary>
    internal bool HasUnreadData
    {
        get
        {
            try
            {
                return _socket.Available > 0;
            }
            catch (Exception e) when (e is SocketException or ObjectDisposedException)
            {
                return false;
            }
        }
    }

    public T? GetTag<T>()
        where T : class => _tags.Get<T>();

    public T GetOrAddTag<T>(Func<T> create)
        where T : class => _tags.GetOrAdd(create);

    public void SetTag<T>(T tag)
        where T : class => _tags.Set(tag);

    /// <summary>
    /// The other side turned out to be a node, not a client. See <see cref="IPeerNetwork"/> for how it is called and what is waited for.
    /// </summary>
    public ValueTask IdentifyPeerAsync(string peer, CancellationToken cancellationToken) =>
        _options.Network.IdentifyAsync(_wire, peer, cancellationToken);

    /// <summary>
    /// Returns the work that combines this request with others that arrived at once, and begins it if there is none. Returns null when
    /// nothing else has arrived, and the request should be served alone. Call it before the processor's first wait.
    /// </summary>
    /// <remarks>The work is finished after the last request that came in the same read, and before a request of another code.</remarks>
    public T? Gather<T>(Func<RemotingConnection, T> begin)
        where T : class, IGatheredWork => _pump.Combine(begin);

    /// <summary>What is answered while the action runs leaves in one piece.</summary>
    public void AnswerTogether(Action answer)
    {
        using var scope = WriteScope.Begin();
        answer();
    }

    /// <summary>Answers a request whose processor returned null. Never waits; on a closed connection it does nothing.</summary>
    public void Respond(RemotingCommand request, RemotingCommand response)
    {
        Respond(response);
        if (request.ReceivedAt != 0) RemotingTelemetry.Record(this, request, response, isLongPolling: true);
    }

    /// <summary>Sends an answer. Never waits; on a closed connection it does nothing.</summary>
    public void Respond(RemotingCommand response)
    {
        response.Flag |= 1;
        try
        {
            Write(response);
        }
        catch (RemotingFrameException e)
        {
            Write(response.CreateResponse(ResponseCode.SystemError, "the answer can't be sent: " + e.Message));
        }
    }

    /// <summary>Asks the peer. The request's opaque is set here.</summary>
    /// <exception cref="RemotingTimeoutException">No answer in time.</exception>
    /// <exception cref="RemotingSendException">The connection ended first.</exception>
    public async ValueTask<RemotingCommand> InvokeAsync(
        RemotingCommand request,
        TimeSpan timeout,
        CancellationToken cancellationToken,
        CallPatience patience = default
    )
    {
        cancellationToken.ThrowIfCancellationRequested();
        Sign(request);
        var call = _calls.Add(request, timeout, patience);
        using var registration = call.CancelBy(cancellationToken);
        try
        {
            if (_output.IsPaused) return await WriteWhenResumedAsync(request, call).ConfigureAwait(false);
            if (!call.IsDecided) Write(request);
            return await call.Outcome.ConfigureAwait(false);
        }
        catch
        {
            _calls.Remove(call);
            throw;
        }
    }

    /// <summary>Sends and expects no answer. Never waits; on a closed connection it does nothing.</summary>
    public void SendOneway(RemotingCommand request)
    {
        request.MarkOneway();
        Sign(request);
        Write(request);
    }

    /// <summary>Ends the connection at once; answers not yet sent are lost.</summary>
    public void Close() => Close("closed by this side", null);

    public override string ToString() => RemoteAddress;

    /// <summary>Waits until the peer has taken enough of what was written.</summary>
    internal Task WaitUntilWritableAsync() => _output.IsPaused ? _output.WaitUntilResumedAsync() : Task.CompletedTask;

    internal void Close(string reason, string? warning)
    {
        if (Interlocked.CompareExchange(ref _closeReason, reason, null) is not null) return;
        if (warning is not null) RemotingLog.ClosingForCause(_logger, RemoteAddress, warning);
        _output.Close();
        Volatile.Read(ref _stream).Dispose();
    }

    /// <summary>Lets what was written go out and says that no more comes: the peer then ends the connection.</summary>
    internal async Task FinishAsync(TimeSpan grace)
    {
        await DrainAsync(grace).ConfigureAwait(false);
        try
        {
            if (_stream is SslStream secured) await secured.ShutdownAsync().ConfigureAwait(false);
            _socket.Shutdown(SocketShutdown.Send);
        }
        catch (Exception e) when (e is SocketException or IOException or InvalidOperationException)
        {
            // It has ended already.
        }
    }

    /// <summary>Reads until the end of the connection.</summary>
    internal async Task RunAsync()
    {
        var reason = "closed by the peer";
        try
        {
            if (_options is RemotingServerOptions { Tls: { } tls }) await SecureAsync(tls).ConfigureAwait(false);
            await _pump.RunAsync().ConfigureAwait(false);
        }
        catch (RemotingFrameException e)
        {
            reason = "broken frame: " + e.Message;
            // A client's calls fail with this reason, and it connects again for each attempt.
            Close(reason, _client is null ? reason : null);
        }
        catch (OutOfMemoryException)
        {
            reason = "the process has no memory for a frame (OutOfMemoryException); give it more, or let it hold fewer messages";
            Close(reason, reason);
        }
        catch (AuthenticationException e)
        {
            reason = "TLS: " + (e.InnerException ?? e).Message.ReplaceLineEndings(" ");
            Close(reason, reason);
        }
        catch (Exception e) when (e is IOException or OperationCanceledException or InvalidOperationException)
        {
            reason = e.Message.ReplaceLineEndings(" ");
        }
        finally
        {
            await EndAsync(reason).ConfigureAwait(false);
        }
    }

    /// <summary>For a peer that doesn't read: the call's own clock ends the wait.</summary>
    private async ValueTask<RemotingCommand> WriteWhenResumedAsync(RemotingCommand request, CallTable.Call call)
    {
        var outcome = call.Outcome.AsTask();
        await Task.WhenAny(_output.WaitUntilResumedAsync(), outcome).ConfigureAwait(false);
        if (!call.IsDecided) Write(request);
        return await outcome.ConfigureAwait(false);
    }

    private void Sign(RemotingCommand request) =>
        (_client?.CurrentCredentials is { } current ? current() : _client?.Credentials)?.Sign(request);

    private async Task SecureAsync(TlsServer tls)
    {
        var stream = await tls.AcceptAsync(_socket, _wire, CancellationToken.None).ConfigureAwait(false);
        if (ReferenceEquals(stream, _wire)) return;
        _pump.UseStream(stream);
        _output.UseStream(stream);
        Volatile.Write(ref _stream, stream);
        // A close in between has only seen the wire.
        if (!IsOpen) await stream.DisposeAsync().ConfigureAwait(false);
    }

    private async Task EndAsync(string reason)
    {
        Interlocked.CompareExchange(ref _closeReason, reason, null);
        _calls.Close(_closeReason!);
        // A peer that has only closed its own side still wants its answers.
        await DrainAsync(LastSendGrace).ConfigureAwait(false);
        _output.Close();
        await _stream.DisposeAsync().ConfigureAwait(false);
        RemotingLog.Closed(_logger, RemoteAddress, _closeReason!);
        try
        {
            Closed?.Invoke(this);
            await _closed.CancelAsync().ConfigureAwait(false);
            _closed.Dispose();
        }
        catch (Exception e)
        {
            RemotingLog.ClosedHandlerFailed(_logger, RemoteAddress, e);
        }
    }

    private async Task DrainAsync(TimeSpan grace)
    {
        try
        {
            await _output.DrainAsync().WaitAsync(grace).ConfigureAwait(false);
        }
        catch (TimeoutException)
        {
            // The peer doesn't read: it loses the rest.
        }
    }

    internal void Write(RemotingCommand command)
    {
        if (!IsOpen) return;
        Touch();
        if (_options.Sender is { } sender) command.MarkSender(sender);
        if (!_output.Write(command)) Close("the peer does not read", $"{_output.PendingBytes} bytes wait and the peer does not read");
    }

    /// <inheritdoc cref="CallTable.SilentFrom"/>
    internal long SilentFrom => _calls.SilentFrom(Volatile.Read(ref _lastHeard));

    /// <inheritdoc cref="CallTable.GiveUp"/>
    internal int GiveUp(bool replaced) => _calls.GiveUp(replaced);

    internal void Heard()
    {
        Touch();
        Volatile.Write(ref _lastHeard, Volatile.Read(ref _lastActivity));
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    internal void Touch() => Volatile.Write(ref _lastActivity, _options.Time.GetTimestamp());

    /// <summary>An IPv4 peer on a dual-stack listener shows its IPv4 address.</summary>
    private static IPEndPoint Unmapped(EndPoint? endpoint)
    {
        var ip = endpoint as IPEndPoint ?? new IPEndPoint(IPAddress.None, 0);
        return ip.Address.IsIPv4MappedToIPv6 ? new IPEndPoint(ip.Address.MapToIPv4(), ip.Port) : ip;
    }
}
