using System.Text;
using RocketAspire.Client;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Remoting;
using RocketAspire.TestSupport;

namespace RocketAspire.Tool.Tests;

/// <summary>Replicas that are gone, with answers as Apache's controllers give them.</summary>
public sealed class ApacheControllerTests : IAsyncLifetime
{
    // Replica 1 was the master of both groups, and broker-b has no master since.
    private readonly SortedDictionary<string, GroupReplicas> _groups = new(StringComparer.Ordinal)
    {
        ["broker-a"] = new()
        {
            MasterBrokerId = 2,
            MasterAddress = "127.0.0.1:2",
            InSync = [Replica("broker-a", 2, true)],
            NotInSync = [Replica("broker-a", 1, false)],
        },
        ["broker-b"] = new() { InSync = [Replica("broker-b", 1, false)], NotInSync = [Replica("broker-b", 2, false)] },
    };

    private readonly StubCluster _cluster = new();
    private readonly List<string> _forgotten = [];
    private string _nameServer = "";
    private string _controller = "";

    public async ValueTask InitializeAsync()
    {
        _controller = await _cluster.ServeAsync(
            (RequestCode.ControllerGetMetadataInfo, request => Answer(request, new()
            {
                { "group", "controllers" },
                { "controllerLeaderId", "n0" },
                { "controllerLeaderAddress", _controller },
                { "isLeader", true },
                { "peers", $"n0:{_controller};" },
            })),
            (RequestCode.ControllerGetSyncStateData, request => request.CreateResponse(0, body: new BrokerReplicasInfo(_groups).Encode())),
            (RequestCode.CleanBrokerData, Forget));
        var cluster = new ClusterInfo();
        cluster.BrokerAddrTable["broker-a"] = new() { Cluster = "c", BrokerName = "broker-a", BrokerAddrs = new() { [0] = "127.0.0.1:2" } };
        _nameServer = await _cluster.ServeAsync(
            (RequestCode.GetBrokerClusterInfo, request => request.CreateResponse(0, body: cluster.Encode(quoteKeys: false))),
            (RequestCode.GetNamesrvConfig, request => request.CreateResponse(0, body: Encoding.UTF8.GetBytes(
                $"enableControllerInNamesrv=true\ncontrollerDLegerPeers=n0-{_controller}\n"))));
    }

    public async ValueTask DisposeAsync() => await _cluster.DisposeAsync();

    [Fact]
    public async Task Replicas_that_are_gone_are_forgotten()
    {
        Assert.Equal(0, (await RunAsync("forget", "broker-a", "1", "--dry-run")).ExitCode);
        Assert.Empty(_forgotten);
        Assert.Equal(0, (await RunAsync("forget", "broker-a", "1")).ExitCode);
        Assert.Equal(["c broker-a 1 false"], _forgotten);
    }

    [Fact]
    public async Task The_last_replica_with_all_messages_is_forgotten_only_with_its_group()
    {
        (await RunAsync("forget", "broker-b", "1")).Failed(1, "no other replica of broker-b has all acknowledged messages");
        Assert.Equal(0, (await RunAsync("forget", "broker-b", "1", "2")).ExitCode);
        Assert.Equal(["c broker-b 1;2 false"], _forgotten);
    }

    [Fact]
    public async Task A_dry_run_refuses_the_election_of_a_dead_replica() =>
        (await RunAsync("elect", "broker-a", "1", "--dry-run")).Failed(1, "replica 1 of broker-a doesn't run");

    private Task<ToolRun> RunAsync(params string[] args) => ToolRun.OfAsync(["controller", .. args, "-n", _nameServer]);

    private RemotingCommand Forget(RemotingCommand request)
    {
        string[] names = ["clusterName", "brokerName", "brokerControllerIdsToClean", "isCleanLivingBroker"];
        _forgotten.Add(string.Join(' ', names.Select(name => request.ExtFields[name])));
        var (name, ids) = (request.ExtFields[names[1]]!, request.ExtFields[names[2]]!.Split(';').Select(long.Parse).ToList());
        _groups[name] = _groups[name] with
        {
            InSync = [.. _groups[name].InSync.Where(one => !ids.Contains(one.BrokerId))],
            NotInSync = [.. _groups[name].NotInSync.Where(one => !ids.Contains(one.BrokerId))],
        };
        return request.CreateResponse(0);
    }

    private static RemotingCommand Answer(RemotingCommand request, ExtFields fields)
    {
        var answer = request.CreateResponse(0);
        foreach (var (name, value) in fields) answer.ExtFields.Add(name, value);
        return answer;
    }

    private static ReplicaIdentity Replica(string broker, long id, bool isAlive) => new(broker, id, $"127.0.0.1:{id}", isAlive);
}
