using System.Text.RegularExpressions;
using RocketAspire.Hosting;
using YamlDotNet.Serialization;

namespace RocketAspire.Publishing.Tests;

/// <summary>The published rules of Prometheus, checked against what Apache RocketMQ 5.3.3 has served.</summary>
public sealed partial class AlertRulesTests : FolderCase
{
    [Fact]
    public void Each_metric_and_label_is_one_that_Apache_serves()
    {
        var served = File.ReadAllLines(Path.Combine(AppContext.BaseDirectory, "metrics-5.3.3.txt"));
        var selectors = Expressions(Publish("compose")).SelectMany(static one => Selector().Matches(one)).ToList();
        Assert.NotEmpty(selectors);
        foreach (var selector in selectors)
        {
            var series = Assert.Single(served, line => Regex.IsMatch(line, $"^{selector.Groups["name"].Value}{{"));
            Assert.All(Label().Matches(selector.Groups["labels"].Value), label => Assert.Matches($"[{{,]{label.Value}=", series));
        }
    }

    [Theory]
    [MemberData(nameof(Targets))]
    public void RocketMQ_4_gets_only_rules_that_need_none_of_its_metrics(string target)
    {
        var text = Publish(target + " --image-tag 4.9.8");
        Assert.DoesNotContain(Expressions(text), static one => one.Contains("rocketmq_", StringComparison.Ordinal));
        Assert.Contains("RocketMQ before 5.1 has none", text, StringComparison.Ordinal);
        Assert.Contains("RocketMQDiskFilling", text, StringComparison.Ordinal);
    }

    [Fact]
    public void A_proxy_without_metrics_is_not_reported_as_lost() => Assert.DoesNotContain(
        Expressions(Publish("compose --image-tag 5.0.0")), static one => one.Contains("rocketmq_", StringComparison.Ordinal));

    private static IEnumerable<string> Expressions(string text) =>
        new DeserializerBuilder().Build().Deserialize<Dictionary<string, List<Dictionary<string, object>>>>(text)["groups"]
            .SelectMany(static group => (List<object>)group["rules"])
            .Select(static rule => (string)((Dictionary<object, object>)rule)["expr"]);

    [GeneratedRegex("""(?<name>rocketmq_\w+)\{(?<labels>[^}]*)|__name__=~"(?<name>rocketmq_[^"]+)"(?<labels>[^}]*)""")]
    private static partial Regex Selector();

    [GeneratedRegex(@"\w+(?==)")]
    private static partial Regex Label();

    private string Publish(string target)
    {
        PublishAs(target + " --topology 2m-2s-sync", static cluster => cluster.WithBrokerSetting("brokerClusterName", "shop"));
        return File.ReadAllText(Folder["out/alerts.yml"]);
    }
}
