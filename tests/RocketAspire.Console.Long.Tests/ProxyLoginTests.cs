using System.Net;
using RocketAspire.Console.Access;
using RocketAspire.TestSupport;
using RocketAspire.TestSupport.Consoles;

namespace RocketAspire.Console.Long.Tests;

/// <summary>Login through a reverse proxy with TLS, and over restarts of the console.</summary>
public sealed class ProxyLoginTests : TemporaryFolderCase
{
    private const string Password = ConsoleUsers.Password;
    private const string Public = "https://rocketmq.example.com";

    [Theory]
    [InlineData("rocketmq.example.com")]
    // nginx sends the address of the console unless it is told otherwise.
    [InlineData(null)]
    public async Task Users_sign_in_through_a_proxy_with_TLS(string? host)
    {
        await using var console = await StartBehindProxyAsync(Folder);
        using var browser = new Visitor(console.Url);
        browser.Always("Origin", Public).Always("X-Forwarded-For", "192.0.2.7").Always("X-Forwarded-Proto", "https");
        if (host is not null) browser.Always("Host", host);

        var answer = await browser.SignInAsync("alice", Password, "/dashboard");

        Assert.Equal("/dashboard", answer.Headers.Location?.OriginalString);
        var cookie = answer.Headers.GetValues("Set-Cookie")
            .Single(static c => c.StartsWith("rocketaspire-session", StringComparison.Ordinal));
        Assert.Contains("; secure", cookie, StringComparison.OrdinalIgnoreCase);
        Assert.Contains("Sign out", await browser.TextAsync("/", ("Cookie", cookie.Split(';')[0])), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Behind_a_proxy_wrong_passwords_count_for_the_address_of_the_browser()
    {
        await using var console = await StartBehindProxyAsync(Folder);
        using var guesser = new Visitor(console.Url).Always("X-Forwarded-For", "192.0.2.7");
        using var alice = new Visitor(console.Url).Always("X-Forwarded-For", "192.0.2.8");
        for (var i = 0; i < LoginThrottle.FreeAttempts; i++)
            Assert.Contains("problem=wrong", (await guesser.SignInAsync("alice", $"guess-{i}")).Headers.Location?.OriginalString);

        var refused = (await guesser.SignInAsync("alice", Password)).Headers.Location!.OriginalString;
        Assert.Contains("problem=wait", refused, StringComparison.Ordinal);
        Assert.Contains("Too many wrong passwords", await guesser.TextAsync(refused), StringComparison.Ordinal);
        Assert.Equal("/", (await guesser.SignInAsync("bob", Password)).Headers.Location?.OriginalString);
        Assert.Equal("/", (await alice.SignInAsync("alice", Password)).Headers.Location?.OriginalString);
    }

    [Fact]
    public async Task Other_hosts_and_origins_stay_refused_behind_a_proxy()
    {
        await using var console = await ConsoleProcess.StartAsync("127.0.0.1:1", "--public-url", Public, "--external-auth");
        using var rebound = new Visitor(console.Url).Always("Host", "evil.example");
        using var other = new Visitor(console.Url).Always("Origin", "http://rocketmq.example.com");

        Assert.Equal(HttpStatusCode.BadRequest, (await rebound.GetAsync("/")).StatusCode);
        Assert.Equal(HttpStatusCode.Forbidden, (await other.PostAsync(LoginEndpoints.SignInPath)).StatusCode);
    }

    [Fact]
    public async Task Sessions_survive_a_restart_and_ended_ones_stay_ended()
    {
        string[] switches = ["--auth", await ConsoleUsers.FileAsync(Folder), "--data", Folder["data"]];
        string kept, ended;
        await using (var console = await ConsoleProcess.StartAsync("127.0.0.1:1", switches))
        {
            kept = await SessionAsync(console, "bob");
            ended = await SessionAsync(console, "alice");
            using var alice = new Visitor(console.Url).Always("Cookie", ended);
            var answer = await alice.GetAsync("/");
            var form = await answer.Content.ReadAsStringAsync(Ct);
            using var leaving = new Visitor(console.Url).Always("Cookie", $"{ended}; {CookieOf(answer, ".AspNetCore.Antiforgery")}");
            var left = await leaving.PostAsync(LoginEndpoints.SignOutPath, ("__RequestVerificationToken", Visitor.Token(form)));
            Assert.Equal("/login?problem=out", left.Headers.Location?.OriginalString);
        }

        await using var restarted = await ConsoleProcess.StartAsync("127.0.0.1:1", switches);
        using var browser = new Visitor(restarted.Url);
        Assert.Equal(HttpStatusCode.OK, (await browser.GetAsync("/", ("Cookie", kept))).StatusCode);
        Assert.Equal(HttpStatusCode.Found, (await browser.GetAsync("/", ("Cookie", ended))).StatusCode);
        if (!OperatingSystem.IsWindows())
        {
            Assert.Equal(
                UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute,
                File.GetUnixFileMode(Path.Combine(Folder["data"], "keys"))
            );
        }
    }

    private static async Task<ConsoleProcess> StartBehindProxyAsync(TemporaryFolder folder) =>
        await ConsoleProcess.StartAsync("127.0.0.1:1", "--auth", await ConsoleUsers.FileAsync(folder), "--public-url", Public);

    private static async Task<string> SessionAsync(ConsoleProcess console, string user)
    {
        using var browser = new Visitor(console.Url);
        return CookieOf(await browser.SignInAsync(user, Password), "rocketaspire-session");
    }

    private static string CookieOf(HttpResponseMessage answer, string name) =>
        answer.Headers.GetValues("Set-Cookie").First(cookie => cookie.StartsWith(name, StringComparison.Ordinal)).Split(';')[0];
}
