using RocketAspire.Broker;
using RocketAspire.Hosting.Topology;
using RocketAspire.Local;
using RocketAspire.Testing.Nodes;

namespace RocketAspire.Testing;

/// <summary>One broker of a <see cref="RocketMQTestServer"/>.</summary>
public sealed class RocketMQTestBroker
{
    private readonly TestCluster _cluster;
    private readonly InProcessNode _node;
    private readonly BrokerNode _plan;
    private readonly SemaphoreSlim _gate = new(1, 1);
    private volatile BrokerRun _run;

    internal RocketMQTestBroker(TestCluster cluster, InProcessNode node, BrokerNode plan) =>
        (_cluster, _node, _plan, _run) = (cluster, node, plan, new BrokerRun(cluster.Shifted));

    /// <summary>Such as <c>broker-a</c>.</summary>
    public string Name => _plan.Name;

    /// <summary>Where it listens, now or when it is started again: <c>127.0.0.1:PORT</c>.</summary>
    public string Address => $"127.0.0.1:{_plan.ListenPort}";

    /// <summary>True also while it is paused.</summary>
    public bool IsRunning => _node.Broker is not null && !_run.IsKilled;

    public bool IsPaused => IsRunning && _run.IsPaused;

    /// <summary>Whether it takes messages now: as a master, or as the leader that its group has elected.</summary>
    public bool IsMaster => Node?.Replication.Writes.AcceptsWrites(out _) is true;

    public RocketMQTestDisk Disk { get; } = new();

    public RocketMQTestRequests Requests { get; } = new();

    /// <summary>The name that it shares with its replicas.</summary>
    internal string Group => _plan.BrokerName;

    /// <summary>Null while it is stopped or paused.</summary>
    internal EmbeddedBroker? Node => _run is { IsKilled: false, IsPaused: false } ? _node.Broker : null;

    /// <summary>Its present or last run.</summary>
    internal BrokerRun Run => _run;

    /// <summary>Whether a slave has received a new topic from its master.</summary>
    internal bool Knows(string topic) => Node?.Tables.Topics.Find(topic) is not null;

    /// <summary>
    /// Starts it at its address with the messages that it had. Returns when the name server tells clients of it; does nothing when it runs.
    /// </summary>
    /// <exception cref="RocketMQTestServerException">It can't start; the message says what to do.</exception>
    public Task StartAsync(CancellationToken cancellationToken = default) => InTurnAsync(
        () =>
        {
            if (IsRunning) return Task.CompletedTask;
            _run = new BrokerRun(_cluster.Shifted);
            return _cluster.StartBrokerAsync(_node, cancellationToken);
        },
        cancellationToken);

    /// <summary>
    /// Stops it as a restart does: it signs off at the name server, and connections to it end. Does nothing when it is stopped.
    /// </summary>
    public Task StopAsync() => InTurnAsync(
        () =>
        {
            _run.Resume();
            return _node.StopAsync();
        },
        CancellationToken.None);

    /// <summary>
    /// Ends it as a crash does: it answers nothing more, hands over no leadership, and loses the consumers' progress since its last save.
    /// Does nothing when it is stopped.
    /// </summary>
    public Task KillAsync() => InTurnAsync(() => CrashAsync(losesPower: false), CancellationToken.None);

    /// <summary>
    /// Like <see cref="KillAsync"/>, and the log loses what wasn't flushed. With the setting <c>flushDiskType=ASYNC_FLUSH</c>, which is
    /// Apache's default, acknowledged messages are among that.
    /// </summary>
    public Task CutPowerAsync() => InTurnAsync(() => CrashAsync(losesPower: true), CancellationToken.None);

    /// <summary>Freezes it: its connections stay open, but clients and other nodes get no answer until <see cref="Resume"/>.</summary>
    /// <exception cref="RocketMQTestServerException">It is stopped.</exception>
    public void Pause()
    {
        if (!IsRunning) throw new RocketMQTestServerException($"{Name} is stopped, so it can't be paused. Start it first.");
        _run.Pause();
    }

    /// <summary>Lets a paused broker go on with the requests that have arrived meanwhile.</summary>
    public void Resume() => _run.Resume();

    private async Task CrashAsync(bool losesPower)
    {
        if (!IsRunning) return;
        _run.Kill(losesPower);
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
        await _gate.WaitAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            await change().ConfigureAwait(false);
        }
        finally
        {
            _gate.Release();
        }
    }
}
