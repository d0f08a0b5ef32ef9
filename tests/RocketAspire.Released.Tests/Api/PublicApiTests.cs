using System.Reflection;

namespace RocketAspire.Released.Tests.Api;

/// <summary>What applications compile against. <c>Api/*/*.txt</c> says what each release offers; see README.md.</summary>
public sealed class PublicApiTests
{
    /// <summary>What <c>dotnet pack</c> creates, and the project that users copy. Platform and Templates have no public types.</summary>
    private static readonly string[] Packages =
    [
        "RocketAspire.Cap", "RocketAspire.Client", "RocketAspire.Client.Core", "RocketAspire.Clusters",
        "RocketAspire.EntityFrameworkCore", "RocketAspire.Hosting", "RocketAspire.Protocol", "RocketAspire.Remoting",
        "RocketAspire.ServiceDefaults", "RocketAspire.Testing", "RocketAspire.Testing.Proxy", McpTools.Package,
    ];

    public static TheoryData<string, string> Baselines => Releases.Baselines("Api");

    [Theory]
    [MemberData(nameof(Baselines))]
    public async Task Code_written_against_the_release_compiles_and_runs(string release, string package)
    {
        var released = PublicApi.Read(FileOf(release, package));
        Assert.NotEmpty(released.Types);

        var today = package == McpTools.Package ? await McpTools.ListAsync(Executables.Today) : PublicApi.Offered(Assembly.Load(package));
        var breaks = ApiComparison.Breaks(released, today).ToList();

        Assert.True(breaks.Count == 0, $"{package} no longer keeps what {release} promised:\n{string.Join('\n', breaks)}");
    }

    [Fact]
    public void The_last_release_has_a_baseline_for_each_package() =>
        Assert.Equal(Packages.Order(), Releases.Texts("Api", Releases.All[^1]).Order());

    [Theory]
    [InlineData("string Name { get; }", "string? Name { get; }", false)]
    [InlineData("string? Name { get; }", "string Name { get; }", true)]
    [InlineData("string? Name { get; set; }", "string Name { get; set; }", false)]
    [InlineData("string Name { get; }", "string Name { get; set; }", true)]
    [InlineData("string Name { get; init; }", "string Name { get; set; }", false)]
    [InlineData("required string Name { get; init; }", "string Name { get; init; }", true)]
    [InlineData("string Name { get; init; }", "required string Name { get; init; }", false)]
    [InlineData("void Send(string text)", "void Send(string? text)", true)]
    [InlineData("void Send(string? text)", "void Send(string text)", false)]
    [InlineData("void Send(string text)", "void Send(string body)", false)]
    [InlineData("void Send(int times = 1)", "void Send(int times = 2)", false)]
    [InlineData("void Send(int times)", "void Send(Nullable<int> times)", false)]
    [InlineData("void Send(Func<string, int> read)", "void Send(Func<string?, int> read)", false)]
    [InlineData("protected void Close()", "virtual void Close()", true)]
    [InlineData("virtual void Close()", "void Close()", false)]
    [InlineData("const int Max = 1", "const int Max = 2", false)]
    [InlineData("const string Name = \"a\"", "const string Name = \"b\"", false)]
    [InlineData("const string Tag = \"5.3.3\"", "const string Tag = \"5.5.0\"", true)]
    public void A_declaration_may_ask_less_and_give_more(string released, string today, bool mayBecome) =>
        Assert.Equal(mayBecome, ApiComparison.MayBecome(released, today));

    [Fact]
    public void What_is_gone_or_newly_demanded_is_named()
    {
        var released = Api(("class A", ["void One()", "void Two()"]), ("interface B", []), ("enum C", ["X = 1"]));
        var today = Api(("class A", ["void One()", "void Three()"]), ("interface B", ["abstract void New()"]));

        Assert.Equal(
            ["gone or changed: class A: void Two()", "newly demanded: interface B: abstract void New()", "gone: enum C"],
            ApiComparison.Breaks(released, today));
    }

    /// <summary>Writes down what the release's packages offer.</summary>
    [Fact(Explicit = true)]
    [Trait("Run", "Manual")]
    public async Task Record_public_api()
    {
        // An older release has fewer packages.
        foreach (var package in Packages.Where(static package => Executables.FindReleased(package) is not null))
        {
            var isTool = package == McpTools.Package;
            var api = isTool ? await McpTools.ListAsync(Executables.Released) : PublicApi.Declared(new ReleasedAssemblies().Load(package));
            Assert.NotEmpty(api.Types);
            var title = isTool ? "Tools of rocketmq mcp with their parameters." : $"Public types of {package} with what they declare.";
            api.Write(FileOf(Releases.Recorded, package), title);
        }
    }

    private static string FileOf(string release, string package) => Path.Combine(Releases.Folder("Api", release), package + ".txt");

    private static PublicApi Api(params (string Type, string[] Members)[] types) =>
        new(types.ToDictionary(static type => type.Type, static type => (IReadOnlyList<string>)type.Members, StringComparer.Ordinal));
}
