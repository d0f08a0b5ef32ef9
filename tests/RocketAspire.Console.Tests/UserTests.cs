using System.Security.Claims;
using Microsoft.Extensions.Logging.Abstractions;
using RocketAspire.Console.Access;
using RocketAspire.TestSupport;

namespace RocketAspire.Console.Tests;

public sealed class UserTests
{
    private const string Hash = "AQAAAAIAAzRQAAAAEGragmVctUnWsRxdrQYMAO0SoeT30jLnGLoKpo/gcGsGfmizpIANBU6h0/uR5VdzTg==";

    [Theory]
    [InlineData("", "contains no user")]
    [InlineData("# only a comment", "contains no user")]
    [InlineData("alice:admin", "line 1 has 2 parts")]
    [InlineData("\nalice:owner:" + Hash, "line 2: the role of alice")]
    [InlineData("alice:admin:secret", "no hash")]
    [InlineData("al ice:admin:" + Hash, "a name is")]
    [InlineData("alice:admin:" + Hash + "\nalice:reader:" + Hash, "line 2: alice occurs twice")]
    public void The_error_for_a_wrong_file_of_users_names_the_line_and_quotes_no_password(string text, string expected)
    {
        var wrong = Assert.Throws<InvalidDataException>(() => UserList.Parse(text));

        Assert.Contains(expected, wrong.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("secret", wrong.Message, StringComparison.Ordinal);
        Assert.DoesNotContain('\n', wrong.Message);
    }

    [Theory]
    [InlineData("alice:admin:HASH")]
    [InlineData("\ufeffalice : Admin : HASH \r\n")]
    [InlineData("alice：admin：HASH\u3000")]
    [InlineData("\"alice:admin:HASH\"")]
    [InlineData("alice,admin,HASH,,")]
    [InlineData("\"alice\";\"admin\";\"HASH\"")]
    [InlineData("alice\tADMIN\tHASH")]
    [InlineData("＃ ours\ralice:admin:HASH # since May")]
    public void A_line_that_an_editor_or_a_spreadsheet_changed_names_the_same_user(string text)
    {
        var users = UserList.Parse(text.Replace("HASH", Hash, StringComparison.Ordinal));
        Assert.Equal(new User("alice", UserRole.Admin, Hash), users.Find("alice"));
    }

    [Fact]
    public void A_created_line_accepts_only_the_password_of_its_user()
    {
        Assert.SkipWhen(Wine.IsInUse, Wine.NoPasswordHashes);
        var alice = UserList.Create("alice", UserRole.Admin, "correct horse");
        var users = UserList.Parse(UserList.Line(alice) + "\r\n# a comment\r\n\r\n");

        Assert.Equal(UserRole.Admin, users.Check("alice", "correct horse")?.Role);
        Assert.Null(users.Check("alice", "Correct horse"));
        Assert.Null(users.Check("bob", "correct horse"));
        Assert.NotEqual(alice.Hash, UserList.Create("alice", UserRole.Admin, "correct horse").Hash);
    }

    [Fact]
    public void Wrong_passwords_delay_only_the_same_name_and_address()
    {
        var time = new ManualTimeProvider();
        var throttle = new LoginThrottle(time);
        for (var i = 0; i < LoginThrottle.FreeAttempts; i++)
        {
            Assert.Equal(TimeSpan.Zero, throttle.Wait("alice", "10.0.0.1"));
            throttle.Failed("alice", "10.0.0.1");
        }

        Assert.Equal(TimeSpan.FromSeconds(30), throttle.Wait("alice", "10.0.0.1"));
        Assert.Equal(TimeSpan.Zero, throttle.Wait("alice", "10.0.0.2"));
        Assert.Equal(TimeSpan.Zero, throttle.Wait("bob", "10.0.0.1"));
        time.Advance(TimeSpan.FromSeconds(31));
        Assert.Equal(TimeSpan.Zero, throttle.Wait("alice", "10.0.0.1"));
        throttle.Failed("alice", "10.0.0.1");
        Assert.Equal(TimeSpan.FromSeconds(60), throttle.Wait("alice", "10.0.0.1"));
        for (var i = 0; i < LoginThrottle.FreeAttemptsPerAddress; i++) throttle.Failed($"name-{i}", "10.0.0.3");
        Assert.True(throttle.Wait("another-name", "10.0.0.3") > TimeSpan.Zero);
    }

    [Fact]
    public void Many_successful_logins_cause_no_delay()
    {
        var throttle = new LoginThrottle(new ManualTimeProvider());
        for (var i = 0; i < 100; i++)
        {
            Assert.Equal(TimeSpan.Zero, throttle.Wait("alice", "10.0.0.1"));
            throttle.Failed("alice", "10.0.0.1");
            throttle.Succeeded("alice", "10.0.0.1");
        }
    }

    [Fact]
    public async Task A_changed_file_applies_immediately_and_a_half_written_one_changes_nothing()
    {
        Assert.SkipWhen(Wine.IsInUse, Wine.NoPasswordHashes);
        using var folder = new TemporaryFolder();
        var path = folder["users"];
        var alice = ConsoleUsers.Create("alice", UserRole.Admin, "correct horse");
        await File.WriteAllTextAsync(path, UserList.Line(alice), Ct);
        await using var users = UserStore.Open(path, new ManualTimeProvider(), NullLogger.Instance);
        var ended = new EndedSessions();
        var user = new CurrentUser(users, ended);
        Assert.False(user.MayChange);
        user.Set(
            new ClaimsPrincipal(
                new ClaimsIdentity(
                    [new(ClaimTypes.Name, "alice"), new(CurrentUser.StampClaim, alice.Stamp), new(CurrentUser.SessionClaim, "1")],
                    "test"
                )
            )
        );
        Assert.True(user is { MayRead: true, MayChange: true });

        Rewrite(UserList.Line(alice with { Role = UserRole.Reader }));
        Assert.True(user is { MayRead: true, MayChange: false });
        Rewrite(UserList.Line(alice with { Role = UserRole.Reader })[..20]);
        Assert.True(user.MayRead);
        Rewrite(UserList.Line(alice));
        Assert.True(user.MayChange);
        ended.Add("1");
        Assert.True(user is { MayRead: false, MayChange: false });

        void Rewrite(string text)
        {
            File.WriteAllText(path, text);
            // Two files of equal length have the same time stamp when a test writes both within one tick of the file system's clock.
            File.SetLastWriteTimeUtc(path, File.GetLastWriteTimeUtc(path).AddSeconds(Random.Shared.Next(1, 1000)));
            users.ReadIfChanged();
        }
    }

    [Theory]
    [InlineData("/topics?x=1", "/topics?x=1")]
    [InlineData("//evil.example/", "/")]
    [InlineData("/\\evil.example", "/")]
    [InlineData("https://evil.example", "/")]
    [InlineData("/login?problem=out", "/")]
    [InlineData("/a\r\nSet-Cookie: x", "/")]
    [InlineData("", "/")]
    [InlineData(null, "/")]
    public void A_login_never_redirects_to_another_site(string? asked, string expected) =>
        Assert.Equal(expected, LoginEndpoints.SafePath(asked));

    [Fact]
    public void Wrong_arguments_of_hash_password_print_its_usage()
    {
        var (output, error) = (new StringWriter(), new StringWriter());

        Assert.Equal(2, PasswordCommand.Run(["alice", "owner"], new StringReader("correct horse"), output, error));
        Assert.Equal(2, PasswordCommand.Run([], new StringReader("correct horse"), output, error));
        Assert.Equal(2, PasswordCommand.Run(["al:ice"], new StringReader("correct horse"), output, error));
        Assert.Equal("", output.ToString());
        Assert.Contains("NAME admin|reader", error.ToString(), StringComparison.Ordinal);
    }
}
