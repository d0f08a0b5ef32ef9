using Microsoft.Playwright;
using RocketAspire.TestSupport;
using RocketAspire.TestSupport.Consoles;

namespace RocketAspire.Console.Long.Tests;

/// <summary>Pages before they are connected to the console.</summary>
public sealed class FirstMomentTests
{
    [Fact]
    public async Task Clicks_and_input_before_the_connection_are_repeated_after_it()
    {
        await using var data = await SampleData.StartAsync();
        await using var console = await ConsoleProcess.StartAsync(data.Cluster.NameServers);
        await using var browser = await BrowserSession.StartAsync(console);
        var page = await browser.NewPageAsync();
        var connect = new TaskCompletionSource();
        await page.RouteAsync("**/_blazor/negotiate*", async route =>
        {
            await connect.Task.WaitAsync(Eventually.LongestHold, CancellationToken.None);
            await route.ContinueAsync();
        });

        await page.GotoAsync("/topics");
        var find = page.Locator("main input").First;
        await find.PressSequentiallyAsync("ord");
        await page.GetByRole(AriaRole.Button, new() { Name = "Create topic" }).ClickAsync();
        await Assertions.Expect(page.Locator("[data-live='false']")).ToHaveCountAsync(1);
        await Assertions.Expect(page.Locator("#topic-name")).ToHaveCountAsync(0);
        connect.SetResult();

        await Assertions.Expect(page.Locator("#topic-name")).ToBeVisibleAsync();
        await Assertions.Expect(page.Locator("#topic-name")).ToHaveCountAsync(1);
        await Assertions.Expect(find).ToHaveValueAsync("ord");
        await Assertions.Expect(page.Locator("main tbody tr")).ToHaveCountAsync(1);
        await BrowserSession.EscapeDialogAsync(page);
        await Assertions.Expect(page.GetByRole(AriaRole.Button, new() { Name = "Create topic" })).ToBeFocusedAsync();
        Assert.Empty(browser.Errors);
    }

    [Fact]
    public async Task Colours_follow_the_system_until_the_user_chooses_others()
    {
        await using var console = await ConsoleProcess.StartAsync("127.0.0.1:1");
        var browser = await SharedBrowser.GetAsync();
        await using var context = await browser.NewContextAsync(
            new()
            {
                BaseURL = console.Url.ToString(),
                ColorScheme = ColorScheme.Dark,
                Locale = "en-GB",
            }
        );
        var page = await context.NewPageAsync();

        await page.GotoAsync("/");
        await Assertions.Expect(page.Locator("body")).ToHaveClassAsync("dark");
        await BrowserSession.WaitUntilConnectedAsync(page);
        await page.GetByRole(AriaRole.Button, new() { Name = "Light" }).ClickAsync();
        await Assertions.Expect(page.Locator("body")).ToHaveClassAsync("light");
        await BrowserSession.OpenAsync(page, "/topics");
        await Assertions.Expect(page.Locator("body")).ToHaveClassAsync("light");
    }
}
