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

    public IRequestProcessor Wrap(IRequestProcessor processor) => new Gated(processor, this, time);

    private sealed class Gated(IRequestProcessor inner, BrokerRun run, ShiftedTimeProvider time) : IRequestProcessor
    {
        private readonly bool _isPop = inner.Code is RequestCode.PopMessage or RequestCode.PopLiteMessage or RequestCode.Notification;

        public int Code => inner.Code;

        public async ValueTask<RemotingCommand?> ProcessAsync(
            RemotingConnection connection, RemotingCommand request, CancellationToken cancellationToken)
        {
            if (run._resumed is { } before) await before.Task.WaitAsync(cancellationToken).ConfigureAwait(false);
            // A pop carries the client's time, which Advance has left behind. The broker would refuse it as too old.
            if (_isPop && time.Offset != TimeSpan.Zero) request.ExtFields.Add("bornTime", time.GetUtcNow().ToUnixTimeMilliseconds());
            var response = run._isKilled ? null : await inner.ProcessAsync(connection, request, cancellationToken).ConfigureAwait(false);
            if (run._resumed is { } after) await after.Task.WaitAsync(cancellationToken).ConfigureAwait(false);
            if (!run._isKilled) return response;
            connection.Close();
            return null;
        }
    }
}
