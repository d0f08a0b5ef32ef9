using System.Diagnostics;
using RocketAspire.Client;
using RocketAspire.Client.Common;
using RocketAspire.Clusters.Declarations;
using RocketAspire.Clusters.Topology;
using RocketAspire.Faults;
using RocketAspire.Hosting;
using RocketAspire.Local;
using RocketAspire.Protocol.Config;
using RocketAspire.Remoting;
using RocketAspire.Store;
using RocketAspire.Testing.Injection;
using RocketAspire.Testing.Nodes;

namespace RocketAspire.Testing;

internal sealed class TestCluster : IAsyncDisposable
{
    private readonly RocketMQTestServerOptions _options;
    private readonly ServerFolder _folder;
    private readonly InProcessCluster _nodes;

    private TestCluster(RocketMQTestServerOptions options, PortRange ports)
    {
        BrokerClocks.Add(Time);
        var plan = TestPlan.Of(options);
        (_options, Release, Logs) = (options, options.FindRelease(), new NodeLogs(options.LoggerFactory));
        Faults = new ClusterFaults(options, () => Brokers!);
        _folder = ServerFolder.Open(options.Folder);
        try
        {
            Certificate = options.UseTls ? ServerCertificate.Create(Folder) : null;
            Access = AccessControl.Create(options, Folder);
            _nodes = new InProcessCluster(TestPlan.Place(plan, options, Folder, ports), Seams());
        }
        catch (Exception e)
        {
            _folder.Release();
            if (e is not RocketMQSettingException) throw;
            throw new RocketMQTestServerException($"The test server can't start in {Folder}: {e.Message}", e);
        }

        Brokers = [.. _nodes.Topology.Brokers.Select(node => new RocketMQTestBroker(this, _nodes[node.Name], node))];
        Clients = new TestClients(this, options.Namespace);
    }

    public TestClients Clients { get; }

    public string NameServer => _nodes.Topology.NameServerList;

    public string Folder => _folder.Path;

    /// <summary>Null: all clients may do everything.</summary>
    public AccessControl? Access { get; }

    /// <summary>Null: no TLS.</summary>
    public ServerCertificate? Certificate { get; }

    /// <summary>Null: the nodes behave like no particular release.</summary>
    public ImitatedRelease? Release { get; }

    public BrokerAbilities Abilities => _nodes.Topology.Abilities;

    public NodeLogs Logs { get; }

    public TimeProvider Time => Shifted;

    /// <summary>The same clock with its offset.</summary>
    public ShiftedTimeProvider Shifted { get; } = new(SystemClock.Current);

    public ClusterFaults Faults { get; }

    public TypeCheck Types { get; } = new();

    public IReadOnlyList<RocketMQTestBroker> Brokers { get; }

