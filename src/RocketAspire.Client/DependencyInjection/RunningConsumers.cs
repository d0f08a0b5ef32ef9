using Microsoft.Extensions.Logging;
using RocketAspire.Client.Liveness;

namespace RocketAspire.Client.DependencyInjection;

internal sealed class RunningConsumers(ILogger? logger = null) : IRocketMQConsumers
{
    private readonly Lock _gate = new();
    private readonly Dictionary<RocketMQConsumer, string> _consumers = [];
    private readonly Dictionary<RocketMQReceiver, string> _receivers = [];
    private readonly HashSet<string> _paused = new(StringComparer.Ordinal);

    // The groups of all consumers that the host has started, whether they have joined or not.
    private readonly SortedSet<string> _groups = new(StringComparer.Ordinal);

    // The consumers and receivers that haven't joined yet, with the failure of their last attempt.
    private readonly Dictionary<(string Connection, string Group), Exception?> _joining = [];

    /// <summary>The first attempts to join, for which the host waits.</summary>
    public StartSequence Starts { get; } = new();

    public IReadOnlyList<RocketMQConsumer> Running
    {
        get
        {
            lock (_gate) return [.. _consumers.Keys];
        }
    }

    public void Pause(string group)
    {
        ArgumentException.ThrowIfNullOrEmpty(group);
        lock (_gate)
        {
            // Before the host starts, no group is known.
            if (_paused.Add(group) && _groups.Count > 0 && !_groups.Contains(group) && logger is not null)
                Log.UnknownGroupPaused(logger, group, string.Join(", ", _groups));
            foreach (var consumer in _consumers.Keys.Where(c => c.Group == group)) consumer.Pause();
        }
    }

    public void Resume(string group)
    {
        ArgumentException.ThrowIfNullOrEmpty(group);
        lock (_gate)
        {
            _paused.Remove(group);
            foreach (var consumer in _consumers.Keys.Where(c => c.Group == group && c.IsPaused)) consumer.Resume();
        }
    }

    public bool IsPaused(string group)
    {
        lock (_gate) return _paused.Contains(group);
    }

    public void Expect(string group)
    {
        lock (_gate) _groups.Add(group);
    }

    /// <summary>Notes that a consumer or receiver hasn't joined its group, until it is added.</summary>
    /// <param name="failure">Null: its first attempt hasn't ended.</param>
    public void SetJoining(string connectionName, string group, Exception? failure)
    {
        lock (_gate) _joining[(connectionName, group)] = failure;
    }

    public IEnumerable<(string Group, Exception? Failure)> JoiningOf(string connectionName)
    {
        lock (_gate)
            return [.. _joining.Where(pair => pair.Key.Connection == connectionName).Select(static pair => (pair.Key.Group, pair.Value))];
    }

    /// <summary>Its group may have been paused or resumed while it joined.</summary>
    public void Add(string connectionName, RocketMQConsumer consumer)
    {
        lock (_gate)
        {
            _consumers[consumer] = connectionName;
            _joining.Remove((connectionName, consumer.Group));
            if (_paused.Contains(consumer.Group) == consumer.IsPaused) return;
            if (consumer.IsPaused) consumer.Resume();
            else consumer.Pause();
        }
    }

    public void Add(string connectionName, RocketMQReceiver receiver)
    {
        lock (_gate)
        {
            _receivers[receiver] = connectionName;
            _joining.Remove((connectionName, receiver.Group));
        }
    }

    public IEnumerable<RocketMQReceiver> ReceiversOf(string connectionName)
    {
        lock (_gate) return [.. _receivers.Where(pair => pair.Value == connectionName).Select(static pair => pair.Key)];
    }

    public void Remove(RocketMQConsumer consumer)
    {
        lock (_gate) _consumers.Remove(consumer);
    }

    public IEnumerable<RocketMQConsumer> Of(string connectionName)
    {
        lock (_gate) return [.. _consumers.Where(pair => pair.Value == connectionName).Select(static pair => pair.Key)];
    }
}
