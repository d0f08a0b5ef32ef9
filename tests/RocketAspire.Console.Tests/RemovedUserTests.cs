using System.Security.Claims;
using Microsoft.Extensions.Logging.Abstractions;
using RocketAspire.Console.Access;
using RocketAspire.TestSupport;

namespace RocketAspire.Console.Tests;

/// <summary>The sessions of a line end for good when it leaves the file of users.</summary>
public sealed class RemovedUserTests : TemporaryFolderCase
{
    private const string Hash = "AQAAAAIAAzRQAAAAEGragmVctUnWsRxdrQYMAO0SoeT30jLnGLoKpo/gcGsGfmizpIANBU6h0/uR5VdzTg==";
    private const string Alice = $"alice:admin:{Hash}\n";
    private const string Bob = $"bob:admin:{Hash}\n";

    [Theory]
    [InlineData(Bob)]
    [InlineData(Bob + "alice:admin:AQAAAAIAAzRQAAAAEGragmVctUnWsRxdrQYMAO0SoeT30jLnGLoKpo/gcGsGfmizpIANBU6h0/uR5AAAAA==")]
    public async Task A_line_that_comes_back_revives_no_session_and_allows_a_new_one(string between)
    {
        await using var users = Start(Alice + Bob);
        var (alice, bob) = (SignIn(users, "alice"), SignIn(users, "bob"));

        Rewrite(users, between);
        Assert.False(IsValid(users, alice));
        Rewrite(users, Alice + Bob);
        var again = SignIn(users, "alice");

        await using var restarted = Start(Alice + Bob);
        foreach (var store in new[] { users, restarted })
            Assert.Equal((false, true, true), (IsValid(store, alice), IsValid(store, bob), IsValid(store, again)));
    }

    [Fact]
    public async Task A_removal_counts_that_the_console_sees_only_at_its_start()
    {
        await using var first = Start(Alice + Bob);
        var alice = SignIn(first, "alice");

        await using var second = Start(Bob);
        await using var third = Start(Alice + Bob);

        Assert.False(IsValid(third, alice));
    }

    [Fact]
    public async Task The_last_user_can_be_removed_but_not_by_an_editor_that_empties_the_file_for_a_moment()
    {
        await using var users = Start(Alice);
        var alice = SignIn(users, "alice");

        Rewrite(users, "");
        Rewrite(users, Alice);
        Assert.True(IsValid(users, alice));

        Rewrite(users, "");
        users.ReadIfChanged();
        Assert.False(IsValid(users, alice));
        Assert.True(users.RequiresLogin);
    }

    private static ClaimsPrincipal SignIn(UserStore users, string name)
    {
        var stamp = users.SessionStampOf(users.Find(name)!);
        Claim[] claims = [new(ClaimTypes.Name, name), new(CurrentUser.StampClaim, stamp), new(CurrentUser.SessionClaim, "1")];
        return new(new ClaimsIdentity(claims, "test"));
    }

    private static bool IsValid(UserStore users, ClaimsPrincipal session) => CurrentUser.Of(users, new(), session) is not null;

    private UserStore Start(string text)
    {
        File.WriteAllText(Folder["users"], text);
        return UserStore.Open(Folder["users"], new ManualTimeProvider(), NullLogger.Instance, Folder["data/removals"]);
    }

    private void Rewrite(UserStore users, string text)
    {
        File.WriteAllText(Folder["users"], text);
        users.ReadIfChanged();
    }
}
