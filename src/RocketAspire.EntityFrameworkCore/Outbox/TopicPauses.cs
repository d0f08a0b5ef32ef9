namespace RocketAspire.EntityFrameworkCore.Outbox;

/// <summary>The topics to which the relay doesn't send for a while, because each round would wait for their timeouts.</summary>
/// <remarks>The pause of a topic that keeps failing doubles up to <c>MaxRetryDelay</c>.</remarks>
internal sealed class TopicPauses(TimeSpan longest, TimeProvider time)
{
    // A quicker failure delays the other topics too little to matter.
    private static readonly TimeSpan Slow = TimeSpan.FromMilliseconds(500);

    private readonly Dictionary<string, (long BeganAt, TimeSpan Length)> _pauses = new(StringComparer.Ordinal);

    /// <summary>One answer for a whole round, because a pause that ends between two rows of a key would change their order.</summary>
    public HashSet<string> Current() =>
        [.. _pauses.Where(one => time.GetElapsedTime(one.Value.BeganAt) < one.Value.Length).Select(static one => one.Key)];

    public void Clear() => _pauses.Clear();

    /// <summary>Pauses the topics that took no message while another topic did. In an outage of the cluster, a pause helps none.</summary>
    public void Passed(IReadOnlyCollection<PendingMessage> sent, IEnumerable<(string Topic, TimeSpan Took)> failed)
    {
        var working = sent.Select(static row => row.Topic).ToHashSet(StringComparer.Ordinal);
        if (working.Count == 0) return;
        foreach (var topic in working) _pauses.Remove(topic);
        var stalling = failed.Where(one => one.Took >= Slow && !working.Contains(one.Topic));
        foreach (var (topic, took) in stalling.DistinctBy(static one => one.Topic))
        {
            var length = (_pauses.TryGetValue(topic, out var last) ? last.Length : took) * 2;
            _pauses[topic] = (time.GetTimestamp(), length < longest ? length : longest);
        }
    }
}
