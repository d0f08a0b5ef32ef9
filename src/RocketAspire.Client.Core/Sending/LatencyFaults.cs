using System.Collections.Concurrent;

namespace RocketAspire.Client.Sending;

/// <summary>
/// Tracks brokers that sends should avoid for a while. After a slow response the period follows Apache's table. After a failure it lasts 30
/// s or until the broker answers a heartbeat (Apache: always ten minutes).
/// </summary>
/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-4.9.8/client/src/main/java/org/apache/rocketmq/client/latency/MQFaultStrategy.java
/// </remarks>
internal sealed class LatencyFaults(TimeProvider time, bool enabled)
{
    private static readonly TimeSpan FailureRest = TimeSpan.FromSeconds(30);

    private static readonly (TimeSpan Latency, TimeSpan Pause)[] Table =
    [
        (TimeSpan.FromSeconds(15), TimeSpan.FromMinutes(10)),
        (TimeSpan.FromSeconds(3), TimeSpan.FromMinutes(3)),
        (TimeSpan.FromSeconds(2), TimeSpan.FromMinutes(2)),
        (TimeSpan.FromSeconds(1), TimeSpan.FromMinutes(1)),
        (TimeSpan.FromMilliseconds(550), TimeSpan.FromSeconds(30)),
    ];

    private readonly ConcurrentDictionary<string, Fault> _faults = new(StringComparer.Ordinal);

    public bool IsAvailable(string brokerName) => !_faults.TryGetValue(brokerName, out var fault) || time.GetTimestamp() >= fault.Until;

    /// <summary>The broker's last fault was a late acknowledgement, so it is a better choice than one that has failed.</summary>
    public bool IsOnlySlow(string brokerName) => _faults.TryGetValue(brokerName, out var fault) && !fault.Failed;

    public void Succeeded(string brokerName, TimeSpan latency)
    {
        if (!enabled) return;
        var rest = RestAfter(latency);
        if (rest > TimeSpan.Zero) _faults[brokerName] = new(After(rest), Failed: false);
        else if (_faults.TryGetValue(brokerName, out var fault) && fault.Failed) _faults.TryRemove(brokerName, out _);
    }

    public void Failed(string brokerName)
    {
        if (enabled) _faults[brokerName] = new(After(FailureRest), Failed: true);
    }

    /// <summary>
    /// Applies a heartbeat's result. A response ends the period after a failure, but not after a slow response. A missing response counts
    /// as a failure.
    /// </summary>
    public void HeartbeatCompleted(string brokerName, bool answered)
    {
        if (!answered) Failed(brokerName);
        else if (_faults.TryGetValue(brokerName, out var fault) && fault.Failed) _faults.TryRemove(new(brokerName, fault));
    }

    private static TimeSpan RestAfter(TimeSpan latency)
    {
        foreach (var (limit, pause) in Table)
        {
            if (latency >= limit) return pause;
        }

        return TimeSpan.Zero;
    }

    private long After(TimeSpan rest) => time.GetTimestamp() + (long)(rest.TotalSeconds * time.TimestampFrequency);

    private sealed record Fault(long Until, bool Failed);
}
