using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using RocketAspire.Client;
using RocketAspire.Clusters.Doctor.Replication;
using RocketAspire.Clusters.Settings;
using RocketAspire.Operations;
using RocketAspire.Production.Adoption;
using RocketAspire.Production.Failures;
using RocketAspire.Production.Publishing.Records;
using RocketAspire.Production.Targets;
using RocketAspire.Protocol.Config;
using RocketAspire.Remoting;

namespace RocketAspire.Production.Running;

/// <summary>One look at all recorded nodes, with a connection that reaches them also under the addresses that they register.</summary>
internal sealed class RunningCluster : IAsyncDisposable
{
    private readonly Redirection _network = new();
    private readonly IReadOnlyList<string> _hosts;
    private IReadOnlyList<RunningNode> _firstLook = [];

    private RunningCluster(RocketMQClientOptions options, IReadOnlyList<string> hosts)
    {
        _hosts = hosts;
        Connection = new(options with { Network = _network });
        // The record tells which nodes are missing, and each caller checks that.
        Admin = new(Connection, new() { OnGap = static _ => { } });
    }

    public RocketMQConnection Connection { get; }

    public RocketMQAdmin Admin { get; }

    /// <summary>In the order of the record, without retired nodes.</summary>
    public IReadOnlyList<RunningNode> Nodes { get; private set; } = [];

    public IEnumerable<RunningNode> NameServers => Nodes.Where(static one => one.RegisteredBrokers is not null);

    public IEnumerable<IGrouping<string, RunningNode>> Groups =>
        Nodes.Where(static one => !one.Node.IsNameServer).GroupBy(static one => one.Node.Group!);

    /// <summary>The groups whose masters answer.</summary>
    public IEnumerable<ReplicaGroup> ReplicaGroups => Groups.Select(group => ReplicasOf(group.Key)).OfType<ReplicaGroup>();

    public RunningNode this[RecordedNode node] => this[node.Name];

    public RunningNode this[string name] => Nodes.First(one => one.Name == name);

    /// <param name="options">Account, TLS and timeouts.</param>
    public static async Task<RunningCluster> LookAsync(Deployment deployment, RocketMQClientOptions options, CancellationToken token)
    {
        var reached = await Task.WhenAll(deployment.Record.Active.Select(node => ReachAsync(deployment, node, token)));
        var nameServers = reached.Where(static one => one is { Node.IsNameServer: true, Failure: null }).Select(static one => one.Address)
            .ToList();
        var cluster = new RunningCluster(
            nameServers.Count == 0 ? options : options with { NameServers = nameServers }, deployment.Record.Hosts);
        try
        {
            cluster.Nodes = await Task.WhenAll(reached.Select(node => cluster.AskAsync(node, token)));
            cluster._firstLook = cluster.Nodes;
            return cluster;
        }
        catch
        {
            await cluster.DisposeAsync();
            throw;
        }
    }

    /// <summary>Asks all nodes again, so that the connection also reaches one that has restarted with another address.</summary>
    public async Task LookAgainAsync(Deployment deployment, CancellationToken token)
    {
        var reached = await Task.WhenAll(Nodes.Select(one => ReachAsync(deployment, one.Node, token)));
        // The connection keeps the first addresses of the name servers, and a new tunnel has another port.
        foreach (var (first, now) in _firstLook.Zip(reached))
            if (now is { Node.IsNameServer: true, Failure: null }) _network.Redirect(first.Address, now.Address);
        Nodes = await Task.WhenAll(reached.Select(node => AskAsync(node, token)));
    }

    /// <summary>The nodes that a name server lists for a group, by their ids.</summary>
    public static IReadOnlyDictionary<long, string> Listed(RunningNode nameServer, string group) =>
        nameServer.RegisteredBrokers!.BrokerAddrTable.TryGetValue(group, out var found)
            ? found.BrokerAddrs
            : new Dictionary<long, string>();

    /// <summary>The node that answers and that all name servers take for the master; null when there is none.</summary>
    public RunningNode? LeaderOf(string group) => ReplicasOf(group) is { } replicas ? this[replicas.Leader.Name] : null;

    /// <summary>Null unless the name servers agree on a master of the group, and that one answers.</summary>
    public ReplicaGroup? ReplicasOf(string group) => ReplicasOf(group, NameServers);

