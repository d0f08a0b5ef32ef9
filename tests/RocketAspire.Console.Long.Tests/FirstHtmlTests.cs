using System.Net;
using RocketAspire.TestSupport.Consoles;

namespace RocketAspire.Console.Long.Tests;

/// <summary>Data and language of the HTML that the console sends first, before scripts run.</summary>
public sealed class FirstHtmlTests(SharedConsole shared) : IClassFixture<SharedConsole>
{
    private SampleData Data => shared.Data;

    private string MessagePage => $"/messages?topic={SampleData.Topic}&id={Data.MessageId}";

    [Fact]
    public async Task Each_page_arrives_with_data_of_the_cluster()
    {
        await shared.ShowsAsync("/", "broker-a", "broker-b", Data.Cluster.Address(), "name server", "Topology");
        await shared.ShowsAsync("/cluster?node=" + Data.Cluster.Address(), "commitLogMaxOffset", "Stop writes to this group");
        await shared.ShowsAsync("/topics", SampleData.Topic, "ledger", "FIFO", "Dead letter", "Create topic");
        await shared.ShowsAsync("/topics/" + SampleData.Topic, SampleData.Topic, "broker-b", "Send a message", "Delete");
        await shared.ShowsAsync("/consumers", SampleData.Group, "audit");
        await shared.ShowsAsync("/consumers/" + SampleData.Group, SampleData.Topic, "Clustering|CLUSTERING");
        await shared.ShowsAsync("/producers", "shop");
        await shared.ShowsAsync("/acl", "Access control is off");
        await shared.ShowsAsync($"/messages?topic={SampleData.Topic}&key={SampleData.Key}", Data.MessageId, SampleData.Key);
        await shared.ShowsAsync(MessagePage, "火箭", "region", SampleData.Group, "Consumed|NotConsumed");
        await shared.ShowsAsync($"/messages?id={Data.OffsetMessageId}", "火箭");
        await shared.ShowsAsync($"/messages?topic={SampleData.Topic}", "order-39");
        await shared.ShowsAsync("/dashboard", "In, by broker", "class=\"line\"");
        await shared.ShowsAsync("/ops", Data.Cluster.NameServers, "Status check", "group has its master");
        await shared.ShowsAsync($"/topics/{Uri.EscapeDataString("%RETRY%" + SampleData.Group)}", "%RETRY%" + SampleData.Group);
        Assert.Equal(HttpStatusCode.NotFound, (await shared.Admin.GetAsync("/no-such-page")).StatusCode);
        await shared.ShowsAsync("/messages/trace?id=" + Data.MessageId, "traceTopicEnable=true", "EnableMessageTrace = true");
    }

    [Fact]
    public async Task Pages_use_the_language_of_the_browser_unless_a_cookie_holds_a_choice()
    {
        var (admin, chinese) = (shared.Admin, ("Accept-Language", "zh-CN,zh;q=0.9"));

        Assert.Contains("主题", await admin.TextAsync("/topics", chinese), StringComparison.Ordinal);
        Assert.Contains("Create topic", await admin.TextAsync("/topics", chinese, ("Cookie", "rocketaspire-lang=en")));
        var dark = await admin.TextAsync("/topics", ("Cookie", "rocketaspire-lang=zh; rocketaspire-theme=dark"));
        Assert.Contains("新建主题", dark, StringComparison.Ordinal);
        Assert.Contains("<body class=\"dark\">", dark, StringComparison.Ordinal);
    }
}
