using RocketAspire.Client;
using RocketAspire.Protocol.Bodies;

namespace RocketAspire.Operations.Lag;

/// <summary>The first message of a queue that a group has not consumed.</summary>
/// <param name="OffsetId">The id that its broker created.</param>
public sealed record NextMessage(string OffsetId, long QueueOffset);

/// <summary>A queue as the client that holds it has reported it.</summary>
/// <param name="At">The time of the report.</param>
/// <param name="Since">The time of the first report in which the client had the same first unfinished message.</param>
/// <param name="HandlerTime">How long the client's handler usually takes.</param>
internal sealed record HeldQueue(string ClientId, ProcessQueueInfo Info, DateTimeOffset At, DateTimeOffset Since, TimeSpan HandlerTime)
{
    /// <summary>The group's offset at the broker, at the time of the report.</summary>
    internal long Offset { get; init; }

    /// <inheritdoc cref="GroupClient.IsHeldUpByFailures"/>
    internal bool IsHeldUpByFailures { get; init; }

    /// <summary>Whether the client has the same first unfinished message as in an earlier report, or still none and no progress.</summary>
    internal bool Repeats(HeldQueue earlier) => ClientId == earlier.ClientId && (Info.CachedMsgCount > 0
        ? earlier.Info.CachedMsgCount > 0 && earlier.Info.CachedMsgMinOffset == Info.CachedMsgMinOffset
        : earlier.Info.CachedMsgCount == 0 && (earlier.Info.CommitOffset, earlier.Offset) == (Info.CommitOffset, Offset));
}

/// <summary>A queue with the client that holds it.</summary>
/// <remarks>
/// The client's time of its last consumption stays fresh while one handler hangs, so the group would look merely slow. A queue counts as
/// stuck after a minute. Seconds are enough when the message has waited for 30 s, the client holds few others, and its handler is usually
/// much faster. Clients that pop report no queues, so their hanging handlers show only as messages that are delivered again.
/// </remarks>
/// <param name="Place">The group's offset in the queue.</param>
public sealed record QueueLag(MessageQueue Queue, ConsumeOffset Place)
{
    /// <summary>How long a client may work on a message before it counts as stuck.</summary>
    public static readonly TimeSpan StuckAfter = TimeSpan.FromMinutes(1);

    /// <summary>Below this delay a backlog is normal work.</summary>
    public static readonly TimeSpan ShortDelay = TimeSpan.FromSeconds(30);

    /// <summary>A client that is merely slow fills its buffer, which has room for far more messages.</summary>
    private const int FewMessages = 64;

    /// <summary>The clients to which the queue is assigned: one, except during a change of the group and with duplicate ids.</summary>
    public IReadOnlyList<string> Holders { get; init; } = [];

    /// <summary>The queue as its first holder sees it.</summary>
    internal HeldQueue? Held { get; init; }

    /// <summary>Null without backlog, and when the message wasn't read.</summary>
    public NextMessage? Next { get; init; }

    /// <summary>When the broker stored the first message that the group has not consumed; null when unknown.</summary>
    public DateTimeOffset? WaitsSince { get; init; }

    /// <summary>The report of a holder that has no message of the queue.</summary>
    internal HeldQueue? HeldEmpty { get; init; }

    /// <summary>The group's offset is beyond the queue's end, so the group skips the messages that arrive up to it.</summary>
    internal bool IsBeyondEnd { get; init; }

    public long Backlog => Math.Max(0, Place.BrokerOffset - Place.ConsumerOffset);

    /// <summary>How many messages the broker deleted before the group consumed them.</summary>
    public long Lost => Next is null ? 0 : Math.Max(0, Next.QueueOffset - Place.ConsumerOffset);

    /// <summary>How long the first message has been waiting: zero without backlog, null when unknown.</summary>
    public TimeSpan? Delay(DateTimeOffset now) => Backlog == 0 || WaitsSince > now ? TimeSpan.Zero : now - WaitsSince;

    /// <summary>Whether messages wait while two reports of the holder show neither a message nor progress.</summary>
    internal bool IsUnfetched =>
        HeldEmpty is { Info.Droped: false } held && held.Offset == Place.ConsumerOffset && held.Info.CommitOffset <= Place.ConsumerOffset
        && held.At - held.Since >= OffsetTrail.ShortestMeasurement && held.Since - WaitsSince > ShortDelay && Backlog > 0;

    /// <summary>Whether the holder delivers its first message again and again, because the handler fails.</summary>
    internal bool IsRetried(DateTimeOffset now) => Held is { IsHeldUpByFailures: true } held && StandsStill(held, now);

    /// <summary>For how long a handler hasn't returned from the first message; null when the holder makes progress or retries.</summary>
    public TimeSpan? Stuck(DateTimeOffset now)
    {
        if (Held is not { Info: { CachedMsgCount: > 0, Droped: false } info } held || Backlog == 0) return null;
        var lastStart = DateTimeOffset.FromUnixTimeMilliseconds(info.LastConsumeTimestamp);
        if (info.LastConsumeTimestamp > 0 && held.At - lastStart > StuckAfter) return now - lastStart;
        if (held.IsHeldUpByFailures) return null;
        // On a busy topic other threads go on with later messages, so only the offset that stands still shows a handler that hangs.
        var isOvertaken = info.CachedMsgCount <= FewMessages && Backlog > 2L * info.CachedMsgCount;
        if (isOvertaken && StandsStill(held, now)) return Delay(now);
        return held.At - held.Since > StuckAfter ? now - held.Since : null;
    }

    /// <summary>Whether a late message stays the first one for much longer than the handler usually takes.</summary>
    private bool StandsStill(HeldQueue held, DateTimeOffset now)
    {
        var stands = held.At - held.Since;
        var isLong = stands >= OffsetTrail.ShortestMeasurement && stands > 3 * held.HandlerTime;
        return isLong && held.Info is { CachedMsgCount: > 0, Droped: false } && Delay(now) > ShortDelay;
    }
}
