using System.Collections.Concurrent;
using System.Globalization;
using System.Text;
using RocketAspire.Client;
using RocketAspire.Production.Publishing.Records;
using RocketAspire.Protocol;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Config;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Tool.Tests.Deployments;

/// <summary>Makes <see cref="StubNodes"/> a group with the controllers of 5.5.0, whose old master learns late of an election.</summary>
internal sealed class StubControllers(ClusterRecord record, StubNodes nodes)
{
    private const string Group = "broker-a";

    private readonly List<RecordedNode> _brokers = [.. record.Nodes.Where(static node => node.Group == Group)];
    private string? _unaware;
    private int _looksUntilDemotion;

    /// <summary>The values that differ from the published ones.</summary>
    public ConcurrentDictionary<(string Node, string Key), string> Changed { get; } = [];

    public ConcurrentQueue<string> Steps { get; } = [];

    /// <summary>Runs before each step. False refuses its request.</summary>
    public Func<string, bool> Allows { get; set; } = static _ => true;

    /// <summary>Where a slave's log ends; the master's ends at 100.</summary>
    public Func<long> CopiedEnd { get; set; } = static () => 100;

    /// <summary>The slaves that the master reports.</summary>
    public List<HaConnectionInfo> Connections { get; } = [];

    /// <summary>The names of the replicas that the controllers list as out of sync.</summary>
    public Func<IEnumerable<string>> OutOfSync { get; set; } = static () => [];

    /// <summary>The address under which the controllers list a broker.</summary>
    public Func<RecordedNode, string> AddressOf { get; set; } = node => $"{nodes.HostOf(node)}:{node.Port}";

    public IEnumerable<(int Code, Func<RemotingCommand, RemotingCommand?> Answer)> RequestsOf(RecordedNode node) =>
    [
        (RequestCode.ControllerGetMetadataInfo, request => Status(node, request)),
        (RequestCode.ControllerGetSyncStateData, Replicas),
        (RequestCode.ControllerElectMaster, request => Step(request, "elect", () => Elect(IdIn(request)))),
        (RequestCode.GetBrokerConfig, request => Settings(node, request)),
        (RequestCode.UpdateBrokerConfig, request => Update(node, request)),
        (RequestCode.GetBrokerHaStatus, request => request.CreateResponse(ResponseCode.Success, body: HaStatusOf(node).Encode())),
    ];

    public void Elect(int id)
    {
        _unaware = nodes.Leaders[Group];
        _looksUntilDemotion = 4;
        nodes.Leaders[Group] = _brokers[id - 1].Name;
    }

    private static int IdIn(RemotingCommand request) => int.Parse(request.ExtFields["brokerId"]!, CultureInfo.InvariantCulture);

    private RemotingCommand Step(RemotingCommand request, string name, Action change)
    {
        if (!Allows(name)) return request.CreateResponse(ResponseCode.SystemError, "refused");
        Steps.Enqueue(name);
        change();
        return request.CreateResponse(ResponseCode.Success);
    }

    private RemotingCommand Update(RecordedNode node, RemotingCommand request)
    {
        var line = PropertiesFile.Parse(request.Body.Span).Lines.Single();
        return Step(request, "set " + line.Value, () => Changed[(node.Name, line.Key)] = line.Value);
    }

    private RemotingCommand Settings(RecordedNode node, RemotingCommand request)
    {
        if (node.Name == _unaware) _looksUntilDemotion--;
        if (node.Name == _unaware && _looksUntilDemotion == 0) Step(request, "demote", () => _unaware = null);
        var isMaster = node.Name == _unaware || node.Name == nodes.Leaders[Group];
        var settings = PropertiesFile.Parse(nodes.Settings(node)).With("brokerRole", isMaster ? "SYNC_MASTER" : "SLAVE");
        foreach (var (place, value) in Changed.Where(one => one.Key.Node == node.Name)) settings = settings.With(place.Key, value);
        var answer = request.CreateResponse(ResponseCode.Success, body: Encoding.UTF8.GetBytes(settings.Write()));
        answer.MarkSender(new(LanguageCode.Java, RocketMQVersion.V5_5_0));
        return answer;
    }

    private HaRuntimeInfo HaStatusOf(RecordedNode node) => node.Name == nodes.Leaders[Group]
        ? new() { MasterCommitLogMaxOffset = 100, Connections = Connections }
        : new() { Client = new(null, CopiedEnd(), 0, 0, 0) };

    private RemotingCommand Status(RecordedNode node, RemotingCommand request)
    {
        var answer = request.CreateResponse(ResponseCode.Success);
        answer.ExtFields.Add("controllerLeaderId", "n0");
        answer.ExtFields.Add("controllerLeaderAddress", nodes.Addresses[node.Name]);
        answer.ExtFields.Add("isLeader", true);
        return answer;
    }

    private RemotingCommand Replicas(RemotingCommand request)
    {
        var master = _brokers.FindIndex(node => node.Name == nodes.Leaders[Group]);
        var behind = OutOfSync().ToList();
        var byLag = _brokers.Index().ToLookup(
            one => behind.Contains(one.Item.Name), one => new ReplicaIdentity(Group, one.Index + 1, AddressOf(one.Item), true));
        var groups = new SortedDictionary<string, GroupReplicas>(StringComparer.Ordinal)
        {
            [Group] = new()
            {
                MasterBrokerId = master + 1,
                MasterAddress = AddressOf(_brokers[master]),
                InSync = [.. byLag[false]],
                NotInSync = [.. byLag[true]],
            },
        };
        return request.CreateResponse(ResponseCode.Success, body: new BrokerReplicasInfo(groups).Encode());
    }
}
