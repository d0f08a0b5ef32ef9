using System.Diagnostics;
using System.Text;
using RocketAspire.Platform;

namespace RocketAspire.Hosting.Standalone;

/// <summary>A project of the checkout that the AppHost's build has left out. See build/OnDemand.</summary>
/// <param name="checkout">The checkout's root folder.</param>
internal sealed class OnDemandProject(string path, string configuration, string checkout)
{
    private const string Stamp = "built.stamp";

    /// <summary>The folders of the checkout that hold the sources of these projects and of those that they reference.</summary>
    private static readonly string[] SourceFolders = ["src", "samples", "build", "RocketAspire.ServiceDefaults"];

    /// <summary>How long the output may take to end after the process. A build server that inherited the pipe keeps it open.</summary>
    private static readonly TimeSpan LastOutput = TimeSpan.FromSeconds(2);

    public string Folder => Path.GetDirectoryName(path)!;

    public string Command => $"dotnet build {Shell.Word(path)}";

    public bool WasBuilt => BuiltAt is not null;

    public bool IsCurrent => BuiltAt is { } built && Sources().All(source => source.LastWriteTimeUtc <= built);

    private DateTime? BuiltAt => Stamps.Max(static stamp => (DateTime?)stamp.LastWriteTimeUtc);

    private IEnumerable<FileInfo> Stamps => new DirectoryInfo(Path.Combine(Folder, "bin", configuration)) is { Exists: true } output
        ? output.EnumerateDirectories().SelectMany(static framework => framework.EnumerateFiles(Stamp))
        : [];

    /// <returns>The build's output when it failed; otherwise null.</returns>
    public async Task<string?> BuildAsync(CancellationToken cancellationToken)
    {
        // One process does the whole build, so no MSBuild node outlives the AppHost.
        string[] arguments = ["build", path, "--nologo", "-c", configuration, "-v", "q", "-m:1", "-tl:off"];
        var dotnet = Environment.GetEnvironmentVariable("DOTNET_HOST_PATH") is { Length: > 0 } host ? host : "dotnet";
        var start = new ProcessStartInfo(dotnet, arguments)
        {
            WorkingDirectory = Folder,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            StandardOutputEncoding = Encoding.UTF8,
        };
        using var build = new Process { StartInfo = start, EnableRaisingEvents = true };
        var output = new StringBuilder();
        var ended = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        build.Exited += (_, _) => ended.TrySetResult();
        build.OutputDataReceived += Keep;
        build.ErrorDataReceived += Keep;
        var began = DateTime.UtcNow;
        build.Start();
        build.BeginOutputReadLine();
        build.BeginErrorReadLine();
        // Not the tree: other builds share the compiler's server.
        await using (cancellationToken.Register(build.Kill).ConfigureAwait(false)) await ended.Task.ConfigureAwait(false);
        cancellationToken.ThrowIfCancellationRequested();
        if (build.ExitCode == 0)
        {
            // The compiler may have missed a file that was saved during the build.
            foreach (var stamp in Stamps) stamp.LastWriteTimeUtc = began;
            return null;
        }

        await build.WaitForExitAsync(cancellationToken).WaitAsync(LastOutput, cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        lock (output) return output.ToString();

        void Keep(object sender, DataReceivedEventArgs line)
        {
            if (string.IsNullOrWhiteSpace(line.Data)) return;
            lock (output) output.AppendLine(line.Data);
        }
    }

    private IEnumerable<FileSystemInfo> Sources() => new DirectoryInfo(checkout).EnumerateFiles("Directory.*").Concat(
        SourceFolders.Select(name => new DirectoryInfo(Path.Combine(checkout, name))).Where(static f => f.Exists).SelectMany(Contents));

    /// <summary>
    /// The time of a folder tells of files that were deleted or moved. That of a project's folder doesn't count, because builds change it.
    /// </summary>
    private static IEnumerable<FileSystemInfo> Contents(DirectoryInfo folder)
    {
        var entries = folder.GetFileSystemInfos();
        return entries.Where(static entry => entry.Name is not ("bin" or "obj" or ['.', ..]))
            .SelectMany(static entry => entry is DirectoryInfo below ? Contents(below) : [entry])
            .Concat(entries.Any(static entry => entry.Extension == ".csproj") ? [] : [folder]);
    }
}
