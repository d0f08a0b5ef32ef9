using System.Collections.Concurrent;
using Microsoft.Playwright;

namespace RocketAspire.TestSupport.Consoles;

/// <summary>Pages of a console in Debian's Chromium. The session collects their errors for the test's assertions.</summary>
public sealed class BrowserSession : IAsyncDisposable
{
    private static readonly (int Width, string Theme, string Language)[] Looks = [(1280, "light", "en"), (390, "dark", "zh")];

    private readonly IBrowser _browser;
    private readonly Uri _url;
    private readonly ConcurrentQueue<IBrowserContext> _windows = [];

    private BrowserSession(IBrowser browser, Uri url) => (_browser, _url) = (browser, url);

    public List<string> Errors { get; } = [];

    public IPage Page { get; private set; } = null!;

    public static Task<BrowserSession> StartAsync(ConsoleProcess console) => StartAsync(console.Url);

    public static async Task<BrowserSession> StartAsync(Uri console)
    {
        var session = new BrowserSession(await SharedBrowser.GetAsync(), console);
        session.Page = await session.NewPageAsync();
        return session;
    }

    public static void SkipWithoutChromium() => SharedBrowser.SkipWithoutChromium();

    /// <summary>Creates a page with separate cookies.</summary>
    public async Task<IPage> NewPageAsync(int width = 1280, string theme = "light", string language = "en")
    {
        var context = await _browser.NewContextAsync(
            new()
            {
                ViewportSize = new() { Width = width, Height = 860 },
                BaseURL = _url.ToString(),
                ReducedMotion = ReducedMotion.Reduce,
                AcceptDownloads = true,
            }
        );
        _windows.Enqueue(context);
        context.SetDefaultTimeout(120_000);
        await context.AddCookiesAsync([
            new() { Name = "rocketaspire-lang", Value = language, Url = _url.ToString() },
            new() { Name = "rocketaspire-theme", Value = theme, Url = _url.ToString() }]);
        var page = await context.NewPageAsync();
        page.Console += (_, message) =>
        {
            if (message.Type == "error") Errors.Add($"{page.Url}: {message.Text} ({message.Location})");
        };
        page.PageError += (_, error) => Errors.Add($"{page.Url}: {error}");
        return page;
    }

    /// <summary>Opens a page and waits until it is connected to the console.</summary>
    public static async Task OpenAsync(IPage page, string path)
    {
        await page.GotoAsync(path);
        await WaitUntilConnectedAsync(page);
    }

    public Task OpenAsync(string path) => OpenAsync(Page, path);

    public static async Task WaitUntilConnectedAsync(IPage page)
    {
        await Assertions.Expect(page.Locator("[data-live='true']")).ToHaveCountAsync(1);
        await page.Locator("h1").First.WaitForAsync();
    }

    public static async Task EscapeDialogAsync(IPage page)
    {
        await page.Keyboard.PressAsync("Escape");
        await Assertions.Expect(page.Locator(".mud-dialog")).ToHaveCountAsync(0);
    }

    public static async Task SignInAsync(IPage page, string name, string password)
    {
        await page.GotoAsync("/login");
        await page.Locator("#login-name").FillAsync(name);
        await page.Locator("#login-password").FillAsync(password);
        await page.Locator("#login").ClickAsync();
        await WaitUntilConnectedAsync(page);
    }

    /// <summary>Finds short words in tables that the browser breaks over two lines. Long names and ids may break.</summary>
    private const string TornWords = """
        () => [...document.querySelectorAll('table:has(thead) td:not(.mono)')].filter(cell => cell.offsetParent).flatMap(cell => {
            const torn = [], texts = document.createTreeWalker(cell, NodeFilter.SHOW_TEXT);
            while (texts.nextNode()) for (const word of texts.currentNode.data.matchAll(/(?<![\w])[A-Za-z0-9]{2,12}(?![\w])/g)) {
                const range = document.createRange();
                range.setStart(texts.currentNode, word.index);
                range.setEnd(texts.currentNode, word.index + word[0].length);
                if (new Set([...range.getClientRects()].map(line => Math.round(line.top))).size > 1) torn.push(word[0]);
            }
            return torn;
        })
        """;

    /// <summary>Takes screenshots of each page in each look, and reports pages wider than the window and broken words in tables.</summary>
    /// <param name="pages">The name, the address, and a selector of an element that the complete page contains.</param>
    public async Task CheckLooksAsync(IEnumerable<(string Name, string Path, string Ready)> pages)
    {
        foreach (var (width, theme, language) in Looks)
        {
            var page = await NewPageAsync(width, theme, language);
            foreach (var (name, path, ready) in pages)
            {
                await OpenAsync(page, path);
                await page.Locator(ready).First.WaitForAsync();
                await ScreenshotAsync(page, $"{name}-{width}-{theme}-{language}");
                var overflow = await page.EvaluateAsync<int>(
                    "() => document.documentElement.scrollWidth - document.documentElement.clientWidth"
                );
                if (overflow > 0) Errors.Add($"{path} is {overflow} pixels wider than {width}");
                if (await page.EvaluateAsync<string[]>(TornWords) is { Length: > 0 } torn)
                    Errors.Add($"{path} at {width} tears {string.Join(", ", torn.Take(5))}");
            }

            await page.Context.CloseAsync();
        }
    }

    public static Task ScreenshotAsync(IPage page, string name, bool fullPage = true) =>
        page.ScreenshotAsync(new() { Path = Path.Combine(ConsoleProcess.Artifacts, name + ".png"), FullPage = fullPage });

    public async ValueTask DisposeAsync()
    {
        foreach (var window in _windows) await window.CloseAsync();
    }
}
