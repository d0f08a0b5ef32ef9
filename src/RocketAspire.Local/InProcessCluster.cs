using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using RocketAspire.Broker.Replication;
using RocketAspire.Broker.Settings;
using RocketAspire.Client;
using RocketAspire.Clusters.Readiness;
using RocketAspire.Clusters.Topology;
using RocketAspire.Protocol.Config;
using RocketAspire.Store.Devices;

namespace RocketAspire.Local;

/// <summary>What a caller puts into nodes of its own process. Each function receives the node's name, at each start of the node.</summary>
internal sealed record InProcessOptions
{
    public Func<string, ILoggerFactory> Logs { get; init; } = static _ => NullLoggerFactory.Instance;

    public TimeProvider Time { get; init; } = TimeProvider.System;

    /// <summary>A jump of this clock expires the brokers' registrations.</summary>
    public TimeProvider NameServerTime { get; init; } = TimeProvider.System;

    public Func<string, IStorageDevice> Device { get; init; } = static _ => new FileSystemDevice();

    /// <summary>Changes what a broker has read from its file, for what no setting expresses.</summary>
    public Func<string, BrokerOptions, BrokerOptions> ConfigureBroker { get; init; } = static (_, options) => options;

    public TlsSettings? Tls { get; init; }
}

/// <summary>A cluster whose nodes all run in this process. Its readiness check stores no message.</summary>
internal sealed class InProcessCluster(PlacedCluster placed, InProcessOptions options) : LocalCluster<InProcessNode>(
    placed, node => new InProcessNode(node, placed.Folder, options), node => new InProcessNode(node, placed.Folder, options))
{
    private readonly TlsClient? _tls = options.Tls?.Mode == TlsMode.Enforcing ? TlsClient.TrustingAll : null;

    private protected override ClusterProbes OpenProbes() =>
        new(Topology, ProbeConnection.To(Topology, account: null, TimeProvider.System, _tls), account: null);

    private protected override IBrokerCheck CheckOf(BrokerNode node) =>
        new DirectCheck(this[node.Name], node.HasElectedMaster ? 0 : Topology.Brokers.Count(b => b.BrokerName == node.BrokerName) - 1);

    /// <summary>Reads the broker's state directly, because a test would see a probe message in offsets and statistics.</summary>
    private sealed class DirectCheck(InProcessNode node, int slaves) : IBrokerCheck
    {
        // A broker on a full disk counts as ready: only its retention can make room.
        public Task<string?> StoreProblemAsync(string address, CancellationToken cancellationToken) =>
            Task.FromResult(node.Broker is null ? "is stopped" : null);

        public Task<string?> WriteProblemAsync(string address, CancellationToken cancellationToken)
        {
            var replication = node.Broker?.Replication;
            if (replication?.Writes.AcceptsWrites(out _) is not true) return Task.FromResult<string?>("takes no messages");
            var following = (replication as IMasterSlaveReplication)?.HaStatus().Connections.Count(static slave => slave.InSync) ?? 0;
            return Task.FromResult(following < slaves ? $"{following} of its {slaves} slaves follow it" : null);
        }

        public void Forget()
        {
        }
    }
}
