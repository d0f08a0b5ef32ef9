using System.ComponentModel;
using System.Runtime.CompilerServices;
using RocketAspire.TestSupport;

[assembly: AssemblyFixture(typeof(SharedCluster))]
[assembly: AssemblyFixture(typeof(RocketAspire.Proxy.Long.Tests.NodePackage))]

namespace RocketAspire.Proxy.Long.Tests;

/// <summary>Apache's client for Node.js and the scripts that use it, installed once when the first test needs them.</summary>
public sealed class NodePackage : TemporaryFolderCase
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(3);

    private readonly Lazy<Task<string?>> _whyMissing;

    public NodePackage() => _whyMissing = new(InstallAsync);

    /// <summary>Skips the test where npm can't install the client.</summary>
    public async Task<string> FolderAsync()
    {
        if (await _whyMissing.Value is { } reason) Assert.Skip(reason);
        return Folder.Path;
    }

    /// <summary>Runs a program to its end; where that doesn't come in time, what it said until then is the failure's message.</summary>
    public static Task<(int Code, string Output, string Errors)> RunAsync(string folder, string file, params string[] arguments) =>
        RunningProgram.RunAsync(new(file, arguments) { WorkingDirectory = folder }, Limit, Ct);

    private static string Sources([CallerFilePath] string path = "") =>
        Path.GetFullPath(Path.Combine(Path.GetDirectoryName(path)!, "..", "clients", "rocketmq-client-nodejs"));

    private async Task<string?> InstallAsync()
    {
        foreach (var file in Directory.GetFiles(Sources())) File.Copy(file, Folder[Path.GetFileName(file)]);
        try
        {
            // On Windows npm is a batch file.
            string[] npm = OperatingSystem.IsWindows() ? ["cmd", "/c", "npm"] : ["npm"];
            var (code, _, errors) =
                await RunAsync(Folder.Path, npm[0], [.. npm[1..], "ci", "--no-audit", "--no-fund", "--ignore-scripts"]);
            return code == 0 ? null : $"npm could not install rocketmq-client-nodejs: {errors.Trim().Split('\n')[0]}";
        }
        catch (Win32Exception)
        {
            return "npm is not installed";
        }
    }
}
