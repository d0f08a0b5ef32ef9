using System.Diagnostics;
using RocketAspire.Client;
using RocketAspire.Clusters.Readiness;

namespace RocketAspire.Local;

/// <param name="Server">The executable of RocketAspire.Server, or its assembly, which <c>dotnet</c> then runs.</param>
internal sealed record ProcessOptions(string Server)
{
    /// <summary>Whether each broker takes commands for faults at its <see cref="NodeProcess.FaultSocket"/>.</summary>
    public bool FaultControl { get; init; }

    /// <summary>Makes the command of a node from the server's arguments, for a server that runs under an emulator.</summary>
    public Func<IReadOnlyList<string>, ProcessStartInfo>? Command { get; init; }

    /// <summary>The account of the readiness check. Null takes the one that the brokers use among themselves.</summary>
    public AclCredentials? Credentials { get; init; }

    /// <summary>The encryption of the readiness check. Null uses TLS when a node enforces it.</summary>
    public TlsClient? Tls { get; init; }

    /// <summary>Receives each new line of <see cref="ProcessCluster.Failures"/>.</summary>
    public Action<string>? ReportFailure { get; init; }
}

/// <summary>A cluster whose nodes are child processes. Disposing of it kills them.</summary>
internal sealed class ProcessCluster(PlacedCluster placed, ProcessOptions options) : LocalCluster<NodeProcess>(
    placed, node => new NodeProcess(node, placed.Folder, options), node => new NodeProcess(node, placed.Folder, options))
{
    private readonly (AclCredentials? Credentials, TlsClient? Tls) _client = (options.Credentials, options.Tls);

    /// <summary>One line for each time that a node has ended without being stopped or killed.</summary>
    public IReadOnlyList<string> Failures => [.. Nodes.SelectMany(static node => node.Failures)];

    private protected override ClusterProbes OpenProbes()
    {
        var account = _client.Credentials is null ? ProbeAccount.Of(Topology, Folder) : null;
        var tls = _client.Tls ?? ProbeConnection.TlsOf(Topology);
        return new(Topology, ProbeConnection.To(Topology, _client.Credentials ?? account?.Credentials, TimeProvider.System, tls), account);
    }
}
