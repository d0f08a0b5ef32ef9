using Microsoft.Extensions.DependencyInjection;
using RocketAspire.TestSupport;

namespace RocketAspire.Hosting.Tests.Publishing;

public sealed class UnreadSettingsTests
{
    [Fact]
    public async Task Publishing_warns_once_of_each_key_that_no_cluster_reads_and_continues()
    {
        using var folder = new TemporaryFolder();
        Dictionary<string, string> advice = new()
        {
            ["rocketmqq:Topology"] = "rocketmqq: there is no such cluster; there is rocketmq",
            ["Authentication"] = "call WithAuthentication",
            ["rocketmq:Release"] = "call WithRelease",
            ["Password"] = "Password: there is no such setting",
            ["Hosts:0"] = "Hosts: is ignored",
        };
        List<string> lines = [];
        await Pipeline.RunAsync(folder.Path, "publish", [.. advice.Keys.Select(static key => $"--RocketMQ:{key}=hush")], builder =>
        {
            var cluster = builder.AddRocketMQ("rocketmq").Resource;
            builder.Eventing.Subscribe<BeforeStartEvent>(async (e, token) =>
            {
                // The first batch has all earlier lines, and this line ensures that there is one.
                cluster.Notices.Say("planned");
                var batch = await e.Services.GetRequiredService<ResourceLoggerService>().WatchAsync(cluster).FirstAsync(token);
                lines.AddRange(batch.Select(static line => line.Content));
            });
        });

        Assert.All(advice.Values, text => Assert.Single(lines, line => line.Contains(text, StringComparison.Ordinal)));
        Assert.DoesNotContain(lines, static line => line.Contains("hush", StringComparison.Ordinal));
        Assert.NotEmpty(Directory.GetFiles(folder["rocketmq"]));
    }
}
