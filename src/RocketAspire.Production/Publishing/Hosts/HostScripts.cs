using System.Reflection;

namespace RocketAspire.Production.Publishing.Hosts;

/// <summary>The shell scripts that every host gets; they are the same for each and read what is this host's own from its files.</summary>
internal static class HostScripts
{
    private static readonly string[] Names = ["install.sh", "lib.sh", "restart.sh", "run-node.sh", "start.sh", "stop.sh"];

    public static IEnumerable<(string Name, string Text)> All =>
        Names.Select(n => (n, Read("Hosts." + n))).Prepend((Publication.AccessScript, StartGuard.Library));

    public static IEnumerable<(string Name, string Text)> With(bool offsetsRepair) =>
        All.Select(file => offsetsRepair && file.Name == "run-node.sh" ? (file.Name, OffsetsRepair.OnHost(file.Text)) : file);

    /// <summary>A text that is part of this assembly.</summary>
    internal static string Read(string name)
    {
        using var stream = Assembly.GetExecutingAssembly().GetManifestResourceStream(name)!;
        using var reader = new StreamReader(stream);
        return reader.ReadToEnd().ReplaceLineEndings("\n");
    }
}
