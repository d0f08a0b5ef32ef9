using System.Text;
using RocketAspire.Client;
using RocketAspire.Client.Messages;
using RocketAspire.Console.Cluster;
using RocketAspire.Operations;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Console.Messages;

/// <param name="MaxBodyBytes">The lowest limit of the topic's brokers.</param>
/// <param name="Delays">The delays by level; empty when the topic's brokers have different settings.</param>
/// <param name="Queues">The writable queues in the order that sharding keys refer to.</param>
public sealed record SendLimits(int MaxBodyBytes, IReadOnlyList<TimeSpan?> Delays, IReadOnlyList<Client.MessageQueue> Queues)
{
    public const int DefaultMaxBodyBytes = 4 * 1024 * 1024;

    public static SendLimits Default { get; } = new(DefaultMaxBodyBytes, WaitingQueues.Levels(null), []);

    public static async Task<SendLimits> ReadAsync(ClusterGateway gateway, string topic, CancellationToken cancellationToken = default)
    {
        var route = await gateway.Admin.GetRouteAsync(topic, cancellationToken).ConfigureAwait(false);
        if (route is null) return Default;
        var masters = route.BrokerDatas.Select(static broker => broker.MasterAddress).OfType<string>();
        var settings = await Task.WhenAll(masters.Select(address => gateway.Admin.Brokers.GetConfigAsync(address, cancellationToken)))
            .ConfigureAwait(false);
        var most = settings.Select(MaxBodyBytesOf).DefaultIfEmpty(DefaultMaxBodyBytes).Min();
        var tables = settings
            .Select(static broker => broker.GetValueOrDefault("messageDelayLevel"))
            .Distinct(StringComparer.Ordinal)
            .ToList();
        return new(most, tables.Count == 1 ? WaitingQueues.Levels(tables[0]) : [], MessageOps.WritableQueues(topic, route));

        static int MaxBodyBytesOf(IReadOnlyDictionary<string, string> broker) =>
            WaitingQueues.Number(broker.GetValueOrDefault("maxMessageSize")) is <= int.MaxValue and var size
                ? (int)size
                : DefaultMaxBodyBytes;
    }

    /// <summary>Reads properties from lines of <c>name=value</c>.</summary>
    /// <exception cref="ArgumentException">A line has no value, names a property of RocketMQ, or the properties are too large.</exception>
    public static IReadOnlyDictionary<string, string> ReadProperties(string? text, Func<string, string> translate)
    {
        var properties = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var line in (text ?? "").Split('\n', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries))
        {
            var parts = line.Split('=', 2, StringSplitOptions.TrimEntries);
            if (parts.Length != 2 || parts[0].Length == 0)
                throw new ArgumentException($"'{line}': {translate("write each property as name=value")}");
            if (SystemProperties.Contains(parts[0]) && parts[0] != ClientTelemetry.TraceParent)
                throw new ArgumentException($"'{parts[0]}': {translate("RocketMQ sets this property itself; use the matching input field")}");
            properties[parts[0]] = parts[1];
        }

        var bytes = properties.Sum(static pair => Encoding.UTF8.GetByteCount(pair.Key) + Encoding.UTF8.GetByteCount(pair.Value) + 2);
        return bytes <= MessageRecordCodec.MaxPropertiesBytes
            ? properties
            : throw new ArgumentException(
                $"{translate("The properties are larger than a message allows:")} {bytes} > {MessageRecordCodec.MaxPropertiesBytes}"
            );
    }
}
