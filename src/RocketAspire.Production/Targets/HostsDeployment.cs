using System.Text.RegularExpressions;
using RocketAspire.Production.Failures;
using RocketAspire.Production.Programs;
using RocketAspire.Production.Publishing;
using RocketAspire.Production.Publishing.Records;

namespace RocketAspire.Production.Targets;

/// <summary>Runs the installed <c>restart.sh</c> on a node's host, which uses systemd.</summary>
/// <param name="program">Runs its further words on the machine that <c>{host}</c> stands for.</param>
/// <param name="prefix">May contain <c>{host}</c> too.</param>
internal sealed partial class HostsDeployment(FormerFolder folder, OuterProgram program, string? prefix) : Deployment(folder)
{
    /// <summary>Without <c>BatchMode</c>, ssh would wait for a password while a node is stopped.</summary>
    public const string Ssh = "ssh -o BatchMode=yes -o ConnectTimeout=30 root@{host}";

    public override string[] StartScriptCommand => ["cat", $"{prefix}/usr/local/lib/rocketmq/run-node.sh"];

    /// <summary>Whether <c>start.sh</c> has found the node running outside of its unit, where <c>stop.sh</c> doesn't reach it.</summary>
    public static bool IsStartedByHand(ToolException failure) =>
        failure.Message.Contains("is taken by another process", StringComparison.Ordinal);

    public override Task<string> ReachAsync(RecordedNode node, CancellationToken token) => Task.FromResult(node.Address);

    public override async Task PrepareAsync(CancellationToken token)
    {
        await PrepareAsync(Record.Active, token);
        foreach (var proxy in Record.Proxies)
            await RunAsync(HostOf(proxy), "check", ProxyName, Record.ProxyRevision!, token);
    }

    public override async Task PrepareAsync(IEnumerable<RecordedNode> nodes, CancellationToken token)
    {
        foreach (var node in nodes) await RunAsync(node.Host, "check", node.Name, node.Revision!, token);
    }

    public override Task<ProgramAnswer> AskBesideAsync(RecordedNode broker, string[] command, CancellationToken token) =>
        On(broker.Host, program.With("env").With(command) with { Token = token }).AskAsync();

    public override StoreShell ShellOf(RecordedNode node, bool isRunning) =>
        new(On(node.Host, program.With("env", "bash", "-s")), node.Host) { Prefix = On(node.Host, prefix ?? "") };

    public override Task StartAsync(RecordedNode node, CancellationToken token) =>
        RunAsync(node.Host, "start", node.Name, node.Revision!, token);

    public override Task DemandNotRefusedAsync(RecordedNode node, CancellationToken token)
    {
        var reader = program.With("env", "cat", $"{prefix}/var/lib/rocketmq/private/{node.Name}.properties.verdict");
        return DemandNoRefusalFromAsync(On(node.Host, reader), token);
    }

    public override Task StopAsync(RecordedNode node, CancellationToken token) => RunScriptAsync(node.Host, "stop.sh", [node.Name], token);

    public override Task RestartAsync(RecordedNode node, CancellationToken token) =>
        RunAsync(node.Host, "restart", node.Name, node.Revision!, token);

    public override Task RenewProxyAsync(string proxy, bool always, CancellationToken token) =>
        RunAsync(HostOf(proxy), always ? "restart" : "renew", ProxyName, Record.ProxyRevision!, token);

    public override Task<string?> WhyNoProxyAsync(string proxy, CancellationToken token) => ProxyProbe.WhyNotAsync(proxy, token);

    private static string HostOf(string proxy) => proxy.Split(':')[0];

    private static string On(string host, string word) => word.Replace("{host}", host, StringComparison.Ordinal);

    private static OuterProgram On(string host, OuterProgram call) => call with { Words = [.. call.Words.Select(word => On(host, word))] };

    private Task RunAsync(string host, string step, string node, string revision, CancellationToken token) =>
        RunScriptAsync(host, "restart.sh", [step, node, revision], token);

    /// <summary>Each word is plain, because ssh joins them for a shell.</summary>
    private async Task RunScriptAsync(string host, string script, string[] arguments, CancellationToken token)
    {
        var folder = On(host, $"{prefix}/usr/local/lib/rocketmq");
        var call = program
            .With("env", "START_SECONDS=" + program.LimitSeconds, "STOP_SECONDS=" + program.LimitSeconds)
            .With(prefix is null ? [] : ["PREFIX=" + prefix])
            .With("sh", $"{folder}/{script}")
            .With(arguments);
        try
        {
            await On(host, call).RunAsync(token);
        }
        catch (ToolException e) when (MissingScript().IsMatch(e.Message))
        {
            throw new ToolException(ToolExit.Failed, $"{host} has no {script} in {folder}; copy its folder there "
                + "and run install.sh, or pass that script's PREFIX with --prefix", e);
        }
        catch (ToolException e) when (ScriptRefusal().Match(e.Message) is { Success: true } refusal)
        {
            throw new ToolException(ToolExit.Failed, $"{host}: {StartGuard.WithFolder(refusal.Groups["reason"].Value, Folder.Path)}", e);
        }
    }

    /// <summary>The words of dash, bash and BusyBox.</summary>
    [GeneratedRegex(@"[cC](annot|an't) open '?\S*/rocketmq/(restart|stop)\.sh|/rocketmq/(restart|stop)\.sh: No such file")]
    private static partial Regex MissingScript();

    [GeneratedRegex(@" ended with \d+: (re)?(start|stop)\.sh: (?<reason>.+)")]
    private static partial Regex ScriptRefusal();
}
