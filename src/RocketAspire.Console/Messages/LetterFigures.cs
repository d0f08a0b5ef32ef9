using RocketAspire.Client;
using RocketAspire.Console.Cluster;
using RocketAspire.Operations;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Console.Messages;

/// <summary>How many dead letters a group has, and how many of them no program has resent. One page uses it.</summary>
internal sealed class LetterFigures(string group)
{
    /// <summary>While nothing else changes, so often it looks for letters that other programs have resent.</summary>
    private static readonly TimeSpan CountInterval = TimeSpan.FromSeconds(10);

    private DeadLetterCount? _count;
    private (DateTimeOffset At, (long, long)? Stock, BackgroundWork? Resend) _counted;

    /// <summary>The number of letters that the brokers keep; null before the first answer.</summary>
    public long? Kept { get; private set; }

    public long LastStoredMs { get; private set; }

    /// <summary>Changes when a letter arrives or expires.</summary>
    public (long Kept, long LastStoredMs)? Stock => Kept is { } kept ? (kept, LastStoredMs) : null;

    /// <summary>The number of letters that were not resent; null while it is unknown.</summary>
    public long? Open { get; private set; }

    public bool IsOpenUpperBound { get; private set; }

    public async Task ReadKeptAsync(RocketMQAdmin admin)
    {
        var queues = await admin.Topics.GetStatusAsync(TopicNames.Dlq(group)).ConfigureAwait(false);
        Kept = queues.Sum(static queue => queue.Value.MaxOffset - queue.Value.MinOffset);
        LastStoredMs = queues.Select(static queue => queue.Value.LastUpdateTimestamp).DefaultIfEmpty().Max();
    }

    /// <param name="resend">The group's last resend in this console. After its end, the count begins anew.</param>
    public async Task ReadOpenAsync(OperationContext call, BackgroundWork? resend)
    {
        var ended = resend is { IsRunning: false } ? resend : _counted.Resend;
        if (ended != _counted.Resend) _count = null;
        var now = DateTimeOffset.UtcNow;
        var isDue = _count is null || Stock != _counted.Stock || now - _counted.At >= CountInterval;
        if (!isDue) return;
        _counted = (now, Stock, ended);
        var count = _count ??= new(group, beginsThoroughly: true);
        // It fails when a broker doesn't answer, or the account may not read the offsets of the tools' group.
        var (open, failure) = await ClusterAnswer.OfAsync(count.ReadAsync(call)).ConfigureAwait(false);
        (Open, IsOpenUpperBound) = (failure is null ? open : null, count.IsUpperBound);
    }
}
