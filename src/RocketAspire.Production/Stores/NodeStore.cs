using RocketAspire.Platform;
using RocketAspire.Production.Failures;
using RocketAspire.Production.Programs;
using RocketAspire.Production.Publishing;
using RocketAspire.Production.Publishing.Hosts;
using RocketAspire.Production.Publishing.Records;
using RocketAspire.Production.Targets;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Production.Stores;

/// <summary>Runs the steps of <c>store.sh</c> on the files of one broker.</summary>
/// <remarks>
/// Each step sends the script to <c>bash -s</c>, and a copy streams tar between two such shells. ssh, Compose and kubectl all pass an input
/// on, and hosts need no keys for each other.
/// </remarks>
internal sealed class NodeStore
{
    private static readonly string Script = HostScripts.Read("store.sh");

    private readonly StoreShell _shell;
    private readonly string _variables;
    private readonly CancellationToken _token;

    /// <param name="others">The recorded nodes, whose folders may lie inside this store.</param>
    public NodeStore(RecordedNode node, StoreShell shell, IEnumerable<RecordedNode> others, CancellationToken token)
    {
        (Node, _shell, _token) = (node, shell, token);
        Root = shell.Locate(node.Broker!.StoreDirectory.TrimEnd('/'));
        WritableLogFolders = Paths(BoundSettings.ValueOf(node.Settings, BrokerConf.StorePathCommitLog.Name));
        DLedgerFolders = FindDLedgerFolders();
        LogFolders = [.. WritableLogFolders.Union(PathsOf("readOnlyCommitLogStorePaths")).Union(DLedgerFolders)];
        var extras = PathsOf("storePathEpochFile").Concat(PathsOf("storePathBrokerIdentity"))
            .Where(path => !NodeFile.IsInside(path, Root)).SelectMany(static path => (string[])[path, path + ".bak"]);
        var foreign = others.Where(other => other.Host == node.Host && other.Name != node.Name)
            .SelectMany(static other => NodeFile.StoresOf(other.Settings)).Select(store => shell.Locate(store.Folder));
        var run = FormattableString.Invariant($"{TimeProvider.System.GetUtcNow():yyyyMMdd-HHmmss}-{Random.Shared.Next(0x10000):x4}");
        _variables = $"store={Quote(Root)} prefix={Quote(shell.Prefix)} run={run}\n"
            + $"logs=({Quote(LogFolders)}) extras=({Quote(extras)}) foreign=({Quote(foreign)})\n";
    }

    public RecordedNode Node { get; }

    public string Name => Node.Name;

    public string Root { get; }

    public string Machine => _shell.Machine;

    /// <summary>Begins with the writable ones.</summary>
    public IReadOnlyList<string> LogFolders { get; }

    public IReadOnlyList<string> WritableLogFolders { get; }

    /// <summary>Where Apache's DLedger writes its log; empty for other nodes.</summary>
    public IReadOnlyList<string> DLedgerFolders { get; }

    public static NodeStore Of(Deployment deployment, RecordedNode node, bool isRunning, CancellationToken token) =>
        new(node, deployment.ShellOf(node, isRunning), deployment.Record.Nodes, token);

    /// <param name="words">A function of the script or a program, and its arguments.</param>
    public StoreStep Start(params IEnumerable<string> words)
    {
        var marker = Guid.NewGuid().ToString("N");
        return new(Name, _shell.Bash, $"{{\n{_variables}{Script}\n{Quote(words)}\nend_output {marker}\nexit\n}}\n", marker, _token);
    }

    public async Task<string[]> RunAsync(params IEnumerable<string> words)
    {
        using var step = Start(words);
        return ProgramAnswer.Lines(await step.EndAsync());
    }

    /// <returns>Null when the step has succeeded; otherwise its error.</returns>
    public Task<string?> WhyNotRunAsync(string step) => FailureText.WhyFailedAsync(() => RunAsync(step));

    public async Task<StoreState> InspectAsync()
    {
        using var step = Start("inspect");
        try
        {
            return StoreState.Parse(await step.EndAsync());
        }
        catch (FormatException e)
        {
            throw new ToolException(ToolExit.Failed, $"the store of {Name} can't be read: {e.Message}", e);
        }
    }

    /// <returns>Those of the files in the folder <c>config</c> that have content, by their names.</returns>
    public async Task<Dictionary<string, byte[]>> ReadTablesAsync(IReadOnlyList<string> names)
    {
        var lines = await RunAsync(["show", .. names.Select(PathOfTable)]);
        var contents = lines.TakeLast(names.Count).Select(static line => Convert.FromBase64String(line[1..]));
        return names.Zip(contents).Where(static file => file.Second.Length > 0).ToDictionary();
    }

    public async Task RewriteTableAsync(string name, byte[] content)
    {
        using var step = Start("rewrite", PathOfTable(name));
        step.TryWrite(content);
        await step.EndAsync();
    }

    private static string Quote(params IEnumerable<string> words) => string.Join(' ', words.Select(Shell.Quote));

    private string PathOfTable(string name) => $"{Root}/config/{name}";

    private List<string> FindDLedgerFolders()
    {
        if (!Node.Broker!.IsDLedger) return [];
        var own = PathsOf("storePathDLedgerCommitLog");
        return own.Count > 0 ? own : [$"{Root}/dledger-{Node.Broker.PeerName}/data"];
    }

    private List<string> PathsOf(string key) => Paths(Node.Settings.Get(key) ?? "");

    private List<string> Paths(string list)
    {
        var paths = _shell.Locate(list).Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
        return [.. paths.Select(static path => path.TrimEnd('/'))];
    }
}
