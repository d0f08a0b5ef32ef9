using System.Text;
using Microsoft.Extensions.Logging.Abstractions;
using RocketAspire.Hosting.Topology;
using RocketAspire.Local;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;
using RocketAspire.TestSupport;
using RocketAspire.TestSupport.Processes;

namespace RocketAspire.Broker.Tests.Raft;

/// <summary>A DLedger group of three processes of the built server, and a client that follows the route.</summary>
internal sealed class ProcessGroup : IAsyncDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly RemotingClient _client = new(
        new RemotingClientOptions { ConnectTimeout = TimeSpan.FromMilliseconds(500) },
        NullLoggerFactory.Instance
    );
    private readonly ProcessCluster _cluster;

    public ProcessGroup(string flush = "SYNC_FLUSH")
    {
        var plan = ClusterPlan.Named("dledger", "DefaultCluster")! with
        {
            NameServers = 1,
            Settings = [new(null, "flushDiskType", flush), new(null, "mappedFileSizeCommitLog", "16777216")],
        };
        _cluster = new(PlacedCluster.InFreeBlock(plan, _folder.Path), ProcessClusters.BuiltServer);
    }

    public IReadOnlyList<NodeProcess> Nodes => _cluster.Brokers;

    private static CancellationToken Ct => TestContext.Current.CancellationToken;

    public Task StartAsync() => _cluster.StartAsync(TimeSpan.FromMinutes(1), Ct);

    /// <summary>
    /// Kills the nodes at once. The client then connects again, because Wine can keep the connection of a killed process open.
    /// </summary>
    public async Task KillAsync(params IEnumerable<NodeProcess> nodes)
    {
        await Task.WhenAll(nodes.Select(static node => Task.Run(node.Kill)));
        foreach (var address in _client.ConnectedAddresses) _client.CloseConnection(address);
    }

    /// <summary>The node that takes writes by its own address.</summary>
    public async Task<NodeProcess> LeaderAsync()
    {
        NodeProcess? leader = null;
        await Eventually.TrueAsync("a leader", async () =>
        {
            foreach (var node in Nodes.Where(static node => node.State == NodeProcessState.Running))
                if (await SendAsync(node.Address, "probe", "probes") == ResponseCode.Success) leader = node;
            return leader is not null;
        });
        return leader!;
    }

    public Task<int?> SendToAsync(NodeProcess node, string body) => SendAsync(node.Address, body, "T");

    /// <summary>Sends where the route says, again until it is acknowledged.</summary>
    public async Task<string> SentAsync(string body)
    {
        await Eventually.TrueAsync($"{body} to be acknowledged", async () =>
            await SendAsync(await MasterAsync(), body, "T") == ResponseCode.Success
        );
        return body;
    }

    /// <summary>All bodies of the topic's queue, from a node.</summary>
    public async Task<List<string>> PulledAsync(NodeProcess node)
    {
        var bodies = new List<string>();
        long offset = 0;
        while (true)
        {
            var request = RemotingCommand.CreateRequest(RequestCode.PullMessage, TestBroker.PullHeader("T", 0, offset).ToExtFields());
            RemotingCommand answer;
            try
            {
                answer = await _client.InvokeAsync(node.Address, request, TestBroker.Long, Ct);
            }
            catch (RemotingConnectException)
            {
                return bodies;
            }

            if (answer.Code != ResponseCode.Success) return bodies;
            foreach (var record in MessageRecordCodec.DecodeAll(answer.Body)) bodies.Add(Encoding.UTF8.GetString(record.Body.Span));
            Assert.True(RequestHeader.TryRead<PullMessageResponseHeader>(answer.ExtFields, out var header, out var problem), problem);
            offset = header.NextBeginOffset;
        }
    }

    /// <summary>Waits until all nodes give the same messages, all those acknowledged among them.</summary>
    public async Task AgreedAsync(IReadOnlyCollection<string> acknowledged)
    {
        List<string>? first = null;
        foreach (var node in Nodes)
        {
            List<string> bodies = [];
            await Eventually.TrueAsync($"{acknowledged.Count} messages at {node.Name}", async () =>
            {
                bodies = await PulledAsync(node);
                return acknowledged.All(bodies.ToHashSet(StringComparer.Ordinal).Contains)
                    && (first is null || bodies.Count >= first.Count);
            });
            Assert.Equal(first ??= bodies, bodies);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _client.DisposeAsync();
        TestContext.Current.TestOutputHelper?.WriteLine(_cluster.LastLines());
        await _cluster.DisposeAsync();
        _folder.Dispose();
    }

    private async Task<int?> SendAsync(string? address, string body, string topic)
    {
        if (address is null) return null;
        try
        {
            var request = RemotingCommand.CreateRequest(
                RequestCode.SendMessageV2,
                TestBroker.Header(topic).ToExtFieldsV2(),
                Encoding.UTF8.GetBytes(body)
            );
            return (await _client.InvokeAsync(address, request, TimeSpan.FromSeconds(3), Ct)).Code;
        }
        catch (Exception e) when (e is RemotingConnectException or RemotingSendException or RemotingTimeoutException)
        {
            return null;
        }
    }

    private async Task<string?> MasterAsync()
    {
        var answer = await _client.InvokeAsync(
            _cluster.NameServers[0].Address,
            RemotingCommand.CreateRequest(RequestCode.GetBrokerClusterInfo),
            TestBroker.Long,
            Ct
        );
        return ClusterInfo.Decode(answer.Body.Span).BrokerAddrTable.GetValueOrDefault("broker-a")?.BrokerAddrs.GetValueOrDefault(0);
    }
}
