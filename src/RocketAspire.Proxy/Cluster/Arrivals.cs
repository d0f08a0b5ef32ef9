using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Proxy.Cluster;

/// <summary>
/// Wakes receivers when their group may have messages. Receivers with the same key share one notification request for each broker. One is
/// woken at a time, and a receiver that got messages wakes the next, so a message costs one pop however many receivers wait.
/// </summary>
internal sealed class Arrivals(ClusterKnowledge cluster, ProxyOptions options)
{
    private const int MaxBarren = 10;
    private static readonly TimeSpan Longest = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan AnswerReserve = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan Step = TimeSpan.FromMilliseconds(50);

    private readonly Dictionary<Key, Line> _lines = [];

    /// <param name="BrokerName">Set for receivers of a single broker; null for any broker.</param>
    /// <param name="FilterType">TAG or SQL92.</param>
    internal readonly record struct Key(
        string Group, string Topic, bool IsOrdered, string? BrokerName, string FilterType, string Filter);

    /// <summary>The receivers that wait with the same key. Guarded by the table's lock.</summary>
    private sealed class Line
    {
        public LinkedList<TaskCompletionSource> Waiting { get; } = new();

        public HashSet<string> Asked { get; } = new(StringComparer.Ordinal);

        /// <summary>
        /// How often brokers announced messages and then had none for this proxy, since a receiver last got some. Such a broker may repeat
        /// it.
        /// </summary>
        public int Barren { get; set; }
    }

    /// <summary>
    /// Returns true when messages may be there and only this receiver was woken; it must then wait again or call <see cref="Pass"/>.
    /// Returns false after the timeout.
    /// </summary>
    /// <exception cref="OperationCanceledException">The caller doesn't want to wait any more.</exception>
    public async Task<bool> WaitAsync(Key key, IEnumerable<QueueTarget> brokers, TimeSpan atMost, CancellationToken cancellationToken)
    {
        var turn = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        lock (_lines)
        {
            if (!_lines.TryGetValue(key, out var line)) _lines[key] = line = new Line();
            line.Waiting.AddLast(turn);
            foreach (var broker in brokers)
                if (line.Asked.Add(broker.BrokerName)) _ = AskAsync(key, line, broker);
        }

        try
        {
            await turn.Task.WaitAsync(atMost, options.Time, cancellationToken).ConfigureAwait(false);
            return true;
        }
        catch (TimeoutException)
        {
            return Leave(key, turn);
        }
        catch (OperationCanceledException)
        {
            if (Leave(key, turn)) Pass(key, hasFound: false);
            throw;
        }
    }

    /// <summary>Wakes the next one in the line.</summary>
    /// <param name="hasFound">The caller got something: there may be more.</param>
    public void Pass(Key key, bool hasFound)
    {
        lock (_lines)
        {
            if (!_lines.TryGetValue(key, out var line)) return;
            if (hasFound) line.Barren = 0;
            Wake(key, line);
        }
    }

    /// <summary>True when it was woken meanwhile.</summary>
    private bool Leave(Key key, TaskCompletionSource turn)
    {
        lock (_lines)
        {
            if (!_lines.TryGetValue(key, out var line) || !line.Waiting.Remove(turn)) return true;
            Tidy(key, line);
            return false;
        }
    }

    private void Wake(Key key, Line line)
    {
        if (line.Waiting.First is { } first)
        {
            line.Waiting.RemoveFirst();
            first.Value.TrySetResult();
        }

        Tidy(key, line);
    }

    private void Tidy(Key key, Line line)
    {
        if (line.Waiting.Count == 0 && line.Asked.Count == 0) _lines.Remove(key);
    }

    private async Task AskAsync(Key key, Line line, QueueTarget broker)
    {
        await Task.Yield();
        int barren;
        lock (_lines) barren = Math.Min(line.Barren, MaxBarren);
        if (barren > 1) await Task.Delay(Step * barren, options.Time).ConfigureAwait(false);
        var asked = options.Time.GetTimestamp();
        try
        {
            var header = new NotificationRequestHeader
            {
                ConsumerGroup = key.Group,
                Topic = key.Topic,
                PollTime = (long)Longest.TotalMilliseconds,
                BornTime = options.Time.GetUtcNow().ToUnixTimeMilliseconds(),
                Order = key.IsOrdered,
                ExpType = key.FilterType,
                Exp = key.Filter,
            };
            var request = RemotingCommand.CreateRequest(RequestCode.Notification, header.ToExtFields());
            await cluster.AskAsync(broker.Address, request, Longest + AnswerReserve, CancellationToken.None).ConfigureAwait(false);
        }
        catch (Exception e) when (ClusterFailure.Matches(e))
        {
            // Each waiting receiver checks its own queues again.
        }
        finally
        {
            lock (_lines)
            {
                line.Barren = options.Time.GetElapsedTime(asked) < Step ? line.Barren + 1 : 0;
                line.Asked.Remove(broker.BrokerName);
                Wake(key, line);
            }
        }
    }
}
