using Microsoft.Playwright;

namespace RocketAspire.TestSupport.Consoles;

/// <summary>
/// One Chromium for all tests, which run one after the other. Each test opens windows with separate cookies and closes them.
/// </summary>
public sealed class SharedBrowser : IAsyncDisposable
{
    /// <summary>The headless shell shows pages as the whole browser does, but builds no toolbars and menus for each window.</summary>
    private static readonly string? Chromium = Find("chromium-headless-shell") ?? Find("chromium") ?? Find("google-chrome");

    private IPlaywright? _playwright;
    private IBrowser? _browser;

    public static void SkipWithoutChromium() =>
        Assert.SkipUnless(Chromium is not null, "Chromium isn't on the PATH: apt-get install chromium-headless-shell");

    public static async Task<IBrowser> GetAsync()
    {
        SkipWithoutChromium();
        var shared = await TestContext.Current.GetFixture<SharedBrowser>()
            ?? throw new InvalidOperationException("only tests can use the shared browser");
        // Starts a new browser if the last one crashed in another test.
        if (shared._browser is { IsConnected: true } running) return running;
        shared._playwright ??= await Playwright.CreateAsync();
        return shared._browser = await shared._playwright.Chromium.LaunchAsync(
            new() { ExecutablePath = Chromium, Args = ["--no-sandbox", "--disable-gpu", "--disable-dev-shm-usage"] }
        );
    }

    public static async Task CloseWindowsAsync(IBrowser browser)
    {
        foreach (var context in browser.Contexts.ToList()) await context.CloseAsync();
    }

    public async ValueTask DisposeAsync()
    {
        if (_browser is not null) await _browser.DisposeAsync();
        _playwright?.Dispose();
    }

    private static string? Find(string program) => (Environment.GetEnvironmentVariable("PATH") ?? "").Split(Path.PathSeparator)
        .Select(folder => Path.Combine(folder, program)).FirstOrDefault(File.Exists);
}
