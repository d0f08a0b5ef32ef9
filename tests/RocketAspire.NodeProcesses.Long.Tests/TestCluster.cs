using System.Collections.Immutable;
using RocketAspire.Client;
using RocketAspire.Clusters.Topology;
using RocketAspire.Local;
using RocketAspire.TestSupport;
using RocketAspire.TestSupport.Load;
using RocketAspire.TestSupport.Processes;

namespace RocketAspire.NodeProcesses.Long.Tests;

/// <param name="Topology">One of <see cref="ClusterPlan.Names"/>.</param>
internal sealed record ClusterSetup(string Topology)
{
    public ImmutableArray<BrokerSetting> Settings { get; init; } = [];

    public IReadOnlyList<KeyValuePair<string, string>> NameServerSettings { get; init; } = [];

    public AclCredentials? Credentials { get; init; }

    /// <summary>How the test's own connections are encrypted; null for plain ones.</summary>
    public TlsClient? Tls { get; init; }
}

/// <summary>A running cluster whose nodes are processes that a test kills, pauses and starts again.</summary>
internal sealed class TestCluster : IAsyncDisposable
{
    /// <summary>Names a folder in which each node's log is left, for a look into a failure.</summary>
    private const string LogFolder = "ROCKETASPIRE_TEST_LOGS";

    private const int ShownLines = 30;

    private static readonly TimeSpan ReadyLimit = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan StopLimit = TimeSpan.FromSeconds(20);

    private readonly RunFolder _folder;
    private readonly ProcessCluster _processes;

    private TestCluster(ClusterSetup setup)
    {
        var plan = ClusterPlan.Named(setup.Topology, "DefaultCluster")
            ?? throw new ArgumentException($"there is no topology {setup.Topology}", nameof(setup));
        _folder = new RunFolder("rocketaspire-cluster-");
        var placed = PlacedCluster.InFreeBlock(plan with { Settings = [TestPlans.LongSlaveTimeout, .. setup.Settings] }, _folder.Path);
        _processes = new ProcessCluster(
            WithNameServerSettings(placed, setup.NameServerSettings),
            ProcessClusters.BuiltServer with { Credentials = setup.Credentials, Tls = setup.Tls });
        Client = new RocketMQClientOptions
        {
            NameServers = [.. Topology.NameServers.Select(static n => n.Address)],
            RequestTimeout = TimeSpan.FromSeconds(10),
            Credentials = setup.Credentials,
            Tls = setup.Tls,
        };
        Connection = new RocketMQConnection(Client);
        WithLongTimeout = new RocketMQConnection(Client with { RequestTimeout = TimeSpan.FromSeconds(30) });
        Admin = new RocketMQAdmin(Connection);
    }

    public ClusterTopology Topology => _processes.Topology;

    /// <summary>With the account and the encryption of the setup.</summary>
    public RocketMQClientOptions Client { get; }

    /// <summary>Waits longer than a broker does for its slave: what it answers then is to be seen.</summary>
    public RocketMQConnection Connection { get; }

    /// <summary>Waits longer than any test pauses a node.</summary>
    public RocketMQConnection WithLongTimeout { get; }

    public RocketMQAdmin Admin { get; }

    /// <summary>Nodes that ended though no test ended them.</summary>
    public IReadOnlyCollection<string> Failures => _processes.Failures;

    public static async Task<TestCluster> StartAsync(ClusterSetup setup, CancellationToken ct)
    {
        var cluster = new TestCluster(setup);
        try
        {
            await cluster.MendAsync(ct);
            return cluster;
        }
        catch
        {
            await cluster.DisposeAsync();
            throw;
        }
    }

    /// <summary>All nodes' names, the name servers' first.</summary>
    public string[] Nodes => [.. _processes.Nodes.Select(static n => n.Name)];

    public BrokerNode Broker(string name) => Topology.Brokers.Single(b => b.Name == name);

    /// <summary>Whether it has a process, which may be paused.</summary>
    public bool IsAlive(string node) => _processes[node].State != NodeProcessState.Stopped;

    /// <summary>All at once, as a crash of their machine does.</summary>
    public Task KillAsync(params string[] nodes) => Task.WhenAll(nodes.Select(node => Task.Run(_processes[node].Kill)));

    public void Start(params string[] nodes)
    {
        foreach (var node in nodes) _processes[node].Start();
    }

    /// <summary>Waits until a started node says something: its store is open then, and its group doesn't know it yet.</summary>
    public Task SpeaksAsync(string node) => Eventually.TrueAsync($"{node} to say something", () => _processes[node].HasOutput);

    public void Pause(string node) => _processes[node].Pause();

    public void Resume(string node) => _processes[node].Resume();

    /// <summary>In order, all at once; each must end well and in time.</summary>
    public async Task StopAsync(params string[] nodes)
    {
        var codes = await Task.WhenAll(nodes.Select(node => Task.Run(() => _processes[node].Stop(StopLimit))));
        foreach (var (node, code) in nodes.Zip(codes))
            Assert.True(code == 0, $"{node} ended with exit code {code} after SIGTERM: {_processes[node].LastLines(ShownLines)}");
    }

    /// <summary>Starts or resumes each node that does not run, and waits until the cluster is whole.</summary>
    public async Task MendAsync(CancellationToken ct)
    {
        foreach (var node in _processes.Nodes)
        {
            node.Resume();
            node.Start();
        }

        await ReadyAsync(ct);
    }

    /// <summary>Waits until the cluster is whole.</summary>
    public async Task ReadyAsync(CancellationToken ct)
    {
        if (await _processes.WaitUntilReadyAsync(ReadyLimit, ct) is not { } missing) return;
        throw new TimeoutException($"not ready after {ReadyLimit.TotalSeconds:0} s: {missing}{Environment.NewLine}{LastLines()}");
    }

    public Task AssertLogsAgreeAsync(CancellationToken ct) => Admin.AssertLogsAgreeAsync(Topology, _folder.Path, ct);

    public string LastLines() => _processes.LastLines();

    public async ValueTask DisposeAsync()
    {
        await Connection.DisposeAsync();
        await WithLongTimeout.DisposeAsync();
        await _processes.DisposeAsync();
        KeepLogs();
        _folder.Dispose();
    }

    private void KeepLogs()
    {
        if (Environment.GetEnvironmentVariable(LogFolder) is not { Length: > 0 } folder) return;
        var own = Directory.CreateDirectory(Path.Combine(folder, Path.GetFileName(_folder.Path)));
        foreach (var node in _processes.Nodes.Where(static n => File.Exists(n.LogFile)))
            File.Copy(node.LogFile, Path.Combine(own.FullName, node.Name + ".log"));
    }

    /// <summary>Adds settings to the file of each name server; a plan has settings for brokers only.</summary>
    private static PlacedCluster WithNameServerSettings(PlacedCluster placed, IEnumerable<KeyValuePair<string, string>> settings)
    {
        var nodes = placed.Topology.NameServers.Select(
            node => new NameServerNode(node.Name, node.Host, settings.Aggregate(node.Conf, static (file, s) => file.With(s.Key, s.Value))));
        return placed with { Topology = placed.Topology with { NameServers = [.. nodes] } };
    }
}
