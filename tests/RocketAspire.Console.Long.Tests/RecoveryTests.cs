using System.Net;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Playwright;
using RocketAspire.NameServer;
using RocketAspire.TestSupport;
using RocketAspire.TestSupport.Consoles;

namespace RocketAspire.Console.Long.Tests;

/// <summary>Pages that stay open while the cluster or the console stops and restarts.</summary>
public sealed class RecoveryTests
{
    [Fact]
    public async Task A_page_tells_that_the_cluster_is_gone_and_comes_back_by_itself()
    {
        var port = FreePorts.Next();
        await using var console = await ConsoleProcess.StartAsync($"127.0.0.1:{port}", "--poll", "0.5");
        await using var browser = await BrowserSession.StartAsync(console);
        var page = await browser.NewPageAsync();
        await BrowserSession.OpenAsync(page, "/ops");
        var banner = page.Locator(".banner");
        for (var round = 0; round < 2; round++)
        {
            await Assertions.Expect(banner).ToContainTextAsync("The cluster can't be reached");
            await Assertions.Expect(banner).ToContainTextAsync($"127.0.0.1:{port}");
            await using (await StartAsync(port))
                await Assertions.Expect(banner).ToContainTextAsync("no broker is registered");
        }

        Assert.Empty(browser.Errors);
    }

    private static Task<EmbeddedNameServer> StartAsync(int port) =>
        EmbeddedNameServer.StartAsync(
            new() { Listen = [new IPEndPoint(IPAddress.Loopback, port)] },
            NullLoggerFactory.Instance,
            TimeProvider.System,
            Ct
        );
}
