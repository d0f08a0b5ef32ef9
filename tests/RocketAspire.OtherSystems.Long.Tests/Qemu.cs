using System.Diagnostics;
using System.Security.Cryptography;
using System.Text;

namespace RocketAspire.OtherSystems.Long.Tests;

/// <summary>.NET for Linux arm64 under qemu, which translates a program's instructions and its calls of the kernel.</summary>
public sealed class Qemu : OtherSystem
{
    private const string Emulator = "qemu-aarch64-static";
    private const string Libraries = "/usr/aarch64-linux-gnu";

    private static readonly string Launcher = Installed("arm64/apphost");

    /// <summary>Stands in the launcher where the SDK writes the name of a program's assembly.</summary>
    private static readonly byte[] Placeholder = Encoding.ASCII.GetBytes(Convert.ToHexStringLower(SHA256.HashData("foobar"u8)));

    public override string RuntimeIdentifier => "linux-arm64";

    protected override IReadOnlyList<string> Needs => [Emulator, Libraries + "/lib/libstdc++.so.6", Launcher];

    internal override ProcessStartInfo CommandOf(string assembly, string[] arguments)
    {
        var start = Command(
            Emulator, ["-L", Libraries, "-E", "LD_LIBRARY_PATH=" + Installed("arm64/lib"), LauncherOf(assembly), .. arguments]);
        start.Environment["DOTNET_ROOT"] = Installed("arm64/dotnet");
        return start;
    }

    /// <summary>Writes an executable beside the assembly, as a build for arm64 does.</summary>
    private static string LauncherOf(string assembly)
    {
        var path = Path.ChangeExtension(assembly, "arm64");
        if (File.Exists(path)) return path;
        var bytes = File.ReadAllBytes(Launcher);
        var name = bytes.AsSpan(bytes.AsSpan().IndexOf(Placeholder), Placeholder.Length);
        name.Clear();
        Encoding.UTF8.GetBytes(Path.GetFileName(assembly), name);
        File.WriteAllBytes(path, bytes);
        if (OperatingSystem.IsLinux()) File.SetUnixFileMode(path, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        return path;
    }
}
