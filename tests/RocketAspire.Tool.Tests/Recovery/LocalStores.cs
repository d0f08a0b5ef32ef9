using RocketAspire.Production.Publishing.Records;
using RocketAspire.Production.Stores;
using RocketAspire.Protocol.Config;
using RocketAspire.TestSupport;

namespace RocketAspire.Tool.Tests.Recovery;

/// <summary>Stores in a temporary folder, which the steps of a recovery reach with this machine's bash.</summary>
internal sealed class LocalStores : TemporaryFolderCase
{
    public const int FileBytes = 8;

    /// <summary>A path that a shell must quote.</summary>
    public string this[string path] => Folder["the nodes' data/" + path];

    /// <summary>Whether the nodes form a DLedger group, with their names as ids.</summary>
    public bool UsesDLedger { get; set; }

    /// <summary>Runs the steps of the stores that are opened from now on.</summary>
    public string[] Shell { get; set; } = ["bash", "-s"];

    /// <summary>Each call stands for another run of the command.</summary>
    /// <param name="name">The node <c>master</c> has that role, and each other one is a slave.</param>
    public NodeStore Open(string name, string? logFolders = null, params RecordedNode[] others)
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "published nodes run on Linux");
        Dictionary<string, string> settings = new()
        {
            ["brokerRole"] = name == "master" ? "SYNC_MASTER" : "SLAVE",
            ["storePathRootDir"] = this[name],
            ["storePathCommitLog"] = logFolders ?? this[name + "/commitlog"],
            ["enableDLegerCommitLog"] = UsesDLedger ? "true" : "false",
            ["dLegerSelfId"] = name,
        };
        var node = new RecordedNode(name, "host", IsNameServer: false, PropertiesFile.From(settings));
        return new(node, new(new([.. Shell], Eventually.Limit), "host"), others, Ct);
    }

    public void Write(string path, string text) => Folder.Write(this[path], text);

    /// <param name="log">The content of each file, separated by <c>|</c>; <c>-</c> is a deleted one.</param>
    public void WriteLog(string folder, string log)
    {
        foreach (var (index, text) in log.Split('|').Index().Where(static one => one.Item != "-"))
            Write($"{folder}/{index * FileBytes:D20}", text.PadRight(FileBytes, '\0'));
    }

    /// <summary>Each file below a folder as <c>path=content</c>, without the zeros of a log.</summary>
    public List<string> Files(string folder)
    {
        var root = Path.IsPathRooted(folder) ? folder : this[folder];
        var files = Directory.GetFiles(root, "*", SearchOption.AllDirectories).Order(StringComparer.Ordinal);
        return [.. files.Select(file => $"{Short(Path.GetRelativePath(root, file))}={File.ReadAllText(file).TrimEnd('\0')}")];

        static string Short(string path) => path.Replace(new string('0', 18), "", StringComparison.Ordinal);
    }
}
