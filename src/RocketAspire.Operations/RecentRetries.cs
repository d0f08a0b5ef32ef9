using System.Collections.Concurrent;
using System.Diagnostics;
using RocketAspire.Operations.Reading;

namespace RocketAspire.Operations;

/// <summary>
/// The ids and marks that one retry topic of one master has stored since a time. Reading them is cheaper than a search for each letter.
/// </summary>
/// <remarks>Each letter still needs a search of its original topic on each master, a send, and a reading of the copy.</remarks>
/// <param name="most">With more messages than these, the searches are cheaper.</param>
internal sealed class RecentRetries(OperationContext call, string master, string topic, DateTimeOffset since, long most)
{
    /// <summary>Another program may resend a letter meanwhile.</summary>
    private static readonly TimeSpan Age = TimeSpan.FromSeconds(1);

    private readonly BrokerReader _reader = new(call, master);
    private readonly ConcurrentDictionary<string, long> _lastStoredMs = [];
    private readonly Dictionary<int, long> _next = [];
    private readonly Lock _gate = new();
    private Task<bool>? _reading;
    private long _readAt;
    private long _count;

    /// <summary>False only when the topic has certainly stored no message with this id or mark after that time.</summary>
    public async Task<bool> MayHaveAsync(string id, long afterMs)
    {
        var coversTime = await ReadingAsync().ConfigureAwait(false) && afterMs >= since.ToUnixTimeMilliseconds();
        return !coversTime || _lastStoredMs.GetValueOrDefault(id) > afterMs;
    }

    /// <summary>Concurrent callers share a reading. After one that is incomplete, refused or failed, no other follows.</summary>
    private Task<bool> ReadingAsync()
    {
        lock (_gate)
        {
            if (_reading is { IsFaulted: true }) return Task.FromResult(false);
            var isOld = _reading is { IsCompletedSuccessfully: true, Result: true } && Stopwatch.GetElapsedTime(_readAt) >= Age;
            return _reading is null || isOld ? _reading = TryReadAsync().UnlessRefusedAsync() : _reading;
        }
    }

    private async Task<bool> TryReadAsync()
    {
        var queues = await _reader.TryListQueuesAsync(topic).ConfigureAwait(false);
        if (queues is null) return false;
        foreach (var queue in queues)
            if (!await TryReadAsync(queue).ConfigureAwait(false)) return false;
        _readAt = Stopwatch.GetTimestamp();
        return true;
    }

    private async Task<bool> TryReadAsync(QueueRange queue)
    {
        if (!_next.TryGetValue(queue.Id, out var next))
            next = await call.Admin.Topics.SearchOffsetAsync(master, topic, queue.Id, since, call.Token).ConfigureAwait(false);
        var unread = queue.From(next);
        _count += unread.Count;
        if (_count > most) return false;
        var messages = await _reader.PullAsync(unread, static one => (ResentCopies.NamesOf(one), one.StoreTimestamp, one.QueueOffset))
            .ConfigureAwait(false);
        next = unread.First;
        foreach (var (names, storedMs, offset) in messages)
        {
            foreach (var name in names) _lastStoredMs[name] = Math.Max(storedMs, _lastStoredMs.GetValueOrDefault(name));
            next = offset + 1;
        }

        _next[queue.Id] = next;
        return next == queue.End;
    }
}
