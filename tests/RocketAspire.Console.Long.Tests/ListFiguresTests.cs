using System.Net;
using System.Text.RegularExpressions;
using RocketAspire.Client;
using RocketAspire.Console.Metrics;
using RocketAspire.TestSupport;
using RocketAspire.TestSupport.Consoles;

namespace RocketAspire.Console.Long.Tests;

/// <summary>The lists of groups and topics show their state, and show what is unknown as unknown.</summary>
public sealed partial class ListFiguresTests
{
    private const string Shipping = "{cluster=\"default\",group=\"shipping\",topic=\"orders\"}";

    [Fact]
    public async Task Groups_in_trouble_come_first_with_their_reasons_and_topics_show_their_figures()
    {
        await using var data = await MessagesData.StartAsync();
        await TroubleData.AddToAsync(data);
        await using var console = await ConsoleProcess.StartAsync(data.Cluster.NameServers, "--poll", "0.5");

        var page = await ShowsAsync(
            console,
            "/consumers",
            "reports orders stopped the group has never run, and its topics have messages: orders 16 ",
            "shipping orders stopped no client of the group is connected 16 ",
            "helpdesk Lite chats stopped no client of the group is connected 3 ",
            @"billing orders failing messages have become dead letters in the last ten minutes 0 0 \S+ 1 16 ",
            "audit orders OK the group has consumed all messages 0 0 ",
            "archive idle ");
        string[] order = ["reports", "shipping", "helpdesk", "billing", "audit", "archive"];
        Assert.Equal(order, order.OrderBy(name => page.IndexOf($" {name} ", StringComparison.Ordinal)));
        await ShowsAsync(console, "/topics", "orders 16 0 4 32 8 ", "chats Lite 3 0 1 3 8 ", "jobs Priorities 0 – 3 3 0 0 0 8 ");
        await ShowsAsync(console, "/consumers/helpdesk", "session-0 2 session-1 1 ");
        await ShowsAsync(console, "/topics/chats", @" \d lite topics ");
        await ShowsAsync(console, "/messages?topic=jobs", "job-2 repair Priority 2 ");
    }

    [Fact]
    public async Task On_5_5_a_Lite_group_shows_the_backlog_of_its_Lite_topics()
    {
        await using var cluster = await EmbeddedCluster.StartWithAsync("behaveLike=5.5\nenableLmq=true\nenableMultiDispatch=true");
        await cluster.TopicAsync(topic: "chats", type: "LITE");
        await cluster.Admin.Groups.CreateOrUpdateAsync(
            new() { GroupName = "helpdesk", Attributes = new() { ["+lite.bind.topic"] = "chats" } }, cancellationToken: Ct);
        await using var producer = await RocketMQProducer.StartAsync(cluster.Producer(), Ct);
        await using var receiver = await RocketMQReceiver.StartAsync(
            new() { NameServers = cluster.NameServers, Group = "helpdesk", LiteParent = "chats", LiteTopics = ["session-0"] }, Ct);
        for (var i = 0; i < 3; i++) await producer.SendAsync(new("chats", "x"u8.ToArray()) { LiteTopic = "session-0" }, Ct);
        await receiver.CompleteAsync(Assert.Single(await receiver.ReceiveAsync(1, Eventually.Limit, Ct)), Ct);

        await using var console = await ConsoleProcess.StartAsync(cluster.NameServers, "--poll", "0.5");

        await ShowsAsync(console, MetricsEndpoint.Path, "backlog_messages{cluster=\"default\",group=\"helpdesk\",topic=\"chats\"} 2 ");
        Assert.Contains("broker-a * 2 ", await ShowsAsync(console, "/consumers/helpdesk", "session-0 2 "), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Without_a_master_no_page_and_no_metric_shows_a_lower_backlog_as_the_whole()
    {
        await using var data = await MessagesData.StartAsync();
        await TroubleData.AddToAsync(data);
        await using var console = await ConsoleProcess.StartAsync(data.Cluster.NameServers, "--poll", "0.5");
        await ShowsAsync(console, MetricsEndpoint.Path, $"backlog_messages{Shipping} 16 ", "cluster_healthy{cluster=\"default\"} 1");

        await data.Cluster.Admin.Brokers.SetWritableAsync("broker-a", false, Ct);
        await ShowsAsync(console, "/topics", "orders writes stopped: broker-a ");
        await ShowsAsync(console, "/clusters", @"default \S+ writes stopped ");

        await data.Cluster.StopBrokerAsync("broker-b");
        await ShowsAsync(console, "/consumers", @"shipping .*? connected ≥ \d+ ",
            @"audit orders not known the figures lack .*? broker-b \? ");
        await ShowsAsync(console, "/consumers", @"have messages: orders ≥ \d+ ", "neither read nor written: broker-b");
        await ShowsAsync(console, "/topics", @"orders .*? ≥ \d+ ");
        var metrics = await ShowsAsync(console, MetricsEndpoint.Path, "cluster_healthy{cluster=\"default\"} 0", "broker=\"broker-b\"} 0");
        Assert.DoesNotContain(Shipping, metrics, StringComparison.Ordinal);

        await data.Cluster.StopBrokerAsync("broker-a");
        await ShowsAsync(console, "/", "Overview no master ", @"\? messages in backlog");
        await ShowsAsync(console, "/clusters", @"no master 1 / 1 0 / 2 \? \? \? ");
    }

    [Fact]
    public async Task Among_a_thousand_groups_and_topics_the_largest_backlog_comes_first()
    {
        await using var cluster = await LargeClusterStub.StartAsync(1000);
        cluster.ReadQueues = 2;
        await using var console = await ConsoleProcess.StartAsync(cluster.NameServer, "--poll", "0.5");

        await ShowsAsync(console, "/consumers", "Dead letters group999 topic999 stopped no client of the group is connected 4,000 ");
        await ShowsAsync(console, "/topics", "Brokers topic999 4,000 ");
        await ShowsAsync(console, "/dashboard", "group999 · [^·]*? Only the highest are shown: 8 Behind");
    }

    /// <summary>Waits until the text of a page, with single spaces for its tags, matches all patterns.</summary>
    private static async Task<string> ShowsAsync(ConsoleProcess console, string path, params string[] patterns)
    {
        var text = "";
        try
        {
            await Eventually.TrueAsync($"{path} shows all", async () =>
            {
                text = WebUtility.HtmlDecode(Tags().Replace(await console.Http.GetStringAsync(path, Ct), " "));
                return patterns.All(pattern => Regex.IsMatch(text, pattern));
            });
        }
        finally
        {
            if (patterns.FirstOrDefault(pattern => !Regex.IsMatch(text, pattern)) is { } missing)
                TestContext.Current.TestOutputHelper?.WriteLine($"{missing} is not in {text}");
        }

        return text;
    }

    [GeneratedRegex(@"(<style.*?</style>|<[^>]*>|\s)+", RegexOptions.Singleline)]
    private static partial Regex Tags();
}
