using System.Net;
using System.Net.Sockets;
using RocketAspire.Hosting.Publishing.Records;

namespace RocketAspire.Tool.Deployments;

/// <summary>Runs the installed <c>restart.sh</c> on a node's host, which uses systemd.</summary>
/// <param name="command">Runs its further words on the machine that <c>{host}</c> stands for.</param>
/// <param name="prefix">May contain <c>{host}</c> too.</param>
internal sealed class HostsDeployment(FormerFolder folder, string command, string? prefix) : Deployment(folder)
{
    public override Task<string> ReachAsync(RecordedNode node, CancellationToken token) => Task.FromResult(node.Address);

    public override async Task PrepareAsync(CancellationToken token)
    {
        foreach (var node in Record.Active) await RunAsync(node.Host, "check", node.Name, node.Revision!, token).ConfigureAwait(false);
    }

    public override Task StartAsync(RecordedNode node, CancellationToken token) =>
        RunAsync(node.Host, "start", node.Name, node.Revision!, token);

    public override Task RestartAsync(RecordedNode node, CancellationToken token) =>
        RunAsync(node.Host, "restart", node.Name, node.Revision!, token);

    public override Task RenewProxyAsync(string proxy, bool always, CancellationToken token) =>
        RunAsync(proxy.Split(':')[0], always ? "restart" : "renew", "proxy", Record.ProxyRevision!, token);

    public override async Task<string?> WhyNoProxyAsync(string proxy, CancellationToken token)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(token);
        limit.CancelAfter(TimeSpan.FromSeconds(5));
        try
        {
            using var client = new TcpClient();
            await client.ConnectAsync(IPEndPoint.Parse(proxy), limit.Token).ConfigureAwait(false);
            return null;
        }
        catch (Exception e) when (e is SocketException or OperationCanceledException && !token.IsCancellationRequested)
        {
            return e.Message;
        }
    }

    /// <summary>Each word is plain, because ssh joins them for a shell.</summary>
    private Task<string> RunAsync(string host, string step, string node, string revision, CancellationToken token) =>
        new OuterProgram(
        [
            .. OuterProgram.Parse(command).With(prefix is null ? [] : ["env", "PREFIX=" + prefix])
                .With("sh", prefix + "/usr/local/lib/rocketmq/restart.sh", step, node, revision)
                .Words.Select(word => word.Replace("{host}", host, StringComparison.Ordinal)),
        ]).RunAsync(token);
}
