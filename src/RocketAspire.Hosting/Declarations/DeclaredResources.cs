using Aspire.Hosting.ApplicationModel;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using RocketAspire.Client;
using RocketAspire.Client.Admin;
using RocketAspire.Hosting.Readiness;
using RocketAspire.Operations;

namespace RocketAspire.Hosting.Declarations;

/// <summary>Runs the health checks, figures and commands of a cluster's topics and groups on one connection.</summary>
internal sealed class DeclaredResources(RocketMQClusterResource cluster, ClusterReadiness readiness)
{
    /// <summary>A change of a topic waits for the disk and the name servers, and in an electing group for a majority.</summary>
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(10);

    private readonly DeclarationSync _sync = new(cluster, readiness);
    private volatile OperationContext? _call;

    public static void Attach(IResourceBuilder<RocketMQClusterResource> cluster)
    {
        var (app, declared) = (cluster.ApplicationBuilder, new DeclaredResources(cluster.Resource, ClusterReadiness.Of(cluster.Resource)));
        app.Services.Configure<HealthCheckServiceOptions>(declared.Register);
        app.Eventing.Subscribe<BeforeStartEvent>((e, _) =>
        {
            if (cluster.Resource.Declared.Count == 0 || ClusterBuilder.Of(cluster).Problem is not null) return Task.CompletedTask;
            var display = new DeclarationDisplay(cluster.Resource, declared._sync, e.Services);
            var commands = new DeclarationCommands(declared.Connection, display);
            foreach (var child in cluster.Resource.Declared)
            {
                (child is RocketMQTopicResource topic ? commands.Of(topic) : commands.Of((RocketMQConsumerGroupResource)child))
                    .Add(app.CreateResourceBuilder(child));
            }

            HostTask.Start(e.Services, "the creation of topics and groups", stopping => declared.RunAsync(display, stopping));
            return Task.CompletedTask;
        });
    }

    private void Register(HealthCheckServiceOptions options)
    {
        foreach (var child in cluster.Declared)
            readiness.AddCheck(options, child, new(() => HealthOf(child), () => _sync.IsUnchecked(child)));
    }

    private HealthCheckResult HealthOf(IResource child) =>
        _sync.HealthOf(child) is var own && own.Status == HealthStatus.Healthy && readiness.StillWorks() is { } text
            ? HealthCheckResult.Healthy($"{child.Name} {text}")
            : own;

    private OperationContext Connection(CancellationToken cancellationToken) =>
        (_call ?? throw new InvalidOperationException($"{cluster.Name} is not ready yet")) with { Token = cancellationToken };

    private async Task RunAsync(DeclarationDisplay display, CancellationToken stopping)
    {
        await readiness.FirstReady.WaitAsync(stopping).ConfigureAwait(false);
        var connection = readiness.Connect(RequestTimeout);
        await using (connection.ConfigureAwait(false))
        {
            var planned = cluster.Existing is null ? cluster.Topology!.Brokers.Select(static one => new ExpectedGroup(one.BrokerName)) : [];
            var admin = new RocketMQAdmin(connection, AdminScope.Quiet with { Expected = () => planned });
            var call = _call = new(connection, admin, admin, "rocketaspire-apphost", stopping);
            await Task.WhenAll(_sync.RunAsync(call), display.RunAsync(call)).ConfigureAwait(false);
        }
    }
}
