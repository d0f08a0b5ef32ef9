using System.Collections.Concurrent;

namespace RocketAspire.Operations.Lag;

/// <summary>
/// Reads topics or groups in turns, beside the poller. The number of requests per second has a limit, so that a larger cluster gets older
/// figures instead of more load.
/// </summary>
internal sealed class RequestTurns(double requestsPerSecond, TimeProvider time)
{
    /// <summary>Unused requests are saved up to this number, which covers a page of a list on two brokers.</summary>
    private const int MaxSaved = 120;

    /// <summary>The least time between two readings of what needs attention.</summary>
    public static readonly TimeSpan Often = TimeSpan.FromSeconds(1);
    public static readonly TimeSpan Sometimes = TimeSpan.FromSeconds(10);
    public static readonly TimeSpan Seldom = TimeSpan.FromSeconds(30);

    /// <summary>A new name counts as read this long ago. It comes soon, but a thousand new names don't hold back the urgent ones.</summary>
    private static readonly TimeSpan AgeOfNew = TimeSpan.FromMinutes(10);

    /// <summary>A node that doesn't answer delays a poll only by this time.</summary>
    private static readonly TimeSpan PollTimeout = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan ShownFor = TimeSpan.FromSeconds(15);

    private readonly ConcurrentDictionary<string, DateTimeOffset> _shownAt = new(StringComparer.Ordinal);
    private Dictionary<string, DateTimeOffset> _readAt = [];
    private Task _reading = Task.CompletedTask;
    private DateTimeOffset _savedAt;
    private double _saved;

    /// <summary>Notes the rows that a page shows, or that have changed. Any thread may call it.</summary>
    public void Show(IEnumerable<string> names)
    {
        foreach (var name in names) _shownAt[name] = time.GetUtcNow();
    }

    public bool IsShown(string name) => _shownAt.ContainsKey(name);

    /// <summary>Starts a turn with the most overdue names, unless the last turn still runs.</summary>
    /// <param name="names">What is read, with the wanted time between two readings. Equally overdue names keep this order.</param>
    /// <param name="read">Reads one, and returns the number of its requests.</param>
    public async Task RunAsync(IEnumerable<(string Name, TimeSpan Interval)> names, Func<string, Task<int>> read)
    {
        if (!_reading.IsCompleted) return;
        // A defect in the last turn reaches the poller's log.
        var last = _reading;
        _reading = Task.CompletedTask;
        await last.ConfigureAwait(false);

        var now = time.GetUtcNow();
        foreach (var old in _shownAt.Where(shown => now - shown.Value > ShownFor)) _shownAt.TryRemove(old);
        (_saved, _savedAt) = (Math.Min(MaxSaved, _saved + ((now - _savedAt).TotalSeconds * requestsPerSecond)), now);
        var all = names.Select(one => (one.Name, one.Interval, At: _readAt.GetValueOrDefault(one.Name, now - AgeOfNew))).ToList();
        _readAt = all.ToDictionary(static one => one.Name, static one => one.At, StringComparer.Ordinal);
        var due = all.Where(one => now - one.At >= one.Interval).OrderByDescending(one => (now - one.At) / one.Interval);
        _reading = ReadAsync([.. due.Select(static one => one.Name)], read);
        await Task.WhenAny(_reading, Task.Delay(PollTimeout, time)).ConfigureAwait(false);
    }

    private async Task ReadAsync(List<string> due, Func<string, Task<int>> read)
    {
        foreach (var name in due.TakeWhile(_ => _saved > 0))
        {
            var reading = read(name);
            // One client that doesn't answer must not keep the turn from the others for its whole timeout.
            await Task.WhenAny(reading, Task.Delay(Often, time)).ConfigureAwait(false);
            _saved -= reading.IsCompleted ? await reading.ConfigureAwait(false) : requestsPerSecond;
            _readAt[name] = time.GetUtcNow() + (reading.IsCompleted ? TimeSpan.Zero : Seldom);
        }
    }
}
