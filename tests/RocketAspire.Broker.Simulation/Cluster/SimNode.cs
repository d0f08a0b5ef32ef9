using Microsoft.Extensions.Logging.Abstractions;
using RocketAspire.Broker.Settings;
using RocketAspire.Faults;
using RocketAspire.Remoting;
using RocketAspire.Store;
using RocketAspire.TestSupport.Disks;

namespace RocketAspire.Broker.Simulation.Cluster;

internal enum Ending
{
    Stop,
    Kill,
    PowerLoss,
}

/// <summary>One broker and its disk, over all its starts.</summary>
internal sealed class SimNode(string name, BrokerOptions options, int seed, SimClock clock, History history, IRequestProcessor producer)
{
    private int _boots;

    public PowerLossDevice Device { get; private set; } = new(seed);

    /// <summary>Null while it doesn't run.</summary>
    public EmbeddedBroker? Broker { get; private set; }

    /// <summary>The connection of all clients to its present process.</summary>
    public RemotingClient? Client { get; private set; }

    /// <summary>The operator's connection, whose requests don't wait behind those of clients.</summary>
    public RemotingClient? Admin { get; private set; }

    public FaultyNetwork Network { get; private set; } = new(clock.Time);

    public string Address => $"127.0.0.1:{options.ListenPort}";

    /// <summary>Null when it runs, else why it doesn't.</summary>
    public async Task<string?> StartAsync()
    {
        Network = new FaultyNetwork(clock.Time);
        var boot = $"boot {_boots}";
        var settings = options with { PeerNetwork = Network, Store = options.Store with { BootId = () => boot } };
        var starting = EmbeddedBroker.StartAsync(settings, history.LogOf(name), clock.Time, Device, CancellationToken.None);
        try
        {
            await clock.WaitAsync(starting, $"the start of {name}");
        }
        catch (Exception e) when (e is IOException or StoreException)
        {
            history.Add($"{name} doesn't start: {e.Message}");
            return e.Message;
        }

        Broker = await starting;
        Client = new RemotingClient(new RemotingClientOptions(), NullLoggerFactory.Instance, [producer]);
        Admin = new RemotingClient(new RemotingClientOptions(), NullLoggerFactory.Instance, []);
        return null;
    }

    public async Task EndAsync(Ending ending)
    {
        var (broker, client, admin) = (Broker, Client, Admin);
        (Broker, Client, Admin) = (null, null, null);
        if (ending != Ending.Stop)
        {
            Network.Change(FaultyNetwork.AllPeers, static faults => faults with { IsRefused = true });
            TakeDisk(ending);
        }

        if (client is not null) await client.DisposeAsync();
        if (admin is not null) await admin.DisposeAsync();
        try
        {
            if (broker is not null) await clock.WaitAsync(broker.DisposeAsync().AsTask(), $"the stop of {name}");
        }
        catch (PoweredOffException)
        {
            // Its disk has lost power during the stop.
        }
    }

    public void ReplaceDisk() => Device = new PowerLossDevice(seed + 1);

    public override string ToString() => name;

    /// <summary>The ending process keeps the old device, so that nothing which it still writes counts.</summary>
    private void TakeDisk(Ending ending)
    {
        var old = Device;
        if (ending == Ending.PowerLoss)
        {
            old.PowerOff();
            _boots++;
        }

        Device = ending == Ending.PowerLoss ? old.PowerCycle() : old.ProcessKilled();
        Device.IsFullFor = old.IsFullFor;
    }
}
