using System.Diagnostics;
using System.Text.Json;
using RocketAspire.Console.Access;
using RocketAspire.TestSupport;
using RocketAspire.TestSupport.Consoles;

namespace RocketAspire.Console.Long.Tests;

/// <summary>
/// axe-core checks the accessibility of each page in light and dark colours. The test installs the package with npm into artifacts.
/// </summary>
public sealed class AxeTests
{
    private const string Version = "4.14.1";

    private static readonly string[] Paths =
    [
        "/",
        "/dashboard",
        "/topics",
        "/topics/orders",
        "/consumers",
        "/consumers/billing",
        "/producers",
        "/messages?topic=orders",
        "/alerts",
        "/clusters",
        "/acl",
        "/ops",
        "/not-there",
    ];

    [Theory]
    [InlineData(1280, "light", "en")]
    [InlineData(390, "dark", "zh")]
    public async Task No_page_has_a_serious_accessibility_problem(int width, string theme, string language)
    {
        var axe = await AxeAsync();
        using var folder = new TemporaryFolder();
        await using var data = await SampleData.StartAsync();
        File.WriteAllText(folder["users"], UserList.Line(UserList.Create("alice", UserRole.Admin, "correct horse")));
        await using var console = await ConsoleProcess.StartAsync(data.Cluster.NameServers, "--auth", folder["users"]);
        await using var browser = await BrowserSession.StartAsync(console);
        var found = new List<string>();
        var page = await browser.NewPageAsync(width, theme, language);
        await page.GotoAsync(LoginEndpoints.LoginPath);
        await LookAsync(page, axe, $"{LoginEndpoints.LoginPath} {theme} {width}", found);
        await BrowserSession.SignInAsync(page, "alice", "correct horse");
        foreach (var path in Paths.Append("/?node=" + data.Cluster.Address()).Append($"/messages?topic=orders&id={data.MessageId}"))
        {
            await page.GotoAsync(path);
            await BrowserSession.WaitUntilConnectedAsync(page);
            await LookAsync(page, axe, $"{path} {theme} {width}", found);
        }

        Assert.True(found.Count == 0, string.Join("\n", found));
    }

    private static async Task LookAsync(Microsoft.Playwright.IPage page, string axe, string where, List<string> found)
    {
        // Runs the script through the debugger, because the page's security policy blocks script tags.
        await page.EvaluateAsync(axe);
        var result = await page.EvaluateAsync<JsonElement>("""
            () => axe.run(document, { resultTypes: ['violations'] }).then(r => r.violations
                .filter(v => v.impact === 'serious' || v.impact === 'critical')
                .map(v => `${v.id}: ${v.nodes.slice(0, 3).map(n => n.target.join(' ') + ' ' + n.html.slice(0, 160) + ' '
                    + (n.any[0]?.message ?? '').slice(0, 140)).join(' | ')}`))
            """);
        found.AddRange(result.EnumerateArray().Select(violation => $"{where}: {violation.GetString()}"));
    }

    /// <summary>Returns the script; skips the test when npm can't install it.</summary>
    private static async Task<string> AxeAsync()
    {
        var folder = Path.Combine(ConsoleProcess.Artifacts, "axe");
        var script = Path.Combine(folder, "node_modules", "axe-core", "axe.min.js");
        if (!File.Exists(script))
        {
            Directory.CreateDirectory(folder);
            var start = new ProcessStartInfo(
                "npm",
                ["install", "--prefix", folder, "--no-audit", "--no-fund", "--ignore-scripts", "--no-save", $"axe-core@{Version}"]
            );
            var problem = "";
            try
            {
                problem = (await RunningProgram.RunAsync(start, TimeSpan.FromMinutes(2), Ct)).Errors;
            }
            catch (Exception e) when (e is System.ComponentModel.Win32Exception or TimeoutException)
            {
                problem = e.Message;
            }

            Assert.SkipUnless(File.Exists(script), $"npm could not install axe-core {Version}: {problem.ReplaceLineEndings(" ")}");
        }

        return await File.ReadAllTextAsync(script, Ct);
    }
}
