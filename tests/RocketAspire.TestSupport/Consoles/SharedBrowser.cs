using Microsoft.Playwright;

namespace RocketAspire.TestSupport.Consoles;

/// <summary>One Chromium for all tests. Each test opens windows with separate cookies and closes them.</summary>
public sealed class SharedBrowser : IAsyncDisposable
{
    /// <summary>The headless shell shows pages as the whole browser does, but builds no toolbars and menus for each window.</summary>
    private static readonly string? Chromium = Find("chromium-headless-shell") ?? Find("chromium") ?? Find("google-chrome");

    private readonly SemaphoreSlim _launching = new(1, 1);
    private IPlaywright? _playwright;
    private IBrowser? _browser;

    public static void SkipWithoutChromium() =>
        Assert.SkipUnless(Chromium is not null, "Chromium isn't on the PATH: apt-get install chromium-headless-shell");

    public static async Task<IBrowser> GetAsync()
    {
        SkipWithoutChromium();
        var shared = await TestContext.Current.GetFixture<SharedBrowser>()
            ?? throw new InvalidOperationException("only tests can use the shared browser");
        await shared._launching.WaitAsync(TestContext.Current.CancellationToken);
        try
        {
            // Starts a new browser if the last one crashed in another test.
            if (shared._browser is { IsConnected: true } running) return running;
            // A busy machine misses the default of five seconds.
            Assertions.SetDefaultExpectTimeout(60_000);
            shared._playwright ??= await Playwright.CreateAsync();
            return shared._browser = await shared._playwright.Chromium.LaunchAsync(
                new() { ExecutablePath = Chromium, Args = ["--no-sandbox", "--disable-gpu", "--disable-dev-shm-usage"] });
        }
        finally
        {
            shared._launching.Release();
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (_browser is not null) await _browser.DisposeAsync();
        _playwright?.Dispose();
        _launching.Dispose();
    }

    private static string? Find(string program) => (Environment.GetEnvironmentVariable("PATH") ?? "").Split(Path.PathSeparator)
        .Select(folder => Path.Combine(folder, program)).FirstOrDefault(File.Exists);
}