    /// <summary>Returns when clients can send.</summary>
    public static async Task<TestCluster> StartAsync(
        RocketMQTestServerOptions options, PortRange ports, CancellationToken cancellationToken)
    {
        var cluster = new TestCluster(options, ports);
        try
        {
            await cluster.StartNodesAsync(cancellationToken).ConfigureAwait(false);
            return cluster;
        }
        catch
        {
            await cluster.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>Returns when the name server knows the broker.</summary>
    public async Task StartBrokerAsync(InProcessNode node, CancellationToken cancellationToken)
    {
        try
        {
            await node.StartAsync(cancellationToken).ConfigureAwait(false);
            if (node.Broker is { } broker) await broker.Registered.WaitAsync(_options.WaitTimeout, cancellationToken).ConfigureAwait(false);
        }
        catch (Exception e)
        {
            await node.StopAsync().ConfigureAwait(false);
            if (Explain(node.Name, e) is { } explained) throw explained;
            throw;
        }
    }

    /// <summary>Gives each master the topics and groups. A topic with a kind then takes only messages of that kind.</summary>
    public async Task DeclareAsync(DeclarationSet declared, CancellationToken cancellationToken)
    {
        if (Abilities.Problems(declared.Topics ?? [], declared.Groups ?? []).FirstOrDefault() is { } problem)
            throw new RocketMQTestServerException(problem);
        await DeclarationChanges.ApplyAsync(Clients.Connection, Abilities, declared, static _ => { }, cancellationToken)
            .ConfigureAwait(false);
        foreach (var topic in declared.Topics ?? [])
            if (topic.Kind is { } kind && Abilities.StoresKinds) Types.Set(topic.Name, kind);
    }

    public Task StopNameServerAsync() => _nodes.NameServers[0].StopAsync();

    /// <summary>Returns when the name server knows each running broker again.</summary>
    public async Task RestartNameServerAsync(CancellationToken cancellationToken)
    {
        await StartNameServerAsync(cancellationToken).ConfigureAwait(false);
        var started = Stopwatch.GetTimestamp();
        foreach (var broker in Brokers)
        {
            while (broker.Node is not null && !await IsRegisteredAsync(broker, cancellationToken).ConfigureAwait(false))
            {
                if (Stopwatch.GetElapsedTime(started) > _options.WaitTimeout) throw Explain(broker.Name, new TimeoutException())!;
                await Task.Delay(10, cancellationToken).ConfigureAwait(false);
            }
        }
    }

    /// <summary>Whether the name server lists the broker, and as the master if it is one.</summary>
    public async Task<bool> IsRegisteredAsync(RocketMQTestBroker broker, CancellationToken cancellationToken)
    {
        try
        {
            var cluster = await new RocketMQAdmin(Clients.Connection).GetClusterInfoAsync(cancellationToken).ConfigureAwait(false);
            var port = broker.Address[broker.Address.LastIndexOf(':')..];
            return cluster.BrokerAddrTable.GetValueOrDefault(broker.Group)?.BrokerAddrs
                .Any(listed => listed.Value.EndsWith(port, StringComparison.Ordinal) && (listed.Key == 0 || !broker.IsMaster)) == true;
        }
        catch (RocketMQException)
        {
            return false;
        }
    }

    public async ValueTask DisposeAsync()
    {
        // A test's end doesn't wait for a disk that the test made slow, or for a paused broker.
        foreach (var broker in Brokers)
        {
            broker.Disk.Heal();
            broker.Resume();
        }

        try
        {
            await Faults.Failovers.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await Clients.DisposeAsync().ConfigureAwait(false);
            await _nodes.DisposeAsync().ConfigureAwait(false);
        }
        finally
        {
            _folder.Release();
        }
    }

    private InProcessOptions Seams() => new()
    {
        Logs = name => Logs.Of(name == _nodes.NameServers[0].Name ? "namesrv" : name),
        Time = Time,
        Tls = Certificate?.Settings,
        Device = name => new FaultyDevice(Named(name).Run.Device, Named(name).Disk.Faults),
        ConfigureBroker = (name, read) =>
        {
            var broker = Named(name);
            var (run, faults) = (broker.Run, Faults.For(broker));
            var settings = read with
            {
                WrapProcessor = processor => run.Wrap(broker.Requests.Wrap(Types.Wrap(faults(processor)))),
                PeerNetwork = run.Network,
                Store = broker.BootId is { } bootId ? read.Store with { BootId = () => bootId } : read.Store,
                // Tests run however full the machine's disk is.
                DiskUsed = static _ => -1,
            };
            return Access?.Apply(settings) ?? settings;
        },
    };

    private RocketMQTestBroker Named(string name) => Brokers.First(broker => broker.Name == name);

    private async Task StartNameServerAsync(CancellationToken cancellationToken)
    {
        try
        {
            await _nodes.NameServers[0].StartAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (RemotingBindException e)
        {
            throw new RocketMQTestServerException(
                $"Port {_nodes.Topology.NameServers[0].Port} on 127.0.0.1 can't be used for the test server: {e.Reason}. "
                + TestPlan.PortAdvice,
                e);
        }
    }

    private async Task StartNodesAsync(CancellationToken cancellationToken)
    {
        await StartNameServerAsync(cancellationToken).ConfigureAwait(false);
        await Task.WhenAll(Brokers.Select(broker => broker.StartAsync(cancellationToken))).ConfigureAwait(false);
        if (await _nodes.WaitUntilReadyAsync(_options.WaitTimeout, cancellationToken).ConfigureAwait(false) is not { } problem) return;
        throw new RocketMQTestServerException(
            $"Waited {_options.WaitTimeout.TotalSeconds:0.###} s for the brokers to take messages: {problem}.{Logs.Excerpt()}"
            + $"{Environment.NewLine}A busy machine may need a longer RocketMQTestServerOptions.WaitTimeout.");
    }

    private Exception? Explain(string name, Exception e) => e switch
    {
        ObjectDisposedException => RocketMQTestServer.Disposed(),
        RocketMQSettingException => TestPlan.WrongSetting(e.Message),
        RemotingBindException => new RocketMQTestServerException(
            $"{name} can't have its port back: {e.Message}. Stop the program that took it, or start another test server.", e),
        StoreException or IOException => new RocketMQTestServerException($"{name} can't start in {Folder}: {e.Message}{Logs.Excerpt()}", e),
        TimeoutException => new RocketMQTestServerException(
            $"The name server {NameServer} did not take {name} within {_options.WaitTimeout.TotalSeconds:0.#} s.{Logs.Excerpt()}", e),
        _ => null,
    };
}
