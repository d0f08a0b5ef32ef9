using RocketAspire.TestSupport;
using RocketAspire.TestSupport.Packages;

namespace RocketAspire.Packages.Long.Tests;

/// <summary>The solution that <c>dotnet new rocketaspire</c> creates from the packages, in a folder with blanks.</summary>
public sealed class TemplateTests : TemporaryFolderCase
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(5);

    private string Solution => Folder["my projects/new solution"];

    [Theory]
    [InlineData("24h my-shop.Web")]
    [InlineData("Order")]
    public async Task A_new_solution_builds_without_warnings(string name)
    {
        await Feed.FillAsync(Folder, Feed.Starter);
        await File.WriteAllTextAsync(
            Folder["nuget.config"], """<configuration><packageSources><add key="feed" value="feed" /></packageSources></configuration>""",
            Ct);
        string[] hive = ["--debug:custom-hive", Folder["templates"]];
        await DotnetAsync(Folder.Path, ["new", "install", Folder[$"feed/{Feed.Templates}.{Feed.Version}.nupkg"], .. hive]);
        await DotnetAsync(Folder.Path, ["new", "rocketaspire", "-n", name, "-o", Solution, "--no-update-check", .. hive]);
        var ignored = File.ReadAllLines(Path.Combine(Solution, ".gitignore"));
        Assert.Contains(".env.*", ignored);
        Assert.Contains("values.*.yaml", ignored);
        await DotnetAsync(Solution, ["build", "-v", "q", "-warnaserror", "-p:RocketAspirePrecompile=false"]);
    }

    private Task<string> DotnetAsync(string folder, params string[] args) =>
        Programs.RunAsync(Limit, folder, NewUser.Variables(Folder), "dotnet", args).SucceededAsync();
}
