using System.Collections.Concurrent;
using RocketAspire.Client.Common;

namespace RocketAspire.Client.Consuming;

/// <summary>
/// The subscribed topics whose queues have been distributed since their subscription or its last change: this member knows which queues it
/// reads.
/// </summary>
internal sealed class SettledTopics
{
    private readonly ConcurrentDictionary<string, bool> _settled = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, bool> _changed = new(StringComparer.Ordinal);
    private readonly ChangeSignal _round = new();

    public void Add(string topic) => _settled[topic] = true;

    /// <summary>The topic's subscription has changed or ended. The next rebalance releases its queues.</summary>
    public void Change(string topic) => _changed[topic] = true;

    /// <summary>Returns the changed topics, which are no longer settled. Only the rebalancer calls it.</summary>
    public IReadOnlyList<string> TakeChanged()
    {
        List<string> topics = [.. _changed.Keys];
        foreach (var topic in topics)
        {
            _settled.TryRemove(topic, out _);
            _changed.TryRemove(topic, out _);
        }

        return topics;
    }

    public void EndRound() => _round.Raise();

    /// <summary>The consumer stops, so that no rebalance follows.</summary>
    public void Cancel() => _round.Cancel();

    /// <summary>Completes when all these topics are settled.</summary>
    public async Task WaitForAsync(Func<IEnumerable<string>> topics, CancellationToken cancellationToken)
    {
        while (true)
        {
            var round = _round.Next;
            if (topics().All(topic => _settled.ContainsKey(topic) && !_changed.ContainsKey(topic))) return;
            await round.WaitAsync(cancellationToken).ConfigureAwait(false);
        }
    }
}
