using System.Diagnostics;

namespace RocketAspire.TestSupport;

public sealed class TemporaryFolder : IDisposable
{
    private const string Prefix = "rocketaspire-test-";

    public TemporaryFolder() => Path = Create().FullName;

    private TemporaryFolder(string path) => Path = Directory.CreateDirectory(path).FullName;

    public string Path { get; }

    /// <summary>A path inside, with the system's separators in place of slashes.</summary>
    public string this[string name] => System.IO.Path.Combine(Path, name.Replace('/', System.IO.Path.DirectorySeparatorChar));

    /// <summary>One in another place than the system's temporary folder.</summary>
    public static TemporaryFolder Below(string parent) => new(System.IO.Path.Combine(parent, NewName()));

    /// <summary>
    /// A path inside, written as the value of a .properties file in which Java and the engine read the same: a backslash would begin an
    /// escape, and Java reads other letters than ASCII as Latin-1.
    /// </summary>
    public string AsSetting(string name = "") =>
        string.Concat(this[name].Select(static c => c == '\\' ? @"\\" : char.IsAscii(c) ? $"{c}" : $"\\u{(int)c:x4}"));

    public void Dispose()
    {
        var since = Stopwatch.GetTimestamp();
        while (Directory.Exists(Path))
        {
            try
            {
                Directory.Delete(Path, recursive: true);
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException
                && OperatingSystem.IsWindows() && Stopwatch.GetElapsedTime(since) < Eventually.Limit)
            {
                // A virus scanner, or a process that was just killed, holds a file for a moment.
                Thread.Sleep(50);
                AllowDeletion();
            }
        }
    }

    /// <summary>Windows deletes no read-only file, such as an object of git.</summary>
    private void AllowDeletion()
    {
        try
        {
            var files = new DirectoryInfo(Path).EnumerateFiles("*", SearchOption.AllDirectories);
            foreach (var file in files.Where(static file => file.IsReadOnly)) file.IsReadOnly = false;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The deletion of that file is pending. The next attempt reports a lasting failure.
        }
    }

    /// <summary>
    /// The temporary folder of macOS takes half of the 104 bytes of a socket's path. It also lies behind a link, so a program that runs
    /// there names it differently than the test.
    /// </summary>
    private static DirectoryInfo Create() => OperatingSystem.IsMacOS()
        ? Directory.CreateDirectory(
            "/private/tmp/" + NewName(), UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute)
        : Directory.CreateTempSubdirectory(Prefix);

    private static string NewName() => Prefix + System.IO.Path.GetRandomFileName()[..8];
}
