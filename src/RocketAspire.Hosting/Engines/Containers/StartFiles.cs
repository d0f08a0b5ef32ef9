using RocketAspire.Clusters.Readiness;
using RocketAspire.Clusters.Topology;
using RocketAspire.Platform;
using RocketAspire.Production.Programs;
using RocketAspire.Production.Publishing;
using RocketAspire.Production.Publishing.Containers;
using RocketAspire.Production.Publishing.Hosts;

namespace RocketAspire.Hosting.Engines.Containers;

/// <summary>
/// Gives each container what a published one gets: its settings and scripts in a read-only mount, and its secrets in a private environment
/// file, which the engine's program reads on this machine. Where the engine can't mount the folder, that file also carries the other files.
/// </summary>
/// <remarks>
/// Developers can inspect the mounted settings. Each user may read them, because the image's user doesn't own them. The mount is an option
/// of the container engine, so Aspire's list of a container's volumes lacks it. Nodes write their stores as the AppHost's user from the
/// start, because a kill would skip a change of the owner at the end.
/// </remarks>
internal sealed class StartFiles(ContainerProgram program)
{
    /// <summary>SELinux keeps a container from the user's files, and a new label would remain on them.</summary>
    public static readonly string[] MountOptions = Directory.Exists("/sys/fs/selinux") ? ["--security-opt", "label=disable"] : [];

    public static readonly string[] AsRoot = ["--user", "0:0"];

    private const string FolderName = "container";
    private const string OwnerScript = "as-owner.sh";
    private const string ProbeFile = "probe";
    private const string GuardAdvice = "stop the AppHost, and replace this store with a copy of its peer's, or delete both";

    // The image's user is not the owner, and the umask may have removed these bits.
    private const UnixFileMode Readable = (UnixFileMode)0b110_100_100;
    private const UnixFileMode Listable = (UnixFileMode)0b111_101_101;

    private static readonly string[] AsOwner = ["sh", $"{ContainerFiles.ConfigFolder}/{OwnerScript}"];
    private static readonly string[] ReadProbe = ["cat", $"{ContainerFiles.ConfigFolder}/{ProbeFile}"];

    private string? _whyNotMounted;

    /// <summary>Whether the containers run as the AppHost's user instead of the image's. See <see cref="ChooseUserAsync"/>.</summary>
    public bool RunsAsOwner { get; private set; }

    /// <summary>Whether the stores outlast the run, so that one of them can be lost. Only then does a new master wait.</summary>
    public bool KeepsStores { get; set; }

    /// <summary>False when <see cref="ProbeAsync"/> has found that the engine can't mount the folders.</summary>
    public bool AreMounted => _whyNotMounted is null;

    public static string FileOf(string node) => node + ".conf";

    /// <summary>The folder on this machine with the node's settings and scripts.</summary>
    public static string FolderOf(string dataPath, string node) => Path.Combine(dataPath, node, FolderName);

    public static string EnvironmentOf(string dataPath, string node) => Path.Combine(dataPath, node, "container.env");

    /// <summary>Runs the script that published containers run.</summary>
    public string[] Command(string launcher, string option, string file)
    {
        var folder = _whyNotMounted is null ? ContainerFiles.ConfigFolder : CarriedFiles.Folder;
        string[] run = ["sh", $"{folder}/{ContainerFiles.RunScript}", launcher, option, $"{folder}/{file}"];
        if (_whyNotMounted is not null) return CarriedFiles.Before(run);
        return RunsAsOwner ? [.. AsOwner, .. run] : run;
    }

    /// <summary>One line that tells the user where the files are.</summary>
    public string Describe(string dataPath) => _whyNotMounted is null
        ? $"settings: each container mounts {FolderOf(dataPath, "NODE")} read-only at {ContainerFiles.ConfigFolder}"
        : $"settings: each container gets a copy of {FolderOf(dataPath, "NODE")}, because {program.Name} can't mount it: {_whyNotMounted}";

    /// <summary>
    /// Lets a container read a new file as the image's user. A remote engine or a virtual machine may lack the folder, or have another one
    /// at the same path.
    /// </summary>
    /// <param name="options">More options of the container.</param>
    public async Task ProbeAsync(string dataPath, string node, string image, string[] options, CancellationToken cancellationToken)
    {
        var (folder, token) = (FolderOf(dataPath, node), Guid.NewGuid().ToString("N"));
        Replace(folder, [(ProbeFile, token)]);
        var answer = await RunAsync(folder, image, options, ReadProbe, cancellationToken).ConfigureAwait(false);
        if (!answer.IsGood) _whyNotMounted = answer.Reason;
        else if (answer.Output.Trim() != token) _whyNotMounted = "a container sees another folder there";
        else _whyNotMounted = null;
    }

