using System.Text;
using Microsoft.Extensions.Logging.Abstractions;
using RocketAspire.Broker.Replication;
using RocketAspire.Broker.Settings;
using RocketAspire.Client;
using RocketAspire.Clusters.Topology;
using RocketAspire.Local;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;
using RocketAspire.TestSupport;

namespace RocketAspire.Broker.Tests.Raft;

/// <summary>A DLedger group of whole brokers in this process, each with a disk of its own in memory, beside one name server.</summary>
internal sealed class TestGroup : IAsyncDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly InProcessCluster _cluster;
    private readonly GroupLog _log = new();
    private readonly RemotingClient _client = new(new RemotingClientOptions(), NullLoggerFactory.Instance);

    private TestGroup(BrokerGroup group, Func<BrokerOptions, BrokerOptions> change)
    {
        // Apache's defaults instead of those of a local cluster.
        var plan = TestPlans.Of([group], "defaultTopicQueueNums=8\nrecallMessageEnable=false\nenablePropertyFilter=false");
        _cluster = new InProcessCluster(PlacedCluster.InFreeBlock(plan, _folder.Path).WithoutLeaderAddress(), new()
        {
            Logs = name => name.StartsWith(group.Name, StringComparison.Ordinal) ? _log : NullLoggerFactory.Instance,
            Time = MessageClock.OfTest,
            NameServerTime = TestClock.Current,
            Device = name => Named(name).Device,
            ConfigureBroker = (name, options) => change(Named(name).Configure(options)),
        });
        var peers = RaftPeer.ParseAll(_cluster.Topology.Brokers[0].Conf.Get("dLegerPeers")!, out _)!;
        Nodes = [.. _cluster.Brokers.Zip(peers, (node, peer) => new GroupNode(node, peer, _log))];

        GroupNode Named(string name) => Nodes!.Single(node => node.Name == name);
    }

    public string Controller => _cluster.Topology.Brokers[0].Conf.Get("controllerAddr")!;

    public IReadOnlyList<GroupNode> Nodes { get; }

    public IEnumerable<GroupNode> Running => Nodes.Where(static node => node.Broker is not null);

    /// <summary>The one that serves as leader; null when none does, or more than one seems to.</summary>
    public GroupNode? Leader =>
        Running.Where(static node => node.Broker!.Replication.Role == ReplicationRole.Leader).ToList() is [var one] ? one : null;

    /// <summary>Starts all nodes at once, unless told not to.</summary>
    public static async Task<TestGroup> StartAsync(
        int nodes = 3,
        Func<BrokerOptions, BrokerOptions>? change = null,
        bool start = true,
        bool controlled = false
    )
    {
        BrokerGroup kind = controlled ? new ControllerGroup("broker-a", nodes) : new DLedgerGroup("broker-a", nodes);
        var group = new TestGroup(kind, change ?? (static options => options));
        await group._cluster.NameServers[0].StartAsync(Ct);
        if (start) await group.StartAllAsync();
        return group;
    }

    public Task StartAllAsync() => Task.WhenAll(Nodes.Where(static node => node.Broker is null).Select(static node => node.StartAsync()));

    /// <summary>Waits for a leader that serves, of a term above the given one.</summary>
    public async Task<GroupNode> LedAsync(int aboveTerm = 0)
    {
        GroupNode? leader = null;
        await TrueAsync($"a leader beyond term {aboveTerm}", () =>
            Task.FromResult((leader = Leader) is not null && leader.Broker!.RaftStatus!.Term > aboveTerm)
        );
        return leader!;
    }

    /// <summary>Kills the leader, and returns its successor.</summary>
    public async Task<GroupNode> FailOverAsync(GroupNode leader)
    {
        var term = leader.Broker!.RaftStatus!.Term;
        await leader.KillAsync();
        return await LedAsync(term);
    }

    /// <summary>Moves the nodes' clock, and returns when the leader has appended what is due. The commit follows.</summary>
    public async Task AdvanceAsync(long ms)
    {
        var leader = (await LedAsync()).Broker!;
        leader.Store.WaitForDispatch();
        MessageClock.OfTest.Advance(ms);
        await leader.Pending.DeliverDueAsync().WaitAsync(TestBroker.Long, Ct);
    }

    /// <summary>Waits for what must happen soon; a failure tells what each node is.</summary>
    public async Task TrueAsync(string what, Func<Task<bool>> condition)
    {
        try
        {
            await Eventually.TrueAsync(what, condition);
        }
        catch (TimeoutException e)
        {
            var states = Running.Select(static node => $"{node.Peer.Id}: {node.Broker!.Replication.Role}, {node.Broker.RaftStatus}, "
                + $"log up to {node.Broker.Store.MaxPhysicalOffset}");
            throw new TimeoutException($"{e.Message}\n{string.Join('\n', states)}", e);
        }
    }

    /// <summary>Sends to that node; answers the response code, or null when the connection ended first.</summary>
    public Task<int?> SendAsync(GroupNode node, string body, string topic = "T", int queueId = 0) =>
        SendAsync(node.Address, body, topic, queueId);

    public async Task<int?> SendAsync(string address, string body, string topic = "T", int queueId = 0)
    {
        try
        {
            var request = RemotingCommand.CreateRequest(
                RequestCode.SendMessageV2,
                TestBroker.Header(topic, queueId).ToExtFieldsV2(),
                Encoding.UTF8.GetBytes(body)
            );
            return (await _client.InvokeAsync(address, request, TestBroker.Long, Ct)).Code;
        }
        catch (Exception e) when (e is RemotingConnectException or RemotingSendException)
        {
            return null;
        }
    }

    /// <summary>Sends so many numbered messages, each until it is acknowledged by the current leader.</summary>
    public async Task<List<string>> SentAsync(string prefix, int count)
    {
        var sent = new List<string>();
        for (var i = 0; i < count; i++)
        {
            var body = $"{prefix}{i}";
            await TrueAsync($"{body} to be acknowledged", async () =>
                Leader is { } leader && await SendAsync(leader, body) == ResponseCode.Success
            );
            sent.Add(body);
        }

        return sent;
    }

    /// <summary>Waits until every running node shows what was acknowledged, and all the same log.</summary>
    public async Task AgreedAsync(IReadOnlyCollection<string> acknowledged, string topic = "T", int queueId = 0)
    {
        foreach (var node in Running)
        {
            await Eventually.TrueAsync(
                $"{acknowledged.Count} messages at {node.Peer.Id}",
                () => acknowledged.All(node.Bodies(topic, queueId).ToHashSet(StringComparer.Ordinal).Contains));
        }

        // A leader also appends by itself, so only the lengths of the very bytes that are compared say that all logs end together.
        List<byte[]> logs = [];
        await TrueAsync("all logs to be equally long and equally confirmed", () =>
        {
            logs = [.. Running.Select(static node => node.LogBytes())];
            var places = Running.Select(static node => (node.Broker!.Store.MaxPhysicalOffset, node.Broker.Store.ConfirmOffset));
            return Task.FromResult(places.Distinct().Count() == 1 && logs.DistinctBy(static log => log.Length).Count() == 1);
        });
        Assert.Single(logs.Select(Convert.ToHexString).Distinct());
    }

    public Task<RemotingCommand> InvokeAsync(GroupNode node, RemotingCommand request) => InvokeAsync(node.Address, request);

    public Task<RemotingCommand> InvokeAsync(GroupNode node, int code, ExtFields? fields = null, byte[]? body = null) =>
        InvokeAsync(node, RemotingCommand.CreateRequest(code, fields, body));

    public async Task<RemotingCommand> InvokeAsync(string address, RemotingCommand request) =>
        await _client.InvokeAsync(address, request, TestBroker.Long, Ct);

    /// <summary>The group as its name server tells it: brokerId to address.</summary>
    public async Task<SortedDictionary<long, string>> RouteAsync()
    {
        var answer = await InvokeAsync(_cluster.Topology.NameServerList, RemotingCommand.CreateRequest(RequestCode.GetBrokerClusterInfo));
        return ClusterInfo.Decode(answer.Body.Span).BrokerAddrTable.TryGetValue("broker-a", out var broker) ? broker.BrokerAddrs : [];
    }

    /// <summary>The topics that the name server lists for users.</summary>
    public async Task<IReadOnlyCollection<string>> TopicsAsync()
    {
        var request = RemotingCommand.CreateRequest(RequestCode.GetAllTopicListFromNameserver);
        var answer = await InvokeAsync(_cluster.Topology.NameServerList, request);
        return TopicList.Decode(answer.Body.Span).Topics;
    }

    public async ValueTask DisposeAsync()
    {
        await _client.DisposeAsync();
        await Task.WhenAll(Nodes.Select(static node => node.KillAsync()));
        await _cluster.DisposeAsync();
        _folder.Dispose();
        _log.Dispose();
    }
}
