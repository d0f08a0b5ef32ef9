using Microsoft.Extensions.Logging;

namespace RocketAspire.Client.Popping;

/// <summary>
/// Acknowledges the messages of a consumer without order. A slow acknowledgement continues in the background and frees its worker:
/// Apache's synchronous master makes each one wait for a dead slave.
/// </summary>
/// <remarks>
/// That master waits <c>slaveTimeout</c> for each one, on 16 threads, and refuses those that find no thread within 3 s. So a worker waits
/// 100 ms, and a refused acknowledgement is repeated while the broker is busy, during a stop for <c>StopGrace</c>.
/// </remarks>
internal sealed class PopAcknowledgements(PopSession session, ILogger logger)
{
    /// <summary>Further workers wait, so that the consumer doesn't finish more messages than the brokers can confirm in time.</summary>
    public const int MaxInBackground = 128;

    private static readonly TimeSpan SlowTime = TimeSpan.FromMilliseconds(100);

    private int _inBackground;
    private volatile Stopping? _stopping;

    /// <summary>Returns when the worker may go on. It logs a failure, after which the message comes again.</summary>
    public async Task SendAsync(PopLease lease)
    {
        var sent = AcknowledgeAsync(lease);
        await sent.WaitAsync(SlowTime, session.Client.Time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (sent.IsCompleted || !TryContinueInBackground(sent)) await sent.ConfigureAwait(false);
    }

    /// <summary>The consumer stops, and waits for a busy broker only for this time.</summary>
    public void Stop(TimeSpan grace) => _stopping = new(session.Client.Time.GetTimestamp(), grace);

    private bool HasTime() => _stopping is not { } stop || session.Client.Time.GetElapsedTime(stop.Since) < stop.Grace;

    private bool TryContinueInBackground(Task sent)
    {
        var hasRoom = Interlocked.Increment(ref _inBackground) <= MaxInBackground;
        if (hasRoom) session.Returns.Track(sent.ContinueWith(_ => Interlocked.Decrement(ref _inBackground), TaskScheduler.Default));
        else Interlocked.Decrement(ref _inBackground);
        return hasRoom;
    }

    private async Task AcknowledgeAsync(PopLease lease)
    {
        try
        {
            await lease.AcknowledgeAsync(hasTime: HasTime).ConfigureAwait(false);
        }
        catch (Exception e) when (PopLease.IsFailure(e))
        {
            Log.NotAcknowledged(logger, lease.Message, (e as RocketMQException)?.Explanation ?? e.Message);
        }
    }

    private sealed record Stopping(long Since, TimeSpan Grace);
}
