using System.Text.Json.Nodes;
using RocketAspire.TestSupport;

namespace RocketAspire.Packages.Long.Tests;

/// <summary>New warnings and a newer .NET come without a commit, and must not stop a user.</summary>
public sealed class UnchangedCloneTests : TemporaryFolderCase
{
    /// <summary>NuGet's audit and the compiler both follow this property.</summary>
    [Theory]
    [InlineData("", "false")]
    [InlineData("true", "true")]
    public async Task Warnings_are_errors_only_in_a_strict_build(string strict, string areErrors)
    {
        var environment = new Dictionary<string, string> { ["CI"] = "true", ["RocketAspireStrict"] = strict };

        Assert.Equal(areErrors, await PropertyAsync("src/RocketAspire.Server", "TreatWarningsAsErrors", environment));
    }

    /// <summary>LatestMajor would pass over .NET 10 where it is installed.</summary>
    [Theory]
    [InlineData("src/RocketAspire.Console")]
    [InlineData("src/RocketAspire.Server")]
    [InlineData("src/RocketAspire.Tool")]
    [InlineData("tests/RocketAspire.Packages.Long.Tests")]
    public void A_program_accepts_a_newer_runtime(string project) =>
        Assert.Equal("Major", PolicyOf(Checkout.Program(project, ".runtimeconfig.json"), "runtimeOptions"));

    [Fact]
    public async Task The_programs_of_the_template_accept_a_newer_runtime() =>
        Assert.Equal("Major", await PropertyAsync("templates/rocketaspire/My-Shop.App.Api", "RollForward", null));

    [Fact]
    public void The_checkout_accepts_a_newer_SDK() => Assert.Equal("major", PolicyOf(Path.Combine(Checkout.Root, "global.json"), "sdk"));

    [Theory]
    [InlineData("11.0.1", "9.0.3")]
    [InlineData("10.0.7", "10.0.7")]
    public async Task A_newer_SDK_precompiles_for_the_runtime_that_the_programs_choose(string chosen, string otherRuntime)
    {
        Directory.CreateDirectory(Folder["packs"]);
        Directory.CreateDirectory(Folder["shared/Microsoft.AspNetCore.App/11.0.1"]);
        Directory.CreateDirectory(Folder[$"shared/Microsoft.AspNetCore.App/{otherRuntime}"]);
        var sdk = new Dictionary<string, string>
        {
            ["BundledNETCoreAppPackageVersion"] = "11.0.1",
            ["NetCoreTargetingPackRoot"] = Folder["packs"],
        };

        Assert.Equal(chosen, await PropertyAsync("src/RocketAspire.Hosting/build/package/Precompiler.targets", "_PrecompilerVersion", sdk));
    }

    private static string? PolicyOf(string file, string section) =>
        (string?)JsonNode.Parse(File.ReadAllText(file))![section]!["rollForward"];

    private static async Task<string> PropertyAsync(string project, string name, Dictionary<string, string>? environment)
    {
        var (code, output) = await Programs.RunAsync(Checkout.Root, environment, "dotnet", "msbuild", project, $"-getProperty:{name}");
        Assert.True(code == 0, output);
        return output.Trim();
    }
}
