using Microsoft.Playwright;
using RocketAspire.TestSupport.Consoles;

namespace RocketAspire.Console.Long.Tests;

/// <summary>The clients of a consumer group.</summary>
public sealed class ClientPageTests
{
    [Fact]
    public async Task The_running_info_of_a_client_is_shown_as_tables()
    {
        await using var data = await SampleData.StartAsync();
        await using var console = await ConsoleProcess.StartAsync(data.Cluster.NameServers);
        await using var browser = await BrowserSession.StartAsync(console);
        foreach (var (width, theme, language) in ((int, string, string)[])[(1280, "light", "en"), (390, "dark", "zh")])
        {
            var page = await browser.NewPageAsync(width, theme, language);
            await BrowserSession.OpenAsync(page, "/consumers/" + SampleData.Group);
            await page.GetByRole(AriaRole.Tab, new() { Name = language == "en" ? "Clients" : "客户端" }).ClickAsync();
            await page.GetByRole(AriaRole.Button, new() { Name = language == "en" ? "Details and stacks" : "详情和线程栈" }).First.ClickAsync();
            var details = page.Locator("#client-details");
            await Assertions.Expect(details).ToContainTextAsync(SampleData.Topic);
            await Assertions.Expect(details).ToContainTextAsync("broker-b");
            await Assertions.Expect(details).ToContainTextAsync(language == "en" ? "only Java clients do" : "Java");
            await BrowserSession.ScreenshotAsync(page, $"client-{width}-{theme}-{language}");
        }

        Assert.Empty(browser.Errors);
    }
}
