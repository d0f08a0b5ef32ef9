using System.Globalization;
using Microsoft.Extensions.Logging;
using RocketAspire.Broker.Logs;
using RocketAspire.Protocol.Messages;
using RocketAspire.Store;

namespace RocketAspire.Broker.Tables;

/// <summary>
/// Lowers consumer offsets to the ends of their queues. An offset beyond an end would skip the next messages, which take those places.
/// Offsets are saved and copied apart from the log, so they can outlive its end.
/// </summary>
/// <remarks>
/// <para>
/// A master without <c>behaveLike</c> does this before its first write, and after it has copied back what it lost. It includes the progress
/// of transaction checks and of the revive log, lowers an offset in a lite topic to the log's end, and names all in one warning.
/// </para>
/// <para>
/// The master saves the result before it opens, because after a second crash new messages would already fill the places below the old
/// offsets. While it can't, it serves reads, refuses writes and tries again each second.
/// </para>
/// </remarks>
internal sealed class OffsetLowering(ConsumerOffsetTable offsets, TableFile file, MessageStore store, ILogger logger)
{
    private const int MostNames = 50;

    /// <summary>Runs when a master has all of the log that it will get, before it takes messages.</summary>
    /// <param name="ends">See <see cref="MessageStore.NextQueueOffsets"/>.</param>
    /// <exception cref="IOException">The offsets can't be saved, so the master must wait.</exception>
    public async Task LimitToLogAsync(IReadOnlyDictionary<(string Topic, int QueueId), long> ends)
    {
        var lowered = new List<string>();
        foreach (var (topic, group) in offsets.Keys)
        {
            foreach (var (queueId, offset) in offsets.Offsets(group, topic))
            {
                var end = EndOf(topic, queueId, ends);
                if (offset <= end) continue;
                offsets.Lower(group, topic, queueId, end);
                lowered.Add(string.Create(CultureInfo.InvariantCulture, $"{topic}@{group} queue {queueId} from {offset} to {end}"));
            }
        }

        if (lowered.Count > 0) Log.OffsetsLowered(logger, lowered.Count, Describe(lowered));

        // Also when nothing was lowered now: an earlier attempt or a slave's tables may have changed the offsets only in memory.
        await file.SaveAsync().ConfigureAwait(false);
    }

    private static string Describe(List<string> lowered)
    {
        var names = string.Join(", ", lowered.Order(StringComparer.Ordinal).Take(MostNames));
        var more = lowered.Count - MostNames;
        return more > 0 ? string.Create(CultureInfo.InvariantCulture, $"{names} and {more} more") : names;
    }

    private long EndOf(string topic, int queueId, IReadOnlyDictionary<(string Topic, int QueueId), long> ends)
    {
        // A group's offset in a lite topic is a place in the log.
        if (LiteTopics.IsQueue(topic)) return store.MaxPhysicalOffset;

        // The engine doesn't build Apache's other light message queues, and keeps their offsets for Apache's broker.
        var isForeign = topic.StartsWith("%LMQ%", StringComparison.Ordinal);
        return ends.GetValueOrDefault((topic, queueId), isForeign ? long.MaxValue : 0);
    }
}
