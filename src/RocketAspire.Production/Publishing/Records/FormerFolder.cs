using RocketAspire.Clusters.Settings;
using RocketAspire.Clusters.Topology;
using RocketAspire.Hosting;
using RocketAspire.Protocol.Input;

namespace RocketAspire.Production.Publishing.Records;

/// <summary>What an output folder tells of the cluster that may run from it.</summary>
internal sealed record FormerFolder(string Path)
{
    private const int MaxFileBytes = 16 << 20;

    /// <summary>For files that go to no folder.</summary>
    public static FormerFolder None { get; } = new("");

    /// <summary>Null when the folder has no cluster.</summary>
    public ClusterRecord? Record { get; private init; }

    /// <summary>The published secrets by their variables. A checkout lacks them, because git ignores their file.</summary>
    public IReadOnlyDictionary<string, string> Secrets { get; private init; } = new Dictionary<string, string>();

    /// <summary>The same with the user's edits of that file, which the next publish takes over.</summary>
    public IReadOnlyDictionary<string, string> EditedSecrets { get; private init; } = new Dictionary<string, string>();

    /// <summary>Whether <c>rocketmq adopt</c> has written the record, and no publish has followed.</summary>
    public bool IsAdopted => UnlistedFiles is [RecordFile.Name];

    /// <summary>The files of a publish that left no list of them; null when there is a list, or no cluster.</summary>
    public IReadOnlyList<string>? UnlistedFiles { get; private init; }

    /// <summary>For a record that no folder has yet.</summary>
    public static FormerFolder Of(ClusterRecord record) => None with { Record = record };

    /// <summary>Reads the record, or derives one from the files of a release that wrote none.</summary>
    public static FormerFolder Open(string path)
    {
        if (!Directory.Exists(path)) return new(path);
        try
        {
            var file = System.IO.Path.Combine(path, RecordFile.Name);
            var record = File.Exists(file) ? RecordFile.Read(ReadText(file), file) : UnrecordedFolder.Read(path);
            var unlisted = UnlistedFilesOf(path, record);
            // Each host's folder has a copy of the secrets.
            string[] folders = [path, .. record?.Hosts.Select(host => System.IO.Path.Combine(path, host)) ?? []];
            return new(path)
            {
                Record = record,
                Secrets = FirstOfEach(folders.SelectMany(SecretsFile.ReadPublished)),
                EditedSecrets = FirstOfEach(EditsIn(folders).Concat(folders.SelectMany(SecretsFile.ReadPublished))),
                UnlistedFiles = unlisted,
            };
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new RocketMQSettingException($"{path}: can't be read: {e.Message.ReplaceLineEndings(" ")}");
        }
    }

    /// <summary>Editors and checkouts change encodings and line endings.</summary>
    public static string ReadText(string file)
    {
        if (new FileInfo(file).Length > MaxFileBytes)
            throw new IOException($"{file} has more than {MaxFileBytes >> 20} MB; restore it from version control");
        var written = WrittenText.Decode(File.ReadAllBytes(file));
        if (written.DoubtfulLine() is { } line) throw new IOException($"{file}:{line}: {WrittenText.NotUtf8}");
        return written.Text.ReplaceLineEndings("\n");
    }

    /// <summary>Whether the folder has published another value of this secret.</summary>
    public bool HasOther((string Name, string Value) secret) => Secrets.GetValueOrDefault(secret.Name, secret.Value) != secret.Value;

    /// <summary>The folder of a cluster that has no data to protect. It keeps its secrets.</summary>
    public FormerFolder WithoutRecord() => this with { Record = null };

    public FormerFolder With(ClusterRecord record) => this with { Record = record };

    /// <summary>The topics, groups and accounts of the last publish; null when it has declared none.</summary>
    public DeclarationSet? ReadDeclarations()
    {
        var file = System.IO.Path.Combine(Path, Publication.TopicsName);
        return Record is null || IsAdopted || !File.Exists(file) ? null : TopicsFile.Read(file, file);
    }

    /// <summary>Null when the folder lacks the file.</summary>
    public string? TextOf(string name)
    {
        if (Record is null) return null;
        var file = System.IO.Path.Combine(Path, name);
        return File.Exists(file) ? ReadText(file) : null;
    }

    private static IReadOnlyList<string>? UnlistedFilesOf(string path, ClusterRecord? record)
    {
        if (record is null) return null;
        if (File.Exists(System.IO.Path.Combine(path, OutputFolder.ListName))) return null;
        var isAdopted = File.Exists(System.IO.Path.Combine(path, RecordFile.Name));
        return isAdopted ? [RecordFile.Name] : UnrecordedFolder.FilesOf(record);
    }

    /// <summary>An edit of a host's copy counts too, because that copy is the one that reaches the nodes.</summary>
    /// <exception cref="RocketMQSettingException">Two copies have different edits of one secret.</exception>
    private static List<KeyValuePair<string, string>> EditsIn(string[] folders)
    {
        var edits = folders.SelectMany(static folder => SecretsFile.Read(folder).Except(SecretsFile.ReadPublished(folder)))
            .Distinct().ToList();
        var conflict = edits.GroupBy(static pair => pair.Key).FirstOrDefault(static same => same.Count() > 1);
        if (conflict is null) return edits;
        throw new RocketMQSettingException($"{folders[0]}: its secrets files differ in {conflict.Key}; make them equal");
    }

    private static Dictionary<string, string> FirstOfEach(IEnumerable<KeyValuePair<string, string>> pairs) =>
        pairs.DistinctBy(static pair => pair.Key).ToDictionary();
}
