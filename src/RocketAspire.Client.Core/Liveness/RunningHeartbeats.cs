using System.Collections.Concurrent;

namespace RocketAspire.Client.Liveness;

/// <summary>
/// The heartbeats that wait for their answers. Apache's brokers run heartbeats and unregistrations on different threads, so an earlier
/// heartbeat can register a member that has just left. The member would then keep its share of the queues for two minutes.
/// </summary>
/// <remarks>
/// So a consumer unregisters only after they have ended. It doesn't wait for a broker whose requests time out, which can therefore still
/// run a heartbeat late.
/// </remarks>
internal sealed class RunningHeartbeats
{
    private readonly ConcurrentDictionary<Heartbeat, string> _addresses = new();

    /// <summary>The caller reads the client's groups only after this call, and disposes the result when the heartbeat has ended.</summary>
    public IDisposable Begin(string address)
    {
        var heartbeat = new Heartbeat(this);
        _addresses[heartbeat] = address;
        return heartbeat;
    }

    /// <summary>Waits for the node's current heartbeats, but not for later ones.</summary>
    public Task WhenEndedAsync(string address) =>
        Task.WhenAll(_addresses.Where(running => running.Value == address).Select(static running => running.Key.Ended));

    private sealed class Heartbeat(RunningHeartbeats owner) : IDisposable
    {
        private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task Ended => _ended.Task;

        public void Dispose()
        {
            owner._addresses.TryRemove(this, out _);
            _ended.TrySetResult();
        }
    }
}
