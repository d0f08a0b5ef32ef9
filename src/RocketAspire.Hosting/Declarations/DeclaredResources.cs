using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using RocketAspire.Client;
using RocketAspire.Client.Admin;
using RocketAspire.Hosting.Readiness;
using RocketAspire.Operations;

namespace RocketAspire.Hosting.Declarations;

internal sealed class DeclaredResources(RocketMQClusterResource cluster, ClusterReadiness readiness)
{
    /// <summary>A change of a topic waits for the disk and the name servers, and in an electing group for a majority.</summary>
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(10);

    private readonly DeclarationSync _sync = new(cluster, readiness);
    private volatile OperationContext? _call;

    public void AddHealthChecks(HealthCheckServiceOptions options)
    {
        foreach (var child in cluster.Declared)
            cluster.HealthChecks.Add(options, child, new(() => HealthOf(child), isStarting: () => _sync.IsUnchecked(child)));
    }

    /// <summary>Adds the commands, and creates the topics and groups once the cluster is ready.</summary>
    public void Start(IDistributedApplicationBuilder app, IServiceProvider services)
    {
        if (cluster.Declared.Count == 0)
        {
            // Nothing creates a topic that a later handler declares.
            readiness.NoteDeclarations(awaited: null);
            return;
        }

        var display = new DeclarationDisplay(cluster, _sync, services);
        var commands = new DeclarationCommands(Connection, display);
        foreach (var child in cluster.Declared)
        {
            var command = child is RocketMQTopicResource topic ? commands.Of(topic) : commands.Of((RocketMQConsumerGroupResource)child);
            command.Add(app.CreateResourceBuilder(child));
        }

        var parts = ClusterParts.Of(services, cluster);
        HostTask.Start(services, "the creation of topics and groups", stopping => RunAsync(parts, display, stopping));
    }

    private HealthCheckResult HealthOf(IResource child)
    {
        var own = _sync.HealthOf(child);
        if (own.Status != HealthStatus.Healthy) return own;
        return readiness.StillWorks() is { } text ? HealthCheckResult.Healthy($"{child.Name} {text}") : own;
    }

    private OperationContext Connection(CancellationToken cancellationToken) =>
        (_call ?? throw new InvalidOperationException($"{cluster.Name} is not ready yet")) with { Token = cancellationToken };

    private async Task RunAsync(ClusterParts parts, DeclarationDisplay display, CancellationToken stopping)
    {
        await readiness.FirstReady.WaitAsync(stopping).ConfigureAwait(false);
        var connection = readiness.Connect(RequestTimeout);
        await using (connection.ConfigureAwait(false))
        {
            var planned = cluster.Existing is null ? cluster.Topology!.Brokers.Select(static one => new ExpectedGroup(one.BrokerName)) : [];
            var admin = new RocketMQAdmin(connection, AdminScope.Quiet with { Expected = () => planned });
            var call = _call = new(connection, admin, admin, "rocketaspire-apphost", stopping);
            await Task.WhenAll(_sync.RunAsync(call, parts.ShowAsync), display.RunAsync(call)).ConfigureAwait(false);
        }
    }
}
