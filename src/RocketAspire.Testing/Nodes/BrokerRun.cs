using RocketAspire.Faults;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Testing.Nodes;

/// <summary>
/// One run of a broker, from its start to its end. It cuts the broker off from clients, peers and disk, as a signal would.
/// </summary>
/// <remarks>A killed run is stopped only after that cut, so it saves nothing and doesn't unregister.</remarks>
internal sealed class BrokerRun(ShiftedTimeProvider time)
{
    private static readonly string[] Peers = [FaultyNetwork.AllPeers, PeerNetwork.NameServer];

    private volatile TaskCompletionSource? _resumed;
    private volatile bool _isKilled;

    public CrashableDevice Device { get; } = new();

    public FaultyNetwork Network { get; } = new(TimeProvider.System);

    public bool IsPaused => _resumed is not null;

    public bool IsKilled => _isKilled;

    public void Kill(bool losesPower)
    {
        _isKilled = true;
        foreach (var peer in Peers) Network.Change(peer, static _ => new() { IsRefused = true });
        Device.Crash(losesPower);
        Interlocked.Exchange(ref _resumed, null)?.SetResult();
    }

    public void Pause()
    {
        // Without RunContinuationsAsynchronously, the waiting requests go on in the order of their arrival.
        Interlocked.CompareExchange(ref _resumed, new(), null);
        foreach (var peer in Peers) Network.Change(peer, static _ => new() { Isolated = PeerDirection.Both });
    }

    public void Resume()
    {
        if (!_isKilled) Network.Heal();
        Interlocked.Exchange(ref _resumed, null)?.SetResult();
    }

    /// <summary>Sends the answer to a request that the broker has held.</summary>
    public void Respond(RemotingConnection connection, RemotingCommand request, RemotingCommand response)
    {
        if (_resumed is { } paused) _ = paused.Task.ContinueWith(_ => Respond(connection, request, response), TaskScheduler.Default);
        else if (!_isKilled) connection.Respond(request, response);
    }

    public IRequestProcessor Wrap(IRequestProcessor inner) => new Processor(inner.Code, async (connection, request, token) =>
    {
        if (_resumed is { } before) await before.Task.WaitAsync(token).ConfigureAwait(false);
        // A pop carries the client's time, which Advance has left behind. The broker would refuse it as too old.
        var isPop = inner.Code is RequestCode.PopMessage or RequestCode.PopLiteMessage or RequestCode.Notification;
        if (isPop && time.Offset != TimeSpan.Zero) request.ExtFields.Add("bornTime", time.GetUtcNow().ToUnixTimeMilliseconds());
        var response = _isKilled ? null : await inner.ProcessAsync(connection, request, token).ConfigureAwait(false);
        if (_resumed is { } after) await after.Task.WaitAsync(token).ConfigureAwait(false);
        if (!_isKilled) return response;
        connection.Close();
        return null;
    });
}
