using System.Globalization;
using System.Text;

namespace RocketAspire.Console.Metrics;

/// <summary>Writes metrics in Prometheus' text format 0.0.4.</summary>
/// <remarks>
/// The format has three kinds of lines, and each answer describes only the last poll. A metrics library would keep the series of deleted
/// groups and topics until the console restarts.
/// </remarks>
public sealed class MetricsText
{
    public const string ContentType = "text/plain; version=0.0.4; charset=utf-8";

    private readonly StringBuilder _text = new();
    private string _metric = "";

    /// <summary>Begins a metric. All its values follow before the next metric begins, as the format demands.</summary>
    /// <param name="name">The name; it ends in <c>_total</c> for a counter.</param>
    public MetricsText Metric(string name, string help)
    {
        _metric = name;
        var type = name.EndsWith("_total", StringComparison.Ordinal) ? "counter" : "gauge";
        _text.Append("# HELP ").Append(name).Append(' ').Append(help).Append('\n');
        _text.Append("# TYPE ").Append(name).Append(' ').Append(type).Append('\n');
        return this;
    }

    public void Add(double value, params ReadOnlySpan<(string Name, string Value)> labels)
    {
        _text.Append(_metric);
        for (var i = 0; i < labels.Length; i++)
        {
            var escaped = labels[i].Value.Replace(@"\", @"\\").Replace("\"", "\\\"").Replace("\n", "\\n");
            _text.Append(i == 0 ? '{' : ',').Append(labels[i].Name).Append("=\"").Append(escaped).Append('"');
        }

        if (labels.Length > 0) _text.Append('}');
        _text.Append(' ').Append(value.ToString("R", CultureInfo.InvariantCulture)).Append('\n');
    }

    public override string ToString() => _text.ToString();
}
