using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Logging;
using RocketAspire.Broker.AclV1;
using RocketAspire.Broker.AclV2;
using RocketAspire.Broker.Clients;
using RocketAspire.Broker.Filtering;
using RocketAspire.Broker.Housekeeping;
using RocketAspire.Broker.Lite;
using RocketAspire.Broker.Popping;
using RocketAspire.Broker.Pulling;
using RocketAspire.Broker.Raft;
using RocketAspire.Broker.Raft.Control;
using RocketAspire.Broker.Registration;
using RocketAspire.Broker.Replication;
using RocketAspire.Broker.Reports;
using RocketAspire.Broker.Roles;
using RocketAspire.Broker.Settings;
using RocketAspire.Broker.Stats;
using RocketAspire.Broker.Tables;
using RocketAspire.Broker.Timers;
using RocketAspire.Broker.Transactions;
using RocketAspire.Broker.Writing;
using RocketAspire.Remoting;
using RocketAspire.Remoting.Tls;
using RocketAspire.Store;
using RocketAspire.Store.Devices;

namespace RocketAspire.Broker;

/// <summary>A running broker: composes the parts, starts them in order and stops them in the opposite one.</summary>
internal sealed class EmbeddedBroker : IAsyncDisposable
{
    // VIP listeners take the traffic of old clients with the fast channel on.
    private const int VipPortDistance = 2;

    private readonly BrokerContext _context;
    private readonly ConnectedClients _clients;
    private readonly StoreServices _services;
    private readonly PullHoldTable _holds;
    private readonly PopService _pop;
    private readonly LiteService _lite;
    private readonly NameServerRegistration _registration;
    private readonly BrokerListeners _listeners;

    // Null outside of DLedger groups. The address is also null in a group without a shared one.
    private readonly RaftReplication? _raft;
    private readonly LeaderDuties? _duties;
    private readonly LeaderAddress? _leaderAddress;

    // What has to be stopped, in the order of the start.
    private readonly Stack<IAsyncDisposable> _started;
    private int _disposed;

    /// <summary>Composes the parts; <see cref="ServeAsync"/> sets them to work.</summary>
    private EmbeddedBroker(
        BrokerContext context, BrokerTables tables, ServedTerm? served, AclV2Store? auth, ILoggerFactory loggerFactory,
        Stack<IAsyncDisposable> started)
    {
        _context = context;
        _started = started;
        Tables = tables.Live;
        var (address, liveOptions, store, device, time, logger) = context;
        var options = liveOptions.Current;
        Endpoint = new IPEndPoint(BrokerOptionsReader.Resolve(options.BrokerIP1) ?? IPAddress.Loopback, options.ListenPort);
        var client = Started(CreateClient(options, time, loggerFactory));
        _listeners = new BrokerListeners(CreateNetwork(context, loggerFactory), loggerFactory);
        IReadOnlyList<IRequestProcessor> betweenNodes = [];
        if (tables.Group is { } group && options.Raft is { } raft)
        {
            _raft = Started(RaftFactory.Create(options, store, group, served!, client, device, time, loggerFactory));
            if (raft.LeaderAddress is { } shared)
                _leaderAddress = new LeaderAddress(shared, (endpoint, isVip) => _listeners.OpenAsync(endpoint, isVip), time, logger);
            if (!options.Rules.NewLeaderRespectsLocks) raft = raft with { QueueLockGrace = TimeSpan.Zero };
            _duties = new LeaderDuties(_raft, raft, address.Text, _leaderAddress, store, time);
            if (raft.IsControlled) betweenNodes = new ControlledGroup(_raft, raft, address, time).Processors;
        }

        Failed = FailureEvidence.KeepAsync(
            _raft is null ? store.Invariants.Broken : Task.WhenAny(store.Invariants.Broken, _raft.Failed).Unwrap(), context);
        var deleted = new DeletedTopics(store, time);
        MasterSlave = _raft is not null ? null : Started(ReplicationFactory.Create(
            ReplicationSettings.From(options, client, deleted.WasDeletedAfter, ends => LimitProgressAsync(tables, ends)),
            store, Tables.All, table => table == Tables.Topics || table == Tables.Groups, client, device, time, loggerFactory));
        Replication = _raft ?? (IReplication)MasterSlave!;
        var stats = Started(new BrokerStats(options.ClusterName, time));
        var measurements = new Measurements(new BrokerCounters(stats), stats, Started(new EventMetrics(address)));
        var producers = new ProducerTable(time);
        var consumers = new ConsumerGroupTable(time) { RepeatsSharedIds = options.Rules.RepeatsSharedClientIds };
        _services = CreateServices(measurements, producers);
        var acl = options.Acl is null ? null : Started(AclV1Store.Open(options.Acl, time, logger));
        _clients = new ConnectedClients(
            producers, consumers, new QueueLockTable(time, _duties), Started(new GroupWatch(consumers, time, logger)));
        _holds = Started(new PullHoldTable(time));
        var messages = new RegistrationMessages(address, Tables.Topics, MasterSlave, liveOptions);
        _registration = new NameServerRegistration(client, messages, tables.Committed.Topics, _duties, liveOptions, time, logger);
        CountArrivals(measurements.Counters);
        var popFilters = new FilterFactory(consumers, liveOptions) { Logger = logger };
        _pop = Started(new PopService(context, Tables, _services.Writer, Replication.Writes, _duties, popFilters, client));
        _lite = Started(new LiteService(context, Tables, Replication.Writes));
        _listeners.ConnectionClosed += _lite.Held.RemoveConnection;
        var table = new RequestTable(context, Tables, tables.Commits, _clients, measurements, _services, tables.StoreAtFollower)
            .Create(_holds, _pop, _lite, Replication, _registration, acl, auth, MasterSlave?.Processors ?? betweenNodes);
        if (options.WrapProcessor is { } wrap) table = table.ConvertAll(processor => wrap(processor));
        _listeners.Serve(table, new ConnectionLimit(Guards.Of(acl, auth, options), liveOptions, time), logger);
    }

