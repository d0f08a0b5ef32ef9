using System.Collections.Concurrent;
using RocketAspire.Hosting.Publishing;
using RocketAspire.Production.Programs;
using RocketAspire.Production.Publishing;
using RocketAspire.Production.Publishing.Records;
using RocketAspire.Production.Targets;
using RocketAspire.Protocol.Config;
using RocketAspire.Testing;
using RocketAspire.TestSupport;

namespace RocketAspire.Tool.Tests.Deployments;

/// <summary>Restarts the brokers of a test server.</summary>
internal sealed class EngineDeployment(FormerFolder folder, RocketMQTestServer server) : Deployment(folder)
{
    private readonly HashSet<string> _stopped = [];
    private readonly ConcurrentDictionary<string, int> _reached = [];

    public List<string> Order { get; } = [];

    /// <summary>Runs between the stop and the start of a broker, with its name.</summary>
    public Func<string, Task> Stopped { get; set; } = static _ => Task.CompletedTask;

    /// <summary>Brokers that the scripts can neither stop nor start, until the test takes them out of this list.</summary>
    public List<string> StartedByHand { get; init; } = [];

    /// <summary>How many of the next starts fail.</summary>
    public int FailingStarts { get; set; }

    /// <summary>Writes the record of a test server into a folder.</summary>
    /// <param name="hasUsers">A test server has its accounts without the setting that a record names.</param>
    public static async Task RecordAsync(RocketMQTestServer server, TemporaryFolder folder, bool hasUsers = false, string? revision = null)
    {
        var port = new KeyValuePair<string, string>("listenPort", server.ConnectionString.Split(':')[1]);
        List<RecordedNode> nodes = [new("namesrv-1", "127.0.0.1", true, PropertiesFile.From([port]))];
        foreach (var broker in server.Brokers)
        {
            var settings = (await server.Admin.Brokers.GetConfigAsync(broker.Address, Ct)).ToDictionary();
            if (hasUsers) settings["authenticationEnabled"] = "true";
            nodes.Add(new(broker.Name, "127.0.0.1", false, PropertiesFile.From(settings)));
        }

        nodes = nodes.ConvertAll(node => node with { Revision = revision });
        await File.WriteAllTextAsync(folder[RecordFile.Name], RecordFile.Write(new("engine", PublishTarget.Hosts, nodes)), Ct);
    }

    /// <summary>Stores an offset of Billing at the slave. A master in this process starts at once, so this waits for a reading.</summary>
    public async Task CommitAtSlaveAsync(long offset)
    {
        var slave = Record.Find("broker-a-s")!;
        await server.Admin.Groups.SetOffsetAsync(slave.Address, "Orders", 0, "Billing", offset, Ct);
        var before = _reached[slave.Name];
        await Eventually.TrueAsync("a reading of the slave", () => _reached[slave.Name] > before + 1);
    }

    public override Task<string> ReachAsync(RecordedNode node, CancellationToken token)
    {
        _reached.AddOrUpdate(node.Name, 1, static (_, count) => count + 1);
        return Task.FromResult(node.Address);
    }

    public override Task PrepareAsync(CancellationToken token) => Task.CompletedTask;

    public override async Task StartAsync(RecordedNode node, CancellationToken token)
    {
        RefuseIfStartedByHand(node);
        if (FailingStarts-- > 0) throw new ToolException(ToolExit.Failed, "ssh ended with 255");
        if (_stopped.Remove(node.Name)) await server.Brokers.Single(one => one.Name == node.Name).StartAsync(token);
    }

    public override async Task StopAsync(RecordedNode node, CancellationToken token)
    {
        RefuseIfStartedByHand(node);
        Order.Add(node.Name);
        await server.Brokers.Single(one => one.Name == node.Name).StopAsync();
        _stopped.Add(node.Name);
        await Stopped(node.Name);
    }

    public override async Task RestartAsync(RecordedNode node, CancellationToken token)
    {
        await StopAsync(node, token);
        if (node.Broker!.HasElectedMaster) await server.WaitForLeaderAsync(cancellationToken: token);
        token.ThrowIfCancellationRequested();
        await StartAsync(node, token);
    }

    public override Task<ProgramAnswer> AskBesideAsync(RecordedNode broker, string[] command, CancellationToken token) =>
        Task.FromResult(new ProgramAnswer(0, StartGuard.Function, ""));

    public override StoreShell ShellOf(RecordedNode node, bool isRunning) => throw new ToolException(ToolExit.Failed, "no shell");

    public override Task RenewProxyAsync(string proxy, bool always, CancellationToken token) => throw new NotSupportedException();

    public override Task<string?> WhyNoProxyAsync(string proxy, CancellationToken token) => throw new NotSupportedException();

    private void RefuseIfStartedByHand(RecordedNode node)
    {
        if (StartedByHand.Contains(node.Name))
            throw new ToolException(ToolExit.Failed, $"start.sh: port {node.Port} of {node.Name} is taken by another process");
    }
}
