using System.Collections.Concurrent;
using System.Globalization;
using RocketAspire.Broker.Settings;
using RocketAspire.Protocol.Bodies;

namespace RocketAspire.Broker.Pulling;

/// <summary>
/// The limits on how much cold data single groups may read. They are stored and reported as in Apache's broker, where they also have no
/// effect unless coldDataFlowControlEnable is set.
/// </summary>
/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-5.3.3/broker/src/main/java/org/apache/rocketmq/broker/coldctr/ColdDataCgCtrService.java
/// </remarks>
internal sealed class ColdReadLimits(LiveOptions liveOptions)
{
    private const long GroupThreshold = 3 * 1024 * 1024;
    private const long GlobalThreshold = 100 * 1024 * 1024;

    private readonly ConcurrentDictionary<string, long> _groups = new(StringComparer.Ordinal);

    public void Set(string group, long threshold) => _groups[group] = threshold;

    public void Remove(string group) => _groups.TryRemove(group, out _);

    public byte[] ToJson()
    {
        var json = new FastJsonWriter();
        json.StartObject();
        json.Property("cgColdReadThreshold", Setting("cgColdReadThreshold", GroupThreshold));
        json.StartObject("configTable");
        foreach (var (group, threshold) in _groups.ToArray().OrderBy(static pair => pair.Key, StringComparer.Ordinal))
            json.Property(group, threshold);
        json.EndObject();
        json.Property("globalAcc", 0);
        json.Property("globalColdReadThreshold", Setting("globalColdReadThreshold", GlobalThreshold));
        json.StartObject("runtimeTable");
        json.EndObject();
        json.EndObject();
        return json.ToArray();
    }

    private long Setting(string key, long otherwise) =>
        long.TryParse(liveOptions.Current.File.Get(key), NumberStyles.None, CultureInfo.InvariantCulture, out var value)
            ? value
            : otherwise;
}
