using System.Reflection;
using System.Runtime.Loader;

namespace RocketAspire.EarlierReleases.Long.Tests.Recording;

/// <summary>Loads the release's own assemblies beside today's of the same names.</summary>
internal sealed class ReleasedAssemblies : AssemblyLoadContext
{
    public Assembly Load(string name) => LoadFromAssemblyName(new AssemblyName(name));

    /// <summary>Null, and so today's, for what isn't the release's own.</summary>
    protected override Assembly? Load(AssemblyName assemblyName) =>
        Executables.FindReleased(assemblyName.Name!) is { } path ? LoadFromAssemblyPath(path) : null;
}