    /// <summary>The names and the address by which clients know this broker.</summary>
    public BrokerAddress Address => _context.Address;

    public IPEndPoint Endpoint { get; }

    /// <summary>Completes when the first name server has taken it.</summary>
    public Task Registered => _registration.Registered;

    /// <summary>Topics, groups and offsets, for tests and for the process around it.</summary>
    public ReplicatedTables Tables { get; }

    public ConsumerGroupTable Consumers => _clients.Consumers;

    public IReplication Replication { get; }

    /// <summary>The same object on a master or a slave; null in a DLedger group.</summary>
    public IMasterSlaveReplication? MasterSlave { get; }

    /// <summary>
    /// Completes with the reason when this node should be stopped: one of its invariants has failed, or it had to leave its DLedger group.
    /// </summary>
    public Task<string> Failed { get; }

    /// <summary>This node's status in its DLedger group; null in other groups.</summary>
    public RaftStatus? RaftStatus => _raft?.Status;

    public TimerMessageService Timers => _services.Timers;

    /// <summary>Why its disk keeps it from storing messages; null while it stores them.</summary>
    public string? StoreProblem => _services.Writer.StoreProblem;

    public PendingWork Pending => field ??= new PendingWork(_context, Tables, _clients, _services, _pop, _lite);

    public MessageStore Store => _context.Store;

    /// <summary>
    /// Publishes the broker's state as instruments of the meter <see cref="BrokerTelemetry.Name"/>, until the result is disposed of.
    /// </summary>
    public IDisposable Measure() =>
        new BrokerMetrics(_context, Tables, _clients, _services.Transactions.Table, _services.Timers, _pop.Progress, _lite).Publish();

    /// <summary>
    /// The wall clock jumped ahead: delivers what became due by it and asks about open transactions, without waiting for the next look.
    /// </summary>
    public void OnClockJumped() => _services.Wake();

