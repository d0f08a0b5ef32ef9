using System.Collections.Concurrent;
using System.Text;
using RocketAspire.Client;
using RocketAspire.Production.Publishing.Records;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Config;
using RocketAspire.Protocol.Remoting;
using RocketAspire.TestSupport;

namespace RocketAspire.Tool.Tests.Deployments;

/// <summary>A server for each recorded node. The test sets who leads, who lags and with which publish each has started.</summary>
internal sealed class StubNodes(ClusterRecord record) : IAsyncDisposable
{
    private const int DLedgerHeartbeat = 51002;
    private const int DLedgerTransfer = 51005;
    private const int Term = 7;

    private readonly StubCluster _servers = new();
    private readonly ConcurrentDictionary<string, bool> _hasStored = [];

    public Dictionary<string, string> Addresses { get; } = [];

    public ConcurrentDictionary<string, string?> Revisions { get; } = [];

    /// <summary>What the start script of a broker has reported of the offsets repair.</summary>
    public ConcurrentDictionary<string, string> RepairStates { get; } = [];

    /// <summary>The nodes whose logs are shorter than their leader's.</summary>
    public ConcurrentDictionary<string, bool> Lagging { get; } = [];

    /// <summary>By group; the first node of each unless the test says otherwise.</summary>
    public ConcurrentDictionary<string, string> Leaders { get; } = [];

    /// <summary>The tables of each broker, by its name.</summary>
    public Dictionary<string, StubTables> Tables { get; } = [];

    /// <summary>The store of each broker, by its name.</summary>
    public Dictionary<string, StubStore> Stores { get; } = [];

    /// <summary>As a broker names it.</summary>
    public string Release { get; set; } = "V4_9_8";

    /// <summary>The used part of each broker's disk.</summary>
    public string DiskUsed { get; set; } = "0.5";

    /// <summary>Whether a DLedger leader transfers its role when it is asked to.</summary>
    public bool HandsOver { get; set; }

    /// <summary>The masters that report a connected slave, whatever <see cref="HaStatus"/> answers.</summary>
    public ConcurrentDictionary<string, bool> Connected { get; } = [];

    /// <summary>Answers request 907; a null is no answer.</summary>
    public Func<RemotingCommand, RemotingCommand?> HaStatus { get; set; } = static _ => null;

    /// <summary>The code with which a broker answers a message.</summary>
    public int SendAnswer { get; set; } = ResponseCode.Success;

    /// <summary>While it is false, a message makes its broker's log longer than the others.</summary>
    public bool Replicates { get; set; } = true;

    /// <summary>Further requests of a node. They replace the usual ones with the same code.</summary>
    public Func<RecordedNode, IEnumerable<(int Code, Func<RemotingCommand, RemotingCommand?> Answer)>> Requests { get; set; } =
        static _ => [];

    public async Task StartAsync()
    {
        foreach (var node in record.Nodes)
        {
            Revisions[node.Name] = node.Revision;
            if (node.Group is { } group) Leaders.TryAdd(group, node.Name);
            Tables[node.Name] = new();
            Stores[node.Name] = new();
            List<(int Code, Func<RemotingCommand, RemotingCommand?> Answer)> usual =
            [
                .. Tables[node.Name].Requests,
                .. Stores[node.Name].Requests,
                (DLedgerHeartbeat, static request => DLedgerAnswer(request, code: 403)),
                (RequestCode.SendMessageV2, request => Store(node, request)),
                (DLedgerTransfer, request => Transfer(node, request)),
                (RequestCode.GetBrokerHaStatus, request => Connected.ContainsKey(node.Name)
                    ? Answer(request, new HaRuntimeInfo { Connections = [new("slave", 100, 0, true, 0, 100)] }.Encode())
                    : HaStatus(request)),
                (node.IsNameServer ? RequestCode.GetNamesrvConfig : RequestCode.GetBrokerConfig,
                    request => Answer(request, Settings(node))),
                (RequestCode.GetBrokerClusterInfo, request => Answer(request, Members())),
                (RequestCode.GetBrokerRuntimeInfo, request => Answer(request, RuntimeOf(node.Name))),
            ];
            Addresses[node.Name] = await _servers.ServeAsync(Requests(node).UnionBy(usual, static entry => entry.Code));
        }
    }

    public ValueTask DisposeAsync() => _servers.DisposeAsync();

    private static RemotingCommand Answer(RemotingCommand request, byte[] body) => request.CreateResponse(ResponseCode.Success, body: body);

    private static RemotingCommand DLedgerAnswer(RemotingCommand request, int code) =>
        request.CreateResponse(200, body: Encoding.UTF8.GetBytes($"{{\"code\":{code},\"term\":{Term}}}"));

    private byte[] RuntimeOf(string node)
    {
        var figures = new Dictionary<string, string>(Stores[node].Runtime);
        figures.TryAdd("commitLogMinOffset", $"{Stores[node].LogStart}");
        figures.TryAdd("commitLogMaxOffset", $"{LogEndOf(node)}");
        figures.TryAdd("commitLogDiskRatio", DiskUsed);
        figures.TryAdd("brokerVersionDesc", Release);
        return new KvTable(figures).Encode();
    }

    private int LogEndOf(string node)
    {
        if (Lagging.ContainsKey(node)) return 1;
        return !Replicates && _hasStored.ContainsKey(node) ? 199 : 100;
    }

    private RemotingCommand Store(RecordedNode node, RemotingCommand request)
    {
        _hasStored[node.Name] = true;
        var answer = request.CreateResponse(SendAnswer);
        answer.ExtFields.Add("msgId", "0");
        answer.ExtFields.Add("queueId", 0);
        answer.ExtFields.Add("queueOffset", 0);
        return answer;
    }

    private RemotingCommand Transfer(RecordedNode leader, RemotingCommand request)
    {
        var fields = FastJson.Parse(request.Body.Span);
        if (!HandsOver || fields["term"].AsInt64() != Term) return DLedgerAnswer(request, code: 407);
        var next = fields["transfereeId"].AsString();
        Leaders[leader.Group!] = record.Nodes.Single(node => node.Group == leader.Group && node.Broker!.PeerName == next).Name;
        return DLedgerAnswer(request, code: 200);
    }

    public string HostOf(RecordedNode node) => $"127.0.1.{record.Nodes.ToList().IndexOf(node)}";

    public byte[] Settings(RecordedNode node) => Encoding.UTF8.GetBytes(PropertiesFile.Write(
        node.Settings.Lines.ToDictionary(static line => line.Key, static line => line.Value)
            .Where(static line => line.Key != "brokerIP1").Append(new("brokerIP1", HostOf(node)))
            .Append(new("offsetsRepairState", RepairStates.GetValueOrDefault(node.Name, "skipped")))
            .Append(new("publishedRevision", Revisions[node.Name] ?? ""))));

    private byte[] Members() => new ClusterInfo
    {
        BrokerAddrTable = new(record.Nodes.Where(static node => !node.IsNameServer).GroupBy(static node => node.Group!)
            .ToDictionary(static group => group.Key, group => new BrokerData
            {
                BrokerName = group.Key,
                BrokerAddrs = new(group.Index().ToDictionary(
                    one => one.Item.Name == Leaders[group.Key] ? 0L : one.Index + 1, one => $"{HostOf(one.Item)}:{one.Item.Port}")),
            })),
    }.Encode(quoteKeys: false);
}
