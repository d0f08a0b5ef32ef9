using RocketAspire.Production.Publishing.Hosts;

namespace RocketAspire.Hosting.Engines.Distribution;

/// <summary>
/// The script that is a node's process for Aspire's control plane. It leads a process group with the whole node in it. When a signal
/// ends the script, the node still gets the time that an orderly end takes.
/// </summary>
/// <remarks>Apache's scripts run unchanged, so a node consists of three processes: sh, sh and java.</remarks>
internal static class Launcher
{
    private const string Resource = "RocketAspire.Hosting.Engines.Distribution.launcher.sh";

    public static string PathIn(string dataPath) => Path.Combine(JavaShim.HomeIn(dataPath), "launcher.sh");

    public static void Write(string dataPath) =>
        JavaShim.WriteScript(PathIn(dataPath), "nodes", () => HostScripts.Read(Resource, typeof(Launcher).Assembly));
}
