using System.Runtime.CompilerServices;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Client.Admin;

/// <summary>Reads a topic in batches of about 1 MiB, so that a scan of large messages buffers few of them.</summary>
internal sealed class TopicScanner(AdminCalls calls, TopicAdmin topics)
{
    private const int MostMessages = 32;
    private const long BatchBytes = 1024 * 1024;

    private readonly MessagePuller _puller = new(calls.Connection, GroupNames.Tools);

    public async IAsyncEnumerable<MessageRecord> ScanAsync(TopicScan scan, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var queues = await PlanAsync(scan, cancellationToken).ConfigureAwait(false);
        var total = queues.Sum(static queue => queue.End - queue.Begin);
        void Tell() => scan.Progress?.Invoke(new ScanProgress(total - queues.Sum(static queue => queue.Left), total));
        Tell();
        var from = scan.From?.ToUnixTimeMilliseconds() ?? long.MinValue;
        var to = scan.To?.ToUnixTimeMilliseconds() ?? long.MaxValue;
        var messages = scan.NewestFirst ? BackwardsAsync(queues, Tell, cancellationToken) : ForwardsAsync(queues, Tell, cancellationToken);
        await foreach (var message in messages.ConfigureAwait(false))
        {
            // Brokers search by time only to the nearest message.
            if (message.StoreTimestamp >= from && message.StoreTimestamp <= to) yield return message;
        }
    }

    private async Task<List<QueueScan>> PlanAsync(TopicScan scan, CancellationToken cancellationToken)
    {
        var status = await topics.GetStatusAsync(scan.Topic, cancellationToken).ConfigureAwait(false);
        // The status query above has detected silent brokers, so that this call selects brokers that answer.
        var addresses = calls.Serving(await calls.HoldersAsync(scan.Topic, cancellationToken).ConfigureAwait(false)).ToDictionary(
            static node => node.BrokerName,
            static node => node.Address,
            StringComparer.Ordinal
        );
        var filled = status.Where(queue => addresses.ContainsKey(queue.Key.BrokerName) && queue.Value.MaxOffset > queue.Value.MinOffset);
        var plans = await Task.WhenAll(filled.Select(queue => PlanQueueAsync(queue.Key, queue.Value))).ConfigureAwait(false);
        return [.. plans.Where(static queue => queue.Left > 0)];

        async Task<QueueScan> PlanQueueAsync(MessageQueue queue, TopicOffset range)
        {
            var address = addresses[queue.BrokerName];
            var (min, max) = (range.MinOffset, range.MaxOffset);
            var begin = scan.From is { } from ? await SearchAsync(from).ConfigureAwait(false) : min;
            // Includes one more message, because the broker may return the offset of the last message instead of the one after it.
            var end = scan.To is { } to ? await SearchAsync(to.AddMilliseconds(1)).ConfigureAwait(false) + 1 : max;
            return new(address, scan.Topic, queue.QueueId, Math.Clamp(begin, min, max), Math.Clamp(end, min, max));

            Task<long> SearchAsync(DateTimeOffset time) =>
                topics.SearchOffsetAsync(address, scan.Topic, queue.QueueId, time, cancellationToken);
        }
    }

    private async IAsyncEnumerable<MessageRecord> ForwardsAsync(
        List<QueueScan> queues,
        Action tell,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        foreach (var queue in queues)
        {
            while (queue.Left > 0)
            {
                var pulled = await _puller
                    .PullAsync(queue.Address, queue.Topic, queue.QueueId, queue.From, queue.Batch, cancellationToken: cancellationToken)
                    .ConfigureAwait(false);
                var messages = pulled.Messages.Where(message => message.QueueOffset < queue.To).ToList();
                queue.Learn(messages);
                queue.From = pulled.NextBeginOffset > queue.From ? pulled.NextBeginOffset : queue.To;
                tell();
                foreach (var message in messages) yield return message;
            }
        }
    }

    private async IAsyncEnumerable<MessageRecord> BackwardsAsync(
        List<QueueScan> queues,
        Action tell,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        var heads = new PriorityQueue<(QueueScan Queue, MessageRecord Message), long>();
        foreach (var queue in queues) await RefillAsync(queue).ConfigureAwait(false);
        while (heads.TryDequeue(out var head, out _))
        {
            yield return head.Message;
            await RefillAsync(head.Queue).ConfigureAwait(false);
        }

        async Task RefillAsync(QueueScan queue)
        {
            while (queue.Read.Count == 0 && queue.Left > 0)
            {
                await ReadBackwardsAsync(queue, cancellationToken).ConfigureAwait(false);
                tell();
            }

            if (queue.Read.TryPop(out var newest)) heads.Enqueue((queue, newest), -newest.StoreTimestamp);
        }
    }

    /// <summary>Reads the last unread batch of a queue.</summary>
    private async Task ReadBackwardsAsync(QueueScan queue, CancellationToken cancellationToken)
    {
        var end = queue.To;
        var start = Math.Max(queue.From, end - queue.Batch);
        var messages = new List<MessageRecord>();
        for (var at = start; at < end;)
        {
            // A broker returns fewer messages than requested when they are large.
            var pulled = await _puller
                .PullAsync(queue.Address, queue.Topic, queue.QueueId, at, (int)(end - at), cancellationToken: cancellationToken)
                .ConfigureAwait(false);
            messages.AddRange(pulled.Messages.Where(message => message.QueueOffset < end));
            if (pulled.NextBeginOffset <= at) break;
            at = pulled.NextBeginOffset;
        }

        queue.Learn(messages);
        queue.To = start;
        foreach (var message in messages) queue.Read.Push(message);
    }

    /// <summary>The unread range of one queue, and the messages that were read but not returned yet.</summary>
    private sealed record QueueScan(string Address, string Topic, int QueueId, long Begin, long End)
    {
        public long From { get; set; } = Begin;

        public long To { get; set; } = End;

        public long Left => Math.Max(0, To - From);

        /// <summary>Starts with one message, because the message size is unknown.</summary>
        public int Batch { get; private set; } = 1;

        /// <summary>The newest message is on top.</summary>
        public Stack<MessageRecord> Read { get; } = [];

        public void Learn(List<MessageRecord> messages)
        {
            var size = messages.Count == 0 ? 1 : Math.Max(1, messages.Sum(static message => (long)message.TotalSize) / messages.Count);
            Batch = (int)Math.Clamp(BatchBytes / size, 1, MostMessages);
        }
    }
}
