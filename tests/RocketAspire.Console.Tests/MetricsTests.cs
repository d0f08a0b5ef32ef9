using RocketAspire.Console.Metrics;

namespace RocketAspire.Console.Tests;

/// <summary>The metrics for Prometheus.</summary>
public sealed class MetricsTests
{
    [Fact]
    public void Labels_are_escaped()
    {
        var text = new MetricsText();
        text.Metric("a", "A value.").Add(0.5, ("name", "a\"b\\c\nd"));

        Assert.Equal("# HELP a A value.\n# TYPE a gauge\na{name=\"a\\\"b\\\\c\\nd\"} 0.5\n", text.ToString());
    }
}
