using System.Text;
using RocketAspire.Hosting.Publishing;
using RocketAspire.Hosting.Publishing.Containers;
using RocketAspire.Hosting.Topology;
using RocketAspire.Platform;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Hosting.Engines.Containers;

/// <summary>
/// Brings settings and scripts into a container through an environment file, which the engine's program reads on this machine. An engine
/// in a virtual machine can't mount each folder, and the container's user couldn't read a private file.
/// </summary>
internal static class StartFiles
{
    public const string NodeFile = "node.conf";

    private const string Folder = "/tmp/rocketmq";
    private const string Variable = "ROCKETMQ_START";

    /// <summary>Unpacks the files, and runs the script that published containers run.</summary>
    public static string[] Command(string launcher, string option, string file) =>
        ["sh", "-c", $"echo ${Variable} | base64 -d >/tmp/start.sh && . /tmp/start.sh", "sh", launcher, option, $"{Folder}/{file}"];

    public static string PathOf(string dataPath, string node) => Path.Combine(dataPath, node, "container.env");

    /// <param name="peers">The addresses that ACL 1.0 admits without an account.</param>
    /// <exception cref="IOException">The file can't be written.</exception>
    public static void Write(
        string path, (string Name, string Text) settings, ClusterTopology topology, AclCredentials? account,
        IEnumerable<string> peers)
    {
        var files = ContainerFiles.Scripts.Where(static file => file.Name != ContainerFiles.HealthScript).Append(settings).ToList();
        if (topology.Access is { } access && !topology.Brokers[0].HasUsers)
            files.Add((AccountFiles.RulesName, AccountFiles.Rules(access.Nodes, access.Accounts)));
        var script = new StringBuilder($"mkdir -p {Folder}\n");
        foreach (var (name, text) in files) script.Append("echo " + Encode(text) + $" | base64 -d >{Folder}/" + name + "\n");
        script.Append($"unset {Variable}\nexec sh {Folder}/{ContainerFiles.RunScript} \"$@\"\n");
        List<string> lines = [$"{Variable}={Encode(script.ToString())}", "ROCKETMQ_PEERS=" + string.Join(' ', peers)];
        if (account is not null)
        {
            lines.Add($"{PublishedSecrets.KeyVariable}={account.AccessKey}");
            lines.Add($"{PublishedSecrets.SecretVariable}={account.SecretKey}");
        }

        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        SystemFiles.Current.WritePrivateText(path, string.Concat(lines.Select(static line => line + "\n")));
    }

    private static string Encode(string text) => Convert.ToBase64String(Encoding.UTF8.GetBytes(text));
}
