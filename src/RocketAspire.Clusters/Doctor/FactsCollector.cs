using System.Globalization;
using System.Net.Sockets;
using RocketAspire.Client;
using RocketAspire.Client.Common;
using RocketAspire.Clusters.Doctor.Checks;
using RocketAspire.Clusters.Doctor.Replication;
using RocketAspire.Clusters.Topology;
using RocketAspire.Operations.Health;
using RocketAspire.Protocol.Config;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Clusters.Doctor;

/// <summary>Asks every node, tries its ports and looks at its store.</summary>
/// <param name="say">Receives the progress of a wait, on any thread.</param>
internal sealed class FactsCollector(RocketMQConnection connection, TimeProvider time, Action<string> say)
{
    private const int ClockAttempts = 3;

    private static readonly TimeSpan ConnectLimit = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan ClockLimit = TimeSpan.FromSeconds(3);

    private readonly RocketMQAdmin _admin = new(connection);

    public async Task<ClusterFacts> CollectAsync(ClusterTopology topology, bool storesAreHere, CancellationToken cancellationToken)
    {
        var nameServers = Task.WhenAll(topology.NameServers.Select(n => AskAsync(n, cancellationToken)));
        var brokers = await Task.WhenAll(topology.Brokers.Select(b => AskAsync(b, storesAreHere, cancellationToken))).ConfigureAwait(false);
        var seen = await nameServers.ConfigureAwait(false);
        var groups = brokers.GroupBy(static b => b.Node.BrokerName).Select(group => GroupOf([.. group], seen))
            .OfType<ReplicaGroup>().ToList();
        var reports = await Task.WhenAll(groups.Select(group => ReplicationReport.OfAsync(group, connection, say, cancellationToken)))
            .ConfigureAwait(false);
        brokers = [.. brokers.Select(b => AddOffsets(b, reports))];
        return new() { NameServers = [.. seen], Brokers = [.. brokers], Replication = reports, HasProxy = topology.Proxy is not null };
    }

    private static ReplicaGroup? GroupOf(List<BrokerFacts> members, NameServerFacts[] seen) => ReplicaGroup.Of(
        [.. members.Select(static b => b.Node)],
        [.. from b in members where b.Unreachable is null select ReplicaOf(b)],
        seen.Select(static n => n.RegisteredBrokers).OfType<ClusterInfo>());

    private static ReplicaNode ReplicaOf(BrokerFacts broker) => new(broker.Node, broker.Node.Address, broker.Node.Address, broker.Runtime)
    {
        IsRepaired = OffsetsRepairState.IsApplied(broker.InForce?.Get(OffsetsRepairState.Key)),
    };

    private async Task<NameServerFacts> AskAsync(NameServerNode node, CancellationToken cancellationToken)
    {
        try
        {
            var sees = await _admin.GetClusterInfoAsync(node.Address, cancellationToken).ConfigureAwait(false);
            var closed = new List<string>();
            foreach (var (name, _) in sees.BrokerAddrTable.Where(static group => group.Value.BrokerAddrs.ContainsKey(0)))
                if (await IsClosedAsync(node, name, cancellationToken).ConfigureAwait(false)) closed.Add(name);
            return new(node.Name, node.Address, null, sees) { Closed = [.. closed] };
        }
        catch (Exception e) when (Failures.IsCluster(e))
        {
            return new(node.Name, node.Address, e.Message, null) { IsListening = IsListening(e) };
        }
    }

    /// <summary>Each broker has a topic of its name. With brokerTopicEnable=false it allows no reads either, and tells nothing.</summary>
    private async Task<bool> IsClosedAsync(NameServerNode node, string brokerName, CancellationToken cancellationToken)
    {
        var route = await _admin.GetRouteAsync(node.Address, brokerName, cancellationToken).ConfigureAwait(false);
        var queues = route?.QueueDatas.FirstOrDefault(queues => queues.BrokerName == brokerName);
        return queues is not null && (queues.Perm & (PermName.Read | PermName.Write)) == PermName.Read;
    }

