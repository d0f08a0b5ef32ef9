using RocketAspire.TestSupport;
using RocketAspire.TestSupport.Packages;

namespace RocketAspire.Packages.Long.Tests;

/// <summary>The solution that <c>dotnet new rocketaspire</c> creates from the packages, in a folder with blanks.</summary>
public sealed class TemplateTests : IDisposable
{
    // Longer than the timeout of the solution's failover test, so that its output says what it has waited for.
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(12);

    private readonly TemporaryFolder _folder = new();

    private string Solution => _folder["my projects/new solution"];

    public void Dispose() => _folder.Dispose();

    /// <summary>The tutorial also runs the solution's tests, but under a name that needs no replacement in C#.</summary>
    [Fact]
    public async Task A_solution_with_a_hyphen_in_its_name_passes_its_tests()
    {
        await CreateAndBuildAsync("my-shop");
        Assert.Contains("succeeded: 2", await DotnetAsync(Solution, "test", "--no-build"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("24h shop")]
    [InlineData("My.Shop")]
    [InlineData("Order")]
    [Trait("Run", "Full")]
    public Task A_new_solution_builds_without_warnings(string name) => CreateAndBuildAsync(name, "-p:RocketAspirePrecompile=false");

    [Fact]
    [Trait("Run", "Full")]
    public async Task The_failover_test_names_the_orders_of_an_API_that_ignores_failed_sends()
    {
        await CreateAndBuildAsync("Shop");
        const string Api = "Shop.Api/Program.cs";
        Replace(Api, "var app = ", """builder.AddRocketMQProducer("orders"); var app = """);
        Replace(Api, "(OrderPlaced order,", "(OrderPlaced order, IRocketMQProducer producer,");
        Replace(
            Api, "db.Publish(order);",
            "await db.SaveChangesAsync(token); try { await producer.SendAsync(order); } catch (Exception) { }");

        Assert.Matches(@"Lost: the orders \d+.* were accepted during the outage", await FailoverFailureAsync());
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task The_failover_test_names_the_order_and_the_error_of_a_handler_that_throws()
    {
        await CreateAndBuildAsync("Shop");
        Replace(
            "Shop.Worker/OrderHandler.cs", "var parcel = ",
            """if (order.Id % 10_000 == 3) throw new IOException("no lamp"); var parcel = """);

        var output = await FailoverFailureAsync();

        Assert.Matches(@"(?s)the orders \d+0003 .*1 dead letters.*The last errors of worker:.*IOException: no lamp.*The time line", output);
    }

    private void Replace(string file, string text, string replacement)
    {
        var path = Path.Combine(Solution, file);
        var source = File.ReadAllText(path);
        Assert.Contains(text, source, StringComparison.Ordinal);
        File.WriteAllText(path, source.Replace(text, replacement, StringComparison.Ordinal));
    }

    private async Task<string> FailoverFailureAsync()
    {
        var (code, output) = await Programs.RunAsync(
            Limit, Solution, NewUser.Variables(_folder), "dotnet", ["test", "--filter-class", "*FailoverTests"]);
        TestContext.Current.TestOutputHelper?.WriteLine(output);
        Assert.NotEqual(0, code);
        return output;
    }

    private async Task CreateAndBuildAsync(string name, params string[] options)
    {
        await Feed.FillAsync(_folder, Feed.Starter);
        await File.WriteAllTextAsync(
            _folder["nuget.config"], """<configuration><packageSources><add key="feed" value="feed" /></packageSources></configuration>""",
            TestContext.Current.CancellationToken);
        string[] hive = ["--debug:custom-hive", _folder["templates"]];
        await DotnetAsync(_folder.Path, ["new", "install", _folder[$"feed/{Feed.Templates}.{Feed.Version}.nupkg"], .. hive]);
        await DotnetAsync(_folder.Path, ["new", "rocketaspire", "-n", name, "-o", Solution, "--no-update-check", .. hive]);
        var ignored = File.ReadAllLines(Path.Combine(Solution, ".gitignore"));
        Assert.Contains(".env.*", ignored);
        Assert.Contains("values.*.yaml", ignored);
        await DotnetAsync(Solution, ["build", "-v", "q", "-warnaserror", .. options]);
    }

    private async Task<string> DotnetAsync(string folder, params string[] args)
    {
        var (code, output) = await Programs.RunAsync(Limit, folder, NewUser.Variables(_folder), "dotnet", args);
        Assert.True(code == 0, output);
        return output;
    }
}
