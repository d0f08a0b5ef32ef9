using RocketAspire.TestSupport;
using RocketAspire.TestSupport.Packages;

namespace RocketAspire.Packages.Long.Tests;

/// <summary>The targets that an AppHost's build imports, in a small program.</summary>
public sealed class BuildTargetsTests : TemporaryFolderCase
{
    /// <summary>Windows locks the assemblies of a running AppHost, so a second <c>dotnet run</c> must not write them.</summary>
    [Fact]
    public async Task A_build_without_changes_leaves_the_precompiled_program_untouched()
    {
        Write("build/ReadyToRun.targets");
        var program = Folder["my 程序/bin/Debug/net10.0/Shop.dll"];
        var output = await DotnetAsync(Folder["my 程序"], "build", "-v", "m");
        Assert.SkipWhen(output.Contains("can't be restored", StringComparison.Ordinal), "the precompiler's package can't be restored");
        Assert.False(AssemblyFile.IsPortable(program));

        // The SDK logs each copy of the program's assembly in this form.
        output = await DotnetAsync(Folder["my 程序"], "build", "--no-restore", "-v", "n");

        Assert.DoesNotContain(output.Split('\n'), static line =>
            line.Contains("Copying file from", StringComparison.Ordinal) && line.Contains("Shop.dll", StringComparison.Ordinal));
        Assert.False(AssemblyFile.IsPortable(program));
    }

    [Fact]
    public async Task Dotnet_run_notes_the_folder_in_which_it_was_called()
    {
        Write("src/RocketAspire.Hosting/build/package/CallerFolder.targets");
        var caller = Directory.CreateDirectory(Folder["it's 50%; 订单"]);
        File.WriteAllText(Path.Combine(caller.FullName, "mark"), "");

        await DotnetAsync(caller.FullName, "run", "--project", Folder["my 程序"]);

        // By its content, since macOS reaches the temporary folder through a link.
        Assert.True(File.Exists(Path.Combine(File.ReadAllLines(Folder["my 程序/obj/rocketaspire.caller"])[0], "mark")));
    }

    private void Write(string targets)
    {
        Folder.Write("my 程序/Program.cs", "return 0;");
        Folder.Write("my 程序/Shop.csproj", $"""
            <Project Sdk="Microsoft.NET.Sdk">
              <PropertyGroup>
                <OutputType>Exe</OutputType>
                <TargetFramework>net10.0</TargetFramework>
              </PropertyGroup>
              <Import Project="{Path.Combine(Checkout.Root, targets)}" />
            </Project>
            """);
    }

    private static async Task<string> DotnetAsync(string folder, params string[] arguments)
    {
        var environment = new Dictionary<string, string> { ["DOTNET_CLI_UI_LANGUAGE"] = "en", ["ReadyToRunOnBuild"] = "true" };
        return await Programs.RunAsync(folder, environment, "dotnet", arguments).SucceededAsync();
    }
}
