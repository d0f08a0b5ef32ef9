using System.Reflection;

namespace RocketAspire.EarlierReleases.Long.Tests;

/// <summary>The executables of one version of the product, by their names.</summary>
internal sealed class Executables
{
    private readonly Func<string, string?> _find;

    private Executables(Func<string, string?> find) => _find = find;

    /// <summary>Built with these tests.</summary>
    public static Executables Today { get; } = new(static name =>
        typeof(Executables).Assembly.GetCustomAttributes<AssemblyMetadataAttribute>().FirstOrDefault(a => a.Key == name)?.Value);

    /// <summary>Of the release that is recorded.</summary>
    public static Executables Released { get; } = new(FindReleased);

    /// <summary>The executable's path.</summary>
    public string this[string name]
    {
        get
        {
            var assembly = _find(name) ?? throw new ArgumentException($"{name} is no program of the product, or not built");
            return Path.ChangeExtension(assembly, OperatingSystem.IsWindows() ? ".exe" : null);
        }
    }

    /// <summary>The path of one of the release's assemblies; null when it has none of that name.</summary>
    /// <exception cref="InvalidOperationException">There is no checkout of the release.</exception>
    public static string? FindReleased(string name)
    {
        var tail = Path.Combine(name, "bin", "Debug", "net10.0", name + ".dll");
        var checkout = Releases.Checkout;
        string[] places = [Path.Combine(checkout, "src", tail), Path.Combine(checkout, tail)];
        return Array.Find(places, File.Exists);
    }
}
