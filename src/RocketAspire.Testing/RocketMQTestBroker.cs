using RocketAspire.Broker;
using RocketAspire.Clusters.Topology;
using RocketAspire.Local;
using RocketAspire.Remoting;
using RocketAspire.Testing.Nodes;

namespace RocketAspire.Testing;

/// <summary>
/// One broker of a <see cref="RocketMQTestServer"/>. A test can stop, kill or pause it, and make its disk or requests fail.
/// </summary>
public sealed class RocketMQTestBroker
{
    private readonly TestCluster _cluster;
    private readonly InProcessNode _node;
    private readonly BrokerNode _plan;
    private readonly SemaphoreSlim _gate = new(1, 1);
    private volatile BrokerRun _run;

    internal RocketMQTestBroker(TestCluster cluster, InProcessNode node, BrokerNode plan) =>
        (_cluster, _node, _plan, _run) = (cluster, node, plan, new BrokerRun(cluster.Shifted));

    /// <summary>The broker's name, such as <c>broker-a</c>.</summary>
    public string Name => _plan.Name;

    /// <summary>The broker's address as <c>127.0.0.1:PORT</c>. It stays the same after a restart.</summary>
    public string Address => $"127.0.0.1:{_plan.ListenPort}";

    /// <summary>Whether the broker is running. A paused broker counts as running.</summary>
    public bool IsRunning => _node.Broker is not null && !_run.IsKilled;

    /// <summary>Whether <see cref="Pause"/> has frozen the broker.</summary>
    public bool IsPaused => IsRunning && _run.IsPaused;

    /// <summary>
    /// Whether the broker currently accepts messages, as a master or an elected leader. It is false while the broker is stopped or paused.
    /// </summary>
    public bool IsMaster => Node?.Replication.Writes.AcceptsWrites(out _) is true;

    /// <summary>Makes the broker's disk slow, full or broken.</summary>
    public RocketMQTestDisk Disk { get; } = new();

    /// <summary>Makes the broker reject requests or drop its responses.</summary>
    public RocketMQTestRequests Requests { get; } = new();

    /// <summary>The name that it shares with its replicas.</summary>
    internal string Group => _plan.BrokerName;

    /// <summary>Null while it is stopped or paused.</summary>
    internal EmbeddedBroker? Node => _run is { IsKilled: false, IsPaused: false } ? _node.Broker : null;

    /// <summary>Its present or last run.</summary>
    internal BrokerRun Run => _run;

    /// <summary>
    /// Null: the machine's own. A broker learns from a new boot id that its log may lack what its slave has, and then copies that first.
    /// </summary>
    internal string? BootId { get; private set; }

    /// <summary>
    /// Starts the broker with its previous address and data, and waits until it has registered with the name server. It does nothing if the
    /// broker is running.
    /// </summary>
    /// <exception cref="RocketMQTestServerException">The broker can't start or register. The message gives the reason.</exception>
    public Task StartAsync(CancellationToken cancellationToken = default) => InTurnAsync(
        () =>
        {
            if (IsRunning) return Task.CompletedTask;
            _run = new BrokerRun(_cluster.Shifted);
            return _cluster.StartBrokerAsync(_node, cancellationToken);
        },
        cancellationToken);

    /// <summary>
    /// Shuts the broker down gracefully: it unregisters from the name server and closes its connections. It does nothing if the broker is
    /// stopped.
    /// </summary>
    public Task StopAsync() => InTurnAsync(
        () =>
        {
            _run.Resume();
            return _node.StopAsync();
        },
        CancellationToken.None);

    /// <summary>
    /// Simulates a crash: the broker stops answering, doesn't hand over its leadership, and loses the consumer offsets that it hasn't
    /// saved. It does nothing if the broker is stopped.
    /// </summary>
    public Task KillAsync() => InTurnAsync(() => CrashAsync(losesPower: false), CancellationToken.None);

    /// <summary>
    /// Simulates a power failure: the broker crashes as with <see cref="KillAsync"/>, and also loses the data that it hasn't flushed. With
    /// Apache's default, <c>flushDiskType=ASYNC_FLUSH</c>, that includes acknowledged messages. A test server's default is
    /// <c>SYNC_FLUSH</c>.
    /// </summary>
    public Task CutPowerAsync() => InTurnAsync(() => CrashAsync(losesPower: true), CancellationToken.None);

    /// <summary>
    /// Freezes the broker until <see cref="Resume"/>. Its connections stay open, but clients and other nodes get no response.
    /// </summary>
    /// <exception cref="RocketMQTestServerException">The broker is stopped.</exception>
    public void Pause()
    {
        if (!IsRunning) throw new RocketMQTestServerException($"{Name} is stopped, so it can't be paused. Start it first.");
        _run.Pause();
    }

    /// <summary>Resumes a paused broker, which then handles the requests that arrived during the pause.</summary>
    public void Resume() => _run.Resume();

    private async Task CrashAsync(bool losesPower)
    {
        if (!IsRunning) return;
        _run.Kill(losesPower);
        if (_run.Device.HasLostBytes) BootId = Guid.NewGuid().ToString();
        try
        {
            await _node.StopAsync().ConfigureAwait(false);
        }
        catch (IOException)
        {
            // It couldn't save its state, which is the purpose.
        }
    }

    /// <summary>A start includes the wait for the registration, and a stop must not interrupt it.</summary>
    private async Task InTurnAsync(Func<Task> change, CancellationToken cancellationToken)
    {
        using var turn = await SemaphoreTurn.TakeAsync(_gate, cancellationToken).ConfigureAwait(false);
        await change().ConfigureAwait(false);
    }
}
