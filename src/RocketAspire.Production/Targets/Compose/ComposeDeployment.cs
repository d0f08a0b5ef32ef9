using System.Globalization;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using RocketAspire.Production.Failures;
using RocketAspire.Production.Programs;
using RocketAspire.Production.Publishing;
using RocketAspire.Production.Publishing.Compose;
using RocketAspire.Production.Publishing.Records;

namespace RocketAspire.Production.Targets.Compose;

internal sealed partial class ComposeDeployment(FormerFolder folder, OuterProgram program) : Deployment(folder)
{
    private const string Proxy = ComposePublisher.ProxyName;
    private const string NotRunning = "its container doesn't run";

    private readonly Dictionary<(string Service, int Port), ProgramTunnel> _tunnels = [];
    private readonly EngineLocation _engine = new(program, [.. folder.Record!.Active.Select(static node => node.Port)]);
    private readonly ComposeDriver _compose = new(program, folder.Path);

    public override async Task<string> ReachAsync(RecordedNode node, CancellationToken token)
    {
        if (await IsLocalAsync(token)) return $"127.0.0.1:{node.Port}";
        if (await IsRunningAsync(node.Name, token)) return TunnelTo(node.Name, node.Port);
        throw new ToolException(ToolExit.Unreachable, NotRunning);
    }

    /// <summary>Compose doesn't publish these ports.</summary>
    public override Task<string> ReachPeerPortAsync(RecordedNode node, int port, CancellationToken token) =>
        Task.FromResult(TunnelTo(node.Name, port));

    public override async Task PrepareAsync(CancellationToken token)
    {
        // Otherwise each node would start as a new one, with an empty volume, beside a cluster that runs under another project.
        var known = await _compose.AllServices.RunAsync(token);
        if (!ProgramAnswer.Lines(known).Intersect(Record.Active.Select(static node => node.Name)).Any())
        {
            throw new ToolException(ToolExit.Failed,
                "Compose has no container of this project; start a new cluster with docker compose up, or look for it with docker compose ls");
        }

        // A start of all containers would run the former preparation, with the certificates that it carries or with missing mounts.
        if (Record.CarriesFiles) await _compose.Create(ComposePublisher.Prepare).RunAsync(token);
        await _compose.RunOnce(ComposePublisher.Prepare).RunAsync(token);
        if (Record.RepairsOffsets) await TryOffsetsRepairAsync(token);
    }

    /// <summary>The engine logs all output of a container's first process, so a store is read with <c>exec</c> where possible.</summary>
    public override StoreShell ShellOf(RecordedNode node, bool isRunning)
    {
        var bash = isRunning ? _compose.Inside(node.Name).With("bash") : _compose.RunShell(node.Name, "bash");
        return new(bash.With("-s"), Machine: "");
    }

    public override async Task StartAsync(RecordedNode node, CancellationToken token)
    {
        if (!await IsRunningAsync(node.Name, token)) await RestartAsync(node, token);
    }

    public override Task<ProgramAnswer> AskBesideAsync(RecordedNode broker, string[] command, CancellationToken token) =>
        (_compose.Inside(broker.Name) with { Token = token }).AskAsync(command);

    /// <summary>A container keeps its mounts when their folder is renamed, and looks for the former path at its next start.</summary>
    public override async Task<List<(string Name, string Folder)>> FindLostFoldersAsync(CancellationToken token)
    {
        if (Record.CarriesFiles) return [];
        var listing = await (_compose.Containers with { Token = token }).AskAsync();
        return
        [
            .. from line in ProgramAnswer.Lines(listing.Output)
            where line.StartsWith('{')
            let container = JsonNode.Parse(line)!
            let name = (string?)container["Service"] ?? ""
            let label = FolderLabel().Match((string?)container["Labels"] ?? "")
            where (name == Proxy || Record.Find(name) is { IsRetired: false }) && label.Success
            where !Directory.Exists(label.Groups["path"].Value)
            select (name, label.Groups["path"].Value),
        ];
    }

    public override Task DemandNotRefusedAsync(RecordedNode node, CancellationToken token) =>
        DemandNoRefusalFromAsync(_compose.Inside(node.Name).With(StartGuard.VerdictCommand), token);

    public override Task StopAsync(RecordedNode node, CancellationToken token) => _compose.Stop(node.Name).RunAsync(token);

    public override Task RestartAsync(RecordedNode node, CancellationToken token) => UpAsync(node.Name, always: true, token);

    public override Task RenewProxyAsync(string proxy, bool always, CancellationToken token) => UpAsync(Proxy, always, token);

    public override async Task<string?> WhyNoProxyAsync(string proxy, CancellationToken token)
    {
        if (!await IsRunningAsync(Proxy, token)) return NotRunning;
        var port = int.Parse(proxy.Split(':')[^1], CultureInfo.InvariantCulture);
        var address = await IsLocalAsync(token) ? $"127.0.0.1:{port}" : TunnelTo(Proxy, port);
        return await ProxyProbe.WhyNotAsync(address, token);
    }

    public override void Dispose()
    {
        foreach (var tunnel in _tunnels.Values) tunnel.Dispose();
        base.Dispose();
    }

    /// <summary>A container that is stopping still counts as running, and nothing would start it afterwards.</summary>
    protected override Task FinishRestartAsync(RecordedNode node, CancellationToken token) => RestartAsync(node, token);

    /// <summary>The preparation has the brokers' new image, and needs neither their ports nor their network.</summary>
    /// <exception cref="ToolException">A broker would start without the repair that it needs.</exception>
    private async Task TryOffsetsRepairAsync(CancellationToken token)
    {
        var trial = OffsetsRepair.Functions + "repair_offsets /dev/null /tmp/offsets-repair\n[ $repair_state != failed ]";
        var shell = _compose.RunShell(ComposePublisher.Prepare, "sh") with { Token = token };
        var answer = await shell.AskAsync("-c", trial);
        if (answer.IsGood) return;
        var why = answer.IsLate ? "the trial didn't end" : answer.Reason;
        throw new ToolException(ToolExit.Failed,
            $"the brokers would start without the offsets repair in {Record.Image}: {why}; publish with an image that has a JDK");
    }

    /// <summary>Containers that mount the folder run on its machine.</summary>
    private Task<bool> IsLocalAsync(CancellationToken token) => Record.CarriesFiles ? _engine.IsLocalAsync(token) : Task.FromResult(true);

    /// <summary>A shell in the container passes the bytes on.</summary>
    private string TunnelTo(string service, int port)
    {
        // The cat of BusyBox holds an answer back while it waits for the next one.
        var script = $"exec 3<>/dev/tcp/{service}/{port} || exit; dd bs=64k <&3 & dd bs=64k >&3; kill $!";
        lock (_tunnels)
        {
            if (!_tunnels.ContainsKey((service, port)))
                _tunnels[(service, port)] = new(_compose.Inside(service).With("bash", "-c", script));
            return _tunnels[(service, port)].Address;
        }
    }

    private async Task<bool> IsRunningAsync(string service, CancellationToken token) =>
        ProgramAnswer.Lines(await _compose.RunningServices.RunAsync(token)).Contains(service);

    private Task<string> UpAsync(string service, bool always, CancellationToken token) =>
        _compose.StartAlone(always ? Recreation.Always : Recreation.IfChanged, service).RunAsync(token);

    /// <summary>Compose joins the labels with commas.</summary>
    [GeneratedRegex(@"com\.docker\.compose\.project\.working_dir=(?<path>.+?)(,[\w./-]+=|$)")]
    private static partial Regex FolderLabel();
}
