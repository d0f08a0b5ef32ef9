using System.Diagnostics;
using System.Reflection;
using System.Xml.Linq;

namespace RocketAspire.TestSupport.Packages;

/// <summary>A folder with packages of this repository, made from what is built.</summary>
public static class Feed
{
    public const string Templates = "RocketAspire.Templates";

    private static readonly SemaphoreSlim Gate = new(1);

    // By file name. Each project is packed once for all tests of an assembly.
    private static readonly Dictionary<string, byte[]> Packed = [];

    /// <summary>The client with all packages of this repository that it needs.</summary>
    public static IReadOnlyList<string> Client { get; } =
        ["RocketAspire.Platform", "RocketAspire.Protocol", "RocketAspire.Remoting", "RocketAspire.Client.Core", "RocketAspire.Client"];

    /// <summary>The template with all packages of this repository that its solution needs.</summary>
    public static IReadOnlyList<string> Starter { get; } =
        [.. Client, "RocketAspire.EntityFrameworkCore", "RocketAspire.Clusters", "RocketAspire.Hosting", "RocketAspire.Testing", Templates];

    /// <summary>Where this repository's own restore put the packages of others.</summary>
    public static string OtherPackages { get; } = Environment.GetEnvironmentVariable("NUGET_PACKAGES")
        ?? Path.Combine(Environment.GetFolderPath(Environment.SpecialFolder.UserProfile), ".nuget", "packages");

    /// <summary>All projects of this repository have one version.</summary>
    public static string Version { get; } =
        typeof(Feed).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()!.InformationalVersion.Split('+')[0];

    public static string Configuration => new DirectoryInfo(AppContext.BaseDirectory).Parent!.Name;

    /// <summary>Writes the packages of these projects, and no others, into the subfolder <c>feed</c>.</summary>
    public static async Task FillAsync(TemporaryFolder folder, params IReadOnlyList<string> projects)
    {
        await Gate.WaitAsync(TestContext.Current.CancellationToken);
        try
        {
            if (projects.Where(static project => !FilesOf(project).Any()).ToList() is { Count: > 0 } missing)
            {
                using var output = new TemporaryFolder();
                using var turn = await LockCheckoutAsync();
                await PackAsync(Checkout.Root, missing, output.Path, "--no-build", "-c", Configuration);
                foreach (var file in Directory.EnumerateFiles(output.Path)) Packed[Path.GetFileName(file)] = File.ReadAllBytes(file);
            }

            Directory.CreateDirectory(folder["feed"]);
            foreach (var name in projects.SelectMany(FilesOf)) File.WriteAllBytes(folder["feed/" + name], Packed[name]);
        }
        finally
        {
            Gate.Release();
        }
    }

    /// <summary>Packages for .NET 8 need a build of their own, which in the checkout would replace the one that is being tested.</summary>
    public static async Task CopySourcesAsync(string to)
    {
        var (_, files) = await Programs.RunAsync(
            Checkout.Root, null, "git", "ls-files", "--cached", "--others", "--exclude-standard", "--", ":!tests", ":!docs");
        foreach (var file in files.Split('\n', StringSplitOptions.RemoveEmptyEntries))
        {
            var (source, copy) = (Path.Combine(Checkout.Root, file), Path.Combine(to, file));
            if (!File.Exists(source)) continue;
            Directory.CreateDirectory(Path.GetDirectoryName(copy)!);
            File.Copy(source, copy);
        }
    }

    /// <summary>Packs projects of a checkout in one call, because the start of the SDK costs more than a package.</summary>
    public static async Task PackAsync(string root, IEnumerable<string> projects, string to, params string[] options)
    {
        using var scratch = new TemporaryFolder();
        var paths = projects.Select(project => Path.Combine(root, FolderOf(project), project + ".csproj"));
        new XElement("Solution", paths.Select(static path => new XElement("Project", new XAttribute("Path", path))))
            .Save(scratch["Packages.slnx"]);
        string[] command =
        [
            "pack", scratch["Packages.slnx"], "-o", to, "-v", "q", "--nologo", "-m:1", .. options,
            // Referenced projects keep the configuration, and the checkout gets no nuspec files.
            "-p:ShouldUnsetParentConfigurationAndPlatform=false", $"-p:NuspecOutputPath={scratch.Path}/",
        ];
        var (code, output) = await Programs.RunAsync(root, null, "dotnet", command);
        Assert.True(code == 0, output);
    }

    /// <summary>Packing publishes the server and the console into the checkout's <c>obj</c>, so test assemblies take turns.</summary>
    private static async Task<FileStream> LockCheckoutAsync()
    {
        var path = Path.Combine(Directory.CreateDirectory(Path.Combine(Checkout.Root, "artifacts")).FullName, "pack.lock");
        for (var since = Stopwatch.StartNew(); ; await Task.Delay(200))
        {
            try
            {
                return File.Open(path, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);
            }
            catch (IOException) when (since.Elapsed < TimeSpan.FromMinutes(10))
            {
                // Another assembly is packing.
            }
        }
    }

    private static string FolderOf(string project) => project == Templates ? "templates" : Path.Combine("src", project);

    private static IEnumerable<string> FilesOf(string project) =>
        Packed.Keys.Where(name => name.StartsWith(project + ".", StringComparison.Ordinal) && char.IsAsciiDigit(name[project.Length + 1]));
}
