using System.Net;
using RocketAspire.Client;
using RocketAspire.TestSupport;
using RocketAspire.TestSupport.Consoles;

namespace RocketAspire.Console.Long.Tests;

/// <summary>Several clusters in one console.</summary>
public sealed class ClusterAddressTests
{
    [Fact]
    public async Task An_address_names_its_cluster_and_without_a_name_it_is_the_first()
    {
        using var folder = new TemporaryFolder();
        await using var first = await WithTopicAsync("first-topic");
        await using var second = await WithTopicAsync("second-topic");
        await File.WriteAllTextAsync(
            folder["settings.json"],
            $$"""{"clusters":[{"name":"second","namesrv":"{{second.NameServers}}"},{"name":"down","namesrv":"127.0.0.1:1"}]}""",
            Ct
        );
        await using var console = await ConsoleProcess.StartAsync(
            first.NameServers, "--settings", folder["settings.json"], "--poll", "0.5");
        using var visitor = new Visitor(console.Url);

        await console.ShowsAsync("/topics", "first-topic");
        await console.ShowsAsync("/clusters/second/topics", "second-topic");
        Assert.DoesNotContain("second-topic", await visitor.TextAsync("/topics"), StringComparison.Ordinal);
        Assert.DoesNotContain("first-topic", await visitor.TextAsync("/clusters/second/topics"), StringComparison.Ordinal);
        Assert.Contains("<base href=\"/clusters/second/\"", await visitor.TextAsync("/clusters/second/topics"), StringComparison.Ordinal);
        Assert.Contains("first-topic", await visitor.TextAsync("/clusters/default/topics"), StringComparison.Ordinal);

        var redirect = await visitor.GetAsync("/clusters/second?node=x");
        Assert.Equal((HttpStatusCode.Found, "/clusters/second/?node=x"), (redirect.StatusCode, redirect.Headers.Location?.OriginalString));
        Assert.Equal(HttpStatusCode.NotFound, (await visitor.GetAsync("/clusters/nowhere/topics")).StatusCode);
        Assert.Equal(HttpStatusCode.NotFound, (await visitor.GetAsync("/clusters/second/nowhere")).StatusCode);
        Assert.Equal(HttpStatusCode.OK, (await visitor.GetAsync("/clusters/second/favicon.svg")).StatusCode);

        foreach (var page in (string[])["/", "/clusters", "/clusters/down/"])
        {
            var text = await visitor.TextAsync(page);
            Assert.All((string[])["default", "second", "down"], name => Assert.Contains($">{name}<", text, StringComparison.Ordinal));
            Assert.Contains("no answer", text, StringComparison.Ordinal);
        }

        var metrics = await console.Http.GetStringAsync("/metrics", Ct);
        Assert.Contains("cluster_up{cluster=\"second\"} 1", metrics, StringComparison.Ordinal);
        Assert.Contains("cluster_up{cluster=\"down\"} 0", metrics, StringComparison.Ordinal);
    }

    private static async Task<EmbeddedCluster> WithTopicAsync(string topic)
    {
        var cluster = await EmbeddedCluster.StartAsync();
        await cluster.Admin.Topics.CreateOrUpdateAsync(new TopicConfig { TopicName = topic }, cancellationToken: Ct);
        return cluster;
    }
}
