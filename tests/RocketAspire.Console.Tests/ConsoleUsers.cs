using Microsoft.AspNetCore.Identity;
using Microsoft.Extensions.Options;
using RocketAspire.Console.Access;
using RocketAspire.TestSupport;

namespace RocketAspire.Console.Tests;

/// <summary>A file of users with alice, an admin, and bob, a reader.</summary>
internal static class ConsoleUsers
{
    public const string Password = "correct horse";

    /// <summary>A hash names its number of iterations, so this one is also quick to check.</summary>
    public static User Create(string name, UserRole role, string password)
    {
        var hasher = new PasswordHasher<User>(new OptionsWrapper<PasswordHasherOptions>(new() { IterationCount = 1000 }));
        var user = new User(name, role, "");
        return user with { Hash = hasher.HashPassword(user, password) };
    }

    public static async Task<string> FileAsync(TemporaryFolder folder)
    {
        Assert.SkipWhen(Wine.IsInUse, Wine.NoPasswordHashes);
        string[] lines =
        [
            UserList.Line(Create("alice", UserRole.Admin, Password)),
            UserList.Line(Create("bob", UserRole.Reader, Password)),
        ];
        await File.WriteAllLinesAsync(folder["users"], lines, Ct);
        return folder["users"];
    }
}