    /// <summary>
    /// Finds the user of a container who can read a private file of the AppHost's user, and so writes files that belong to them.
    /// Call it after <see cref="ProbeAsync"/>.
    /// </summary>
    /// <param name="options">More options of the container.</param>
    /// <returns>Why there is no such user; null when there is one.</returns>
    public async Task<string?> ChooseUserAsync(
        string dataPath, string node, string image, string[] options, CancellationToken cancellationToken)
    {
        if (_whyNotMounted is not null) return _whyNotMounted;
        var (folder, token) = (FolderOf(dataPath, node), Guid.NewGuid().ToString("N"));
        Replace(folder, [OwnerFile()]);
        SystemFiles.Current.WritePrivateText(Path.Combine(folder, ProbeFile), token);
        // The file sharing of a desktop engine may act as the AppHost's user for each user of a container.
        var asImagesUser = await RunAsync(folder, image, options, ReadProbe, cancellationToken).ConfigureAwait(false);
        // With the service of Podman 4, Docker's program exits with 0 also after a failed command.
        if (asImagesUser.Output.Trim() == token) return null;
        var asOwner = await RunAsync(folder, image, [.. options, .. AsRoot], [.. AsOwner, .. ReadProbe], cancellationToken)
            .ConfigureAwait(false);
        RunsAsOwner = asOwner.Output.Trim() == token;
        return RunsAsOwner ? null : asOwner.Reason;
    }

    /// <param name="secretSettings">The keys whose values come from secret parameters.</param>
    /// <param name="proxy">The proxy's settings; null without a proxy.</param>
    /// <param name="admitsPeers">Whether ACL 1.0 admits the nodes of a group by their addresses, without an account.</param>
    public void Write(
        ClusterTopology topology, string dataPath, IEnumerable<string> secretSettings, string? proxy, bool admitsPeers, bool offsetsRepair)
    {
        var account = ProbeAccount.Of(topology, dataPath)?.Credentials;
        var secrets = new PublishedSecrets(secretSettings, topology, static broker => FileOf(broker.Name), account);
        var rules = PublishedSecrets.RulesOf(topology);
        (string, string)[] access = rules is null ? [] : [(AccountFiles.RulesName, rules)];
        (string, string)[] variables = [.. secrets.All.Where(pair => rules is not null || secrets.OfNodes.Contains(pair.Name))];
        foreach (var node in topology.NameServers) Write(dataPath, node.Name, [(FileOf(node.Name), node.Conf.Write())], []);
        foreach (var node in topology.Brokers)
        {
            var peers = topology.Brokers.Where(one => admitsPeers && one.BrokerName == node.BrokerName).Select(static one => one.Host);
            var guard = KeepsStores ? StartGuard.CommentsOf(node.Name, topology, GuardAdvice) : "";
            Write(dataPath, node.Name, [(FileOf(node.Name), secrets.Strip(node.Conf).Write() + guard), .. access],
                [("ROCKETMQ_PEERS", string.Join(' ', peers)), .. variables], offsetsRepair);
        }

        if (proxy is not null) Write(dataPath, ClusterContainers.Proxy, [(ProxyFile.Name, proxy), .. access], [.. variables]);
    }

    private void Write(
        string dataPath, string node, List<(string Name, string Text)> files, List<(string Name, string Value)> variables,
        bool offsetsRepair = false)
    {
        files.AddRange(ContainerFiles.ScriptsWith(offsetsRepair).Where(static file => file.Name != ContainerFiles.HealthScript));
        if (RunsAsOwner) files.Add(OwnerFile());
        Replace(FolderOf(dataPath, node), files);
        if (_whyNotMounted is not null) variables.AddRange(CarriedFiles.Variables(files));
        var lines = variables.Select(static variable => $"{variable.Name}={variable.Value}\n");
        SystemFiles.Current.WritePrivateText(EnvironmentOf(dataPath, node), string.Concat(lines));
    }

    private Task<ProgramAnswer> RunAsync(
        string folder, string image, string[] options, string[] command, CancellationToken cancellationToken) =>
        program.RunAsync(
            [
                "run", "--rm", "--no-healthcheck", "--network", "none", .. options, .. MountOptions,
                .. ClusterContainers.ConfigMount(folder),
                "--entrypoint", command[0], image, .. command[1..],
            ],
            cancellationToken);

    internal static (string Name, string Text) OwnerFile() =>
        (OwnerScript, HostScripts.Read($"{typeof(StartFiles).Namespace}.{OwnerScript}", typeof(StartFiles).Assembly));

    /// <summary>Removes the files of an earlier run, because the script turns on ACL 1.0 when it finds its accounts.</summary>
    private static void Replace(string folder, List<(string Name, string Text)> files)
    {
        Directory.CreateDirectory(folder);
        foreach (var earlier in Directory.GetFiles(folder)) SystemFiles.Current.DeleteFile(earlier);
        foreach (var (name, text) in files) File.WriteAllText(Path.Combine(folder, name), text);
        try
        {
            SystemFiles.Current.SetMode(folder, Listable);
            foreach (var (name, _) in files) SystemFiles.Current.SetMode(Path.Combine(folder, name), Readable);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // exFAT and some network shares have no modes. The probe shows whether the image's user can read there.
        }
    }
}
