using Aspire.Hosting.ApplicationModel;
using Microsoft.Extensions.DependencyInjection;
using RocketAspire.Hosting.Faults;
using RocketAspire.Hosting.Lifetime;
using RocketAspire.Hosting.Readiness;
using RocketAspire.Hosting.Reporting;
using RocketAspire.Hosting.Waiting;

namespace RocketAspire.Hosting;

/// <summary>
/// The components that run one cluster in a built application. <see cref="ClusterStart"/> starts them. The application owns this object,
/// so the lock on the data folder ends with it.
/// </summary>
internal sealed class ClusterParts : IDisposable
{
    public ClusterParts(RocketMQClusterResource cluster, IServiceProvider services)
    {
        Life = new(cluster, services);
        Checks = new(cluster);
        Feed = new(cluster, services);
        Probes = new(cluster, services);
        Faults = new(cluster, services);
        States = new(cluster, services, () => Life.MayRun);
        var display = new ClusterDisplay(cluster, services.GetRequiredService<ResourceNotificationService>());
        Display = new(services, $"the display of {cluster.Name}", display.ShowAllAsync);
    }

    // These prepare the start of a node.
    public ClusterLife Life { get; }

    public StartChecks Checks { get; }

    // These write the nodes' states.
    public ControlPlaneFeed Feed { get; }

    public ProbeRunner Probes { get; }

    public FaultWatch Faults { get; }

    // These read the nodes' states, and publish to Aspire.
    public ClusterStates States { get; }

    public PassLoop Display { get; }

    public static ClusterParts Of(IServiceProvider services, RocketMQClusterResource cluster) =>
        services.GetRequiredKeyedService<ClusterParts>(cluster);

    /// <summary>Returns when the node's state has the current answers of Aspire, its fault control and its probe.</summary>
    public async Task RefreshAsync(IRocketMQNode node, CancellationToken cancellationToken)
    {
        Feed.CatchUp(node);
        // The faults decide whether the node is down, and only a node that isn't gets a probe.
        await Faults.AskAsync(node, cancellationToken).ConfigureAwait(false);
        await Probes.AskAgainAsync(node, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Returns when Aspire shows all that is known of the cluster.</summary>
    public async Task ShowAsync(CancellationToken cancellationToken)
    {
        await States.UpdateAsync(cancellationToken).ConfigureAwait(false);
        await Display.PassAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Call it when all nodes have stopped.</summary>
    public async Task FinishAsync(CancellationToken cancellationToken)
    {
        await Life.FinishAsync().ConfigureAwait(false);
        // The handlers of the events must see topics and groups as stopped too.
        await States.UpdateAsync(CancellationToken.None).ConfigureAwait(false);
        await Life.RaiseStoppedEventsAsync(cancellationToken).ConfigureAwait(false);
    }

    public void Dispose() => Checks.Dispose();
}
