using System.Collections.Concurrent;
using System.IO.Enumeration;
using System.Runtime.CompilerServices;

namespace RocketAspire.CodeRules.Tests;

/// <summary>The checkout these tests were built from.</summary>
internal static class Repository
{
    private static readonly ConcurrentDictionary<string, string[]> Contents = new(StringComparer.Ordinal);

    public static string Root { get; } = Find(Here());

    private static string[] AllFiles { get; } =
        [.. FilesBelow(Root).Select(static path => Path.GetRelativePath(Root, path).Replace('\\', '/')).Order(StringComparer.Ordinal)];

    /// <summary>C# files that people wrote, as paths relative to the root with forward slashes.</summary>
    public static IEnumerable<string> SourceFiles() => Files("*.cs");

    public static IEnumerable<string> Files(string pattern) =>
        AllFiles.Where(path => FileSystemName.MatchesSimpleExpression(pattern, Path.GetFileName(path)));

    public static string[] Lines(string relativePath) =>
        Contents.GetOrAdd(relativePath, static path => File.ReadAllLines(Path.Combine(Root, path)));

    private static IEnumerable<string> FilesBelow(string folder) => Directory.EnumerateDirectories(folder)
        .Where(static path => Path.GetFileName(path) is not ("bin" or "obj" or "node_modules" or ".git" or "artifacts"))
        .SelectMany(FilesBelow)
        .Concat(Directory.EnumerateFiles(folder));

    private static string Find(string start)
    {
        for (var folder = new DirectoryInfo(start); folder is not null; folder = folder.Parent)
        {
            if (File.Exists(Path.Combine(folder.FullName, "RocketAspire.sln"))) return folder.FullName;
        }

        throw new DirectoryNotFoundException($"No RocketAspire.sln above {start}");
    }

    private static string Here([CallerFilePath] string path = "") => Path.GetDirectoryName(path)!;
}
