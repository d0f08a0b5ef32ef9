using Microsoft.Extensions.Logging;
using RocketAspire.Broker.Logs;

namespace RocketAspire.Broker.Timers;

/// <summary>
/// Delivers the timed messages of one second from the last to the first. A release delivers them on several threads in any order, and a
/// fixed wrong order shows in each run that an application relies on it.
/// </summary>
internal sealed class ReversedDelivery(ILogger logger)
{
    // Progress can't name the delivered end of an unfinished range, and its next attempt must not repeat these messages.
    private readonly HashSet<long> _delivered = [];
    private readonly HashSet<(string Topic, int QueueId)> _queues = [];
    private bool _hasWarned;

    /// <summary>False when a message of the range is to be tried again.</summary>
    /// <param name="tryDeliver">Takes a message's place in the queue.</param>
    public bool TryDeliver(List<TimedMessage> range, Func<long, bool> tryDeliver)
    {
        _queues.Clear();
        for (var i = range.Count - 1; i >= 0; i--)
        {
            if (range[i].TakesBack || _delivered.Contains(range[i].Offset)) continue;
            if (!tryDeliver(range[i].Offset)) return false;
            _delivered.Add(range[i].Offset);
        }

        foreach (var message in range) _delivered.Remove(message.Offset);
        return true;
    }

    /// <summary>Warns when a message has overtaken another of its queue. It warns once, because most applications need no order.</summary>
    public void Arrived(string topic, int queueId)
    {
        if (_hasWarned || _queues.Add((topic, queueId))) return;
        _hasWarned = true;
        ReleaseLog.TimedMessagesReordered(logger, topic, queueId);
    }

    /// <summary>The log of a new term may lack what this node has delivered.</summary>
    public void Forget() => _delivered.Clear();
}
