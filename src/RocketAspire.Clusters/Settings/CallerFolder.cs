using System.Reflection;

namespace RocketAspire.Clusters.Settings;

/// <summary>The folder in which the user ran the command. <c>dotnet run</c> starts an AppHost in its project's folder instead.</summary>
/// <remarks>
/// The variable PWD tells that folder in POSIX shells only: cmd has none, and PowerShell passes on the one that it got. So
/// CallerFolder.targets lets <c>dotnet run</c> write a note with two lines: its folder, and <c>PWD=</c> with that variable.
/// Under <c>aspire run</c> only PWD tells the folder; without it, paths are relative to the project. Without PWD, the note also applies to
/// a start from an IDE in the next 30 s, and two simultaneous runs of one project share the later note.
/// </remarks>
internal static class CallerFolder
{
    /// <summary>An older note is of an earlier run, and an IDE has started this one.</summary>
    private static readonly TimeSpan NoteAge = TimeSpan.FromSeconds(30);

    private static readonly DateTime StartedAt = DateTime.UtcNow;

    public static string Of(Assembly? appHost)
    {
        var here = Directory.GetCurrentDirectory();
        return Metadata(appHost, "apphostprojectpath") is { } project && Path.TrimEndingDirectorySeparator(project) == here
            ? Find(here, Metadata(appHost, "rocketaspirecaller"), Environment.GetEnvironmentVariable, StartedAt)
            : here;
    }

    internal static string Find(string project, string? notePath, Func<string, string?> variable, DateTime now)
    {
        var shellFolder = variable("PWD") ?? "";
        // Aspire's command line tool calls `dotnet run` in the project's folder.
        if (variable("ASPIRE_CLI_PID") is null && ReadNote(notePath, now) is [var folder, var noted] && Path.IsPathFullyQualified(folder))
        {
            // Otherwise another shell has run the same project at the same time.
            if (noted == "PWD=" + shellFolder) return folder;
        }

        return Path.IsPathFullyQualified(shellFolder) ? shellFolder : project;
    }

    private static string[] ReadNote(string? path, DateTime now)
    {
        try
        {
            return File.Exists(path) && now - File.GetLastWriteTimeUtc(path) < NoteAge ? File.ReadAllLines(path) : [];
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return [];
        }
    }

    public static string? Metadata(Assembly? assembly, string key) => assembly
        ?.GetCustomAttributes<AssemblyMetadataAttribute>()
        .FirstOrDefault(a => a.Key.Equals(key, StringComparison.OrdinalIgnoreCase))
        ?.Value;
}
