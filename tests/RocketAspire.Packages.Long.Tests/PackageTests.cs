using System.IO.Compression;
using System.Xml.Linq;
using RocketAspire.TestSupport;
using RocketAspire.TestSupport.Packages;

namespace RocketAspire.Packages.Long.Tests;

/// <summary>The packages work in a project outside this repository.</summary>
public sealed class PackageTests : TemporaryFolderCase
{
    [Fact]
    public async Task The_hosting_package_carries_the_server_and_tells_an_AppHost_where_it_is()
    {
        await Feed.FillAsync(Folder, "RocketAspire.Hosting");
        using var package = ZipFile.OpenRead(Directory.GetFiles(Folder["feed"], "RocketAspire.Hosting.*.nupkg").Single());
        var names = package.Entries.Select(e => e.FullName).ToHashSet(StringComparer.Ordinal);
        foreach (
            var name in new[]
            {
                "PACKAGE.md",
                "build/RocketAspire.Hosting.targets",
                "lib/net10.0/RocketAspire.Hosting.dll",
                "lib/net10.0/RocketAspire.Production.dll",
                "tools/server/RocketAspire.Server.dll",
                "tools/server/RocketAspire.Server.runtimeconfig.json",
                "tools/server/RocketAspire.Broker.dll",
                "tools/console/RocketAspire.Console.dll",
                "tools/console/RocketAspire.Operations.dll",
                "tools/console/wwwroot/_content/MudBlazor/MudBlazor.min.css",
            }
        )
        {
            Assert.Contains(name, names);
        }
        await using var spec = await package.GetEntry("RocketAspire.Hosting.nuspec")!.OpenAsync(Ct);
        var metadata = (await XDocument.LoadAsync(spec, LoadOptions.None, Ct)).Root!.Elements().Single();
        string Value(string name) => metadata.Elements().Single(e => e.Name.LocalName == name).Value;
        Assert.Equal(("Apache-2.0", "PACKAGE.md"), (Value("license"), Value("readme")));
        var needed = metadata.Descendants().Where(e => e.Name.LocalName == "dependency").Select(e => (string?)e.Attribute("id")).ToList();
        Assert.Contains("RocketAspire.Client", needed);
        Assert.Contains("RocketAspire.Clusters", needed);
        Assert.DoesNotContain("RocketAspire.Server", needed);
    }

    [Fact]
    public async Task The_clusters_package_carries_the_admin_operations()
    {
        await Feed.FillAsync(Folder, "RocketAspire.Clusters");
        using var package = ZipFile.OpenRead(Directory.GetFiles(Folder["feed"], "RocketAspire.Clusters.*.nupkg").Single());
        Assert.NotNull(package.GetEntry("lib/net10.0/RocketAspire.Operations.dll"));
    }

    [Fact]
    public async Task No_packed_assembly_is_bound_to_a_system()
    {
        var names = PackableProjects();
        Assert.Contains("RocketAspire.Hosting", names);
        Assert.True(names.Remove(Feed.Templates), "the solution doesn't pack the templates");
        await Feed.FillAsync(Folder, names);
        await Assert.AllAsync(names, async name =>
        {
            var package = Folder[$"feed/{name}.{Feed.Version}.nupkg"];
            await ZipFile.ExtractToDirectoryAsync(package, Folder[name], Ct);
            var files = Directory.GetFiles(Folder[name], "*", SearchOption.AllDirectories);
            var assemblies = files.Where(static path => Path.GetExtension(path) is ".dll" or ".exe").ToList();
            Assert.NotEmpty(assemblies);
            Assert.DoesNotContain(assemblies, static path => !AssemblyFile.IsPortable(path));
            Assert.DoesNotContain(files, IsUnixBinary);
        });
    }

    [Fact]
    public async Task The_core_of_the_client_needs_no_host()
    {
        await Feed.FillAsync(Folder, ["RocketAspire.Client.Core"]);
        using var package = ZipFile.OpenRead(Folder[$"feed/RocketAspire.Client.Core.{Feed.Version}.nupkg"]);
        await using var spec = await package.GetEntry("RocketAspire.Client.Core.nuspec")!.OpenAsync(Ct);
        var needed = (await XDocument.LoadAsync(spec, LoadOptions.None, Ct)).Descendants()
            .Where(static element => element.Name.LocalName == "dependency").Select(static element => (string)element.Attribute("id")!);
        Assert.Equal(["K4os.Compression.LZ4.Streams", "Polly.Core", "RocketAspire.Remoting", "ZstdSharp.Port"], needed.Order());
    }

    /// <summary>The projects of the solution for which <c>dotnet pack</c> creates a package.</summary>
    internal static List<string> PackableProjects() =>
    [
        .. File.ReadAllText(Path.Combine(Checkout.Root, "RocketAspire.sln")).Split('"')
            .Where(static text => text.EndsWith(".csproj", StringComparison.Ordinal))
            .Select(static path => Path.Combine(Checkout.Root, path.Replace('\\', '/')))
            .Where(static path => XDocument.Load(path).Descendants("IsPackable").Any(static element => (bool)element))
            .Select(static path => Path.GetFileNameWithoutExtension(path)),
    ];

    /// <summary>A launcher or a native library for Linux (ELF) or macOS (Mach-O).</summary>
    private static bool IsUnixBinary(string path) =>
        File.ReadAllBytes(path) is [0x7F, (byte)'E', (byte)'L', (byte)'F', ..] or [0xCF, 0xFA, 0xED, 0xFE, ..];
}
