using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using RocketAspire.Client;
using RocketAspire.Hosting.Publishing.Records;
using RocketAspire.Operations;
using RocketAspire.Remoting;
using RocketAspire.Tool.Connections;

namespace RocketAspire.Tool.Deployments;

/// <summary>One look at all recorded nodes, with a connection that reaches them also under the addresses that they register.</summary>
internal sealed class RunningCluster : IAsyncDisposable
{
    private readonly Redirection _network = new();

    private RunningCluster(RocketMQClientOptions options) =>
        Session = new(options with { Network = _network }) { Name = string.Join(';', options.NameServers) };

    public ClusterSession Session { get; }

    /// <summary>In the order of the record, without retired nodes.</summary>
    public IReadOnlyList<RunningNode> Nodes { get; private set; } = [];

    /// <summary>The name servers that have answered.</summary>
    public IEnumerable<RunningNode> NameServers => Nodes.Where(static one => one.Sees is not null);

    public IEnumerable<IGrouping<string, RunningNode>> Groups =>
        Nodes.Where(static one => !one.Node.IsNameServer).GroupBy(static one => one.Node.Group!);

    /// <param name="options">Account, TLS and timeouts.</param>
    public static async Task<RunningCluster> LookAsync(Deployment deployment, RocketMQClientOptions options, CancellationToken token)
    {
        var reached = await Task.WhenAll(deployment.Record.Active.Select(node => ReachAsync(deployment, node, token)))
            .ConfigureAwait(false);
        var nameServers = reached.Where(static one => one is { Node.IsNameServer: true, Failure: null }).Select(static one => one.Address)
            .ToList();
        var cluster = new RunningCluster(nameServers.Count == 0 ? options : options with { NameServers = nameServers });
        try
        {
            cluster.Nodes = await Task.WhenAll(reached.Select(node => cluster.AskAsync(node, token))).ConfigureAwait(false);
            return cluster;
        }
        catch
        {
            await cluster.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>The nodes that a name server lists for a group, by their ids.</summary>
    public static IReadOnlyDictionary<long, string> Listed(RunningNode nameServer, string group) =>
        nameServer.Sees!.BrokerAddrTable.TryGetValue(group, out var found) ? found.BrokerAddrs : new Dictionary<long, string>();

    /// <summary>The node that answers and that all name servers take for the master; null when there is none.</summary>
    public RunningNode? LeaderOf(IGrouping<string, RunningNode> group) =>
        NameServers.Select(one => Listed(one, group.Key).GetValueOrDefault(0)).OfType<string>().Distinct().ToList() is [var address]
            ? group.FirstOrDefault(one => one.Failure is null && one.Registered == address)
            : null;

    public OperationContext Context(CancellationToken token) =>
        new(Session.Connection, Session.Admin, Session.Reader, "ROCKETMQ_TOOL", token);

    public ValueTask DisposeAsync() => Session.DisposeAsync();

    /// <summary>Asks a node again, or for the first time.</summary>
    public async Task<RunningNode> AskAsync(RunningNode node, CancellationToken token)
    {
        if (node.Failure is not null) return node;
        var (admin, address) = (Session.Admin, node.Address);
        try
        {
            if (node.Node.IsNameServer)
            {
                return node with
                {
                    Sees = await admin.GetClusterInfoAsync(address, token).ConfigureAwait(false),
                    Settings = await admin.NameServers.GetConfigAsync(address, token).ConfigureAwait(false),
                };
            }

            node = node with
            {
                Settings = await admin.Brokers.GetConfigAsync(address, token).ConfigureAwait(false),
                Runtime = await admin.Brokers.GetRuntimeInfoAsync(address, token).ConfigureAwait(false),
            };
            if (IPEndPoint.TryParse(node.Registered, out var registered)) _network.Targets[registered] = IPEndPoint.Parse(address);
            return node;
        }
        catch (Exception e) when (FailureText.Of(e) is { } failure)
        {
            return node with { Failure = failure.ExitCode == ToolExit.Unreachable ? new(failure.ExitCode, e.Message) : failure };
        }
    }

    private static async Task<RunningNode> ReachAsync(Deployment deployment, RecordedNode node, CancellationToken token)
    {
        try
        {
            return new(node, await deployment.ReachAsync(node, token).ConfigureAwait(false));
        }
        catch (ToolException e) when (e.ExitCode == ToolExit.Unreachable)
        {
            return new(node, node.Address) { Failure = e };
        }
    }

    /// <summary>Brokers in containers register addresses that only other containers reach.</summary>
    private sealed class Redirection : IPeerNetwork
    {
        public ConcurrentDictionary<EndPoint, EndPoint> Targets { get; } = new();

        public ValueTask<Stream> ConnectAsync(Socket socket, EndPoint endpoint, string? peer, CancellationToken cancellationToken) =>
            PeerNetwork.Direct.ConnectAsync(socket, Targets.GetValueOrDefault(endpoint, endpoint), peer, cancellationToken);

        public Stream Accept(Socket socket, string? peer) => PeerNetwork.Direct.Accept(socket, peer);

        public ValueTask IdentifyAsync(Stream stream, string peer, CancellationToken cancellationToken) => ValueTask.CompletedTask;
    }
}
