using RocketAspire.Client;
using RocketAspire.Clusters.Topology;
using RocketAspire.TestSupport;

namespace RocketAspire.EarlierReleases.Tests.Stores;

/// <summary>A cluster whose nodes keep their data in one folder, as an AppHost with <c>--data-path</c> lays it out.</summary>
internal abstract class ClusterNodes : IAsyncDisposable
{
    protected static readonly TimeSpan Limit = TimeSpan.FromSeconds(60);

    /// <param name="topology">One of <see cref="ClusterPlan.Names"/>.</param>
    /// <param name="settings">Lines of each <c>broker.conf</c>.</param>
    protected ClusterNodes(string topology, string folder, IEnumerable<KeyValuePair<string, string>> settings)
    {
        Folder = folder;
        var plan = ClusterPlan.Named(topology, "released-cluster")! with
        {
            NameServers = 1,
            // On a busy machine, a slave can need more than the default of 1 s.
            Settings =
                [new(null, "slaveTimeout", "3000"), .. settings.Select(static pair => new BrokerSetting(null, pair.Key, pair.Value))],
        };
        Topology = TopologyPlanner.Place(plan, new FreePlacement(folder), out var problems)
            ?? throw new InvalidOperationException(string.Join('\n', problems));
        Connection = RocketMQConnection.Create(Topology.NameServerList);
        Admin = new RocketMQAdmin(Connection);
    }

    public ClusterTopology Topology { get; }

    public RocketMQConnection Connection { get; }

    public RocketMQAdmin Admin { get; }

    protected string Folder { get; }

    private IEnumerable<string> Groups => Topology.Brokers.Select(static node => node.BrokerName).Distinct(StringComparer.Ordinal);

    /// <summary>Asks until an answer comes: on a busy machine a group may elect another leader at any time.</summary>
    public static async Task<T> AskAsync<T>(Func<Task<T>> ask)
    {
        var answer = default(T);
        await Eventually.TrueAsync("an answer comes", async () =>
        {
            try
            {
                answer = await ask();
                return true;
            }
            catch (Exception e) when (e is RemotingConnectException or RemotingSendException or RemotingTimeoutException)
            {
                return false;
            }
        }, Limit);
        return answer!;
    }

    /// <summary>Each group's master or leader.</summary>
    public async Task<IReadOnlyList<BrokerEndpoint>> MastersAsync()
    {
        List<BrokerEndpoint> masters = [];
        await Eventually.TrueAsync("each group has a master", async () =>
        {
            masters = [.. (await Admin.Brokers.ListAsync()).Where(static broker => broker.IsMaster)];
            return masters.Count == Groups.Count();
        }, Limit);
        return masters;
    }

    /// <summary>Starts the nodes that don't run, and waits until each group stores messages safely.</summary>
    public async Task StartAsync()
    {
        await StartNodesAsync();
        foreach (var group in Groups) await Eventually.TrueAsync($"{group} stores messages safely", () => IsReadyAsync(group), Limit);
    }

    public abstract Task StopAsync();

    public virtual ValueTask DisposeAsync() => Connection.DisposeAsync();

    protected abstract Task StartNodesAsync();

    protected virtual void ThrowIfEnded()
    {
    }

    private async Task<bool> IsReadyAsync(string group)
    {
        ThrowIfEnded();
        try
        {
            var masters = (await Admin.Brokers.ListAsync()).Where(static broker => broker.IsMaster);
            if (masters.FirstOrDefault(master => master.BrokerName == group) is not { } master) return false;
            var message = new RocketMQMessage(Contents.Ready, "ready"u8.ToArray());
            var sent = await new MessageSender(Connection).SendAsync(master.Address, new MessageQueue(message.Topic, group, 0), message);
            return sent.IsAcknowledged;
        }
        catch (Exception e) when (e is RocketMQException or RemotingConnectException or RemotingSendException or RemotingTimeoutException)
        {
            return false;
        }
    }

    /// <summary>Ports that are free now; otherwise as an AppHost places its nodes.</summary>
    private sealed class FreePlacement(string folder) : LocalPlacement("127.0.0.1", 0, folder)
    {
        private readonly string _folder = folder;
        private readonly Dictionary<string, NodePlace> _places = new(StringComparer.Ordinal);

        public override NodePlace NameServer(int index, string name) => Place(name);

        public override NodePlace Broker(int group, int member, int ordinal, string name, string brokerName) => Place(name);

        public override int? LeaderPort(int ordinal) => Place($"leader {ordinal}").Port;

        private NodePlace Place(string name)
        {
            // The planner asks more than once.
            if (!_places.TryGetValue(name, out var place))
                _places[name] = place = new NodePlace("127.0.0.1", FreePorts.Next(), Path.Combine(_folder, name), FreePorts.Next());
            return place;
        }
    }
}
