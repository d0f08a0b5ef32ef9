using System.Net;
using System.Text.RegularExpressions;
using Microsoft.Extensions.Logging.Abstractions;
using RocketAspire.Console.Cluster;
using RocketAspire.Console.Settings;
using RocketAspire.Protocol.Bodies;
using RocketAspire.TestSupport;
using RocketAspire.TestSupport.Consoles;

namespace RocketAspire.Console.Tests;

/// <summary>Several clusters in one console.</summary>
public sealed partial class ClustersTests
{
    private static CancellationToken Ct => TestContext.Current.CancellationToken;

    [Fact]
    [Trait("Run", "Long")]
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
        await using var console = await ConsoleProcess.StartAsync(first.NameServers, "--settings", folder["settings.json"], "--poll", "0.5");
        using var visitor = new Visitor(console.Url);

        await Eventually.TrueAsync("the topics of both clusters", async () =>
            (await visitor.TextAsync("/topics")).Contains("first-topic", StringComparison.Ordinal)
            && (await visitor.TextAsync("/clusters/second/topics")).Contains("second-topic", StringComparison.Ordinal)
        );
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

    [Fact]
    [Trait("Run", "Long")]
    public async Task One_login_is_for_all_clusters_and_leads_back_to_the_chosen_one()
    {
        using var folder = new TemporaryFolder();
        await File.WriteAllTextAsync(folder["settings.json"], """{"clusters":[{"name":"other","namesrv":"127.0.0.1:2"}]}""", Ct);
        await using var console = await ConsoleProcess.StartAsync(
            "127.0.0.1:1",
            "--auth",
            await ConsoleUsers.FileAsync(folder),
            "--settings",
            folder["settings.json"]
        );
        using var reader = new Visitor(console.Url);

        var refused = await reader.GetAsync("/clusters/other/topics?x=1");
        Assert.Equal("/login?returnUrl=%2Fclusters%2Fother%2Ftopics%3Fx%3D1", refused.Headers.Location?.OriginalString);
        var signedIn = await reader.SignInAsync("bob", ConsoleUsers.Password, "/clusters/other/topics?x=1");
        Assert.Equal("/clusters/other/topics?x=1", signedIn.Headers.Location?.OriginalString);
        Assert.Equal(HttpStatusCode.OK, (await reader.GetAsync("/clusters/other/topics")).StatusCode);
        Assert.Equal(HttpStatusCode.OK, (await reader.GetAsync("/topics")).StatusCode);
        Assert.DoesNotContain("Add cluster", await reader.TextAsync("/clusters"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Clusters_come_and_go_with_the_settings_while_others_keep_their_state()
    {
        await using var settings = SettingsStore.Open(null, TimeProvider.System, NullLogger.Instance);
        var options = new ConsoleOptions { NameServers = ["127.0.0.1:1"], HasNameServers = false };
        var list = new ClusterList(options, settings, TimeProvider.System, NullLoggerFactory.Instance);
        await list.StartAsync(Ct);
        Assert.Equal(["default"], list.All.Select(static one => one.Name));

        settings.Change(now => list.Add(now, new ClusterSettings { Name = "prod", Namesrv = "127.0.0.1:2" }));
        var (first, prod) = (list.First, list.Find("prod")!);
        Assert.Equal(["default", "prod"], list.All.Select(static one => one.Name));
        Assert.Equal(["127.0.0.1:1", "127.0.0.1:2"], first.Gateway.NameServers.Concat(prod.Gateway.NameServers));

        settings.Change(now => now with { Clusters = [now.Clusters[0], now.Clusters[1] with { Tls = true }] });
        Assert.Same(first, list.First);
        Assert.NotSame(prod, list.Find("prod"));
        await Eventually.TrueAsync("an open page of the former cluster tells its end", () => prod.Poller.Current.Problem is ClusterRemovedException);

        settings.Change(now => now with { Clusters = [now.Clusters[1]] });
        Assert.Equal("prod", list.First.Name);
        await list.StopAsync(Ct);
    }

    /// <summary>An address that begins with a slash leads to the first cluster.</summary>
    [Fact]
    public void No_link_of_a_page_leaves_the_chosen_cluster()
    {
        var folder = Path.Combine(ConsoleProcess.Sources, "Components");
        var links = Directory.EnumerateFiles(folder, "*.*", SearchOption.AllDirectories)
            .Where(static file => Path.GetFileName(file) is not ("App.razor" or "Login.razor"))
            .SelectMany(static file =>
                File.ReadLines(file)
                    .Where(static line => !line.StartsWith("@page", StringComparison.Ordinal) && Absolute().IsMatch(line))
                    .Select(line => $"{Path.GetFileName(file)}: {line.Trim()}")
            );

        Assert.Equal([], links);
    }

    private static async Task<EmbeddedCluster> WithTopicAsync(string topic)
    {
        var cluster = await EmbeddedCluster.StartAsync();
        await cluster.Admin.Topics.CreateOrUpdateAsync(new TopicConfig { TopicName = topic }, cancellationToken: Ct);
        return cluster;
    }

    [GeneratedRegex("""["(]/[a-z?"]""")]
    private static partial Regex Absolute();
}
