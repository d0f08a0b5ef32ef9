using System.Reflection;

namespace RocketAspire.Production.Publishing.Hosts;

/// <summary>The shell scripts that every host gets; they are the same for each and read what is this host's own from its files.</summary>
internal static class HostScripts
{
    private static readonly string[] Names = ["install.sh", "lib.sh", "restart.sh", "run-node.sh", "start.sh", "stop.sh"];

    public static IEnumerable<(string Name, string Text)> With(bool offsetsRepair)
    {
        yield return (Publication.AccessScript, StartGuard.Library);
        foreach (var name in Names)
        {
            var script = Read("Hosts." + name);
            yield return (name, offsetsRepair ? OffsetsRepair.OnHost(script) : OffsetsRepair.Without(script));
        }
    }

    /// <summary>A shared script without its first line, for use inside another one.</summary>
    public static string FunctionsOf(string script) => Read("Shared." + script).Split('\n', 2)[1];

    /// <param name="assembly">Has the text as a resource; null for this one.</param>
    public static string Read(string name, Assembly? assembly = null)
    {
        using var stream = (assembly ?? Assembly.GetExecutingAssembly()).GetManifestResourceStream(name)!;
        using var reader = new StreamReader(stream);
        return reader.ReadToEnd().ReplaceLineEndings("\n");
    }
}
