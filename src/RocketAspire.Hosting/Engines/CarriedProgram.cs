using System.Runtime.InteropServices;
using Aspire.Hosting;
using RocketAspire.Clusters.Settings;

namespace RocketAspire.Hosting.Engines;

/// <summary>
/// Finds the programs that ship with this library. The build records their paths in the AppHost's assembly. An AppHost in another
/// language has no such build, so this class also looks in the package that this assembly was loaded from.
/// </summary>
internal static class CarriedProgram
{
    public const string Server = "RocketAspire.Server";
    public const string Console = "RocketAspire.Console";

    /// <returns>The program's assembly, which may be missing; null when nothing tells where it is.</returns>
    public static string? Find(IDistributedApplicationBuilder app, string program)
    {
        var key = program.Replace(".", "", StringComparison.Ordinal);
        // PrecompiledServer.targets of the package makes this copy where it can.
        return PathOf($"{key}-{RuntimeInformation.ProcessArchitecture}") is { } precompiled && File.Exists(precompiled)
            ? precompiled
            : PathOf(key) ?? InPackage(typeof(CarriedProgram).Assembly.Location, program);

        string? PathOf(string name) => CallerFolder.Metadata(app.AppHostAssembly, name);
    }

    /// <param name="library">This library's path: <c>lib/net10.0/….dll</c> in a package.</param>
    /// <param name="program">The program's name.</param>
    internal static string? InPackage(string library, string program)
    {
        if (Path.GetDirectoryName(library) is not { Length: > 0 } folder) return null;
        var own = program[(program.LastIndexOf('.') + 1)..].ToLowerInvariant();
        var path = Path.GetFullPath(Path.Combine(folder, "..", "..", "tools", own, program + ".dll"));
        return File.Exists(path) ? path : null;
    }
}