    private async Task<BrokerFacts> AskAsync(BrokerNode node, bool storeIsHere, CancellationToken cancellationToken)
    {
        var facts = new BrokerFacts(node) { Store = storeIsHere ? StoreProbe.Look(node.StoreDirectory) : null };
        try
        {
            var answer = await connection
                .DemandAsync(node.Address, RemotingCommand.CreateRequest(RequestCode.GetBrokerConfig), cancellationToken)
                .ConfigureAwait(false);
            facts = facts with { InForce = PropertiesFile.Parse(answer.Body.Span) };
        }
        catch (Exception e) when (Failures.IsTransport(e))
        {
            return facts with { Unreachable = e.Message, IsListening = IsListening(e) };
        }
        catch (RocketMQException e)
        {
            var isAccountRefused = connection.Options.Credentials is not null
                && e is RocketMQResponseException refusal && RefusedCodes.AreAboutAccount(refusal.Code, refusal.Remark);
            facts = facts with { Refusal = e.Message, IsAccountRefused = isAccountRefused };
        }

        facts = await AddRuntimeAsync(facts, cancellationToken).ConfigureAwait(false);
        var liteTopics = await NodeAnswer.OfAsync(LiteCheck.TopicsAsync(connection, facts, cancellationToken)).ConfigureAwait(false);
        var ports = await Task.WhenAll(TryPorts(node, cancellationToken)).ConfigureAwait(false);
        return facts with { Ports = [.. ports], LiteTopics = liteTopics.Value ?? [] };
    }

    /// <summary>A broker that has told its settings runs, also when this slow request gets no answer.</summary>
    private async Task<BrokerFacts> AddRuntimeAsync(BrokerFacts facts, CancellationToken cancellationToken)
    {
        var (queries, start) = (new BrokerQueries(connection, cancellationToken), time.GetTimestamp());
        // A slow answer says little about the clock. A broker that is always slow isn't asked again.
        for (var attempt = 0; attempt < ClockAttempts && facts.ClockAhead is null && time.GetElapsedTime(start) < ClockLimit; attempt++)
        {
            var before = time.GetUtcNow();
            var answer = await NodeAnswer.OfAsync(queries.RuntimeAsync(facts.Node.Address)).ConfigureAwait(false);
            if (answer.Value is not { } runtime) break;
            facts = facts with { Runtime = runtime, ClockAhead = ClockRule.LeastAhead(runtime, before, time.GetUtcNow()) };
        }

        return facts;
    }

    private static BrokerFacts AddOffsets(BrokerFacts facts, ReplicationReport[] reports)
    {
        if (Array.Find(reports, report => report.Group.Leader.Name == facts.Name) is not { OffsetsBeyondEnd: var beyond }) return facts;
        return facts with { OffsetsBeyondEnd = beyond.Value ?? [], WhyOffsetsUnknown = beyond.WhyNot };
    }

    private static bool IsListening(Exception silence) => silence is not RemotingConnectException;

    private IEnumerable<Task<PortFacts>> TryPorts(BrokerNode node, CancellationToken cancellationToken)
    {
        foreach (var (key, what, port) in NodeView.OfBroker(node.Name, node.Host, node.Conf).Ports.Skip(1))
        {
            var isForClients = port == node.ListenPort - 2;
            if ((isForClients ? node.Host : HostForPeers(node, key)) is { } host) yield return TryAsync(what, host, port, isForClients);
        }

        async Task<PortFacts> TryAsync(string what, string host, int port, bool isForClients)
        {
            var problem = await WhyUnreachableAsync(host, port, ConnectLimit, time, cancellationToken).ConfigureAwait(false);
            return new(what, string.Create(CultureInfo.InvariantCulture, $"{host}:{port}"), problem, isForClients);
        }
    }

    /// <summary>Null for the HA port of a slave, because no node copies from a slave.</summary>
    private static string? HostForPeers(BrokerNode node, string key)
    {
        if (key == BrokerConf.DLegerPeers.Name)
            return PeerList.Read(node.Settings.Get(BrokerConf.DLegerPeers)).First(peer => peer.Id == node.PeerName).Host;
        if (!node.IsMaster) return null;
        return node.Settings.IsSet(BrokerConf.BrokerIP2) ? node.Settings.Get(BrokerConf.BrokerIP2) : node.Host;
    }

    public static async Task<string?> WhyUnreachableAsync(
        string host, int port, TimeSpan timeout, TimeProvider time, CancellationToken cancellationToken)
    {
        using var limit = new CancellationTokenSource(timeout, time);
        using var both = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        try
        {
            using var socket = new TcpClient();
            await socket.ConnectAsync(host, port, both.Token).ConfigureAwait(false);
            return null;
        }
        catch (SocketException e)
        {
            return e.Message;
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return string.Create(CultureInfo.InvariantCulture, $"no answer within {timeout.TotalSeconds:0} s");
        }
    }
}
