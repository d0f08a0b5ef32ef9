using RocketAspire.Clusters.Engines;
using RocketAspire.Clusters.Topology;
using RocketAspire.Platform;

namespace RocketAspire.Hosting.Engines.Containers;

internal static class ContainerStores
{
    private const UnixFileMode OpenToAll = (UnixFileMode)0b111_111_111;

    private static readonly TimeSpan LongestCopy = TimeSpan.FromMinutes(5);

    /// <summary>
    /// The folder of a node on this machine: the same as without containers, so that a store can go from one to the other.
    /// </summary>
    public static string FolderOf(string dataPath, string node, bool isNameServer) =>
        Path.Combine(dataPath, node, isNameServer ? "namesrv" : "store");

    public static void CreateFolders(ClusterTopology topology, string dataPath) =>
        ChangeFolders(topology, dataPath, "the containers", static folder => Directory.CreateDirectory(folder));

    /// <summary>Makes the folders writable for the image's user. Root changes the owner; another user opens them to all.</summary>
    public static void OpenFolders(ClusterTopology topology, string dataPath) =>
        ChangeFolders(topology, dataPath, $"the containers' user {RocketMQImages.UserId}", Open);

    /// <summary>Makes the containers' user the owner of new volumes, which belong to root at first.</summary>
    public static async Task OpenVolumesAsync(
        ContainerProgram program,
        string image,
        IReadOnlyList<string> volumes,
        CancellationToken cancellationToken
    )
    {
        List<string> line = ["run", "--rm", "--network", "none", "--user", "0:0", "--entrypoint", "chown"];
        List<string> targets = [];
        foreach (var volume in volumes)
        {
            targets.Add("/volumes/" + volume);
            line.AddRange(["--mount", $"type=volume,source={volume},target={targets[^1]}"]);
        }
        var answer = await program
            .RunAsync([.. line, image, $"{RocketMQImages.UserId}:{RocketMQImages.UserId}", .. targets], cancellationToken)
            .ConfigureAwait(false);
        if (!answer.IsGood)
        {
            throw new RocketMQSettingException(
                $"--engine container: volumes can't be made writable for the containers' user {RocketMQImages.UserId}: {answer.Reason}; "
                    + $"give a folder with --data-path DIR"
            );
        }
    }

    /// <summary>Replaces one store with a copy of another. Only a container can read each kind of folder and volume.</summary>
    /// <param name="store">The type and the source of its mount.</param>
    public static async Task ReplaceAsync(ContainerProgram program, string image, string store, string source)
    {
        const string Script = "cp -a /source /store/.copy && rm -rf /store/* && mv /store/.copy/* /store && rm -rf /store/.copy";
        string[] line =
        [
            "run", "--rm", "--network", "none", "--user", "0:0", "--security-opt", "label=disable", "--entrypoint", "sh",
            "--mount", store + ",target=/store", "--mount", source + ",target=/source,readonly", image, "-c", Script,
        ];
        var answer = await program.RunAsync(line, LongestCopy).ConfigureAwait(false);
        if (!answer.IsGood) throw new IOException($"{program.Name} can't copy a store: {answer.Reason}");
    }

    private static void ChangeFolders(ClusterTopology topology, string dataPath, string writer, Action<string> change)
    {
        try
        {
            foreach (var node in topology.NameServers) change(FolderOf(dataPath, node.Name, isNameServer: true));
            foreach (var node in topology.Brokers) change(FolderOf(dataPath, node.Name, isNameServer: false));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new RocketMQSettingException(
                $"--data-path {dataPath}: can't be made writable for {writer}: {e.Message.ReplaceLineEndings(" ")}");
        }
    }

    private static void Open(string folder)
    {
        if (!Environment.IsPrivilegedProcess)
        {
            SystemFiles.Current.SetMode(folder, OpenToAll);
            return;
        }
        foreach (var path in Directory.EnumerateFileSystemEntries(folder, "*", SearchOption.AllDirectories).Prepend(folder))
            SystemFiles.Current.SetOwner(path, RocketMQImages.UserId, RocketMQImages.UserId);
    }
}
