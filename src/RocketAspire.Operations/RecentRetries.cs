using System.Diagnostics;
using RocketAspire.Client;

namespace RocketAspire.Operations;

/// <summary>
/// The ids that one retry topic of one master has stored since a time. Reading them in batches is cheaper than a search for each letter.
/// </summary>
/// <param name="most">With more messages than these, the searches are cheaper.</param>
internal sealed class RecentRetries(OperationContext call, string master, string topic, DateTimeOffset since, long most)
{
    private const int Batch = 32;

    /// <summary>Another program may resend a letter meanwhile.</summary>
    private static readonly TimeSpan Age = TimeSpan.FromSeconds(1);

    private readonly Dictionary<string, long> _lastStoredMs = [];
    private readonly Dictionary<int, long> _next = [];
    private long? _readAt;
    private long _count;
    private bool _isComplete = true;

    /// <summary>False only when the topic has certainly stored no message with this id after that time.</summary>
    public async Task<bool> MayHaveAsync(string id, long afterMs)
    {
        if (_isComplete && (_readAt is not { } readAt || Stopwatch.GetElapsedTime(readAt) >= Age))
        {
            // It stays false when the reading throws.
            _isComplete = false;
            _isComplete = await TryReadAsync().ConfigureAwait(false);
            _readAt = Stopwatch.GetTimestamp();
        }

        return !_isComplete || afterMs < since.ToUnixTimeMilliseconds() || _lastStoredMs.GetValueOrDefault(id) > afterMs;
    }

    private async Task<bool> TryReadAsync()
    {
        try
        {
            if (await QueueSpan.ListAsync(call, master, topic).ConfigureAwait(false) is not { } queues) return false;
            foreach (var queue in queues)
                if (!await TryReadAsync(queue).ConfigureAwait(false)) return false;
            return true;
        }
        catch (RocketMQResponseException)
        {
            // The account may not read this topic.
            return false;
        }
    }

    private async Task<bool> TryReadAsync(QueueSpan queue)
    {
        if (!_next.TryGetValue(queue.Id, out var next))
            next = await call.Admin.Topics.SearchOffsetAsync(master, topic, queue.Id, since, call.Token).ConfigureAwait(false);
        next = Math.Max(next, queue.First);
        _count += queue.Behind(next);
        if (_count > most) return false;
        var records = MessageFinder.ReadQueueAsync(call, master, (topic, queue.Id), next, Batch).Take((int)queue.Behind(next));
        await foreach (var record in records.ConfigureAwait(false))
        {
            var id = new StoredMessage(record).Id;
            _lastStoredMs[id] = Math.Max(record.StoreTimestamp, _lastStoredMs.GetValueOrDefault(id));
            next = record.QueueOffset + 1;
        }

        _next[queue.Id] = next;
        return next == queue.End;
    }
}