    /// <summary>Opens the store, binds the ports and registers in the background. When it returns, clients are served.</summary>
    /// <exception cref="StoreException">The store can't be opened; one line.</exception>
    /// <exception cref="RemotingBindException">A port is taken; one line.</exception>
    /// <exception cref="IOException">A folder can't be used.</exception>
    public static async Task<EmbeddedBroker> StartAsync(
        BrokerOptions options, ILoggerFactory loggerFactory, TimeProvider time, IStorageDevice device, CancellationToken cancellationToken)
    {
        // A port that the system picks has no VIP port, because the port two below may be taken.
        var vip = options.ListenPort > VipPortDistance;
        if (options.ListenPort == 0)
            options = options with { ListenPort = FreePort(options.BindAddress), HaListenPort = FreePort(options.BindAddress) };
        var started = new Stack<IAsyncDisposable>();
        try
        {
            var logger = loggerFactory.CreateLogger<EmbeddedBroker>();
            var served = options.Raft is null ? null : new ServedTerm();
            var liveOptions = new LiveOptions(options, served);
            var stored = options.Store with
            {
                HasOtherCopy = () => options.IsSlave || ReplicationStateFile.KnowsSlave(options.ConfigDirectory, device),
            };
            var store = await MessageStore.OpenAsync(stored, device, time, loggerFactory, cancellationToken).ConfigureAwait(false);
            started.Push(store);
            var tables = await BrokerTables
                .OpenAsync(liveOptions, store, device, time, loggerFactory, started, cancellationToken)
                .ConfigureAwait(false);
            var auth = options.Auth is null
                ? null
                : await AclV2Store
                    .OpenAsync(options.Auth, options.ConfigDirectory, device, time, logger, cancellationToken)
                    .ConfigureAwait(false);
            var context = new BrokerContext(CreateAddress(options), liveOptions, store, device, time, logger);
            var node = new EmbeddedBroker(context, tables, served, auth, loggerFactory, started);
            await node.ServeAsync(vip, cancellationToken).ConfigureAwait(false);
            return node;
        }
        catch
        {
            await StopAsync(started).ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>Unregisters from the name servers, finishes running requests, and saves all state.</summary>
    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _disposed, 1) != 0) return;
        try
        {
            await StopAsync(_started).ConfigureAwait(false);
        }
        finally
        {
            // The caller may remove a temporary folder next.
            if (Store.Invariants.Broken.IsCompleted) await Failed.ConfigureAwait(false);
        }
    }

    private T Started<T>(T part)
        where T : IAsyncDisposable
    {
        _started.Push(part);
        return part;
    }

    /// <inheritdoc cref="ReplicationOptions.PrepareWrites"/>
    private async Task<string?> LimitProgressAsync(BrokerTables tables, byte[]? copiedEnds)
    {
        var obstacle = await tables.DelayProgress!.LimitToLogAsync().ConfigureAwait(false);
        if (obstacle is not null || !_context.LiveOptions.Current.Rules.LimitsOffsetsToLog) return obstacle;
        var ends = Store.NextQueueOffsets(copiedEnds);
        try
        {
            await tables.OffsetLowering!.LimitToLogAsync(ends).ConfigureAwait(false);
            await _pop.LimitToLogAsync(ends).ConfigureAwait(false);
            return null;
        }
        catch (IOException e)
        {
            // The broker runs meanwhile, and deletes old files.
            return $"the progress of consumer groups can't be saved: {e.Message}";
        }
    }

    private StoreServices CreateServices(Measurements measurements, ProducerTable producers)
    {
        var (address, liveOptions, store, device, time, logger) = _context;
        var options = liveOptions.Current;
        var (counters, events) = (measurements.Counters, measurements.Events);
        var disk = Started(new DiskGauge(liveOptions, time, logger));
        var writer = new MessageWriter(store, Replication.Writes, liveOptions, measurements, disk, time, logger);
        var levels = options.Store.DelayLevelsMs;
        var handedOver = TimerCheckpoint.Read(options.ConfigDirectory, device)?.ToProgress() ?? TimerProgress.None;
        var progress = new TimerProgressLog(store, writer, address, handedOver, time, logger);
        var delivery = new TimerDelivery(store, writer, counters, events, options.Rules, time, logger);
        var services = new StoreServices(
            writer,
            Started(new ScheduleMessageService(store, writer, Tables.DelayOffsets, levels, time, logger)),
            Started(new TimerMessageService(store, writer, delivery, progress, time, logger)),
            Started(new TransactionCheckService(store, writer, Tables, producers, liveOptions, time, logger)),
            Started(new StoreCleaner(store, Replication.Writes, disk, Tables, liveOptions, time, logger)),
            disk);
        if (_duties is not null) _duties.LeadBegan += services.WakeDeliveries;
        return services;
    }

    private void CountArrivals(BrokerCounters counters)
    {
        var (_, liveOptions, store, _, time, _) = _context;
        Started(time.CreateTimer(
            _ => counters.TakeSample(time.GetUtcNow().ToUnixTimeMilliseconds(), DateOnly.FromDateTime(time.GetLocalNow().DateTime)),
            null, TimeSpan.Zero, TimeSpan.FromSeconds(1)));
        store.Arrived += _holds.OnArrived;
        store.Arrived += arrival =>
        {
            if (liveOptions.IsSlave) counters.Replicated(arrival);
        };
    }

    private async Task ServeAsync(bool vip, CancellationToken cancellationToken)
    {
        var (_, liveOptions, store, _, time, _) = _context;
        var options = liveOptions.Current;
        await _pop.LoadAsync(cancellationToken).ConfigureAwait(false);
        var housekeeping = Started(
            new ClientHousekeeping(_clients.Producers, _clients.Consumers, _clients.Locks, Tables.Groups, liveOptions, time));
        housekeeping.Start();
        _listeners.ConnectionClosed += housekeeping.OnConnectionClosed;
        _listeners.ConnectionClosed += _holds.RemoveConnection;
        _listeners.ConnectionClosed += _pop.OnConnectionClosed;
        if (_leaderAddress is not null) _started.Push(_leaderAddress);
        await Replication.StartAsync(cancellationToken).ConfigureAwait(false);
        _services.Transactions.Start();
        // The VIP port comes first, so that no client is served on the main port until both are bound.
        if (vip) Started(await OpenVipPortAsync(options, cancellationToken).ConfigureAwait(false));
        Started(await _listeners.OpenAsync(new(options.BindAddress, options.ListenPort), isVip: false, cancellationToken)
            .ConfigureAwait(false));
        _services.Schedule.Start();
        _pop.Start();
        _services.Timers.Start(_pop.TimedRecords);
        store.Retention.AddBound("timed messages", _services.Timers.NeedsFrom);
        store.Retention.AddBound("delayed messages", _services.Schedule.NeedsFrom);
        store.Retention.AddBound("open transactions", () => HalfMessages.NeedsFrom(store, Tables.ConsumerOffsets));
        _services.Cleaner.Start();
        _registration.Start();

        // A stopping broker unregisters first, so that clients move to other brokers before the port closes.
        _started.Push(_registration);
        if (_duties is not null) _started.Push(_duties);
    }

    private async Task<RemotingServer> OpenVipPortAsync(BrokerOptions options, CancellationToken cancellationToken)
    {
        var endpoint = new IPEndPoint(options.BindAddress, options.ListenPort - VipPortDistance);
        try
        {
            return await _listeners.OpenAsync(endpoint, isVip: true, cancellationToken).ConfigureAwait(false);
        }
        catch (RemotingBindException e)
        {
            throw new RemotingBindException(endpoint, $"{e.Reason}; it is this broker's VIP port (listenPort - {VipPortDistance})", e);
        }
    }

    /// <summary>The broker asks name servers and, on a slave, the master; no other process.</summary>
    private static RemotingClient CreateClient(BrokerOptions options, TimeProvider time, ILoggerFactory loggerFactory) =>
        new(
            new RemotingClientOptions
            {
                Time = time,
                Network = options.PeerNetwork,
                Credentials = options.Credentials,
                Sender = options.BehaveLike?.Sender,
                Tls = options.Tls is { } towardsOthers ? TlsClient.Create(towardsOthers) : null,
                PeerOf = address => options.NameServers.Concat(options.Raft?.Controllers ?? []).Contains(address, StringComparer.Ordinal)
                    ? PeerNetwork.NameServer
                    : SlaveSession.MasterPeer,
            },
            loggerFactory
        );

    private RemotingServerOptions CreateNetwork(BrokerContext context, ILoggerFactory loggerFactory)
    {
        var options = context.LiveOptions.Current;
        var tls = options.Tls is { } settings ? TlsServer.Create(settings, context.Time, loggerFactory) : null;
        if (tls is not null) _started.Push(tls);
        return new RemotingServerOptions
        {
            Time = context.Time,
            Network = options.PeerNetwork,
            Tls = tls,
            Sender = options.BehaveLike?.Sender,
            MetricLabels = new MetricLabels(context.Address).Fixed,
        };
    }

    private static BrokerAddress CreateAddress(BrokerOptions options)
    {
        var ip = BrokerOptionsReader.Resolve(options.BrokerIP1) ?? IPAddress.Loopback;
        var host = options.BrokerIP1.Contains(':') ? $"[{options.BrokerIP1}]" : options.BrokerIP1;
        // Messages are looked up by the address in their ids: that of a group outlives its leaders.
        return new BrokerAddress(
            options.ClusterName,
            options.BrokerName,
            options.BrokerId,
            $"{host}:{options.ListenPort}",
            options.Raft?.LeaderAddress ?? new IPEndPoint(ip, options.ListenPort)
        );
    }

    private static int FreePort(IPAddress address)
    {
        using var socket = new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        socket.Bind(new IPEndPoint(address, 0));
        return ((IPEndPoint)socket.LocalEndPoint!).Port;
    }

    /// <summary>A part that fails, as on a broken disk, doesn't keep the others from releasing their ports and files.</summary>
    private static async ValueTask StopAsync(Stack<IAsyncDisposable> started)
    {
        if (!started.TryPop(out var part)) return;
        try
        {
            await part.DisposeAsync().ConfigureAwait(false);
        }
        finally
        {
            await StopAsync(started).ConfigureAwait(false);
        }
    }
}
