using System.Collections.Concurrent;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Broker.Stats;

/// <summary>Counters by topic and by group, under the names that mqadmin statsAll, exportMetrics and consumerProgress ask for.</summary>
/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-4.9.8/store/src/main/java/org/apache/rocketmq/store/stats/BrokerStatsManager.java
/// </remarks>
internal sealed class BrokerStats : IAsyncDisposable
{
    private readonly string _clusterName;
    private readonly TimeProvider _time;
    private readonly ITimer _timer;

    // By topic, and by (topic, group): one look-up counts both messages and bytes.
    private readonly ConcurrentDictionary<string, Pair> _topics = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<(string Topic, string Group), Pair> _gets = new();
    private readonly ConcurrentDictionary<(string Topic, string Group), StatsItem> _sendBacks = new();
    private readonly Pair _broker;

    public BrokerStats(string clusterName, TimeProvider time)
    {
        _clusterName = clusterName;
        _time = time;
        _broker = new Pair(Now);
        _timer = time.CreateTimer(_ => TakeSamples(), null, StatsItem.SampleInterval, StatsItem.SampleInterval);
    }

    private long Now => _time.GetUtcNow().ToUnixTimeMilliseconds();

    public void Put(string topic, int messages, long bytes)
    {
        _topics.GetOrAdd(topic, static (_, stats) => new Pair(stats.Now), this).Add(messages, bytes);
        _broker.First.Add(messages);
    }

    public void Got(string group, string topic, int messages, long bytes)
    {
        if (messages == 0) return;
        _gets.GetOrAdd((topic, group), static (_, now) => new Pair(now), Now).Add(messages, bytes);
        _broker.Second.Add(messages);
    }

    public void SentBack(string group, string topic) =>
        _sendBacks.GetOrAdd((topic, group), static (_, now) => new StatsItem(now), Now).Add(1);

    /// <summary>Messages a second that the group got of the topic in the last minute.</summary>
    public double GroupGetTps(string group, string topic) => _gets.TryGetValue((topic, group), out var pair) ? pair.First.MinuteTps : 0;

    /// <param name="key">The topic, topic@group, or the cluster's name.</param>
    /// <returns>Null when nothing was counted under that name and key.</returns>
    public BrokerStatsData? Find(string name, string key) => name switch
    {
        "TOPIC_PUT_NUMS" => _topics.GetValueOrDefault(key)?.First.Data,
        "TOPIC_PUT_SIZE" => _topics.GetValueOrDefault(key)?.Second.Data,
        "GROUP_GET_NUMS" => _gets.GetValueOrDefault(TopicAndGroup(key))?.First.Data,
        "GROUP_GET_SIZE" => _gets.GetValueOrDefault(TopicAndGroup(key))?.Second.Data,
        "SNDBCK_PUT_NUMS" => _sendBacks.GetValueOrDefault(TopicAndGroup(key))?.Data,
        "BROKER_PUT_NUMS" => key == _clusterName ? _broker.First.Data : null,
        "BROKER_GET_NUMS" => key == _clusterName ? _broker.Second.Data : null,
        _ => null,
    };

    /// <summary>One round of sampling; public so that a test need not wait for it. What was idle for a day is forgotten.</summary>
    public void TakeSamples()
    {
        var now = Now;
        _broker.TakeSample(now);
        foreach (var (key, pair) in _topics)
        {
            pair.TakeSample(now);
            if (pair.First.IsIdle) _topics.TryRemove(key, out _);
        }

        foreach (var (key, pair) in _gets)
        {
            pair.TakeSample(now);
            if (pair.First.IsIdle) _gets.TryRemove(key, out _);
        }

        foreach (var (key, item) in _sendBacks)
        {
            item.TakeSample(now);
            if (item.IsIdle) _sendBacks.TryRemove(key, out _);
        }
    }

    public ValueTask DisposeAsync() => _timer.DisposeAsync();

    /// <summary>VIEW_BROKER_STATS_DATA (315): a counter's last minute, hour and day.</summary>
    public RemotingCommand View(RemotingCommand request, ViewBrokerStatsDataRequestHeader header)
    {
        return Find(header.StatsName, header.StatsKey) is { } data
            ? request.CreateResponse(ResponseCode.Success, body: data.Encode())
            : request.CreateResponse(ResponseCode.SystemError, $"The stats <{header.StatsName}> <{header.StatsKey}> not exist");
    }

    /// <summary>A topic holds no @, a group may.</summary>
    private static (string Topic, string Group) TopicAndGroup(string key)
    {
        var at = key.IndexOf('@');
        return at < 0 ? (key, "") : (key[..at], key[(at + 1)..]);
    }

    private sealed class Pair(long nowMs)
    {
        public StatsItem First { get; } = new(nowMs);

        public StatsItem Second { get; } = new(nowMs);

        public void Add(long first, long second)
        {
            First.Add(first);
            Second.Add(second);
        }

        public void TakeSample(long nowMs)
        {
            First.TakeSample(nowMs);
            Second.TakeSample(nowMs);
        }
    }
}
