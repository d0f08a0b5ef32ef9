using System.Net;
using RocketAspire.TestSupport;
using RocketAspire.TestSupport.Consoles;

namespace RocketAspire.Console.Long.Tests;

/// <summary>A change of the file of users, which needs a console of its own.</summary>
public sealed class LoginChangeTests
{
    private const string Password = ConsoleUsers.Password;

    [Fact]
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
}
