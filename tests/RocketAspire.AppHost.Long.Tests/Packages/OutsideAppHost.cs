using System.Reflection;
using RocketAspire.TestSupport;
using RocketAspire.TestSupport.Packages;

namespace RocketAspire.AppHost.Long.Tests.Packages;

/// <summary>An AppHost of a user's own, <c>shop/Shop.csproj</c>, that has the packages instead of this repository.</summary>
internal static class OutsideAppHost
{
    /// <param name="folder">Gets the AppHost and the packages.</param>
    /// <param name="options">For <c>dotnet build</c>.</param>
    public static async Task BuildAsync(TemporaryFolder folder, string program, params string[] options)
    {
        await Feed.FillAsync(folder, [.. Feed.Client, "RocketAspire.Clusters", "RocketAspire.Hosting"]);
        Write(folder, program);
        var built = await Programs.RunAsync(folder["shop"], null, "dotnet", ["build", "-v", "q", "--nologo", .. options]);
        Assert.True(built.Code == 0, built.Output);
    }

    /// <summary>
    /// This repository's packages come from the feed alone; others from where its own restore put them, or from where the machine has them.
    /// </summary>
    private static void Write(TemporaryFolder folder, string program)
    {
        var aspire = typeof(DistributedApplication)
            .Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()!
            .InformationalVersion.Split('+')[0];
        new OutsideProject("shop/Shop.csproj", "RocketAspire.Hosting")
        {
            Sdk = $"Aspire.AppHost.Sdk/{aspire}",
            More = "",
            UsesMachineSources = true,
        }.Write(folder, program, "AppHost.cs");
    }
}
