using System.Net;
using RocketAspire.Console.Access;
using RocketAspire.TestSupport;
using RocketAspire.TestSupport.Consoles;

namespace RocketAspire.Console.Tests;

/// <summary>Login and logout over HTTP, with and without a browser's headers.</summary>
[Collection<OnSharedConsole>]
public sealed class LoginTests(SharedConsole shared)
{
    private const string Password = ConsoleUsers.Password;

    [Fact]
    public async Task Without_a_session_only_the_login_is_readable()
    {
        var console = shared.Process;
        using var browser = new Visitor(console.Url);

        var page = await browser.GetAsync("/topics/orders?x=1");
        Assert.Equal(HttpStatusCode.Found, page.StatusCode);
        Assert.Equal("/login?returnUrl=%2Ftopics%2Forders%3Fx%3D1", page.Headers.Location?.OriginalString);
        Assert.Equal(HttpStatusCode.Found, (await browser.GetAsync("/nothing-here")).StatusCode);
        Assert.Equal(HttpStatusCode.Unauthorized, (await browser.PostAsync("/_blazor/negotiate?negotiateVersion=1")).StatusCode);
        Assert.Equal(HttpStatusCode.Unauthorized, (await console.Http.GetAsync("/metrics", Ct)).StatusCode);
        var ofOtherCluster = await browser.GetAsync("/clusters/guarded/topics?x=1");
        Assert.Equal("/login?returnUrl=%2Fclusters%2Fguarded%2Ftopics%3Fx%3D1", ofOtherCluster.Headers.Location?.OriginalString);
        Assert.Equal(HttpStatusCode.OK, (await browser.GetAsync("/health")).StatusCode);
        Assert.Equal(HttpStatusCode.OK, (await browser.GetAsync("/_framework/blazor.web.js")).StatusCode);
        var login = await browser.TextAsync("/login");
        Assert.Contains("Sign in", login, StringComparison.Ordinal);
        Assert.Contains("登录", await browser.TextAsync("/login", ("Accept-Language", "zh-CN")), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_login_leads_to_the_requested_page_and_a_logout_ends_all_copies_of_the_session()
    {
        var console = shared.Process;
        using var browser = new Visitor(console.Url);

        var wrong = await browser.SignInAsync("alice", "wrong");
        Assert.StartsWith("/login?problem=wrong", wrong.Headers.Location?.OriginalString, StringComparison.Ordinal);
        var answer = await browser.SignInAsync("alice", Password, "/dashboard");
        Assert.Equal("/dashboard", answer.Headers.Location?.OriginalString);
        var cookie = answer
            .Headers.GetValues("Set-Cookie")
            .Single(static c => c.StartsWith("rocketaspire-session", StringComparison.Ordinal));
        Assert.Contains("httponly", cookie, StringComparison.OrdinalIgnoreCase);
        Assert.Contains("samesite=lax", cookie, StringComparison.OrdinalIgnoreCase);
        var page = await browser.TextAsync("/");
        Assert.Contains("Sign out", page, StringComparison.Ordinal);

        using var copy = new Visitor(console.Url);
        var kept = cookie.Split(';')[0];
        Assert.Equal(HttpStatusCode.OK, (await copy.GetAsync("/", ("Cookie", kept))).StatusCode);
        var forged = await browser.PostAsync(LoginEndpoints.SignOutPath);
        Assert.Equal("/", forged.Headers.Location?.OriginalString);
        Assert.Equal(HttpStatusCode.OK, (await browser.GetAsync("/")).StatusCode);
        await browser.PostAsync(LoginEndpoints.SignOutPath, ("__RequestVerificationToken", Visitor.Token(page)));
        Assert.Equal(HttpStatusCode.Found, (await browser.GetAsync("/")).StatusCode);
        Assert.Equal(HttpStatusCode.Found, (await copy.GetAsync("/", ("Cookie", kept))).StatusCode);
    }

    [Fact]
    public async Task A_form_without_a_token_and_a_form_of_another_site_are_refused()
    {
        var console = shared.Process;
        using var browser = new Visitor(console.Url);

        var forged = await browser.PostAsync(LoginEndpoints.SignInPath, ("name", "alice"), ("password", Password));
        Assert.Equal("/login?problem=expired", forged.Headers.Location?.OriginalString);
        Assert.Contains("Sign in again", await browser.TextAsync("/login?problem=expired"), StringComparison.Ordinal);
        using var request = new HttpRequestMessage(HttpMethod.Post, new Uri(console.Url, LoginEndpoints.SignInPath));
        request.Headers.Add("Origin", "http://evil.example");
        Assert.Equal(HttpStatusCode.Forbidden, (await console.Http.SendAsync(request, Ct)).StatusCode);
        var elsewhere = await browser.SignInAsync("alice", Password, "//evil.example/");
        Assert.Equal("/", elsewhere.Headers.Location?.OriginalString);
    }

    [Fact]
    public async Task One_login_is_for_all_clusters_and_only_administrators_are_offered_changes()
    {
        using var reader = new Visitor(shared.Process.Url);
        var signedIn = await reader.SignInAsync("bob", Password, "/clusters/guarded/topics?x=1");
        Assert.Equal("/clusters/guarded/topics?x=1", signedIn.Headers.Location?.OriginalString);
        (string Path, string Offer)[] changes =
        [
            ("/topics", "Create topic"), ("/clusters/guarded/topics", "Create topic"), ("/clusters", "Add cluster"),
            ("/alerts", "Add target"), ("/alerts", "id=\"mute\""), ("/alerts", "rules-save"),
        ];

        foreach (var (path, offer) in changes)
        {
            await shared.ShowsAsync(path, offer);
            var page = await reader.TextAsync(path);
            Assert.Contains("read-only", page, StringComparison.Ordinal);
            Assert.DoesNotContain(offer, page, StringComparison.Ordinal);
            Assert.DoesNotContain(SharedConsole.Secret, page, StringComparison.Ordinal);
        }
    }

    [Theory]
    [InlineData("--auth", null, "Could not find file")]
    [InlineData("--settings", """{"alerts":{"rules":{"diskPercent":120}}}""", "diskPercent")]
    public async Task A_missing_or_wrong_file_ends_the_program_with_code_2(string option, string? content, string expected)
    {
        using var folder = new TemporaryFolder();
        if (content is not null) await File.WriteAllTextAsync(folder["file"], content, Ct);

        var (code, error) = await ConsoleProcess.RunAsync(option, folder["file"], "--urls", "http://127.0.0.1:0");

        Assert.Equal(2, code);
        Assert.StartsWith(option + ": ", error, StringComparison.Ordinal);
        Assert.Contains(expected, error, StringComparison.Ordinal);
        Assert.Single(error.Split('\n', StringSplitOptions.RemoveEmptyEntries));
    }
}
