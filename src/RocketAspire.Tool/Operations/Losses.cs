using RocketAspire.Operations;
using RocketAspire.Protocol.Messages;
using RocketAspire.Tool.Output;

namespace RocketAspire.Tool.Operations;

/// <summary>Counts what a deletion destroys beside the queues' messages and offsets.</summary>
internal sealed class Losses(OperationContext call)
{
    private Task<WaitingCounts>? _waiting;

    /// <summary>The delayed messages and open transactions of a topic.</summary>
    public async Task<(long Count, object? Shown)> WaitingAsync(string topic)
    {
        var counts = await (_waiting ??= WaitingCounts.ReadAsync(call));
        return (counts.Of(topic), AtLeast.Of(counts.Of(topic), counts.IsComplete));
    }

    public async Task<(long Count, object? Shown)> RetriesAsync(string group)
    {
        var (count, shown) = await WaitingAsync(TopicNames.Retry(group));
        return (count, (await _waiting!).HasPops(group) ? new AtLeast(count) : shown);
    }

    public async Task<long> DeadLettersAsync(string group) =>
        (await TopicOps.QueuesAsync(call, TopicNames.Dlq(group))).Sum(static one => one.Skipped);
}
