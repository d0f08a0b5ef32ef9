using System.Collections.Concurrent;
using System.Globalization;
using System.Text;
using RocketAspire.Broker.Settings;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Config;
using RocketAspire.Protocol.Remoting;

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

    /// <summary>UPDATE_COLD_DATA_FLOW_CTR_CONFIG (2001): limits for single groups, a line each: group=bytes.</summary>
    public RemotingCommand Update(RemotingCommand request)
    {
        foreach (var line in PropertiesFile.Parse(Encoding.UTF8.GetString(request.Body.Span)).Lines)
        {
            if (!long.TryParse(line.Value, NumberStyles.None, CultureInfo.InvariantCulture, out var threshold))
                return request.CreateResponse(ResponseCode.SystemError, $"{line.Key}: {line.Value} is no number of bytes");

            _groups[line.Key] = threshold;
        }

        return request.CreateResponse(ResponseCode.Success);
    }

    /// <summary>
    /// REMOVE_COLD_DATA_FLOW_CTR_CONFIG (2002): removes the limit of the group named in the body, so that the default applies.
    /// </summary>
    public RemotingCommand Remove(RemotingCommand request)
    {
        _groups.TryRemove(Encoding.UTF8.GetString(request.Body.Span), out _);
        return request.CreateResponse(ResponseCode.Success);
    }

    public byte[] ToJson()
    {
        var json = FastJsonWriter.StartBody();
        json.Property("cgColdReadThreshold", Setting("cgColdReadThreshold", GroupThreshold));
        json.StartObject("configTable");
        foreach (var (group, threshold) in _groups.ToArray().OrderBy(static pair => pair.Key, StringComparer.Ordinal))
            json.Property(group, threshold);
        json.EndObject();
        json.Property("globalAcc", 0);
        json.Property("globalColdReadThreshold", Setting("globalColdReadThreshold", GlobalThreshold));
        json.StartObject("runtimeTable");
        json.EndObject();
        return json.EndBody();
    }

    private long Setting(string key, long otherwise) =>
        long.TryParse(liveOptions.Current.File.Get(key), NumberStyles.None, CultureInfo.InvariantCulture, out var value)
            ? value
            : otherwise;
}
