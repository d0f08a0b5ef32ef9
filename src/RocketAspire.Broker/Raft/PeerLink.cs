using System.Net.Sockets;
using Microsoft.Extensions.Logging;
using RocketAspire.Broker.Settings;
using RocketAspire.Platform;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Broker.Raft;

/// <summary>
/// This node's outgoing connection to one peer; it reconnects as soon as possible. The peer answers on its own connection.
/// </summary>
internal sealed class PeerLink(RaftPeer peer, RemotingClient client, Action<RaftPeer> refused, TimeProvider time, ILogger logger)
{
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan FirstRetry = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan LongestRetry = TimeSpan.FromMilliseconds(250);

    private readonly CancellationTokenSource _stop = new();
    private readonly WakeSignal _nudged = new(time);
    private volatile RemotingConnection? _connection;
    private Task _loop = Task.CompletedTask;
    private bool _told;

    public RaftPeer Peer => peer;

    public bool IsOpen => _connection is { IsOpen: true };

    public void Start() => _loop = Task.Run(RunAsync);

    /// <summary>Drops the message when there is no connection. The core resends what matters.</summary>
    /// <remarks>The caller's thread hands the message to the system, which never waits: waking another thread would take longer.</remarks>
    public void Send(RemotingCommand message)
    {
        using var scope = WriteScope.Begin();
        _connection?.SendOneway(message);
    }

    /// <summary>Reconnects now if there is no connection, because the peer was just heard.</summary>
    public void Nudge()
    {
        if (!IsOpen) _nudged.Set();
    }

    public async Task StopAsync()
    {
        await _stop.CancelAsync().ConfigureAwait(false);
        await _loop.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _stop.Dispose();
    }

    private async Task RunAsync()
    {
        var retry = FirstRetry;
        while (!_stop.IsCancellationRequested)
        {
            if (await TryConnectAsync().ConfigureAwait(false) is { } connection)
            {
                _connection = connection;
                RaftLog.Connected(logger, peer.Id, peer.Address);
                _told = false;
                var since = time.GetTimestamp();
                await EndOfAsync(connection).ConfigureAwait(false);
                _connection = null;
                // Reconnect at once, since a refusal distinguishes a dead process from a broken network. Not if the connection was
                // short-lived.
                if (time.GetElapsedTime(since) >= LongestRetry)
                {
                    retry = FirstRetry;
                    continue;
                }
            }

            await _nudged.WaitAsync(retry, _stop.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            retry = retry * 2 < LongestRetry ? retry * 2 : LongestRetry;
        }
    }

    private async Task<RemotingConnection?> TryConnectAsync()
    {
        try
        {
            return await client.ConnectAsync(peer.Address, ConnectTimeout, _stop.Token).ConfigureAwait(false);
        }
        catch (RemotingConnectException e)
        {
            if (!_told) RaftLog.Unreachable(logger, peer.Id, peer.Address, e.Message);
            _told = true;
            if (e.InnerException is SocketException { SocketErrorCode: SocketError.ConnectionRefused }) refused(peer);
            return null;
        }
        catch (Exception e) when (e is OperationCanceledException or ObjectDisposedException)
        {
            return null;
        }
    }

    private async Task EndOfAsync(RemotingConnection connection)
    {
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(connection.ConnectionClosed, _stop.Token);
        await Task.Delay(Timeout.Infinite, ended.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }
}
