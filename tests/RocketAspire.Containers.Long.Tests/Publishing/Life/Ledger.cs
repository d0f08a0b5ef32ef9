using System.Diagnostics;

namespace RocketAspire.Containers.Long.Tests.Publishing.Life;

/// <summary>An acknowledged message, and the place at which the broker has stored it.</summary>
internal sealed record StoredOrder(int Number, string Broker, int Queue, long Offset);

/// <summary>What the clients saw during one step.</summary>
internal sealed class StepFigures
{
    public int Acknowledged { get; set; }

    /// <summary>Sends that ended with another status than SEND_OK.</summary>
    public int NotOk { get; set; }

    public List<string> Thrown { get; } = [];

    /// <summary>Deliveries of a message that the group had received before.</summary>
    public int Repeated { get; set; }

    /// <summary>Those of them that belong to the group's history.</summary>
    public List<(string Group, int Number)> RepeatedHistory { get; } = [];

    /// <summary>The longest time between two acknowledgements.</summary>
    public TimeSpan LongestPause { get; set; }
}

/// <summary>
/// Each send and each delivery of a cluster's life. A group's history is what it had received and committed when a step ended. The
/// deliveries after that may repeat, because clients commit their offsets only every few seconds.
/// </summary>
internal sealed class Ledger(ProgressLog log)
{
    private readonly Lock _gate = new();
    private readonly List<StoredOrder> _orders = [];

    /// <summary>The timestamp of each first delivery.</summary>
    private readonly Dictionary<(string Group, int Number), long> _received = [];
    private readonly HashSet<(string Group, int Number)> _history = [];
    private StepFigures _step = new();
    private long? _acknowledgedAt;

    public IReadOnlyList<StoredOrder> Orders
    {
        get
        {
            lock (_gate) return [.. _orders];
        }
    }

    public void Acknowledge(StoredOrder order)
    {
        lock (_gate)
        {
            var now = Stopwatch.GetTimestamp();
            var pause = Stopwatch.GetElapsedTime(_acknowledgedAt ?? now, now);
            if (pause > _step.LongestPause) _step.LongestPause = pause;
            if (pause > TimeSpan.FromSeconds(2)) log.Write($"client: first acknowledgement after {pause.TotalSeconds:0.0} s");
            _acknowledgedAt = now;
            _orders.Add(order);
            _step.Acknowledged++;
        }
    }

    public void NoteStatus(int number, string status)
    {
        lock (_gate)
        {
            if (_step.NotOk % 100 == 0) log.Write($"client: order {number} ended with {status}");
            _step.NotOk++;
        }
    }

    public void NoteThrown(int number, string error)
    {
        lock (_gate)
        {
            if (_step.Thrown.Count < 5 || _step.Thrown.Count % 100 == 0) log.Write($"client: order {number} threw {error}");
            _step.Thrown.Add($"{DateTime.UtcNow:HH:mm:ss.f} {error}");
        }
    }

    public void Receive(string group, int number)
    {
        lock (_gate)
        {
            if (_received.TryAdd((group, number), Stopwatch.GetTimestamp())) return;
            if (_step.Repeated % 100 == 0) log.Write($"client: {group} received order {number} again");
            _step.Repeated++;
            if (_history.Contains((group, number))) _step.RepeatedHistory.Add((group, number));
        }
    }

    public bool HasReceived(string group, StoredOrder order)
    {
        lock (_gate) return _received.ContainsKey((group, order.Number));
    }

    public bool IsHistory(string group, StoredOrder order)
    {
        lock (_gate) return _history.Contains((group, order.Number));
    }

    /// <summary>Adds those of the orders that the group received at least <paramref name="age"/> ago.</summary>
    public void AddToHistory(string group, IEnumerable<StoredOrder> orders, TimeSpan age)
    {
        lock (_gate)
        {
            _history.UnionWith(orders.Select(order => (group, order.Number))
                .Where(key => _received.TryGetValue(key, out var at) && Stopwatch.GetElapsedTime(at) >= age));
        }
    }

    /// <summary>The next step begins at once, so each event belongs to a step.</summary>
    public StepFigures EndStep()
    {
        lock (_gate)
        {
            var ended = _step;
            _step = new();
            return ended;
        }
    }
}
