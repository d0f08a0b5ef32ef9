using System.Net;
using RocketAspire.Console.Access;
using RocketAspire.TestSupport;
using RocketAspire.TestSupport.Consoles;

namespace RocketAspire.Console.Tests;

/// <summary>Login and logout over HTTP, with and without a browser's headers.</summary>
public sealed class LoginTests
{
    private const string Password = ConsoleUsers.Password;

    private static CancellationToken Ct => TestContext.Current.CancellationToken;

    [Fact]
    [Trait("Run", "Long")]
    public async Task Without_a_session_only_the_login_is_readable()
    {
        using var folder = new TemporaryFolder();
        await using var console = await ConsoleProcess.StartAsync("127.0.0.1:1", "--auth", await ConsoleUsers.FileAsync(folder));
        using var browser = new Visitor(console.Url);

        var page = await browser.GetAsync("/topics/orders?x=1");
        Assert.Equal(HttpStatusCode.Found, page.StatusCode);
        Assert.Equal("/login?returnUrl=%2Ftopics%2Forders%3Fx%3D1", page.Headers.Location?.OriginalString);
        Assert.Equal(HttpStatusCode.Found, (await browser.GetAsync("/nothing-here")).StatusCode);
        Assert.Equal(HttpStatusCode.Unauthorized, (await browser.PostAsync("/_blazor/negotiate?negotiateVersion=1")).StatusCode);
        Assert.Equal(HttpStatusCode.OK, (await browser.GetAsync("/health")).StatusCode);
        Assert.Equal(HttpStatusCode.OK, (await browser.GetAsync("/_framework/blazor.web.js")).StatusCode);
        var login = await browser.TextAsync("/login");
        Assert.Contains("Sign in", login, StringComparison.Ordinal);
        Assert.Contains("登录", await browser.TextAsync("/login", ("Accept-Language", "zh-CN")), StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Run", "Long")]
    public async Task A_login_leads_to_the_requested_page_and_a_logout_ends_all_copies_of_the_session()
    {
        using var folder = new TemporaryFolder();
        await using var console = await ConsoleProcess.StartAsync("127.0.0.1:1", "--auth", await ConsoleUsers.FileAsync(folder));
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
    [Trait("Run", "Long")]
    public async Task A_form_without_a_token_and_a_form_of_another_site_are_refused()
    {
        using var folder = new TemporaryFolder();
        await using var console = await ConsoleProcess.StartAsync("127.0.0.1:1", "--auth", await ConsoleUsers.FileAsync(folder));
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
    [Trait("Run", "Long")]
    public async Task After_several_wrong_passwords_the_right_one_has_to_wait_too()
    {
        using var folder = new TemporaryFolder();
        await using var console = await ConsoleProcess.StartAsync("127.0.0.1:1", "--auth", await ConsoleUsers.FileAsync(folder));
        using var browser = new Visitor(console.Url);
        for (var i = 0; i < LoginThrottle.FreeAttempts; i++)
        {
            Assert.Contains(
                "problem=wrong",
                (await browser.SignInAsync("alice", $"guess-{i}")).Headers.Location?.OriginalString,
                StringComparison.Ordinal
            );
        }

        var refused = await browser.SignInAsync("alice", Password);
        Assert.Contains("problem=wait", refused.Headers.Location?.OriginalString, StringComparison.Ordinal);
        Assert.Contains(
            "Too many wrong passwords",
            await browser.TextAsync(refused.Headers.Location!.OriginalString),
            StringComparison.Ordinal
        );
        Assert.Equal("/", (await browser.SignInAsync("bob", Password)).Headers.Location?.OriginalString);
    }

    [Fact]
    [Trait("Run", "Long")]
    public async Task A_reader_is_offered_no_change_and_a_removed_user_is_out()
    {
        using var folder = new TemporaryFolder();
        var path = await ConsoleUsers.FileAsync(folder);
        await using var console = await ConsoleProcess.StartAsync("127.0.0.1:1", "--auth", path);
        using var reader = new Visitor(console.Url);
        using var admin = new Visitor(console.Url);
        await reader.SignInAsync("bob", Password);
        await admin.SignInAsync("alice", Password);

        Assert.DoesNotContain("Create topic", await reader.TextAsync("/topics"), StringComparison.Ordinal);
        Assert.Contains("read-only", await reader.TextAsync("/topics"), StringComparison.Ordinal);
        Assert.Contains("Create topic", await admin.TextAsync("/topics"), StringComparison.Ordinal);
        var lines = (await File.ReadAllLinesAsync(path, Ct))
            .Where(static line => line.StartsWith("alice", StringComparison.Ordinal))
            .Select(static line => line.Replace(":admin:", ":reader:", StringComparison.Ordinal));
        await File.WriteAllLinesAsync(path, lines, Ct);
        await Eventually.TrueAsync("a removed user is sent to the login", async () =>
            (await reader.GetAsync("/topics")).StatusCode == HttpStatusCode.Found
        );
        Assert.DoesNotContain("Create topic", await admin.TextAsync("/topics"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(null, "Could not find file")]
    [InlineData("alice:admin:plain", "no hash")]
    public async Task A_missing_or_wrong_file_of_users_ends_the_program_with_code_2(string? content, string expected)
    {
        using var folder = new TemporaryFolder();
        if (content is not null) await File.WriteAllTextAsync(folder["users"], content, Ct);

        var (code, error) = await ConsoleProcess.RunAsync("--auth", folder["users"], "--urls", "http://127.0.0.1:0");

        Assert.Equal(2, code);
        Assert.StartsWith("--auth: ", error, StringComparison.Ordinal);
        Assert.Contains(expected, error, StringComparison.Ordinal);
        Assert.Single(error.Split('\n', StringSplitOptions.RemoveEmptyEntries));
    }
}
