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
/// <param name="routes">The routes, which show whether another broker has replaced a silent one.</param>
/// <param name="heartbeat">Creates a heartbeat's body.</param>
internal sealed class SilentBrokerWatch(
    RocketMQConnection connection, TopicRoutes routes, Func<byte[]> heartbeat, RunningHeartbeats running, ILogger logger) : IAsyncDisposable
{
    private static readonly TimeSpan SendSilence = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan PullSilence = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan HeartbeatLimit = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan LongestStart = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan ShortestDelay = TimeSpan.FromMilliseconds(50);

    private readonly TimeProvider _time = connection.Options.Time;
    private readonly WakeableLoop _loop = new("checking for silent brokers", connection.Options.Time, logger);
    private readonly long _sendSilenceTicks = (long)(SendSilence.TotalSeconds * connection.Options.Time.TimestampFrequency);

    // The next check of the loop, as a timestamp of GetTimestamp.
    private long _next = long.MaxValue;
    private long _announced;

    // Brokers whose heartbeat timed out while this process may have been suspended.
    private readonly ConcurrentDictionary<string, bool> _suspected = new(StringComparer.Ordinal);

    public void Start() => _loop.Start(CheckAsync, Timeout.InfiniteTimeSpan);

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
        var (silent, again) = connection.FindSilent();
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
        using var sent = running.Begin(address);
        var asked = _time.GetTimestamp();
        try
        {
            await connection
                .AskExactlyAsync(
                    address,
                    RemotingCommand.CreateRequest(RequestCode.HeartBeat, body: heartbeat()),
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
        var replaced = !routes.Brokers.Values.Any(broker =>
            broker.MasterAddress is { } master && (master == address || connection.SendAddress(master) == address)
        );
        if (!replaced) routes.RefreshSoon();
        if (connection.GiveUp(address, replaced) is > 0 and var calls) Log.BrokerSilent(logger, address, calls);
    }
}