    /// <summary>Asks the name servers again which node leads the group.</summary>
    /// <returns>Its name; null unless they agree on one.</returns>
    public async Task<string?> AskForLeaderAsync(string group, CancellationToken token)
    {
        var nameServers = await Task.WhenAll(NameServers.Select(node => AskAsync(node, token)));
        return ReplicasOf(group, nameServers.Where(static one => one.Failure is null))?.Leader.Name;
    }

    public OperationContext Context(CancellationToken token) =>
        new(Connection, Admin, Admin.WithAllGaps(static (_, _) => { }), "ROCKETMQ_TOOL", token);

    public ValueTask DisposeAsync() => Connection.DisposeAsync();

    private ReplicaGroup? ReplicasOf(string group, IEnumerable<RunningNode> nameServers)
    {
        var nodes = Groups.First(one => one.Key == group).ToList();
        var answering = nodes.Where(static one => one.Failure is null).Select(static one => one.Replica);
        var views = nameServers.Select(static one => one.RegisteredBrokers!);
        return ReplicaGroup.Of([.. nodes.Select(static one => one.Node.Broker!)], [.. answering], views);
    }

    /// <summary>Asks a node again, or for the first time.</summary>
    private async Task<RunningNode> AskAsync(RunningNode node, CancellationToken token)
    {
        if (node.Failure is not null) return node;
        var (admin, address) = (Admin, node.Address);
        try
        {
            if (node.Node.IsNameServer)
            {
                return node with
                {
                    RegisteredBrokers = await admin.GetClusterInfoAsync(address, token),
                    Settings = await admin.NameServers.GetConfigAsync(address, token),
                };
            }

            node = node with { Settings = await admin.Brokers.GetConfigAsync(address, token) };
            node = node with { NameServers = await NameServersOfAsync(node, token) };
            _network.Redirect(node.Registered, address);
            // A broker that has told its settings runs, also when this slow request gets no answer.
            var queries = new BrokerQueries(Connection, token);
            var runtime = await NodeAnswer.OfAsync(queries.RuntimeAsync(address));
            return node with { Runtime = runtime.Value ?? node.Runtime };
        }
        catch (Exception e) when (FailureText.Of(e) is { } failure)
        {
            return node with { Failure = failure.ExitCode == ToolExit.Unreachable ? new(failure.ExitCode, e.Message) : failure };
        }
    }

    /// <summary>A broker that was set up by hand may know a host under another name than the record does.</summary>
    private async Task<List<string>> NameServersOfAsync(RunningNode broker, CancellationToken token)
    {
        List<string> addresses = [];
        foreach (var address in FoundNodes.AddressesIn(broker.Settings.GetValueOrDefault(BrokerConf.NamesrvAddr.Name)))
        {
            addresses.Add(address);
            if (_hosts.Count > 0 && HostNames.Split(address) is var (host, port))
                addresses.Add($"{await HostNames.MachineAsync(host, broker.Node.Host, _hosts, token)}:{port}");
        }

        return addresses;
    }

    private static async Task<RunningNode> ReachAsync(Deployment deployment, RecordedNode node, CancellationToken token)
    {
        try
        {
            return new(node, await deployment.ReachAsync(node, token), deployment.Folder.Path);
        }
        catch (ToolException e) when (e.ExitCode == ToolExit.Unreachable)
        {
            return new(node, node.Address, deployment.Folder.Path) { Failure = e };
        }
    }

    /// <summary>Brokers in containers register addresses that only other containers reach.</summary>
    private sealed class Redirection : IPeerNetwork
    {
        private readonly ConcurrentDictionary<EndPoint, EndPoint> _targets = new();

        public void Redirect(string from, string to)
        {
            if (IPEndPoint.TryParse(from, out var known) && IPEndPoint.TryParse(to, out var reached)) _targets[known] = reached;
        }

        public ValueTask<Stream> ConnectAsync(Socket socket, EndPoint endpoint, string? peer, CancellationToken cancellationToken) =>
            PeerNetwork.Direct.ConnectAsync(socket, _targets.GetValueOrDefault(endpoint, endpoint), peer, cancellationToken);

        public Stream Accept(Socket socket, string? peer) => PeerNetwork.Direct.Accept(socket, peer);

        public ValueTask IdentifyAsync(Stream stream, string peer, CancellationToken cancellationToken) => ValueTask.CompletedTask;
    }
}
