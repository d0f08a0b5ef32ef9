using System.Text.RegularExpressions;

namespace RocketAspire.CodeRules.Tests;

/// <summary>A file's folder tells its namespace, and the folders of a project reference each other one way.</summary>
public sealed partial class FolderTests
{
    // What users call is in the package's root namespace wherever its file lies, or in that of the library that it extends.
    private static readonly string[] Packages =
        ["RocketAspire.Cap", "RocketAspire.Client", "RocketAspire.EntityFrameworkCore", "RocketAspire.Hosting"];

    // The public types of a package that users get through another one are in that one's namespace, so they need no further using.
    private static readonly Dictionary<string, string> PublicRoots = new(StringComparer.Ordinal)
    {
        ["RocketAspire.Protocol"] = "RocketAspire.Client",
        ["RocketAspire.Remoting"] = "RocketAspire.Client",
        ["RocketAspire.Clusters"] = "RocketAspire.Hosting",
    };

    // Samples and templates have names of their own. The others extend another project's namespace, or keep frameworks apart in one folder.
    private static readonly string[] Others = ["RocketAspire.Testing.Proxy", "RocketAspire.Docs.Tests"];

    [Fact]
    public void A_files_namespace_is_its_folder()
    {
        var projects = Repository.Files("*.csproj")
            .Where(static path => path.Split('/')[0] is not ("samples" or "templates"))
            .ToDictionary(static path => Folder(path) + '/', static path => Path.GetFileNameWithoutExtension(path), StringComparer.Ordinal);
        var problems = new List<string>();
        foreach (var file in Repository.SourceFiles())
        {
            var folder = projects.Keys.Where(folder => file.StartsWith(folder, StringComparison.Ordinal)).MaxBy(static key => key.Length);
            if (folder is null || NamespaceOf(file) is not { } found) continue;
            var project = projects[folder];
            if (Others.Contains(project, StringComparer.Ordinal)) continue;
            var root = RootOf(folder + project + ".csproj") ?? project;
            var isKnownName = found == root || !found.StartsWith("RocketAspire.", StringComparison.Ordinal);
            if (isKnownName && Packages.Contains(project, StringComparer.Ordinal)) continue;
            var expected = $"{root}.{Folder(file[folder.Length..]).Replace('/', '.')}".TrimEnd('.');
            if (PublicRoots.TryGetValue(project, out var publicRoot) && Declarations(file).All(IsPublic))
                expected = found.StartsWith(publicRoot, StringComparison.Ordinal) ? found : publicRoot;
            if (found != expected) problems.Add($"{file} has the namespace {found}, and its folder is that of {expected}");
        }

        Assert.True(problems.Count == 0, string.Join(Environment.NewLine, problems));
    }

    /// <summary>A project's root holds what users call, so it may use all folders, and all may use its types.</summary>
    [Fact]
    public void The_folders_of_a_project_reference_each_other_one_way()
    {
        var problems = new List<string>();
        foreach (var project in Repository.SourceFiles().Where(IsInFolder).GroupBy(static file => file.Split('/')[1]))
        {
            var files = project.Select(static file => new Source(file)).ToList();
            var references = files
                .SelectMany(user => files.Where(used => used.Folder != user.Folder && user.Uses(used)).Select(used => (user, used)))
                .ToList();
            // What is left when the lowest and the highest folders are taken away again and again goes in a circle.
            for (var before = int.MaxValue; references.Count < before;)
            {
                before = references.Count;
                var (users, used) = (references.Select(static one => one.user.Folder), references.Select(static one => one.used.Folder));
                var both = users.Intersect(used).ToHashSet(StringComparer.Ordinal);
                references = [.. references.Where(one => both.Contains(one.user.Folder) && both.Contains(one.used.Folder))];
            }

            problems.AddRange(references.Select(static one => $"{one.user.Path} uses {one.used.Path}, whose folder also needs this one"));
        }

        Assert.True(problems.Count == 0, string.Join(Environment.NewLine, problems));
    }

    private static IEnumerable<string> Declarations(string file) =>
        Repository.Lines(file).Where(static line => NameTests.TypeOf(line) is not null);

    private static bool IsPublic(string declaration) => declaration.StartsWith("public ", StringComparison.Ordinal);

    private static bool IsInFolder(string file) => file.StartsWith("src/", StringComparison.Ordinal) && file.Count('/') > 2;

    /// <summary>A project file may name another root than the project's name.</summary>
    private static string? RootOf(string project) =>
        Repository.Lines(project).Select(static line => Root().Match(line)).FirstOrDefault(static match => match.Success)?.Groups[1].Value;

    private static string Folder(string path) => path.LastIndexOf('/') is >= 0 and var slash ? path[..slash] : "";

    private static string? NamespaceOf(string file) =>
        Repository.Lines(file)
            .Select(static line => Namespace().Match(line))
            .FirstOrDefault(static match => match.Success)?.Groups[1].Value;

    [GeneratedRegex("<RootNamespace>(.+)</RootNamespace>")]
    private static partial Regex Root();

    [GeneratedRegex(@"^namespace ([\w.]+)")]
    private static partial Regex Namespace();

    [GeneratedRegex(@"^using (?:static )?(RocketAspire\.[\w.]+)")]
    private static partial Regex Using();

    [GeneratedRegex(@"\b[A-Z]\w+\b")]
    private static partial Regex Name();

    /// <summary>A file with the names that it declares and mentions.</summary>
    private sealed class Source(string path)
    {
        private readonly string[] _lines = Repository.Lines(path);
        private readonly string[] _types = [.. Repository.Lines(path).Select(NameTests.TypeOf).OfType<string>()];
        private HashSet<string>? _mentioned;
        private HashSet<string>? _usings;

        public string Path { get; } = path;

        public string Folder { get; } = path.Split('/')[2];

        public string? Namespace { get; } = NamespaceOf(path);

        private HashSet<string> Mentioned => _mentioned ??=
            [.. _lines.Where(static line => !line.TrimStart().StartsWith("//", StringComparison.Ordinal)).SelectMany(Names)];

        private HashSet<string> Usings => _usings ??= [.. _lines.Select(static line => Using().Match(line).Groups[1].Value)];

        /// <summary>Whether this file imports the other one's namespace and names one of its types.</summary>
        public bool Uses(Source other) =>
            other.Namespace is { } name && Usings.Any(used => used == name || used.StartsWith(name + '.', StringComparison.Ordinal))
            && Mentioned.Overlaps(other._types);

        private static IEnumerable<string> Names(string line) => Name().Matches(line).Select(static match => match.Value);
    }
}
