using RocketAspire.Production.Programs;
using RocketAspire.Production.Publishing;
using RocketAspire.Production.Publishing.Records;
using RocketAspire.Production.Targets;
using RocketAspire.TestSupport;

namespace RocketAspire.Tool.Tests.Deployments;

/// <summary>Restarts <see cref="StubNodes"/> by giving them the recorded revision.</summary>
internal sealed class StubDeployment(FormerFolder folder, StubNodes nodes) : Deployment(folder)
{
    public List<string> Order { get; } = [];

    public Action<string> Restarted { get; set; } = static _ => { };

    public Action<string> Started { get; set; } = static _ => throw new InvalidOperationException("it runs");

    /// <summary>Has a folder for each node, as its prefix; null when the stores can't be reached.</summary>
    public string? Stores { get; init; }

    public override Task<string> ReachAsync(RecordedNode node, CancellationToken token) => Task.FromResult(nodes.Addresses[node.Name]);

    public override Task<string> ReachPeerPortAsync(RecordedNode node, int port, CancellationToken token) => ReachAsync(node, token);

    public override Task PrepareAsync(CancellationToken token) => Task.CompletedTask;

    public override Task StartAsync(RecordedNode node, CancellationToken token)
    {
        Started(node.Name);
        return Task.CompletedTask;
    }

    public override Task StopAsync(RecordedNode node, CancellationToken token)
    {
        Order.Add(node.Name);
        return Task.CompletedTask;
    }

    public override Task RestartAsync(RecordedNode node, CancellationToken token)
    {
        Order.Add(node.Name);
        nodes.Revisions[node.Name] = node.Revision;
        Restarted(node.Name);
        return Task.CompletedTask;
    }

    public override Task<ProgramAnswer> AskBesideAsync(RecordedNode broker, string[] command, CancellationToken token)
    {
        if (command is not ["ls", var store]) return Task.FromResult(new ProgramAnswer(0, StartGuard.Function, ""));
        var names = Stores is not null && Directory.Exists(store) ? Directory.GetFileSystemEntries(store).Select(Path.GetFileName) : [];
        return Task.FromResult(new ProgramAnswer(0, string.Join('\n', names), ""));
    }

    public override StoreShell ShellOf(RecordedNode node, bool isRunning) => Stores is null && !isRunning
        ? throw new ToolException(ToolExit.Failed, "no shell")
        : new(new(["bash", "-s"], Eventually.Limit), node.Host) { Prefix = Path.Combine(Stores ?? "", node.Name) };

    public override Task RenewProxyAsync(string proxy, bool always, CancellationToken token) => throw new NotSupportedException();

    public override Task<string?> WhyNoProxyAsync(string proxy, CancellationToken token) => throw new NotSupportedException();
}
