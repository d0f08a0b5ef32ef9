using RocketAspire.Operations;
using RocketAspire.Operations.Lag;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Console.Cluster;

/// <summary>
/// Counts the failed messages that wait for a retry, which no offset of their group shows. A count reads delayed messages, so it runs
/// beside the polls, and only while a page shows a group with signs of failures.
/// </summary>
internal sealed class RetryCounter(TimeProvider time)
{
    private static readonly TimeSpan Rest = TimeSpan.FromSeconds(10);

    private readonly Lock _gate = new();
    private Task _counting = Task.CompletedTask;
    private (WaitingCounts? Counts, DateTimeOffset At) _last;

    /// <summary>Adds the last count to a group's figures, and begins a new count when one is due.</summary>
    public GroupLag AddTo(GroupLag lag, string group, OperationContext call, IEnumerable<string> masters)
    {
        if (lag.Backlog != 0 || !HasFailed(lag, group)) return lag;
        lock (_gate)
        {
            var age = time.GetUtcNow() - _last.At;
            if (_counting.IsCompleted && age >= Rest) _counting = Task.Run(() => CountAsync(call, masters));
            if (age >= 3 * Rest) return lag;
            // This count is short, and so cut on most busy clusters. That alone must not make each group's state unknown.
            var waiting = _last.Counts!.Of(TopicNames.Retry(group));
            var isCut = !_last.Counts.IsComplete;
            return lag with { WaitingRetries = waiting, MayHaveMoreRetries = waiting > 0 && isCut, IsRetryCountCut = isCut };
        }
    }

    private static bool HasFailed(GroupLag lag, string group) =>
        lag.Members.SelectMany(static member => member.Info?.Status.Values ?? []).Any(static status => status.ConsumeFailedMsgs > 0)
        || lag.Queues.Any(queue => queue.Queue.Topic == TopicNames.Retry(group) && queue.Place.BrokerOffset > 0);

    private async Task CountAsync(OperationContext call, IEnumerable<string> masters)
    {
        var counts = await WaitingCounts.ReadSomeDelayedAsync(call, masters).ConfigureAwait(false);
        lock (_gate) _last = (counts, time.GetUtcNow());
    }
}
