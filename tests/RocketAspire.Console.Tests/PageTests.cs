using System.Net;
using System.Net.Sockets;
using RocketAspire.Protocol.Messages;
using RocketAspire.TestSupport.Consoles;

namespace RocketAspire.Console.Tests;

/// <summary>The HTML that the console sends first, before scripts run.</summary>
[Collection<OnSharedConsole>]
public sealed class PageTests(SharedConsole shared)
{
    private SampleData Data => shared.Data;

    private string MessagePage => $"/messages?topic={SampleData.Topic}&id={Data.MessageId}";

    [Fact]
    public async Task No_page_tells_a_secret()
    {
        var settings = $"/clusters/guarded/?node={shared.Guarded.Address()}&tab=settings";
        string[] pages =
        [
            await shared.ShowsAsync("/clusters/guarded/", "data-health=\"Up\""),
            await shared.ShowsAsync("/clusters/guarded/acl", "plain-user"),
            await shared.ShowsAsync("/clusters/guarded/ops", "cluster-owner"),
            await shared.ShowsAsync(settings, "metricsGrpcExporterHeader"),
            await shared.ShowsAsync("/clusters", "guarded"),
            await shared.ShowsAsync("/alerts", "http://127.0.0.1:1/"),
        ];

        Assert.All(pages, static page => Assert.DoesNotContain(SharedConsole.Secret, page, StringComparison.Ordinal));
        Assert.DoesNotContain("ExporterHeader", await shared.ShowsAsync(settings + "&search=sesame", "Settings"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Scripts_in_messages_are_shown_and_never_run()
    {
        await shared.ShowsAsync(MessagePage, "alert(7)");
        var script = Uri.EscapeDataString("<script>alert(1)<");

        foreach (var path in (string[])[MessagePage, "/topics/" + script, "/messages/trace?id=" + script])
        {
            var page = await (await shared.Admin.GetAsync(path)).Content.ReadAsStringAsync(Ct);
            Assert.DoesNotContain("<script>alert", page, StringComparison.Ordinal);
            Assert.DoesNotContain("<b>eu</b>", page, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task An_unknown_download_is_refused_and_a_body_is_never_a_page()
    {
        Assert.Equal(HttpStatusCode.Gone, (await shared.Admin.GetAsync("/messages/export/0123")).StatusCode);
        await shared.ShowsAsync("/messages/body?id=" + Data.OffsetMessageId, "<script>");
        using var body = await shared.Admin.GetAsync("/messages/body?id=" + Data.OffsetMessageId);
        Assert.Equal("attachment", body.Content.Headers.ContentDisposition?.DispositionType);
        Assert.Equal("application/octet-stream", body.Content.Headers.ContentType?.MediaType);
    }

    [Fact]
    public async Task An_id_leads_the_console_to_no_address_outside_the_cluster()
    {
        using var outside = new TcpListener(IPAddress.Loopback, 0);
        outside.Start();

        using var answer = await shared.Admin.GetAsync("/messages/body?id=" + MessageId.Create((IPEndPoint)outside.LocalEndpoint, 0));

        Assert.Equal(HttpStatusCode.NotFound, answer.StatusCode);
        Assert.False(outside.Pending());
    }

    [Fact]
    public async Task Requests_of_other_sites_are_refused()
    {
        Assert.Equal(HttpStatusCode.BadRequest, (await shared.Admin.GetAsync("/", ("Host", "evil.example"))).StatusCode);
        var answer = await shared.Admin.GetAsync("/ops");
        Assert.Contains("default-src 'self'", answer.Headers.GetValues("Content-Security-Policy").First(), StringComparison.Ordinal);
        var page = await answer.Content.ReadAsStringAsync(Ct);
        Assert.DoesNotContain("googleapis", page, StringComparison.Ordinal);
        Assert.DoesNotContain("https://", page, StringComparison.Ordinal);
    }
}
