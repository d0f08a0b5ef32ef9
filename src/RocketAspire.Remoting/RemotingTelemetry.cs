using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using System.Diagnostics.Metrics;
using System.Reflection;
using System.Text.Json;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Remoting;

/// <summary>What a server measures of each request, under the name and labels of RocketMQ 5. Costs nothing without a listener.</summary>
/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-5.3.1/remoting/src/main/java/org/apache/rocketmq/remoting/metrics/RemotingMetricsConstant.java
/// </remarks>
internal static class RemotingTelemetry
{
    public const string MeterName = "RocketAspire.Remoting";

    private static readonly Meter Meter = new(MeterName);

    // Apache's bounds.
    private static readonly InstrumentAdvice<double> Bounds = new() { HistogramBucketBoundaries = [1, 3, 5, 7, 10, 100, 1000, 2000, 3000] };

    private static readonly Histogram<double> Latency =
        Meter.CreateHistogram("rocketmq_rpc_latency", "milliseconds", "From a request's arrival to its answer.", advice: Bounds);

    private static readonly Dictionary<int, string> RequestNames = NamesOf(typeof(RequestCode));
    private static readonly Dictionary<int, string> ResponseNames = NamesOf(typeof(ResponseCode));

    internal static bool IsEnabled => Latency.Enabled;

    /// <summary>As Apache writes a code's name: <c>send_message_v2</c>; the number of one that it doesn't know.</summary>
    public static string RequestName(int code) =>
        RequestNames.TryGetValue(code, out var name) ? name : code.ToString(System.Globalization.CultureInfo.InvariantCulture);

    internal static void Record(RemotingConnection connection, RemotingCommand request, RemotingCommand? answer, bool isLongPolling)
    {
        var tags = new TagList
        {
            { "protocol_type", "remoting" },
            { "is_long_polling", isLongPolling },
            { "request_code", RequestName(request.Code) },
            { "response_code", answer is null ? "" : ResponseNames.GetValueOrDefault(answer.Code, "unknown") },
            { "result", request.IsOneway ? "oneway" : "success" },
        };
        foreach (var label in connection.MetricLabels) tags.Add(label);
        Latency.Record(Stopwatch.GetElapsedTime(request.ReceivedAt).TotalMilliseconds, tags);
    }

    private static Dictionary<int, string> NamesOf([DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicFields)] Type codes)
    {
        var names = new Dictionary<int, string>();
        var fields = codes.GetFields(BindingFlags.Public | BindingFlags.Static);
        foreach (var field in fields.Where(static one => one.IsLiteral && one.FieldType == typeof(int)))
            names.TryAdd((int)field.GetRawConstantValue()!, JsonNamingPolicy.SnakeCaseLower.ConvertName(field.Name));
        return names;
    }
}
