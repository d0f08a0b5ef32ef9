using System.Runtime.CompilerServices;

namespace RocketAspire.Docs.Tests;

/// <summary>Finds the pages. Each name is relative to the repository, with forward slashes.</summary>
internal static class Manual
{
    public const string Chinese = "docs/zh-CN/";
    public const string Architecture = "docs/architecture/";

    public static string Root { get; } = Path.GetFullPath(Path.Combine(Path.GetDirectoryName(Here())!, "..", ".."));

    /// <summary>The pages in all folders below docs/, in both languages.</summary>
    public static List<string> Pages => Find("docs", "*.md");

    public static List<string> PackagePages => Find("src", "PACKAGE.md");

    /// <summary>The English pages that need a Chinese twin. Those for contributors have none.</summary>
    public static List<string> UserPages => Pages.FindAll(static page => !IsIn(Chinese, page) && !IsIn(Architecture, page));

    public static bool IsIn(string folder, string page) => page.StartsWith(folder, StringComparison.Ordinal);

    public static string TwinOf(string page) => Chinese + page["docs/".Length..];

    public static string PathOf(string page) => Path.GetFullPath(page, Root);

    private static List<string> Find(string folder, string pattern) =>
    [
        .. Directory.GetFiles(PathOf(folder), pattern, SearchOption.AllDirectories)
            .Select(static path => Path.GetRelativePath(Root, path).Replace('\\', '/'))
            .Order(StringComparer.Ordinal),
    ];

    private static string Here([CallerFilePath] string path = "") => path;
}
