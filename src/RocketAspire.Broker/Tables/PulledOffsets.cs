using System.Collections.Concurrent;

namespace RocketAspire.Broker.Tables;

/// <summary>How far each group has pulled since the start. Its members hold the messages between its own offset and this one.</summary>
internal sealed class PulledOffsets
{
    private readonly ConcurrentDictionary<(string Topic, string Group), ConcurrentDictionary<int, long>> _offsets = new();

    internal bool IsEmpty => _offsets.IsEmpty;

    /// <summary>The next message that the group will pull; -1 when it didn't pull there.</summary>
    public long Query(string group, string topic, int queueId) =>
        _offsets.TryGetValue((topic, group), out var queues) && queues.TryGetValue(queueId, out var offset) ? offset : -1;

    public void Set(string group, string topic, int queueId, long offset) =>
        _offsets.GetOrAdd((topic, group), static _ => new())[queueId] = offset;

    public void Remove(string group, string topic) => _offsets.TryRemove((topic, group), out _);

    public void RemoveWhere(Func<(string Topic, string Group), bool> matches)
    {
        foreach (var key in _offsets.Keys.Where(matches)) _offsets.TryRemove(key, out _);
    }
}
