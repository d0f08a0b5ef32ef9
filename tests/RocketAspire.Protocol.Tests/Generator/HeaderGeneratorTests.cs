using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using RocketAspire.Protocol.Generator;

namespace RocketAspire.Protocol.Tests.Generator;

/// <summary>Declarations of headers; what the generated methods do is tested with the headers themselves.</summary>
public sealed class HeaderGeneratorTests
{
    private static readonly CSharpParseOptions Options = new(LanguageVersion.Latest);

    /// <summary>What this process has loaded or could load, RocketAspire.Protocol among it.</summary>
    private static readonly PortableExecutableReference[] References =
    [
        .. ((string)AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES")!).Split(Path.PathSeparator)
            .Select(static path => MetadataReference.CreateFromFile(path)),
    ];

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("DateTime Born", "RAH001", "Born has the type DateTime, but a header field is a string, int, long or bool")]
    [InlineData("bool? Order", "RAH001", "Order has the type bool?, but")]
    [InlineData("[Field(Absent = 1)] string Topic", "RAH002", "Topic: Absent is 1, which is not of the field's type")]
    [InlineData("[Field(Absent = 5000000000)] int Size", "RAH002", "Size: Absent is 5000000000, which is not of the field's type")]
    [InlineData("[Field(OmitAbsent = true)] int Size", "RAH002", "Size: OmitAbsent needs a value in Absent")]
    [InlineData("[Field(AtLeast = 1)] string Topic", "RAH002", "Topic: AtLeast is for numbers that can't be null")]
    [InlineData("[Field(AtLeast = 1)] int? Size", "RAH002", "Size: AtLeast is for numbers that can't be null")]
    [InlineData("[Field(\"a\", \"b\")] int Size", "RAH002", "Size: only a bool can have several names")]
    [InlineData("int Size, [Field(\"size\")] int Length", "RAH003", "Length has the name 'size', which another field of this header has too")]
    public void A_wrong_field_is_the_only_error_and_says_what_to_do(string fields, string id, string text)
    {
        var error = Assert.Single(ErrorsOf($"[Header] internal sealed partial record Sample({fields});"));
        Assert.Equal(id, error.Id);
        Assert.StartsWith(text, error.GetMessage(null), StringComparison.Ordinal);
        Assert.Equal("Sample.cs", error.Location.GetLineSpan().Path);
    }

    [Fact]
    public void A_header_with_one_letter_names_needs_one_for_each_field()
    {
        var error = Assert.Single(ErrorsOf(
            """
            [Header]
            internal sealed partial record Sample([Field(ShortName = "a")] string Topic, int Size)
            {
                public partial ExtFields ToExtFieldsV2();
            }
            """));
        Assert.Equal("Size: the header has one-letter names, and ShortName is missing", error.GetMessage(null));
    }

    [Fact]
    public void What_a_record_has_itself_is_left_to_it() =>
        Assert.Empty(ErrorsOf(
            """
            [Header]
            internal sealed partial record Sample(string Topic)
            {
                [NotOnWire]
                public DateTime Born { get; init; }

                public string Upper => Topic.ToUpperInvariant();

                public static Sample Read(ref HeaderReader reader) => new(reader.Text("topic")) { Born = DateTime.UnixEpoch };
            }
            """));

    [Fact]
    public void An_edit_elsewhere_generates_nothing_again()
    {
        var before = Compile("[Header] internal sealed partial record Sample(string Topic, DateTime Wrong);");
        var after = before.AddSyntaxTrees(CSharpSyntaxTree.ParseText("class Other;", Options, cancellationToken: Stop));

        var result = Driver().RunGenerators(before, Stop).RunGenerators(after, Stop).GetRunResult().Results.Single();

        var outputs = result.TrackedOutputSteps.SelectMany(static steps => steps.Value).SelectMany(static step => step.Outputs).ToList();
        Assert.NotEmpty(outputs);
        Assert.All(outputs, static output => Assert.Equal(IncrementalStepRunReason.Cached, output.Reason));
    }

    /// <summary>Errors of the generator and, after it, of the compiler.</summary>
    private static List<Diagnostic> ErrorsOf(string header)
    {
        Driver().RunGeneratorsAndUpdateCompilation(Compile(header), out var compilation, out var problems, Stop);
        return [.. problems, .. compilation.GetDiagnostics(Stop).Where(static found => found.Severity == DiagnosticSeverity.Error)];
    }

    private static CSharpGeneratorDriver Driver() => CSharpGeneratorDriver.Create(
        [new HeaderGenerator().AsSourceGenerator()],
        parseOptions: Options,
        driverOptions: new(IncrementalGeneratorOutputKind.None, trackIncrementalGeneratorSteps: true));

    private static CSharpCompilation Compile(string header)
    {
        using var attributes = new StreamReader(typeof(HeaderGeneratorTests).Assembly.GetManifestResourceStream("HeaderAttributes.cs")!);
        var usings = "using System; using RocketAspire.Protocol.Headers; using RocketAspire.Protocol.Remoting; namespace Samples;";
        return CSharpCompilation.Create(
            // Headers need the protocol's internals, which this name may see.
            typeof(HeaderGeneratorTests).Assembly.GetName().Name,
            [
                CSharpSyntaxTree.ParseText("using System;" + attributes.ReadToEnd(), Options),
                CSharpSyntaxTree.ParseText(usings + header, Options, "Sample.cs"),
            ],
            References,
            new CSharpCompilationOptions(OutputKind.DynamicallyLinkedLibrary, nullableContextOptions: NullableContextOptions.Enable));
    }
}
