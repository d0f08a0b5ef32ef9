using RocketAspire.Client;

namespace RocketAspire.Operations;

internal sealed record ExportedRecord(string Broker, MessageRecord Record);

/// <summary>
/// Merges queues into the order in which their messages were stored. A sharding key changes its queue when a topic grows, so only this
/// order keeps its messages in sequence.
/// </summary>
/// <remarks>A second export of a growing topic also begins with the same messages, so <c>--skip</c> works in a pipe.</remarks>
internal static class QueueMerge
{
    /// <summary>Within a broker, the position in its log gives the order. Between brokers, only their clocks do.</summary>
    public static async IAsyncEnumerable<ExportedRecord> ReadAsync(
        IEnumerable<(string Broker, IAsyncEnumerable<MessageRecord> Read)> queues)
    {
        var readers = queues.Select(static one => (one.Broker, Reader: one.Read.GetAsyncEnumerator())).ToList();
        var started = await Task.WhenAll(readers.Select(static one => one.Reader.MoveNextAsync().AsTask())).ConfigureAwait(false);
        var brokers = readers.Where((_, index) => started[index]).GroupBy(static one => one.Broker, static one => one.Reader)
            .Select(static same => (Name: same.Key, Heads: new PriorityQueue<IAsyncEnumerator<MessageRecord>, long>(
                same.Select(static reader => (reader, reader.Current.PhysicalOffset))))).ToList();
        while (brokers.Count > 0)
        {
            var (name, heads) = brokers.MinBy(static one => one.Heads.Peek().Current.StoreTimestamp);
            var reader = heads.Dequeue();
            yield return new(name, reader.Current);
            if (await reader.MoveNextAsync().ConfigureAwait(false)) heads.Enqueue(reader, reader.Current.PhysicalOffset);
            else if (heads.Count == 0) brokers.Remove((name, heads));
        }
    }
}
