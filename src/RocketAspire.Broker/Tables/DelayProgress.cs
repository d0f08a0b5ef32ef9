using RocketAspire.Protocol.Messages;
using RocketAspire.Store;

namespace RocketAspire.Broker.Tables;

/// <summary>
/// Lowers the progress of delay levels to the ends of their queues. Progress beyond an end would skip the next delayed messages and
/// retries, which take those places. A slave copies progress apart from the log, so it can be ahead when that slave becomes a master.
/// </summary>
internal sealed class DelayProgress(DelayOffsetTable offsets, TableFile file, MessageStore store, int levels)
{
    /// <summary>Runs when a master has all of the log that it will get, before it takes messages.</summary>
    /// <returns>Null when that is done, and otherwise why the master must wait.</returns>
    public async Task<string?> LimitToLogAsync()
    {
        store.CatchUp();
        var areQueuesComplete = store.DispatchedOffset >= store.ConfirmOffset;
        for (var level = 1; level <= levels; level++)
        {
            var end = store.QueueBounds(TopicNames.Schedule, level - 1).Max;
            if ((offsets.Get(level) ?? 0) <= end) continue;
            // The end of an incomplete queue would repeat delivered messages.
            if (!areQueuesComplete) return "the queues of delayed messages are still being filled from the log";
            offsets.Set(level, end);
            await file.TrySaveAsync().ConfigureAwait(false);
        }

        return null;
    }
}
