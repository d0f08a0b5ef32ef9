using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using RocketAspire.Client.Common;
using RocketAspire.Client.Routing;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Client.Liveness;

/// <summary>
/// Detects brokers that keep their connections open without answering, because they are frozen or disconnected. A broker that exceeds its
/// usual response time gets a heartbeat. If it doesn't answer that either, sends and pulls that can use another broker move there long
/// before their timeout.
/// </summary>
/// <remarks>The heartbeat follows 0.5 s of silence for a send and 5 s for a pull, and may take 1 s.</remarks>
internal sealed class SilentBrokerWatch : IAsyncDisposable
{
    private static readonly TimeSpan SendSilence = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan PullSilence = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan HeartbeatLimit = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan LongestStart = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan ShortestDelay = TimeSpan.FromMilliseconds(50);

    private readonly RocketMQConnection _connection;
    private readonly TopicRoutes _routes;
    private readonly Func<byte[]> _heartbeat;
    private readonly RunningHeartbeats _running;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly WakeableLoop _loop;
    private readonly long _sendSilenceTicks;

    // The next check of the loop, as a timestamp of GetTimestamp.
    private long _next = long.MaxValue;
    private long _announced;

    // Brokers whose heartbeat timed out while this process may have been suspended.
    private readonly ConcurrentDictionary<string, bool> _suspected = new(StringComparer.Ordinal);

    /// <param name="routes">The routes, which show whether another broker has replaced a silent one.</param>
    /// <param name="heartbeat">Creates a heartbeat's body.</param>
    public SilentBrokerWatch(
        RocketMQConnection connection, TopicRoutes routes, Func<byte[]> heartbeat, RunningHeartbeats running, ILogger logger)
    {
        _connection = connection;
        _routes = routes;
        _heartbeat = heartbeat;
        _running = running;
        _time = connection.Options.Time;
        _logger = logger;
        _sendSilenceTicks = (long)(SendSilence.TotalSeconds * _time.TimestampFrequency);
        _loop = new WakeableLoop("checking for silent brokers", CheckAsync, _time, logger);
        _loop.Start(Timeout.InfiniteTimeSpan);
    }

    /// <summary>Returns the silence limit for a send that starts now.</summary>
    /// <param name="now">The current time as a timestamp of GetTimestamp.</param>
    /// <param name="canMove">Whether the send can go to another broker.</param>
    public CallPatience ForSend(long now, bool canMove)
    {
        Volatile.Write(ref _announced, now);
        if (Volatile.Read(ref _next) - now > _sendSilenceTicks) _loop.Wake();
        return new(SendSilence, canMove);
    }

    /// <summary>Returns the silence limit for a pull, which its broker may hold for a long time.</summary>
    public CallPatience ForPull()
    {
        Volatile.Write(ref _announced, _time.GetTimestamp());
        if (Volatile.Read(ref _next) == long.MaxValue) _loop.Wake();
        return new(PullSilence, CanMove: true);
    }

    public ValueTask DisposeAsync() => _loop.DisposeAsync();

    private async Task<TimeSpan> CheckAsync(CancellationToken cancellationToken)
    {
        // Requests that start from here on wake the loop, because the following check may miss them.
        Volatile.Write(ref _next, long.MaxValue);
        var (silent, again) = _connection.FindSilent();
        if (silent.Count > 0)
        {
            await Task.WhenAll(silent.Select(address => ProbeAsync(address, cancellationToken))).ConfigureAwait(false);
            again = ShortestDelay;
        }

        if (again == Timeout.InfiniteTimeSpan)
        {
            // No request waits. An announced request may still be opening its connection.
            if (_time.GetElapsedTime(Volatile.Read(ref _announced)) > LongestStart) return again;
            again = SendSilence;
        }

        if (again < ShortestDelay) again = ShortestDelay;
        Volatile.Write(ref _next, _time.GetTimestamp() + (long)(again.TotalSeconds * _time.TimestampFrequency));
        return again;
    }

    private async Task ProbeAsync(string address, CancellationToken cancellationToken)
    {
        using var running = _running.Begin(address);
        var asked = _time.GetTimestamp();
        try
        {
            await _connection
                .AskExactlyAsync(
                    address,
                    RemotingCommand.CreateRequest(RequestCode.HeartBeat, body: _heartbeat()),
                    HeartbeatLimit,
                    cancellationToken
                )
                .ConfigureAwait(false);
            _suspected.TryRemove(address, out _);
            return;
        }
        catch (Exception e) when (e is RemotingConnectException or RemotingSendException)
        {
            // The connection has closed, which has ended all of its requests.
            return;
        }
        catch (RemotingTimeoutException)
        {
            // This process may have been suspended while the response waited in its socket. A second timeout confirms the failure.
            if (_time.GetElapsedTime(asked) > HeartbeatLimit * 1.5 && _suspected.TryAdd(address, true)) return;
        }

        _suspected.TryRemove(address, out _);
        var replaced = !_routes.Brokers.Values.Any(broker =>
            broker.MasterAddress is { } master && (master == address || _connection.SendAddress(master) == address)
        );
        if (!replaced) _routes.RefreshSoon();
        if (_connection.GiveUp(address, replaced) is > 0 and var calls) Log.BrokerSilent(_logger, address, calls);
    }
}
