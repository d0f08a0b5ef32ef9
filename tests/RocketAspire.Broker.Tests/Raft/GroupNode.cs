using RocketAspire.Broker.Settings;
using RocketAspire.Faults;
using RocketAspire.Local;
using RocketAspire.Remoting;
using RocketAspire.Store;
using RocketAspire.TestSupport;
using RocketAspire.TestSupport.Disks;

namespace RocketAspire.Broker.Tests.Raft;

/// <summary>One node of a <see cref="TestGroup"/>, over its lives.</summary>
internal sealed class GroupNode(InProcessNode node, RaftPeer peer, GroupLog log)
{
    private bool _forcesNewGroup;

    public string Name => node.Name;

    public RaftPeer Peer => peer;

    public PowerLossDevice Device { get; set; } = new();

    /// <summary>Its connections to peers and name server, in its present life.</summary>
    public FaultyNetwork Network { get; private set; } = new(TestClock.Current);

    /// <summary>Null while it doesn't run.</summary>
    public EmbeddedBroker? Broker => node.Broker;

    public string Address => node.Address;

    public Task StartAsync(bool forceNewGroup = false)
    {
        (Network, _forcesNewGroup) = (new FaultyNetwork(TestClock.Current), forceNewGroup);
        return node.StartAsync(Ct);
    }

    /// <summary>Moves the store to the disk in memory, and connects the node to its faulty network.</summary>
    public BrokerOptions Configure(BrokerOptions options) => options with
    {
        FilePath = null,
        PeerNetwork = Network,
        Store = TestBroker.StoreIn("/" + peer.Id) with
        {
            Confirm = ConfirmMode.Manual,
            Flush = FlushMode.Sync,
            BootId = static () => "boot",
        },
        Raft = options.Raft! with { ForceNewGroup = _forcesNewGroup },
    };

    /// <summary>As an administrator stops it.</summary>
    public Task StopAsync() => node.StopAsync();

    /// <summary>
    /// As kill -9 does: connections break, what was written is on its disk. With the power it would be less: see
    /// <see cref="LosePowerAsync"/>.
    /// </summary>
    public Task KillAsync() => EndAsync(static device => device.ProcessKilled());

    /// <summary>The machine stops: what was not synced may be gone.</summary>
    public Task LosePowerAsync() => EndAsync(static device =>
    {
        device.PowerOff();
        return device.PowerCycle();
    });

    /// <summary>Its disk is replaced by an empty one; while it is down.</summary>
    public void Wipe() => Device = new PowerLossDevice();

    public List<string> Bodies(string topic, int queueId)
    {
        var store = Broker!.Store;
        store.WaitForDispatch();
        return store.Bodies(topic, queueId);
    }

    public byte[] LogBytes()
    {
        var store = Broker!.Store;
        var bytes = new byte[store.MaxPhysicalOffset - store.MinPhysicalOffset];
        for (var at = 0; at < bytes.Length;) at += Math.Max(1, store.ReadRaw(store.MinPhysicalOffset + at, bytes.AsSpan(at)));
        return bytes;
    }

    private async Task EndAsync(Func<PowerLossDevice, PowerLossDevice> next)
    {
        if (Broker is null) return;
        log.Say($"{peer.Id} is killed");
        foreach (var everybody in (string[])[FaultyNetwork.AllPeers, PeerNetwork.NameServer])
            Network.Change(everybody, static faults => faults with { IsRefused = true });
        Device = next(Device);
        await node.StopAsync();
    }
}
