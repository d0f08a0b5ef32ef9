using RocketAspire.Protocol.Bodies;

namespace RocketAspire.Client;

/// <summary>A counter over a span of time: its sum, that a second, and that a call.</summary>
public readonly record struct BrokerStatsItem(long Sum, double Tps, double AvgPt);

/// <summary>Answer to VIEW_BROKER_STATS_DATA (315).</summary>
/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-4.9.8/common/src/main/java/org/apache/rocketmq/common/protocol/body/BrokerStatsData.java
/// </remarks>
public sealed record BrokerStatsData(BrokerStatsItem Minute, BrokerStatsItem Hour, BrokerStatsItem Day)
{
    internal byte[] Encode()
    {
        var json = FastJsonWriter.StartBody();
        Write(json, "statsDay", Day);
        Write(json, "statsHour", Hour);
        Write(json, "statsMinute", Minute);
        return json.EndBody();
    }

    internal static BrokerStatsData Decode(ReadOnlySpan<byte> body)
    {
        var json = FastJson.Parse(body);
        return new(Read(json["statsMinute"]), Read(json["statsHour"]), Read(json["statsDay"]));
    }

    private static void Write(FastJsonWriter json, string name, BrokerStatsItem item)
    {
        json.StartObject(name);
        json.Property("avgpt", item.AvgPt);
        json.Property("sum", item.Sum);
        json.Property("tps", item.Tps);
        json.EndObject();
    }

    private static BrokerStatsItem Read(FastJsonElement json) =>
        new(json["sum"].AsInt64(), json["tps"].AsDouble(), json["avgpt"].AsDouble());
}
