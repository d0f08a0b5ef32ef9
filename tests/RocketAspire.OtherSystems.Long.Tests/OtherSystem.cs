using System.Diagnostics;
using System.Runtime.InteropServices;
using RocketAspire.TestSupport;

namespace RocketAspire.OtherSystems.Long.Tests;

/// <summary>Runs .NET programs on Linux x64 with the runtime of another system or processor, which .ci/systems.sh installs.</summary>
public abstract class OtherSystem : IAsyncLifetime
{
    /// <summary>For each wait. An emulated program compiles its code slowly, and the machine may be busy.</summary>
    public static readonly TimeSpan Limit = TimeSpan.FromMinutes(4);

    private string? _missing;

    /// <summary>What <see cref="RuntimeInformation.RuntimeIdentifier"/> returns there.</summary>
    public abstract string RuntimeIdentifier { get; }

    /// <summary>The home and the temporary folder of the programs.</summary>
    protected TemporaryFolder Folder { get; } = new();

    /// <summary>The programs on the PATH and the absolute paths of the files without which the tests skip.</summary>
    protected abstract IReadOnlyList<string> Needs { get; }

    public async ValueTask InitializeAsync()
    {
        if (!OperatingSystem.IsLinux() || RuntimeInformation.OSArchitecture != Architecture.X64)
            _missing = $"{RuntimeIdentifier} is only emulated on Linux x64";
        else if (Needs.FirstOrDefault(static need => Path.IsPathRooted(need) ? !File.Exists(need) : !Programs.Has(need)) is { } missing)
            _missing = $"{missing} isn't installed: run .ci/systems.sh";
        else
            await BootAsync();
    }

    public async ValueTask DisposeAsync()
    {
        if (_missing is null) await ShutDownAsync();
        Folder.Dispose();
        GC.SuppressFinalize(this);
    }

    public static string Installed(string path) => Path.Combine(Checkout.Root, "artifacts", "systems", path);

    public void SkipUnlessInstalled() => Assert.SkipWhen(_missing is not null, _missing ?? "");

    /// <summary>How the system's programs name a file of this machine.</summary>
    public virtual string PathOf(string path) => path;

    /// <param name="assembly">The program's main assembly, in a folder of the test.</param>
    /// <param name="arguments">Paths among them come from <see cref="PathOf"/>.</param>
    internal RunningProgram Start(string assembly, params string[] arguments) => new(CommandOf(assembly, arguments));

    internal abstract ProcessStartInfo CommandOf(string assembly, string[] arguments);

    protected virtual Task BootAsync() => Task.CompletedTask;

    protected virtual Task ShutDownAsync() => Task.CompletedTask;

    /// <summary>A command without this machine's variables, which describe its own runtime and the user's clusters.</summary>
    protected ProcessStartInfo Command(string program, IEnumerable<string> arguments)
    {
        var start = new ProcessStartInfo(program, arguments) { WorkingDirectory = Folder.Path };
        // The check for leftovers finds processes by the second one.
        foreach (var name in start.Environment.Keys.Except(["PATH", "ROCKETASPIRE_TESTS"]).ToList()) start.Environment.Remove(name);
        start.Environment["HOME"] = start.Environment["TMPDIR"] = Folder.Path;
        start.Environment["LANG"] = "C.UTF-8";
        // The runtime then maps each page of code once instead of twice, which Wine and qemu handle better.
        start.Environment["DOTNET_EnableWriteXorExecute"] = "0";
        start.Environment["DOTNET_SYSTEM_GLOBALIZATION_INVARIANT"] = "1";
        return start;
    }
}
