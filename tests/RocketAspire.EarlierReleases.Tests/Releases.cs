using System.Diagnostics;
using System.Runtime.CompilerServices;

namespace RocketAspire.EarlierReleases.Tests;

/// <summary>The commits that count as released. A release's baselines are in folders of its name.</summary>
internal static class Releases
{
    public const string First = "d24e051";
    public const string Second = "98caff37";
    public const string Third = "b95f2ab5";
    public const string Fourth = "d818bd3d";
    public const string Fifth = "1f595c5a";
    public const string Sixth = "87fd3633";
    public const string Seventh = "6aa9230d";

    /// <summary>The full path of a built checkout of a release; only recording needs it.</summary>
    private const string Variable = "RELEASE_CHECKOUT";

    private static readonly Lazy<string> CommitOfCheckout = new(FindCommit);

    public static IReadOnlyList<string> All { get; } = [First, Second, Third, Fourth, Fifth, Sixth, Seventh];

    /// <summary>The folder of the release that is recorded.</summary>
    /// <exception cref="InvalidOperationException">There is no checkout of a release.</exception>
    public static string Checkout => Path.GetFullPath(Environment.GetEnvironmentVariable(Variable)
        ?? throw new InvalidOperationException($"{Variable} must name a built checkout of a release; see README.md"));

    /// <summary>The release that is recorded.</summary>
    /// <exception cref="InvalidOperationException">There is no checkout of a release.</exception>
    public static string Recorded => CommitOfCheckout.Value;

    /// <summary>The folder with one part of a release's baseline.</summary>
    /// <param name="part">A folder of this project, such as <c>Stores</c>.</param>
    /// <param name="release">One of <see cref="All"/>.</param>
    public static string Folder(string part, string release) => Path.Combine(Path.GetDirectoryName(Here())!, part, release);

    /// <summary>The names of the text files in <see cref="Folder"/>, without their extension.</summary>
    public static IEnumerable<string> Texts(string part, string release) =>
        Directory.GetFiles(Folder(part, release), "*.txt").Order().Select(static path => Path.GetFileNameWithoutExtension(path));

    /// <summary>The releases that have a baseline of this part.</summary>
    public static IEnumerable<string> With(string part) => All.Where(release => Directory.Exists(Folder(part, release)));

    /// <summary>The release and the name of each text file of this part.</summary>
    public static TheoryData<string, string> Baselines(string part) =>
        [.. With(part).SelectMany(release => Texts(part, release).Select(name => (release, name)))];

    /// <summary>For recorders that call client or hosting in their own process, where those must be the release's.</summary>
    public static void RequireBuildInCheckout() => Assert.True(
        Path.GetRelativePath(Checkout, Here()).StartsWith("tests", StringComparison.Ordinal),
        $"this recorder needs the release's libraries: build it in {Checkout}; see README.md");

    private static string FindCommit()
    {
        var start = new ProcessStartInfo("git", ["-C", Checkout, "rev-parse", "HEAD"]) { RedirectStandardOutput = true };
        using var git = Process.Start(start)!;
        var head = git.StandardOutput.ReadToEnd();
        return All.FirstOrDefault(release => head.StartsWith(release, StringComparison.Ordinal))
            ?? throw new InvalidOperationException($"{Checkout} is at none of the releases {string.Join(", ", All)}");
    }

    private static string Here([CallerFilePath] string path = "") => path;
}
