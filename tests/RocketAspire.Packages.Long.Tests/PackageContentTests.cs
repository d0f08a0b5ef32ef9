using System.IO.Compression;
using System.IO.Enumeration;
using System.Reflection.PortableExecutable;
using System.Xml.Linq;
using RocketAspire.TestSupport;
using RocketAspire.TestSupport.Packages;

namespace RocketAspire.Packages.Long.Tests;

/// <summary>What each package needs before it can be released.</summary>
public sealed class PackageContentTests(PackageContentTests.Unpacked unpacked) : IClassFixture<PackageContentTests.Unpacked>
{
    [Fact]
    public void Packages_need_exactly_their_own_version_of_each_other()
    {
        var dependencies = unpacked.Files("*.nuspec").SelectMany(static path => XDocument.Load(path).Descendants())
            .Where(static element => element.Name.LocalName == "dependency" && IsOurs((string)element.Attribute("id")!)).ToList();

        Assert.NotEmpty(dependencies);
        Assert.All(dependencies, static dependency => Assert.Equal($"[{Feed.Version}]", (string?)dependency.Attribute("version")));
    }

    [Fact]
    public void Each_package_has_the_licence_and_the_notice() => Assert.All(unpacked.Packages, static package =>
    {
        Assert.Contains("Apache License", File.ReadAllText(Path.Combine(package, "LICENSE")), StringComparison.Ordinal);
        Assert.Contains("not affiliated", File.ReadAllText(Path.Combine(package, "NOTICE")), StringComparison.Ordinal);
    });

    [Fact]
    public void Each_bundled_library_comes_with_its_notice()
    {
        var bundles = unpacked.Packages.Where(static package => Libraries(package).Any()).ToList();

        Assert.NotEmpty(bundles);
        Assert.All(bundles, static package =>
        {
            var patterns = File.ReadLines(Path.Combine(package, "THIRD-PARTY-NOTICES.txt"))
                .Where(static line => line.StartsWith("Files: ", StringComparison.Ordinal))
                .SelectMany(static line => line.Split(' ').Skip(1)).ToList();
            var missing = Libraries(package).Where(name => !patterns.Any(one => FileSystemName.MatchesSimpleExpression(one, name)));
            Assert.False(missing.Any(), $"THIRD-PARTY-NOTICES.txt lacks {string.Join(", ", missing)}");
            foreach (var product in (string[])["aspnetcore", "dotnet", "opentelemetry"])
                Assert.Single(Directory.GetFiles(Path.Combine(package, "notices", product)));
        });
    }

    [Fact]
    public void Each_of_our_assemblies_contains_its_symbols()
    {
        // A reference assembly has no code.
        var assemblies = unpacked.Files("RocketAspire.*.dll").Where(static path => Directory.GetParent(path)!.Parent!.Name != "ref");

        Assert.NotEmpty(assemblies);
        Assert.All(assemblies, static path =>
        {
            using var reader = new PEReader(File.OpenRead(path));
            Assert.Contains(reader.ReadDebugDirectory(), static entry => entry.Type == DebugDirectoryEntryType.EmbeddedPortablePdb);
        });
    }

    private static bool IsOurs(string name) => name.StartsWith("RocketAspire.", StringComparison.Ordinal);

    private static IEnumerable<string> Libraries(string package) =>
        new DirectoryInfo(package).GetFiles("*.dll", SearchOption.AllDirectories).Select(static file => file.Name)
            .Where(static name => !IsOurs(name)).Distinct();

    /// <summary>A folder for each package, made once for all of these tests.</summary>
    public sealed class Unpacked : IAsyncLifetime
    {
        private readonly TemporaryFolder _folder = new();

        public string[] Packages => Directory.GetDirectories(_folder["unpacked"]);

        public string[] Files(string pattern) => Directory.GetFiles(_folder["unpacked"], pattern, SearchOption.AllDirectories);

        public async ValueTask InitializeAsync()
        {
            var names = PackageTests.PackableProjects();
            await Feed.FillAsync(_folder, names);
            foreach (var name in names)
            {
                await ZipFile.ExtractToDirectoryAsync(
                    _folder[$"feed/{name}.{Feed.Version}.nupkg"], _folder[$"unpacked/{name}"], Ct);
            }
        }

        public ValueTask DisposeAsync()
        {
            _folder.Dispose();
            return ValueTask.CompletedTask;
        }
    }
}
