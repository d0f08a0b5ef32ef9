using System.Text.RegularExpressions;
using Microsoft.Playwright;
using RocketAspire.TestSupport.Consoles;

namespace RocketAspire.Console.Long.Tests;

/// <summary>The user's choices are part of the page's address.</summary>
public sealed class AddressTests
{
    [Fact]
    public async Task Filters_and_tabs_survive_a_reload_and_the_way_back()
    {
        await using var data = await SampleData.StartAsync();
        await using var console = await ConsoleProcess.StartAsync(data.Cluster.NameServers);
        await using var browser = await BrowserSession.StartAsync(console);
        var page = browser.Page;
        await BrowserSession.OpenAsync(page, "/topics");
        var search = page.GetByPlaceholder("Search", new() { Exact = true });
        await search.PressSequentiallyAsync("or", new() { Delay = 15 });
        // Blazor focuses the heading one round trip after the page appears, when the user may already be typing.
        await page.EvaluateAsync("() => { const heading = document.querySelector('h1'); heading.tabIndex = -1; heading.focus(); }");
        await page.Keyboard.TypeAsync("ders", new() { Delay = 15 });
        await Assertions.Expect(page).ToHaveURLAsync(new Regex(@"/topics\?search=orders$"));
        await Assertions.Expect(search).ToHaveValueAsync("orders");
        await page.GetByText("Retry", new() { Exact = true }).ClickAsync();
        await Assertions.Expect(page).ToHaveURLAsync(new Regex(@"kinds=[A-Za-z.]*Retry"));

        await page.ReloadAsync();
        await BrowserSession.WaitUntilConnectedAsync(page);
        await Assertions.Expect(search).ToHaveValueAsync("orders");
        await page.GetByRole(AriaRole.Link, new() { Name = "orders", Exact = true }).ClickAsync();
        await page.GetByRole(AriaRole.Tab, new() { Name = "Route" }).ClickAsync();
        await Assertions.Expect(page).ToHaveURLAsync(new Regex(@"/topics/orders\?tab=route$"));
        await page.ReloadAsync();
        await BrowserSession.WaitUntilConnectedAsync(page);
        await Assertions.Expect(page.GetByRole(AriaRole.Tab, new() { Name = "Route" })).ToHaveAttributeAsync("aria-selected", "true");
        await Assertions.Expect(page.GetByText("Write queues", new() { Exact = true })).ToBeVisibleAsync();

        await page.GoBackAsync();
        await Assertions.Expect(search).ToHaveValueAsync("orders");
        // A link to the page without choices shows everything again.
        await page.GetByRole(AriaRole.Link, new() { Name = "Topics" }).First.ClickAsync();
        await Assertions.Expect(search).ToHaveValueAsync("");
        await Assertions.Expect(page.GetByRole(AriaRole.Link, new() { Name = "payments" })).ToBeVisibleAsync();
        Assert.Empty(browser.Errors);
    }

    [Fact]
    public async Task A_link_to_a_later_page_of_messages_shows_that_page()
    {
        await using var data = await SampleData.StartAsync();
        await using var console = await ConsoleProcess.StartAsync(data.Cluster.NameServers);
        await using var browser = await BrowserSession.StartAsync(console);
        var page = browser.Page;
        await BrowserSession.OpenAsync(page, "/messages?topic=orders");
        var first = page.Locator("main tbody tr").First;
        var next = page.Locator(".mud-pagination").GetByText("2", new() { Exact = true });
        await next.WaitForAsync();
        var onFirstPage = await first.InnerTextAsync();
        await next.ClickAsync();
        await Assertions.Expect(page).ToHaveURLAsync(new Regex(@"/messages\?topic=orders&page=2$"));
        // The address changes before the table does.
        await Assertions.Expect(first).Not.ToHaveTextAsync(onFirstPage, new() { UseInnerText = true });
        var shown = await first.InnerTextAsync();

        await page.ReloadAsync();
        await BrowserSession.WaitUntilConnectedAsync(page);

        await Assertions.Expect(first).ToHaveTextAsync(shown, new() { UseInnerText = true });
        Assert.Empty(browser.Errors);
    }
}
